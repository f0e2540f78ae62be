// The chain that picks an endpoint of one way. Pure.
//
// Each endpoint has a rule, whose chance is its share of those that are left. More than 64 are
// split into about as many parts as each part has endpoints, and a change rewrites one of those.
#pragma once

#include "netd/model/way.hpp"
#include "netd/proxy/iptables/chains.hpp"

#include <set>

namespace troupe::netd::iptables {

class picker {
public:
  picker(std::string chain, protocol over) : chain_(std::move(chain)), over_(over) {}

  const std::string& chain() const { return chain_; }
  /// Sets its chains; `first` stand before the choice. `sticky_seconds` 0: no affinity.
  void write(chain_table& to, rule_list first, const endpoint_set::difference& change,
             std::uint32_t sticky_seconds);
  void erase(chain_table& from) const;

private:
  using part = std::set<endpoint>;
  std::string name_of(char kind, std::size_t number) const;
  std::string list_of(const endpoint& e) const;
  void add_returns(rule_list& to, const part& of) const;
  void add_choice(rule_list& to, const part& of) const;
  std::set<std::size_t> follow(chain_table& in, const endpoint_set::difference& change);

  std::string chain_;
  protocol over_;
  std::uint32_t sticky_seconds_ = 0;
  std::size_t count_ = 0;
  std::vector<part> parts_{1}; // a single one has no chains of its own
};

} // namespace troupe::netd::iptables
