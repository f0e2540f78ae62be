// What one pod can make a node build, write or suffer is bounded, whatever the API let through.
#include "actors/kubelet/pod/aside.hpp"
#include "tests/unit/actors/kubelet/whole_node.hpp"

#include <doctest/doctest.h>

namespace troupe::kubelet::testing::bounds {
namespace {

/// `count` items, each `shape` with its number for every #.
std::string repeated(int count, const std::string& shape, const char* between = ",") {
  std::string out;
  for (int i = 0; i < count; ++i) {
    out += i == 0 ? "" : between;
    for (char c : shape)
      out += c == '#' ? std::to_string(i) : std::string(1, c);
  }
  return out;
}

std::string with_fields(const std::string& of_container, const std::string& volume = {}) {
  return R"("containers":[{"name":"a","image":"x:1")" + of_container + R"(}],"volumes":[{)"
         + R"("name":"v",)" + (volume.empty() ? R"("emptyDir":{})" : volume) + "}]";
}

void put_map(node& n, const std::string& name, std::size_t bytes) {
  n.api->put("configmaps", {{"apiVersion", "v1"},
                            {"kind", "ConfigMap"},
                            {"metadata", {{"name", name}, {"namespace", "default"}}},
                            {"data", {{"k", std::string(bytes, 'x')}}}});
}

bool has_event(const node& n, const std::string& words) {
  return std::ranges::any_of(n.api->objects, [&](const auto& one) {
    return one.first.starts_with("events/")
           && one.second.value("message", "").find(words) != std::string::npos;
  });
}

/// The pod never gets a container, an event says `why`, and its neighbour runs.
void check_refused(const std::string& spec, const std::string& why) {
  CAPTURE(why);
  node n;
  put_map(n, "c", 100'000);
  n.create("p", spec);
  n.create("neighbour", plain);
  CHECK(n.until([&] { return has_event(n, why) && n.phase("neighbour") == "Running"; }, 5s));
  CHECK(n.inventory().containers.size() == 1);
  CHECK(n.machine->shown.empty());
}

TEST_CASE("bounds: a container does not start when what it names multiplies") {
  const std::string env = R"(,"envFrom":[{"configMapRef":{"name":"c"}}])";
  auto often = repeated(100, "$(k)", "");
  check_refused(with_fields(env + R"(,"env":[{"name":"A","value":")" + often + "\"}]"),
                "too large at variable A");
  for (std::string list : {"command", "args"})
    check_refused(with_fields(env + ",\"" + list + "\":[" + repeated(100, "\"$(k)\"") + ']'),
                  "too large at " + list);
  check_refused(with_fields(env + R"(,"volumeMounts":[{"name":"v","mountPath":"/v","subPathExpr":")"
                            + often + "\"}]"),
                "too large at the subPathExpr");
  check_refused(with_fields(R"(,"envFrom":[)"
                            + repeated(100, R"({"prefix":"P#","configMapRef":{"name":"c"}})")
                            + ']'),
                "too large at envFrom ConfigMap c");
  check_refused(
    with_fields(
      R"(,"env":[)"
      + repeated(100, R"({"name":"V#","valueFrom":{"configMapKeyRef":{"name":"c","key":"k"}}})")
      + ']'),
    "too large at variable V");
  check_refused(
    with_fields(R"(,"volumeMounts":[)" + repeated(100, R"({"name":"v","mountPath":"/#"})") + ']',
                R"("hostPath":{"path":"/)" + std::string(100'000, 'x') + "\"}"),
    "too large at volumeMount v");
  check_refused(with_fields("", R"("configMap":{"name":"c","items":[)"
                                  + repeated(400, R"({"key":"k","path":"#"})") + "]}"),
                "too large at file");
}

TEST_CASE("bounds: thousands of volumes and of names cost nothing on the node or the API") {
  check_refused(plain + R"(,"volumes":[)" + repeated(2100, R"({"name":"v#","emptyDir":{}})") + ']',
                "too large at 2100 volumes");
  check_refused(with_fields(R"(,"envFrom":[)"
                            + repeated(2100, R"({"secretRef":{"name":"s#","optional":true}})")
                            + ']'),
                "too large at 2100 names");
}

TEST_CASE("bounds: the containers of a pod share one bound") {
  node n;
  put_map(n, "c", 100'000);
  auto each = R"({"name":"c#","image":"x:1","envFrom":[)"
              + repeated(60, R"({"configMapRef":{"name":"c"}})") + "]}";
  n.create("p", R"("containers":[)" + repeated(7, each) + ']');
  CHECK(n.until([&] { return has_event(n, "all containers of a pod may have 32 MiB"); }, 5s));
  CHECK(n.inventory().containers.size() == 5);
}

TEST_CASE("bounds: no file of a volume lies outside of it") {
  for (std::string path : {"/etc/x", "../x", "a/../../x", "..data/x", "./..data", "", "a\\u0000"})
    for (const auto& volume :
         {R"("configMap":{"name":"c","items":[{"key":"k","path":")" + path + "\"}]}",
          R"("downwardAPI":{"items":[{"fieldRef":{"fieldPath":"metadata.name"},"path":")" + path
            + "\"}]}",
          R"("projected":{"sources":[{"serviceAccountToken":{"path":")" + path + "\"}}]}"}) {
      CAPTURE(volume);
      check_refused(with_fields("", volume), "must not");
    }
}

TEST_CASE("bounds: a container gets no profile from elsewhere, and no /proc of the node") {
  check_refused(with_fields(R"(,"securityContext":{"seccompProfile":)"
                            R"({"type":"Localhost","localhostProfile":"a/../../x"}})"),
                "must not contain '..'");
  check_refused(with_fields(R"(,"securityContext":{"procMount":"Unmasked"})"), "hostUsers");
}

TEST_CASE("bounds: a pull secret of any shape gives no credentials and kills nobody") {
  pod p;
  p.pull_secrets = {"s"};
  for (const auto& text :
       {std::string(R"({"auths":{"docker.io":{"username":5}}})"),
        R"({"auths":)" + std::string(200'000, '[') + std::string(200'000, ']') + '}'})
    for (const auto& one : credentials_for(p, "x", {{{true, "s"}, {{".dockerconfigjson", text}}}}))
      CHECK(one.user.empty());
}

/// Kills the worker of the pod "p" until it is set aside.
void set_aside(node& n) {
  std::string uid = n.api->find("pods/default/p")->at("metadata").at("uid");
  for (std::uint32_t death = 0; death <= death_record::tolerated; ++death) {
    CHECK_FALSE(n.told("SetAside"));
    REQUIRE(n.world.process->kill("kubelet/work/pods/default.p." + uid));
    n.world.advance(1s);
  }
  CHECK(has_event(n, "kubelet/work/pods/default.p." + uid + " died 5 times"));
}

TEST_CASE("aside: a pod whose worker keeps dying runs on, and is tried again or deleted") {
  node n;
  n.create("p", plain);
  n.create("neighbour", plain);
  n.world.advance(2s);
  auto before = n.inventory();
  set_aside(n);
  CHECK(n.inventory() == before);
  SUBCASE("tried again") {
    CHECK(n.until([&] { return n.told("Resumed"); }, death_record::rest + 1min));
    n.world.advance(2s);
    CHECK(n.inventory() == before);
  }
  SUBCASE("deleted") {
    n.api->remove_pod("p", 1, n.world.now());
    CHECK(n.until([&] { return n.api->find("pods/default/p") == nullptr; }));
    n.world.advance(5s);
    CHECK(n.inventory().containers.size() == 1);
    CHECK(n.inventory().sandboxes.size() == 1);
  }
  CHECK(n.phase("neighbour") == "Running");
}

} // namespace
} // namespace troupe::kubelet::testing::bounds
