// The table in the kernel: made, changed, lost and mended.
#include "config/base/effort.hpp"
#include "config/base/random.hpp"
#include "netd/proxy/modes.hpp"
#include "tests/unit/netd/proxy/spaces.hpp"

#include <array>
#include <ctime>
#include <nftables/libnftables.h>

namespace troupe::netd {
namespace {

/// What `nft` does to the table in somebody else's hands.
result<void> meddle(const std::string& command) {
  auto* context = nft_ctx_new(NFT_CTX_DEFAULT);
  int rc = nft_run_cmd_from_buffer(context, command.c_str());
  nft_ctx_free(context);
  return expect(rc == 0, command.c_str());
}

TEST_CASE(
  "nftables table: connections to a cluster IP reach an endpoint, and are refused without one") {
  if (skipped_without_root())
    return;
  CHECK(in_own_namespace([]() -> result<void> {
    CHECK_RETURN(host::set_up("lo"));
    CHECK_RETURN(host::create_bridge("br0", "10.244.1.2/8")); // also gives the cluster IP a route
    tcp_socket listener;
    auto at = address("10.244.1.2", 8080);
    CHECK_RETURN(
      expect(bind(listener.fd, reinterpret_cast<sockaddr*>(&at), sizeof(at)) == 0, "bind"));
    CHECK_RETURN(expect(listen(listener.fd, 16) == 0, "listen"));
    OR_RETURN(auto table, open_proxy({.families = {options}}));
    CHECK_RETURN(table->apply(only({web({{"10.244.1.2", 8080}}, 30080)})));
    CHECK_RETURN(expect(try_connect("10.96.0.20", 80) == 0, "the cluster IP answers"));
    CHECK_RETURN(expect(try_connect("10.244.1.2", 30080) == 0, "the node port answers"));
    CHECK_RETURN(expect(try_connect("10.96.0.20", 81) == ECONNREFUSED, "another port is refused"));
    CHECK_RETURN(table->apply(only({web({}, 30080)})));
    CHECK_RETURN(
      expect(try_connect("10.96.0.20", 80) == ECONNREFUSED, "without endpoints it is refused"));
    CHECK_RETURN(expect(try_connect("10.244.1.2", 30080) == ECONNREFUSED, "and the node port too"));
    CHECK_RETURN(table->apply(only({web({{"10.244.1.2", 8080}}, 30080)})));
    return expect(try_connect("10.96.0.20", 80) == 0, "the endpoint is back");
  }));
}

TEST_CASE("nftables table: any series of states is applied by differences") {
  if (skipped_without_root())
    return;
  CHECK(in_own_namespace([]() -> result<void> {
    OR_RETURN(auto table, open_proxy({.families = {options}}));
    random_source random{7};
    for (int round = 0; round < 40; ++round) {
      route_changes changes{.services = {}, .whole = random.chance(1, 4)};
      for (std::uint16_t s = 0; s < 5; ++s) {
        service_route r =
          web({}, random.chance(1, 2) ? static_cast<std::uint16_t>(30000 + s) : std::uint16_t{0});
        r.ways[0].address = "10.96.0." + std::to_string(s + 1);
        endpoint_set endpoints;
        for (std::uint64_t e = random.below(random.chance(1, 3) ? 30 : 4); e > 0; --e)
          endpoints.insert({"10.244.1." + std::to_string(random.between(1, 200)), 8080});
        for (auto& w : r.ways) {
          w.endpoints = endpoints;
          w.for_outside = random.chance(1, 3);
          w.drops = random.chance(1, 3);
          if (random.chance(1, 3))
            w.allowed = {"10.0.0.0/8", "192.0.2.1"};
        }
        r.over = static_cast<protocol>(random.below(3));
        r.sticky_seconds = random.chance(1, 2) ? 600 : 0;
        if (random.chance(4, 5))
          changes.services["default/s" + std::to_string(s)] =
            std::make_shared<const std::vector<service_route>>(std::vector<service_route>{r});
      }
      // An element that is already gone cannot be deleted: the kernel had exactly what we believed.
      CHECK_RETURN(table->apply(changes));
      CHECK_RETURN(meddle("add table ip others; delete table ip others")); // so it compares
      CHECK_RETURN(table->verify());
    }
    CHECK_RETURN(table->apply({.services = {}, .whole = true}));
    return table->close();
  }));
}

TEST_CASE("nftables table: a table that somebody took away is missed and made anew") {
  if (skipped_without_root())
    return;
  CHECK(in_own_namespace([]() -> result<void> {
    CHECK_RETURN(host::set_up("lo"));
    CHECK_RETURN(host::create_bridge("br0", "10.244.1.2/8"));
    OR_RETURN(auto table, open_proxy({.families = {options}}));
    OR_RETURN(auto thief, open_proxy({.families = {options}}));
    CHECK_RETURN(table->apply(only({web({})})));
    CHECK_RETURN(table->verify());
    CHECK_RETURN(thief->apply({}));
    CHECK_RETURN(thief->close());
    CHECK_RETURN(expect(!table->verify(), "the loss is noticed"));
    CHECK_RETURN(table->apply({}));
    CHECK_RETURN(table->verify());
    return expect(try_connect("10.96.0.20", 80) == ECONNREFUSED, "its rules are back");
  }));
}

TEST_CASE("nftables table: whatever somebody changes in it is noticed and mended") {
  if (skipped_without_root())
    return;
  for (const std::string command :
       {"flush chain ip troupe dispatch", "add rule ip troupe s1 drop",
        "delete element ip troupe services { 10.96.0.20 . tcp . 80 }",
        "add element ip troupe refused { tcp . 99 }", "flush set ip troupe exempt",
        "add chain ip troupe x", "delete table ip troupe"}) {
    CAPTURE(command);
    CHECK(in_own_namespace([&]() -> result<void> {
      CHECK_RETURN(host::set_up("lo"));
      CHECK_RETURN(host::create_bridge("br0", "10.244.1.2/8"));
      tcp_socket listener;
      auto at = address("10.244.1.2", 8080);
      CHECK_RETURN(
        expect(bind(listener.fd, reinterpret_cast<sockaddr*>(&at), sizeof(at)) == 0, "bind"));
      CHECK_RETURN(expect(listen(listener.fd, 16) == 0, "listen"));
      OR_RETURN(auto table, open_proxy({.families = {options}}));
      CHECK_RETURN(table->apply(only({web({{"10.244.1.2", 8080}}, 30080)})));
      CHECK_RETURN(table->verify());
      CHECK_RETURN(meddle("add table ip others"));
      CHECK_RETURN(table->verify()); // what others do elsewhere is theirs
      CHECK_RETURN(meddle(command));
      CHECK_RETURN(expect(!table->verify(), "the change is noticed"));
      CHECK_RETURN(table->apply({}));
      CHECK_RETURN(table->verify());
      return expect(try_connect("10.96.0.20", 80) == 0, "the service is back");
    }));
  }
}

TEST_CASE("nftables table: replacing the table of an earlier release breaks no connection") {
  if (skipped_without_root())
    return;
  CHECK(in_own_namespace([]() -> result<void> {
    CHECK_RETURN(host::set_up("lo"));
    CHECK_RETURN(host::create_bridge("br0", "10.244.1.2/8"));
    const std::string pick = "ip daddr . ip protocol . th dport . numgen random mod 1";
    CHECK_RETURN(meddle(base_script(options) + "add chain ip troupe s1\n" //
                        + "add map ip troupe se1 { typeof " + pick + " : ip daddr . th dport; }\n"
                        + "add rule ip troupe s1 dnat ip to " + pick + R"( map @se1
      add element ip troupe se1 { 10.96.0.20 . tcp . 80 . 0 : 10.244.1.2 . 8080 }
      add element ip troupe services { 10.96.0.20 . tcp . 80 : goto s1 })"));
    tcp_socket listener;
    tcp_socket client;
    auto at = address("10.244.1.2", 8080);
    auto to = address("10.96.0.20", 80);
    CHECK_RETURN(expect(bind(listener.fd, reinterpret_cast<sockaddr*>(&at), sizeof(at)) == 0
                          && listen(listener.fd, 16) == 0
                          && connect(client.fd, reinterpret_cast<sockaddr*>(&to), sizeof(to)) == 0,
                        "the earlier rules serve"));
    const int served = accept(listener.fd, nullptr, nullptr);
    OR_RETURN(auto table, open_proxy({.families = {options}}));
    CHECK_RETURN(table->apply(only({web({{"10.244.1.2", 8080}})})));
    const timeval deadline{.tv_sec = 30, .tv_usec = 0};
    for (auto [from, into] : {std::pair{client.fd, served}, std::pair{served, client.fd}}) {
      char byte = 0;
      setsockopt(into, SOL_SOCKET, SO_RCVTIMEO, &deadline, sizeof(deadline));
      CHECK_RETURN(expect(send(from, "x", 1, MSG_NOSIGNAL) == 1 && recv(into, &byte, 1, 0) == 1,
                          "the connection goes on"));
    }
    return expect(try_connect("10.96.0.20", 80) == 0, "new ones are served");
  }));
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

TEST_CASE("nftables table: from its slice to the kernel, one endpoint costs the same at any size") {
  if (skipped_without_root())
    return;
  for (const int endpoints : {3, 10'000})
    CHECK(in_own_namespace([endpoints]() -> result<void> {
      OR_RETURN(auto table, open_proxy({.families = {options}}));
      route_table model;
      model.put_service(
        web_object("web", R"("spec":{"clusterIP":"10.96.0.20","ports":[{"port":80}]})"));
      const int in_slice = std::min(endpoints, 100);
      for (int s = 0; s < endpoints / in_slice; ++s)
        model.put_slice(web_slice(s, in_slice));
      CHECK_RETURN(table->apply(model.take_changes()));
      const std::array versions{web_slice(0, in_slice - 1), web_slice(0, in_slice)};
      constexpr std::size_t changes = 200;
      const auto visited = effort::spent.visited;
      std::clock_t in_model = 0;
      const auto began = std::clock();
      for (std::size_t i = 0; i < changes; ++i) {
        in_model -= std::clock();
        model.put_slice(versions.at(i % 2));
        const auto changed = model.take_changes();
        in_model += std::clock();
        CHECK_RETURN(table->apply(changed));
      }
      auto each = [](std::clock_t t) {
        return 1e3 * static_cast<double>(t) / CLOCKS_PER_SEC / changes;
      };
      fprintf(stderr, "%d endpoints: a change takes %.2f ms of CPU, %.2f in the model\n", endpoints,
              each(std::clock() - began), each(in_model));
      return expect(effort::spent.visited - visited < changes * 200, "few endpoints are looked at");
    }));
}

TEST_CASE("nftables table: with 5000 services one endpoint's change costs its own size") {
  if (skipped_without_root())
    return;
  CHECK(in_own_namespace([]() -> result<void> {
    OR_RETURN(auto table, open_proxy({.families = {options}}));
    auto routes_of = [](int s, std::uint16_t port) {
      auto r = web({});
      r.ways[0].address = "10.96." + std::to_string(s / 250) + '.' + std::to_string(s % 250 + 1);
      for (int e = 0; e < 3; ++e)
        r.ways[0].endpoints.insert(
          {"10.244." + std::to_string(s / 250) + '.' + std::to_string((s + e) % 250 + 1), port});
      return std::make_shared<const std::vector<service_route>>(std::vector<service_route>{r});
    };
    route_changes all{.services = {}, .whole = true};
    for (int s = 0; s < 5000; ++s)
      all.services["default/s" + std::to_string(s)] = routes_of(s, 8080);
    auto milliseconds = [](std::clock_t t) {
      return 1e3 * static_cast<double>(t) / CLOCKS_PER_SEC;
    };
    auto began = std::clock();
    CHECK_RETURN(table->apply(all));
    auto loaded = std::clock();
    for (std::uint16_t i = 0; i < 50; ++i) {
      route_changes one;
      one.services["default/s42"] = routes_of(42, static_cast<std::uint16_t>(9000 + i));
      CHECK_RETURN(table->apply(one));
    }
    auto done = std::clock();
    fprintf(stderr, "5000 services: loaded in %.0f ms of CPU, a change takes %.2f ms\n",
            milliseconds(loaded - began), milliseconds(done - loaded) / 50);
    return {};
  }));
}

} // namespace
} // namespace troupe::netd
