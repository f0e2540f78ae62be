// The rules in the kernel, in every mode: made, changed, lost and repaired.
#include "config/base/effort.hpp"
#include "netd/proxy/nftables/rules.hpp"
#include "tests/unit/netd/proxy/spaces.hpp"

#include <sys/resource.h>

namespace troupe::netd {
namespace {

TEST_CASE("proxy: any series of states is applied by differences, and is read back as given") {
  in_every_mode([](const tested_mode& mode) -> result<void> {
    OR_RETURN(auto table, open_mode(mode));
    random_source random{7};
    CHECK_RETURN(host::set_up("lo"));
    packets::orders given{.options = packets::sample_options(tested_family)};
    for (int round = 0; round < 12; ++round) {
      route_changes changes{.services = {}, .whole = round == 8};
      for (const auto& name : packets::change_services(given, random))
        changes.services[name] =
          std::make_shared<const std::vector<service_route>>(given.services[name]);
      if (round % 5 == 2) {
        packets::change_networks(given.options, random);
        table->spare(given.options.spared, given.options.ceded);
      }
      // What is already gone cannot be deleted: the kernel had exactly what we believed.
      CHECK_RETURN(table->apply(changes));
      CHECK_RETURN(shell(mode.harmless)); // so it compares
      CHECK_RETURN(table->verify());
    }
    CHECK_RETURN(table->apply({.services = {}, .whole = true}));
    CHECK_RETURN(expect(table->exists(), "there are rules"));
    CHECK_RETURN(table->close());
    return expect(!table->exists(), "they are gone");
  });
}

TEST_CASE("proxy: whatever somebody changes in its rules is noticed and repaired") {
  in_every_mode([](const tested_mode& mode) -> result<void> {
    CHECK_RETURN(make_node());
    const named_server b{"10.244.1.2", 8080, "b"};
    OR_RETURN(auto table, open_mode(mode));
    CHECK_RETURN(table->apply(only({web({{"10.244.1.2", 8080}}, 30080)})));
    auto repairs = [&](const std::string& damage) -> result<void> {
      CHECK_RETURN(expect(!table->verify(), "it notices: " + damage));
      CHECK_RETURN(table->apply({}));
      CHECK_RETURN(shell(mode.harmless));
      CHECK_RETURN(table->verify());
      return expect_answer("10.96.0.20", 80, "b", "after " + damage);
    };
    for (const auto& damage : mode.damages) {
      CHECK_RETURN(shell(damage));
      CHECK_RETURN(repairs(damage));
    }
    CHECK_RETURN(remove_all_proxies(tested_data_dir));
    return repairs("a removal");
  });
}

TEST_CASE("nftables table: a change that needs a new chain does not hide an earlier damage") {
  in_own_namespace([]() -> result<void> {
    OR_RETURN(auto table, open_mode(nftables_mode()));
    CHECK_RETURN(table->apply(only({web({{"10.244.1.2", 8080}})})));
    CHECK_RETURN(shell("nft flush chain ip troupe dispatch"));
    CHECK_RETURN(table->apply(only({web({{"10.244.1.2", 8080}}, 30080)})));
    return expect(!table->verify(), "it is noticed");
  });
}

TEST_CASE("nftables table: replacing the table of an earlier release breaks no connection") {
  in_own_namespace([]() -> result<void> {
    CHECK_RETURN(make_node());
    const std::string pick = "ip daddr . ip protocol . th dport . numgen random mod 1";
    CHECK_RETURN(host::output_of(
      {"nft", "-f", "-"},
      base_script(options) + "add chain ip troupe s1\nadd map ip troupe se1 { typeof " + pick
        + " : ip daddr . th dport; }\nadd rule ip troupe s1 dnat ip to " + pick + R"( map @se1
      add element ip troupe se1 { 10.96.0.20 . tcp . 80 . 0 : 10.244.1.2 . 7070 }
      add element ip troupe services { 10.96.0.20 . tcp . 80 : goto s1 }
      )"));
    const lasting_connection lasting;
    const named_server b{"10.244.1.2", 8080, "b"};
    OR_RETURN(auto table, open_proxy({.families = {options}}));
    CHECK_RETURN(table->apply(only({web({{"10.244.1.2", 8080}})})));
    CHECK_RETURN(lasting.check());
    return expect_answer("10.96.0.20", 80, "b", "a new connection");
  });
}

api::object web_object(const std::string& name, const std::string& rest) {
  return api::parse_object(share(R"({"apiVersion":"v1","kind":"Any","metadata":{"name":")" + name
                                 + R"(","namespace":"default",
    "labels":{"kubernetes.io/service-name":"web"}},)"
                                 + rest + "}"),
                           revision{1})
    .value();
}

api::object web_slice(int number, int endpoints) {
  std::string list;
  for (int e = 1; e <= endpoints; ++e)
    list += std::string{e == 1 ? "" : ","} + R"({"addresses":["10.244.)" + std::to_string(number)
            + '.' + std::to_string(e) + R"("],"nodeName":"node-1234","targetRef":{"kind":"Pod",
      "namespace":"default","name":"web-7b8dc8f654-scqtd","uid":"0b5f6c1e-8c1d-4b8e-9f0a-3d2c1b0a9f8e"},
      "conditions":{"ready":true,"serving":true,"terminating":false}})";
  return web_object("web-" + std::to_string(number),
                    R"("ports":[{"port":8080}],"endpoints":[)" + list + ']');
}

/// Of this process and the programs that it has run.
double cpu_milliseconds() {
  double out = 0;
  for (const int who : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
    rusage used{};
    getrusage(who, &used);
    for (const auto& t : {used.ru_utime, used.ru_stime})
      out += 1e3 * static_cast<double>(t.tv_sec) + static_cast<double>(t.tv_usec) / 1e3;
  }
  return out;
}

/// Beside so many Services of 3 endpoints, one has `endpoints`.
result<void> change_one_endpoint(const tested_mode& mode, int services, int endpoints) {
  OR_RETURN(auto table, open_mode(mode));
  route_table model;
  model.put_service(
    web_object("web", R"("spec":{"clusterIP":"10.96.0.20","ports":[{"port":80}]})"));
  const int in_slice = std::min(endpoints, 100);
  for (int s = 0; s < endpoints / in_slice; ++s)
    model.put_slice(web_slice(s, in_slice));
  auto all = model.take_changes();
  for (int s = 0; s < services; ++s) {
    const auto subnet = std::to_string(s / 80) + '.';
    auto r = web({});
    r.ways[0].address = "10.97." + subnet + std::to_string(s % 80);
    for (int e = 0; e < 3; ++e)
      r.ways[0].endpoints.insert({"10.244." + subnet + std::to_string(s % 80 * 3 + e), 8080});
    all.services["default/s" + std::to_string(s)] = only({r}).services.begin()->second;
  }
  const auto began = cpu_milliseconds();
  CHECK_RETURN(table->apply(all));
  const auto loaded = cpu_milliseconds();
  const std::array versions{web_slice(0, in_slice - 1), web_slice(0, in_slice)};
  constexpr std::size_t changes = 6;
  const auto visited = effort::spent.visited;
  for (std::size_t i = 0; i < changes; ++i) {
    model.put_slice(versions.at(i % 2));
    CHECK_RETURN(table->apply(model.take_changes()));
  }
  // The first of them needs a new chain, and must not read the other Services back for it.
  if (const auto spent = cpu_milliseconds() - loaded; mode.name == "nftables" && services != 0)
    CHECK_RETURN(expect(spent < (loaded - began) / 3,
                        "the changes took " + std::to_string(spent) + " ms of CPU, the load "
                          + std::to_string(loaded - began)));
  CHECK_RETURN(
    expect(effort::spent.visited - visited < changes * 200, "few endpoints are looked at"));
  CHECK_RETURN(shell(mode.harmless));
  CHECK_RETURN(table->verify());
  CHECK_RETURN(table->close());
  return expect(!table->exists(), "they can be removed");
}

TEST_CASE("proxy: from its slice to the kernel, one endpoint's change looks at few others") {
  std::vector<run_in_namespace> all;
  for (const auto& mode : tested_modes) {
    // Already 1,500 take several runs of iptables-restore. tests/bench/proxies has 10,000.
    const int many = mode.choice.kind == proxy_kind::iptables ? 1500 : 5000;
    for (const auto& size : {std::pair{0, 10'000}, {many, 21}})
      all.push_back({[&mode, size] { return change_one_endpoint(mode, size.first, size.second); },
                     ip_family::v4,
                     {mode}});
  }
  run_apart(all);
}

} // namespace
} // namespace troupe::netd
