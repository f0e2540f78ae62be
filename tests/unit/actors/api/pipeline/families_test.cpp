// IPv6 and dual stack in the API: families.yaml, addresses.yaml, and what takes more than one Service.
#include "actors/api/pipeline/keys.hpp"
#include "config/base/ip_range.hpp"
#include "tests/support/api_world.hpp"
#include "tests/support/table.hpp"

namespace troupe::pipeline {
namespace {

using support::json;

struct family_world : support::api_world {
  explicit family_world(const std::string& families) { have(families); }

  /// "4", "6", "4 6" or "6 4".
  void have(const std::string& families) {
    auto range = [](char f) { return f == '4' ? "10.96.0.0/12" : "fd00:96::/112"; };
    set.service_cidr = range(families.front());
    set.second_service_cidr = families.size() > 1 ? range(families.back()) : "";
    set.dns_address = ip_range::parse(set.service_cidr)->address(10);
  }
  static json service_with(const std::string& name, const json& spec) {
    json out{{"metadata", {{"name", name}, {"namespace", "default"}}},
             {"spec", {{"selector", {{"app", "a"}}}, {"ports", {{{"port", 80}}}}}}};
    out["spec"].merge_patch(spec);
    return out;
  }
  auto add(const std::string& name, const json& spec) {
    return post("", "v1", "services", "default", service_with(name, spec));
  }
  auto change(const std::string& name, const json& spec) {
    return patch("", "v1", "services", "default", name, api::patch_type::merge, {{"spec", spec}});
  }
  std::set<std::string> taken() {
    std::set<std::string> out;
    const auto prefix = cluster_ip_key("");
    store.view()->scan({.prefix = prefix, .from = {}, .limit = 0}, [&](const store::record_ptr& r) {
      out.emplace(std::string_view{r->key}.substr(prefix.size()));
      return true;
    });
    return out;
  }
};

/// As `gives` in the table.
std::string families_in_short(const json& spec) {
  auto out = spec.value("ipFamilyPolicy", "") + ' ';
  for (const auto& name : spec.value("ipFamilies", json::array()))
    out += name.get<std::string>().back();
  out += ' ';
  for (const auto& ip : spec.value("clusterIPs", json::array()))
    out += ip == "None" ? '-' : name_of(family_of(ip.get<std::string>())).back();
  return out;
}

TEST_CASE("families: of a Service, by what it asks for and what the cluster has") {
  support::for_each_rule("actors/api/pipeline/families.yaml", 51, [](const json& row) {
    family_world w{row["cluster"].get<std::string>()};
    auto said = w.add("s", row["new"]);
    if (row.contains("patch") || row.contains("put")) {
      REQUIRE_MESSAGE(said.code == 201, said.text);
      said = row.contains("put") ? w.put("", "v1", "services", w.service_with("s", row["put"]))
                                 : w.change("s", row["patch"]);
    }
    if (row.contains("says")) {
      CHECK(said.code == 422);
      CHECK_MESSAGE(said.message().find(row["says"].get<std::string>()) != std::string::npos,
                    said.text);
    } else {
      REQUIRE_MESSAGE(said.code < 300, said.text);
      CHECK(families_in_short(said.body["spec"]) == row["gives"].get<std::string>());
    }
    auto stored = w.get("", "v1", "services", "default", "s").body["spec"];
    std::set<std::string> has;
    for (const auto& ip : stored["clusterIPs"])
      if (ip != "None")
        has.insert(ip.get<std::string>());
    CHECK(w.taken() == has);
    w.remove("", "v1", "services", "default", "s");
    CHECK(w.taken().empty());
  });
}

TEST_CASE("families: an IPv6 address is one address in all its spellings") {
  family_world w{"6 4"};
  CHECK(w.add("a", {{"clusterIP", "FD00:96:0::0050"}}).code == 201);
  CHECK(w.taken() == std::set<std::string>{"fd00:96::50"});
  CHECK(w.add("b", {{"clusterIP", "fd00:96::50"}}).message().find("already allocated")
        != std::string::npos);
  w.remove("", "v1", "services", "default", "a");
  CHECK(w.taken().empty());
}

TEST_CASE("families: a full range refuses the Service, and the other range loses nothing") {
  family_world w{"4 6"};
  w.set.second_service_cidr = "fd00:96::/126";
  const json both{{"ipFamilyPolicy", "PreferDualStack"}};
  for (const auto* name : {"a", "b", "c"})
    CHECK(w.add(name, both).code == 201);
  CHECK(w.add("d", both).message().find("range is full") != std::string::npos);
  CHECK(w.taken().size() == 6);
  w.set.second_service_cidr = "fd00:96::/48";
  CHECK(w.add("d", both).code == 201);
}

TEST_CASE("families: a Service stays as it is when a range comes or goes") {
  family_world w{"4"};
  w.add("early", {{"ipFamilyPolicy", "PreferDualStack"}});
  w.have("4 6");
  const json other{{"selector", {{"app", "b"}}}};
  CHECK(families_in_short(w.change("early", other).body["spec"]) == "PreferDualStack 4 4");
  CHECK(families_in_short(w.change("early", {{"ipFamilies", {"IPv4", "IPv6"}}}).body["spec"])
        == "PreferDualStack 46 46");
  w.add("late", {{"ipFamilyPolicy", "RequireDualStack"}});
  w.have("4");
  CHECK(families_in_short(w.change("late", other).body["spec"]) == "RequireDualStack 46 46");
  CHECK(w.change("late", {{"ipFamilyPolicy", "SingleStack"}}).code == 200);
  CHECK(w.taken().size() == 3);
}

TEST_CASE("families: what an earlier version has stored can be edited, and put right") {
  family_world w{"4 6"};
  auto stored = w.add("old", json::object()).body;
  stored["spec"]["ipFamilies"] = json::array({"IPv6"});
  stored["metadata"].erase("resourceVersion");
  w.store.apply({.then = {{.what = store::operation::kind::put,
                           .key = key_of({"", "services", "default", "old"}),
                           .value = api::encode(stored)}}});
  CHECK(families_in_short(w.change("old", {{"selector", {{"app", "b"}}}}).body["spec"])
        == "SingleStack 6 4");
  CHECK(w.change("old", {{"ipFamilyPolicy", "PreferDualStack"}}).code == 422);
  const json right{{"ipFamilyPolicy", "PreferDualStack"}, {"ipFamilies", json::array({"IPv4"})}};
  CHECK(families_in_short(w.change("old", right).body["spec"]) == "PreferDualStack 46 46");
}

TEST_CASE("families: an earlier version's headless Service can be replaced by its manifest") {
  family_world w{"4"};
  auto stored = w.add("old", {{"clusterIP", "None"}}).body;
  stored["spec"]["ipFamilyPolicy"] = "RequireDualStack";
  stored["metadata"].erase("resourceVersion");
  w.store.apply({.then = {{.what = store::operation::kind::put,
                           .key = key_of({"", "services", "default", "old"}),
                           .value = api::encode(stored)}}});
  const json asked{{"clusterIP", "None"}, {"ipFamilyPolicy", "RequireDualStack"}};
  const auto said = w.put("", "v1", "services", w.service_with("old", asked));
  CHECK_MESSAGE(said.code == 200, said.text);
  CHECK(w.add("new", asked).code == 422);
}

TEST_CASE("families: a Node has a subnet of each, and may gain the second") {
  family_world w{"4 6"};
  auto set_subnets = [&](const json& all) {
    return w
      .patch("", "v1", "nodes", "", "n", api::patch_type::merge,
             {{"spec", {{"podCIDR", all[0]}, {"podCIDRs", all}}}})
      .code;
  };
  auto made = w.post("", "v1", "nodes", "",
                     {{"metadata", {{"name", "n"}}}, {"spec", {{"podCIDR", "10.244.0.0/24"}}}});
  CHECK(made.body["spec"]["podCIDRs"] == json::array({"10.244.0.0/24"}));
  CHECK(set_subnets(json::array({"10.244.0.0/24", "10.244.1.0/24"})) == 422);
  CHECK(set_subnets(json::array({"fd00::/64", "10.244.0.0/24"})) == 422);
  CHECK(set_subnets(json::array({"10.244.0.0/24", "fd00::/64"})) == 200);
  CHECK(set_subnets(json::array({"10.244.0.0/24", "fd01::/64"})) == 422);
  CHECK(set_subnets(json::array({"10.244.0.0/24"})) == 422);
}

TEST_CASE("families: the lists of addresses of Nodes and pods") {
  support::for_each_rule("actors/api/pipeline/addresses.yaml", 20, [](const json& row) {
    family_world w{"4 6"};
    w.post("", "v1", "nodes", "", {{"metadata", {{"name", "x"}}}});
    w.post("", "v1", "pods", "default", json::parse(R"({"metadata":{"name":"x"},
           "spec":{"containers":[{"name":"c","image":"i"}]}})"));
    const bool pod = row.contains("pod");
    const auto* part = pod ? "status" : "spec";
    support::answer said;
    for (const auto& change : row[pod ? "pod" : "node"]) {
      REQUIRE_MESSAGE(said.code < 300, said.text);
      said = w.patch("", "v1", pod ? "pods" : "nodes", pod ? "default" : "", "x",
                     api::patch_type::merge, {{part, change}}, pod ? "status" : "");
    }
    REQUIRE_MESSAGE(said.code == (row.contains("says") ? 422 : 200), said.text);
    if (row.contains("says"))
      CHECK_MESSAGE(said.message().find(row["says"].get<std::string>()) != std::string::npos,
                    said.text);
    else
      for (const auto& [key, value] : row["gives"].items())
        CHECK(said.body[part][key] == value);
  });
}

TEST_CASE("families: an IPAddress is named by its address, in one spelling") {
  family_world w{"4 6"};
  for (const auto& [name, code] : std::map<std::string, int>{
         {"10.0.0.5", 201}, {"fd00::5", 201}, {"FD00::5", 422}, {"fd00:0::5", 422}, {"a", 422}}) {
    const json parent{{"resource", "services"}, {"namespace", "default"}, {"name", "s"}};
    const auto said = w.post("networking.k8s.io", "v1", "ipaddresses", "",
                             {{"metadata", {{"name", name}}}, {"spec", {{"parentRef", parent}}}});
    CHECK_MESSAGE(said.code == code, said.text);
  }
}

TEST_CASE("families: an EndpointSlice has addresses of its type") {
  family_world w{"4 6"};
  auto code_of = [&](const char* type, const char* address) {
    return w
      .post("discovery.k8s.io", "v1", "endpointslices", "default",
            {{"metadata", {{"generateName", "s-"}}},
             {"addressType", type},
             {"endpoints", {{{"addresses", json::array({address})}}}}})
      .code;
  };
  CHECK(code_of("IPv6", "fd00::1") == 201);
  CHECK(code_of("IPv4", "fd00::1") == 422);
  CHECK(code_of("IPv6", "10.0.0.1") == 422);
}

} // namespace
} // namespace troupe::pipeline
