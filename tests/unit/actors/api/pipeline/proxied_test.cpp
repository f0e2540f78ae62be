// Where the `proxy` subresources lead to.
#include "actors/api/pipeline/keys.hpp"
#include "actors/api/pipeline/proxied.hpp"
#include "tests/support/api_world.hpp"

#include <doctest/doctest.h>

namespace troupe::pipeline {
namespace {

using support::json;

struct world : support::api_world {
  world() {
    post("", "v1", "nodes", "", {{"metadata", {{"name", "n1"}}}});
    set_status("nodes", "", "n1",
               {{"addresses", {{{"type", "InternalIP"}, {"address", "10.0.0.1"}}}},
                {"daemonEndpoints", {{"kubeletEndpoint", {{"Port", 10250}}}}}});
    json ports = json::array({{{"containerPort", 8080}}, {{"containerPort", 9090}}});
    json pod{
      {"metadata", {{"name", "web"}}},
      {"spec",
       {{"nodeName", "n1"}, {"containers", {{{"name", "c"}, {"image", "i"}, {"ports", ports}}}}}}};
    REQUIRE(post("", "v1", "pods", "default", pod).code == 201);
    set_status("pods", "default", "web", {{"podIP", "10.1.0.7"}});
    pod["metadata"]["name"] = "waits";
    pod["spec"].erase("nodeName");
    REQUIRE(post("", "v1", "pods", "default", pod).code == 201);
  }
  void set_status(const char* plural, const char* ns, const char* name, const json& status) {
    auto done =
      patch("", "v1", plural, ns, name, api::patch_type::merge, {{"status", status}}, "status");
    REQUIRE(done.code == 200);
  }
  support::answer locate(const char* plural, const std::string& name,
                         api::verb verb = api::verb::get) {
    auto r =
      request(verb, "", "v1", plural, std::string_view{plural} == "nodes" ? "" : "default", name);
    r.subresource = "proxy";
    return run(r);
  }
  std::string to(const char* plural, const std::string& name) {
    auto at = locate(plural, name);
    return at.code == 200 ? at.body.value("node", "") + " " + at.body.value("to", "")
                          : std::to_string(at.code) + " " + at.message();
  }
};

TEST_CASE("proxied: names carry a scheme and a port") {
  CHECK(parse_proxied_name("web") == proxied_name{"http", "web", ""});
  CHECK(parse_proxied_name("web:80") == proxied_name{"http", "web", "80"});
  CHECK(parse_proxied_name("https:web:") == proxied_name{"https", "web", ""});
  CHECK(parse_proxied_name(":web:http") == proxied_name{"http", "web", "http"});
  for (const char* wrong : {"", ":80", "ftp:web:21", "a:b:c:d"})
    CHECK_MESSAGE(!parse_proxied_name(wrong), wrong);
}

TEST_CASE("proxied: a pod is reached by its node, at its first port or the one that is named") {
  world w;
  CHECK(w.to("pods", "web") == "n1 http/10.1.0.7/8080");
  CHECK(w.to("pods", "https:web:443") == "n1 https/10.1.0.7/443");
  CHECK(w.to("pods", "none") == "404 pods \"none\" not found");
  CHECK(w.to("pods", "ftp:web:21") == "400 invalid pod request \"ftp:web:21\"");
  CHECK(w.to("pods", "web:http").substr(0, 3) == "400");
  CHECK(w.to("pods", "waits") == "400 address not allowed");
  for (const char* own : {"127.0.0.1", "169.254.169.254", "0.0.0.0", "224.0.0.1", "::1", "fe80::1",
                          "::ffff:127.0.0.1"}) {
    w.set_status("pods", "default", "web", {{"podIP", own}});
    CHECK_MESSAGE(w.to("pods", "web") == "400 address not allowed", own);
  }
  auto stored = w.get("", "v1", "pods", "default", "web").body; // earlier versions took any text
  stored["status"] = {{"podIP", "localhost"}};
  stored["metadata"].erase("resourceVersion");
  w.store.apply({.then = {{.what = store::operation::kind::put,
                           .key = key_of({"", "pods", "default", "web"}),
                           .value = api::encode(stored)}}});
  CHECK(w.to("pods", "web") == "400 address not allowed");
  w.set_status("pods", "default", "web", {{"podIP", "fd00::7"}});
  CHECK(w.to("pods", "web") == "n1 http/fd00::7/8080");
  for (auto verb : {api::verb::create, api::verb::update, api::verb::patch, api::verb::remove})
    CHECK(w.locate("pods", "web", verb).code == 200);
  CHECK(w.get("", "v1", "pods", "default", "web").code == 200); // still there
}

TEST_CASE("proxied: a service leads to one of its ready pods") {
  world w;
  json ports = json::array({{{"name", "http"}, {"port", 80}}, {{"name", "admin"}, {"port", 81}}});
  REQUIRE(w.post("", "v1", "services", "default",
                 {{"metadata", {{"name", "s"}}}, {"spec", {{"ports", ports}}}})
            .code
          == 201);
  CHECK(w.to("services", "s:http") == "503 no endpoints available for service \"s:http\"");
  auto at = [](const char* ip, const char* pod) {
    json out{{"ip", ip}, {"nodeName", "n1"}};
    if (*pod)
      out["targetRef"] = {{"kind", "Pod"}, {"name", pod}};
    return out;
  };
  json subset{{"addresses", {at("10.1.0.7", "web"), at("10.1.0.8", "web2"), at("8.8.8.8", "")}},
              {"notReadyAddresses", {at("10.1.0.9", "web3")}},
              {"ports", {{{"name", "http"}, {"port", 8080}}}}};
  REQUIRE(w.post("", "v1", "endpoints", "default",
                 {{"metadata", {{"name", "s"}}}, {"subsets", json::array({subset})}})
            .code
          == 201);
  std::map<std::string, int> seen;
  for (int i = 0; i < 100; ++i)
    ++seen[w.to("services", i % 2 == 0 ? "s:http" : "s:80")];
  CHECK(seen.size() == 2);
  CHECK(seen["n1 http/10.1.0.7/8080"] > 20);
  CHECK(seen["n1 http/10.1.0.8/8080"] > 20);
  CHECK(w.to("services", "s:82") == "503 no service port 82 found for service \"s\"");
  CHECK(w.to("services", "s:admin").substr(0, 3) == "503");
  CHECK(w.to("services", "s").substr(0, 3) == "503"); // its ports have names
  CHECK(w.to("services", "none").substr(0, 3) == "404");
}

TEST_CASE("proxied: a node is its kubelet, or what else listens there") {
  world w;
  CHECK(w.to("nodes", "n1") == "n1 ");
  CHECK(w.to("nodes", "https:n1:10250") == "n1 ");
  CHECK(w.to("nodes", "n1:9100") == "n1 http/10.0.0.1/9100");
  CHECK(w.to("nodes", "n2").substr(0, 3) == "404");
}

} // namespace
} // namespace troupe::pipeline
