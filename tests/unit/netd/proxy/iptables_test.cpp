// The parts of iptables mode that need sizes which the random Services do not reach.
#include "netd/proxy/iptables/rules.hpp"
#include "tests/unit/netd/packets/kernel.hpp"
#include "tests/unit/netd/packets/samples.hpp"

#include <doctest/doctest.h>

namespace troupe::netd::iptables {
namespace {

/// A table nat in the model, whose chain TROUPE_ROOT gets all packets that come in.
struct modelled_table {
  explicit modelled_table(ip_family family) : k(packets::sample_machine(family)) {
    chains.found({});
  }

  void commit(std::size_t most_lines = SIZE_MAX) {
    for (const auto& script : chains.scripts(most_lines)) {
      const auto done = packets::load_iptables(k, script);
      REQUIRE_MESSAGE(done.has_value(), (done ? "" : done.error().message));
    }
    chains.applied();
  }
  std::string saved() const { return packets::saved_iptables(k, "nat"); }

  packets::kernel k;
  chain_table chains{"nat", {"PREROUTING -j TROUPE_ROOT"}};
};

TEST_CASE("iptables tree: it finds every place, and is the same in whatever order they came") {
  for (int round = 0; round < 3; ++round) {
    random_source random{static_cast<std::uint64_t>(round)};
    const auto family = round == 0 ? ip_family::v6 : ip_family::v4;
    const bool by_port = round == 2;
    const endpoint target{packets::as(family, "10.244.2.2"), 1};
    auto rules_for = [&](const place& at) {
      return rule_list{at.match() + "-j DNAT --to-destination " + with_port(target.ip, 1)};
    };
    modelled_table table{family};
    tree changing{"TROUPE_ROOT", family};
    std::map<std::string, place> all;
    for (int step = 0; step < 400; ++step) {
      auto some = [&](std::uint64_t below) {
        return random.below(random.chance(9, 10) ? 2 : below);
      };
      const auto address = "10." + std::to_string(some(256)) + ".0." + std::to_string(some(256));
      place at{by_port ? "" : packets::as(family, address), static_cast<protocol>(some(3)),
               static_cast<std::uint16_t>(1 + random.below(random.chance(4, 5) ? 40 : 65535))};
      if (!all.empty() && random.chance(step < 200 ? 1 : 9, 10))
        at = std::next(all.begin(), static_cast<std::ptrdiff_t>(random.below(all.size())))->second;
      const bool comes = all.erase(at.match()) == 0;
      if (comes)
        all[at.match()] = at;
      changing.put(at, comes ? rules_for(at) : rule_list{});
      if (random.chance(1, 2))
        continue;
      changing.write(table.chains);
      table.commit(10);
      const packets::packet sent{.over = static_cast<packets::transport>(*at.over),
                                 .source = target.ip,
                                 .to = {by_port ? "10.0.0.1" : at.address, at.port}};
      REQUIRE((table.k.fate_of(sent).begin()->first.to == target) == comes);
      if (step % 20 > 1)
        continue;
      chain_table fresh{"nat", {"PREROUTING -j TROUPE_ROOT"}};
      tree whole{"TROUPE_ROOT", family};
      for (const auto& [key, one] : all)
        whole.put(one, rules_for(one));
      whole.write(fresh);
      fresh.applied();
      REQUIRE(fresh.was_given(read_saved(table.saved())["nat"]));
    }
  }
}

TEST_CASE("iptables picker: the choice is even while a way grows, splits and shrinks") {
  random_source random{5};
  modelled_table table{ip_family::v4};
  picker picks{"TROUPE_ROOT", protocol::tcp};
  const packets::packet p{.source = "10.244.1.2", .to = {"10.96.0.1", 80}};
  endpoint_set now;
  for (const std::size_t count : {64, 65, 40, 41, 300, 1100, 70, 33, 32, 70, 1}) {
    CAPTURE(count);
    const auto before = now;
    while (now.size() < count)
      now.insert({"10.244.2." + std::to_string(random.below(250)),
                  static_cast<std::uint16_t>(random.between(1, 9))});
    for (auto all = now.sorted(); now.size() > count;)
      now.erase(all[random.below(all.size())]);
    const std::uint32_t sticky = count == 41 || count == 300 || count == 70 ? 60 : 0;
    picks.write(table.chains, {}, now.since(before), sticky);
    table.commit();
    packets::fate even;
    for (const auto& e : now.sorted())
      even[{packets::outcome::kind::translated, e}] = 1.0 / static_cast<double>(count);
    REQUIRE(packets::alike(table.k.fate_of(p), even));
    const auto first = table.k.send(p, random);
    REQUIRE(packets::alike(table.k.fate_of(p), sticky == 0 ? even : packets::fate{{first, 1}}));
    table.k.seconds += 61;
  }
  CHECK(read_saved(table.saved())["nat"].chains.size() == 1);
}

TEST_CASE("iptables chains: what iptables-save prints is compared by its meaning") {
  chain_table table{"nat", {"OUTPUT -j TROUPE_A"}};
  table.set("TROUPE_A", {R"(! -d 10.0.0.0/8 -p tcp -m comment --comment "a" -j RETURN)"});
  table.applied();
  auto is_given = [&](const std::string& rule, const std::string& more = {}) {
    return table.was_given(
      read_saved("# a\n*nat\n:OUTPUT ACCEPT [1:2]\n:TROUPE_A - [0:0]\n-A OUTPUT "
                 "-j TROUPE_A\n-A TROUPE_A "
                 + rule + '\n' + more + "COMMIT\n")["nat"]);
  };
  const std::string same = "-p tcp ! -d 10.0.0.0/8 -m comment --comment a -j RETURN";
  CHECK(is_given(same));
  CHECK(is_given(same, ":TROUPE-FORWARD - [0:0]\n-A OUTPUT -j TROUPE-FORWARD\n"));
  CHECK_FALSE(is_given("! -p tcp -d 10.0.0.0/8 -m comment --comment a -j RETURN"));
  CHECK_FALSE(is_given(same, "-A OUTPUT -j TROUPE_A\n"));
  CHECK_FALSE(is_given(same, ":TROUPE_B - [0:0]\n"));
}

} // namespace
} // namespace troupe::netd::iptables
