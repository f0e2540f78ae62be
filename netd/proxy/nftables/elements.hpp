// The elements of all Services' maps and sets, and how they differ from what the kernel has. Pure.
#pragma once

#include "netd/proxy/nftables/detour.hpp"
#include "netd/proxy/nftables/rules.hpp"

#include <map>
#include <optional>
#include <set>

namespace troupe::netd {

/// What clients with affinity remember of an endpoint, unless another of its way has that number:
/// from 0x40000000 to 0x7fffffff, far from the priorities that packets have.
std::uint32_t affinity_number(const endpoint& e);

/// A way's endpoints fill its slots from 0 without a hole: a new one takes the slot of one that
/// goes, or else the last one does. So one endpoint's change is a few elements at any size.
///
/// Several ways may want one element (their address's source ranges): it stays as long as one
/// does. Several Services may want one way: see netd/proxy/holder.hpp.
class nft_elements {
public:
  using maps = std::map<std::string, std::map<std::string, std::string>>; // "" as a set's value

  /// `by`, unless null, is offered every way, and must outlive this.
  explicit nft_elements(detour* by = nullptr) : detour_(by) {}

  /// From now on these are the Service's routes.
  void put(const std::string& service, const std::vector<service_route>& routes);

  /// What turns the kernel's state into this one, in one transaction; empty when nothing differs.
  /// Chains that are no longer used stay, with their maps.
  std::string change_script(const proxy_options& o) const;
  /// The script makes new chains.
  bool needs_chains() const { return chains_ != shown_chains_; }
  /// The elements that the kernel has: map or set -> key -> value.
  maps shown() const;
  /// The kernel has it.
  void applied();
  /// The kernel has an empty table: everything differs. So it is at first.
  void lost();

private:
  struct wish {
    way to;
    std::uint32_t sticky_seconds = 0;
    protocol over = protocol::tcp;
    std::optional<detour::turn> turn{}; // then its endpoints have no slots

    pick_chain chain() const;
  };
  /// One key of one door.
  struct entrance {
    std::map<std::string, wish> wanted; // by Service
    std::optional<wish> served;
    std::vector<endpoint> slots;
    std::map<endpoint, std::size_t> slot_of;
    std::map<endpoint, std::uint32_t> number_of; // with affinity
    std::set<std::uint32_t> numbers;
  };
  struct element {
    std::string value;
    int holders = 0;
  };
  using position = std::pair<std::string, std::string>; // a map, set or door; a key

  // `by` is 1 to add elements, and -1 to take the same ones back.
  void hold(const std::string& name, const std::string& key, std::string value, int by);
  void hold_verdict(const std::string& key, const wish& w, int by);
  void hold_id(const std::string& key, entrance& e, const endpoint& to, int by);
  void hold_slot(const std::string& key, entrance& e, std::size_t slot, int by);
  void fill_slots(const std::string& key, entrance& e, const endpoint_set& with);
  void offer(const std::string& key, entrance& e);
  void settle(const position& at);
  void need_chains(const wish& w);

  detour* detour_;
  std::map<std::string, std::set<position>> services_; // their entrances
  std::map<position, entrance> entrances_;
  std::map<std::string, std::map<std::string, element>> elements_;
  std::map<position, std::optional<std::string>> touched_; // with the value in the kernel
  bool lost_ = true;                                       // then `touched_` is not kept
  std::set<pick_chain> chains_;                            // wanted
  std::set<pick_chain> shown_chains_;                      // in the kernel
};

} // namespace troupe::netd
