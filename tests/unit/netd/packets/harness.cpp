#include "tests/unit/netd/packets/harness.hpp"

#include "tests/unit/netd/packets/samples.hpp"

namespace troupe::netd::packets {
namespace {

result<void> compare(const kernel& k, const packet& p, const fate& wanted,
                     const std::string& when) {
  try {
    const auto found = k.fate_of(p);
    if (alike(found, wanted))
      return {};
    return failure{.message = when + ": " + describe(p) + " goes " + describe(found)
                              + "; it should go " + describe(wanted)};
  } catch (const std::logic_error& e) {
    return failure{.message = when + ": " + describe(p) + ": " + e.what()};
  }
}

/// A subject with its kernel, and what it was told.
struct bench {
  bench(const subject_maker& maker, const trial& as_in) : make(maker), how(as_in) {
    given.options.bridge_passes_by = how.seed % 2 == 1;
  }

  result<void> start() {
    one = make(given.options);
    for (const auto& [name, routes] : given.services)
      one->put(name, routes);
    return one->commit(k);
  }
  result<void> set(const service_route& route) {
    one->put(route.name, given.services[route.name] = {route});
    return one->commit(k);
  }
  result<void> check(const packet& p, const std::string& when) const {
    return compare(k, p, how.oracle(given, k.on, p), when);
  }
  /// Rules, chains and elements.
  std::size_t size() const {
    std::size_t out = 0;
    for (const auto& [table_name, t] : k.tables) {
      for (const auto& [name, c] : t.chains)
        out += how.leaves_chains ? 0 : 1 + c.rules.size();
      for (const auto& [name, s] : t.sets)
        out += s.elements.size();
    }
    return out;
  }

  const subject_maker& make;
  const trial& how;
  orders given{.options = sample_options(how.family)};
  kernel k{sample_machine(how.family)};
  std::unique_ptr<subject> one;
};

endpoint numbered_endpoint(ip_family family, std::uint64_t n) {
  return {ip_range::parse(as(family, "10.244.128.0/17")).value().address(n), 8080};
}

result<void> check_affinity_at(bench& b, const way& at, random_source& random) {
  const auto family = b.how.family;
  constexpr std::uint32_t timeout = 100;
  service_route route{"default/web", protocol::tcp, timeout, {at}, {}, family};
  auto& set = route.ways[0].endpoints;
  std::uint64_t made = 0;
  while (made < 3)
    set.insert(numbered_endpoint(family, made++));
  CHECK_RETURN(b.set(route));
  auto p = any_sender(family, at.for_outside ? origin::outside : origin::pod_here, random);
  p.to = {at.address.empty() ? b.k.on.addresses.front() : at.address, at.port};
  for (int round = 0; round < 3; ++round) {
    CHECK_RETURN(b.check(p, "without affinity"));
    const auto first = b.k.send(p, random);
    auto other = p;
    other.source = as(family, at.for_outside ? "203.0.113.77" : "10.244.1.77");
    CHECK_RETURN(b.check(other, "as another client"));
    for (int change = 0; change < 6; ++change) {
      const auto some = set.sorted().at(random.below(set.size()));
      if (some != first.to && set.size() > 3 && random.chance(1, 2))
        set.erase(some);
      else
        set.insert(numbered_endpoint(family, made++));
      CHECK_RETURN(b.set(route));
      b.k.seconds += timeout - 1;
      CHECK_RETURN(compare(b.k, p, {{first, 1}}, "with affinity"));
      b.k.send(p, random);
    }
    if (round == 1)
      b.k.seconds += timeout + 1;
    else
      set.erase(first.to);
    CHECK_RETURN(b.set(route));
  }
  b.k.seconds += timeout + 1;
  return {};
}

} // namespace

result<void> check_rivals(const subject_maker& make, const trial& how) {
  random_source random{how.seed};
  bench b{make, how};
  CHECK_RETURN(b.start());
  auto p = any_sender(how.family, origin::pod_here, random);
  p.to = {as(how.family, "10.96.0.20"), 80};
  const auto set = [&](unsigned rival, unsigned serving) -> result<void> {
    const auto name = "default/rival" + std::to_string(rival);
    way w{p.to.ip, p.to.port, {}};
    if ((serving >> rival & 1U) != 0)
      w.endpoints.insert(numbered_endpoint(how.family, rival));
    CHECK_RETURN(b.set({name, protocol::tcp, 0, {w}, {}, how.family}));
    return b.check(p, "after a change of " + name);
  };
  for (unsigned serving = 0; serving < 8; ++serving) { // a bit for each
    for (unsigned rival = 0; rival < 3; ++rival)
      CHECK_RETURN(set(rival, serving));
    for (unsigned rival = 0; rival < 3; ++rival) {
      CHECK_RETURN(set(rival, ~serving));
      CHECK_RETURN(set(rival, serving));
    }
  }
  return {};
}

result<void> check_fates(const subject_maker& make, const trial& how) {
  random_source random{how.seed};
  bench b{make, how};
  CHECK_RETURN(b.start());
  for (int n = 0; n < how.steps; ++n) {
    for (const auto& name : change_services(b.given, random))
      b.one->put(name, b.given.services.at(name));
    if (n % 11 == 4) {
      change_networks(b.given.options, random);
      b.one->spare(b.given.options.spared, b.given.options.ceded);
    }
    CHECK_RETURN(n % 13 == 7 ? b.start() : b.one->commit(b.k));
    for (int i = 0; i < how.packets; ++i)
      CHECK_RETURN(b.check(any_packet(b.given, random), "after step " + std::to_string(n)));
  }
  bench fresh{make, how};
  fresh.given = b.given;
  CHECK_RETURN(fresh.start());
  if (fresh.size() != b.size())
    return failure{.message = "the changes have left " + std::to_string(b.size())
                              + " rules and elements, a fresh start "
                              + std::to_string(fresh.size())};
  const auto written = b.k.written;
  for (const auto& [name, routes] : b.given.services)
    b.one->put(name, routes);
  CHECK_RETURN(b.one->commit(b.k));
  if (b.k.written != written)
    return failure{.message = "the same routes were written again"};
  return {};
}

result<void> check_affinity(const subject_maker& make, const trial& how) {
  random_source random{how.seed};
  bench b{make, how};
  CHECK_RETURN(b.start());
  const auto balancer = as(how.family, "198.51.100.1");
  for (const auto& at :
       {way{as(how.family, "10.96.0.20"), 80, {}}, way{"", 30080, {}, false, true},
        way{balancer, 80, {}, true, false, true}, way{"", 30080, {}, true, false, true}})
    CHECK_RETURN(check_affinity_at(b, at, random));
  return {};
}

result<costs> measure(const subject_maker& make, const trial& how, std::size_t services,
                      std::size_t endpoints) {
  random_source random{how.seed};
  bench b{make, how};
  const auto range = ip_range::parse(b.given.options.service_cidr).value();
  auto route_of = [&](std::size_t n, std::size_t count) {
    service_route out{"default/s" + std::to_string(n), protocol::tcp, 0, {}, {}, how.family};
    auto& w = out.ways.emplace_back(way{range.address(n * 40'503 % (1U << 20U)), 80, {}});
    for (std::size_t e = 0; e < count; ++e)
      w.endpoints.insert(numbered_endpoint(how.family, n + e));
    return out;
  };
  for (std::size_t n = 1; n <= services; ++n)
    b.given.services["default/s" + std::to_string(n)] = {route_of(n, 3)};
  auto changing = route_of(services + 1, endpoints);
  b.given.services[changing.name] = {changing};
  CHECK_RETURN(b.start());
  costs out;
  auto p = any_sender(how.family, origin::pod_here, random);
  for (std::size_t n = 0; n < 8; ++n) {
    auto& set = changing.ways[0].endpoints;
    const auto one = numbered_endpoint(how.family, services + 1 + endpoints - 1 - n / 2);
    n % 2 == 0 ? set.erase(one) : set.insert(one);
    b.k.written = 0;
    CHECK_RETURN(b.set(changing));
    out.written = std::max(out.written, b.k.written);
    p.to = {route_of(random.between(1, services), 0).ways[0].address, 80};
    b.k.visited = 0;
    CHECK_RETURN(b.check(p, "among many Services"));
    out.visited = std::max(out.visited, b.k.visited);
  }
  p.to = {changing.ways[0].address, 80};
  CHECK_RETURN(b.check(p, "among many endpoints"));
  return out;
}

} // namespace troupe::netd::packets
