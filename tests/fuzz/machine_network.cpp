// What a node reads of its machine's network: firewall rules, other nodes' offers and resolv.conf.
#include "netd/firewall/words.hpp"
#include "netd/podnet/offer.hpp"
#include "netd/proxy/iptables/chains.hpp"
#include "runtime/host/resolv.hpp"
#include "tests/fuzz/surfaces.hpp"

namespace troupe::fuzz {

void run_firewalls(std::string_view bytes) {
  const std::string pods = "10.244.0.0/16";
  const auto needs = firewall::needs_of({pods,
                                         "cbr0",
                                         "10.244.0.2",
                                         "10.244.1.2",
                                         "192.0.2.1",
                                         "eth0",
                                         "192.0.2.0/24",
                                         {"192.0.2.2"},
                                         10053,
                                         {10250}});
  auto tables = firewall::read_nftables(bytes);
  tables.push_back(firewall::read_iptables(firewall::dialect::iptables, bytes));
  for (const auto& t : tables)
    for (const auto& [name, chain] : t.chains) {
      auto position = firewall::judge(t, name, needs, pods).position;
      expect(position <= chain.rules.size(), "the jump's place is in the chain");
      expect(!firewall::opening_script(t, name, position, needs).empty(), "there is a script");
    }
}

void run_saved_rules(std::string_view bytes) {
  for (const auto& [name, saved] : netd::iptables::read_saved(bytes)) {
    netd::iptables::chain_table same{name, saved.entries};
    for (const auto& [chain, rules] : saved.chains) {
      expect(chain.starts_with(netd::iptables::own_prefix), "only our chains count as ours");
      same.set(chain, rules);
    }
    same.found(saved);
    expect(same.scripts().empty() && same.was_given(saved), "what is there is not written again");
  }
}

void run_pod_network_offers(std::string_view bytes) {
  const auto read = netd::read_offer(bytes);
  if (!read)
    return;
  const netd::offer own{netd::pod_mode::vxlan, true, 8472, 84, 8285, 179};
  expect(netd::read_offer(netd::text(*read)) == read, "what is published is read the same again");
  expect(netd::agree(own, *read) == netd::agree(*read, own), "both ends agree");
}

void run_resolv(std::string_view bytes) {
  const auto read = runtime::parse_resolv(bytes);
  std::string text = "search";
  for (const auto& one : read.searches)
    text += ' ' + one;
  for (const auto& one : read.servers)
    text += "\nnameserver " + one;
  for (const auto& one : read.options)
    text += "\noptions " + one;
  expect(read.servers.size() <= 3, "at most three servers count");
  expect(runtime::parse_resolv(text) == read, "what a pod gets is read the same again");
}

} // namespace troupe::fuzz
