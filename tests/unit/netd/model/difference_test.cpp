// What is kept by difference equals what is computed whole, and costs what has changed.
#include "config/base/effort.hpp"
#include "config/base/random.hpp"
#include "netd/model/ended.hpp"
#include "netd/model/port_endpoints.hpp"
#include "tests/unit/netd/model/whole_routes.hpp"

#include <doctest/doctest.h>

namespace troupe::netd::difference_test {
namespace {

std::string address_number(std::uint64_t n) {
  return "10.244." + std::to_string(n / 256) + '.' + std::to_string(n % 256);
}

template <class T> std::set<T> without(std::set<T> all, const std::set<T>& others) {
  std::erase_if(all, [&](const T& one) { return others.contains(one); });
  return all;
}

TEST_CASE("endpoint set: it is a set, its copies stay, and the difference of two is exact") {
  random_source random{1};
  auto listed = [](const std::set<endpoint>& s) { return std::vector(s.begin(), s.end()); };
  endpoint_set now;
  endpoint_set copy;
  std::set<endpoint> model;
  std::set<endpoint> copied;
  for (int step = 0; step < 20'000; ++step) {
    const endpoint e{address_number(random.below(300)),
                     static_cast<std::uint16_t>(random.below(2))};
    REQUIRE(now.contains(e) == model.contains(e));
    if (step / 5000 % 2 == 0 && random.chance(4, 5)) {
      now.insert(e);
      model.insert(e);
    } else {
      now.erase(e);
      model.erase(e);
    }
    if (!random.chance(1, 50))
      continue;
    REQUIRE((now.size() == model.size() && now.empty() == model.empty()));
    REQUIRE(copy.sorted() == listed(copied));
    REQUIRE(now.since(copy).gone == listed(without(copied, model)));
    REQUIRE(now.since(copy).added == listed(without(model, copied)));
    REQUIRE((now == copy) == (model == copied));
    copy = now;
    copied = model;
  }
}

served_service any_service(random_source& random) {
  served_service s;
  s.type = "LoadBalancer";
  s.cluster_ip = "10.96.0.20";
  s.health_port = 32000;
  s.internal_local = random.chance(1, 4);
  s.external_local = random.chance(1, 2);
  s.sticky_seconds = random.chance(1, 4) ? 60 : 0;
  s.chosen_by = static_cast<served_service::chooser>(random.below(3));
  if (random.chance(1, 2))
    s.external_ips = {"192.0.2.1"};
  for (const auto* over : {"TCP", "UDP"})
    if (random.chance(4, 5)) {
      auto& p = s.ports.emplace_back();
      p.protocol = over;
      p.port = 80;
      p.node_port = random.chance(1, 2) ? 30080 : 0;
    }
  return s;
}

/// Bits of `style`: zone hints, node hints, mostly terminating.
served_slice_ptr any_slice(random_source& random, int style) {
  served_slice s;
  for (auto over : {protocol::tcp, protocol::udp})
    if (random.chance(5, 6))
      s.ports.push_back({"", over, static_cast<std::uint16_t>(random.between(8080, 8081))});
  for (auto n = random.below(14); n > 0; --n) {
    served_slice::member m{.ip = address_number(random.below(50)),
                           .ready = random.chance((style & 4) != 0 ? 1 : 24, 30),
                           .local = random.chance(1, 6)};
    if ((style & 1) != 0 && random.chance(39, 40))
      m.zones = {random.chance(1, 2) ? "a" : "b"};
    if ((style & 2) != 0 && random.chance(39, 40))
      m.nodes = {random.chance(1, 9) ? "here" : "there"};
    s.members.at(!m.ready ? 2 : m.local ? 0 : 1).push_back(std::move(m));
  }
  return std::make_shared<const served_slice>(std::move(s));
}

void check_flows(const std::vector<service_route>& before,
                 const std::vector<service_route>& after) {
  std::array<std::set<endpoint>, 2> tcp;
  std::array<std::set<ended_way>, 2> udp;
  std::array<std::set<ended_way>, 2> served;
  for (std::size_t i = 0; i < 2; ++i)
    for (const auto& r : i == 0 ? before : after)
      for (const auto& w : r.ways)
        for (const auto& e : w.endpoints.sorted())
          if (r.over == protocol::tcp) {
            tcp.at(i).insert(e);
          } else {
            udp.at(i).insert({w.address, w.port, e});
            served.at(i).insert({w.address, w.port, {}});
          }
  REQUIRE(departed(before, after) == without(tcp[0], tcp[1]));
  auto ended = without(udp[0], udp[1]);
  ended.merge(without(served[1], served[0]));
  REQUIRE(ended_ways(before, after) == ended);
}

TEST_CASE(
  "routes: after any changes, they and the ended flows are those of the whole computation") {
  random_source random{2};
  for (int round = 0; round < 64; ++round) {
    auto service = any_service(random);
    node_place here{"here", "a"};
    std::size_t room = 50'000;
    std::map<std::uint64_t, served_slice_ptr> slices;
    std::vector<port_endpoints> kept;
    std::vector<service_route> before;
    for (int step = 0; step < 60; ++step) {
      switch (random.below(12)) {
      case 0: service = any_service(random); break;
      case 1: here.zone = std::string(1, static_cast<char>('a' + random.below(3))); break;
      case 2: room = random.chance(1, 2) ? 50'000 : random.between(1, 150); break;
      case 3:
      case 4: slices.erase(random.below(6)); break;
      default: slices[random.below(6)] = any_slice(random, round);
      }
      std::vector<served_slice_ptr> shared;
      std::vector<const served_slice*> plain;
      for (const auto& [number, slice] : slices)
        plain.push_back(shared.emplace_back(slice).get());
      const auto made = routes_of(service, shared, here, room, kept);
      const auto expected = whole::all_routes_of(service, plain, here, room);
      REQUIRE(made.routes == expected.routes);
      REQUIRE((made.size == expected.size && made.objection == expected.objection));
      check_flows(before, made.routes);
      before = made.routes;
    }
  }
}

TEST_CASE("routes: one endpoint of 10,000 changes few, also in a Service that is too large") {
  auto slice_of = [](std::uint64_t first, std::uint64_t count) {
    served_slice s{.ports = {{"", protocol::tcp, 8080}}};
    for (auto n = first; n < first + count; ++n)
      s.members[1].push_back({.ip = address_number(n)});
    return std::make_shared<const served_slice>(std::move(s));
  };
  served_service service;
  service.ports.emplace_back().port = 80;
  for (const std::size_t room : {50'000U, 9'000U}) {
    std::vector<served_slice_ptr> slices;
    for (std::uint64_t s = 0; s < 100; ++s)
      slices.push_back(slice_of(s * 100, 100));
    std::vector<port_endpoints> kept;
    const auto before = routes_of(service, slices, {}, room, kept).routes;
    slices[port_endpoints::turn_of({}) % 100] =
      slice_of(port_endpoints::turn_of({}) % 100 * 100, 99);
    const auto visited = effort::spent.visited;
    CHECK(departed(before, routes_of(service, slices, {}, room, kept).routes).size() == 1);
    CHECK(effort::spent.visited - visited < 100);
  }
}

} // namespace
} // namespace troupe::netd::difference_test
