// Who gets an address and port that a Service asks for. The API refuses what is somebody else's,
// but stored Services may be older than that rule, or than the node whose address they name.
// Pure. (docs/adr/0036)
#pragma once

#include "config/api/cluster_addresses.hpp"
#include "netd/model/way.hpp"

#include <map>
#include <set>
#include <tuple>

namespace troupe::netd {

struct served_service;

/// What a node's settings say is the cluster's own.
struct own_places {
  api::cluster_addresses addresses{};
  std::set<endpoint> servers{};          // TCP: the API, the masters' links
  std::set<std::uint16_t> on_machines{}; // TCP ports at the address of every node and master
  api::cluster_addresses second_family{}; // dual stack: its ranges; it has no API and no DNS
};

class claims {
public:
  explicit claims(own_places own) : own_(std::move(own)) {}

  /// The routes that a Service ("namespace/name") asks for; null `of`: it is gone.
  void put(const std::string& key, std::shared_ptr<const served_service> of, service_routes asked);
  /// Where a machine, or a group of them, is reached; port 0: no port beside `on_machines`.
  void put_machine(const std::string& name, std::set<endpoint> at);
  std::set<std::string> machines() const;

  struct verdict {
    service_routes routes; // never null
    std::string objection; // why the first way that is missing is; empty: none is
  };
  /// Of the Services whose verdict may have changed since the last call.
  std::map<std::string, verdict> take();

private:
  using place = std::tuple<std::string, protocol, std::uint16_t>; // no address: a node port
  using rank = std::tuple<int, instant, std::string>;             // the least wins; ends in the key
  struct asker {
    std::shared_ptr<const served_service> of;
    service_routes asked;
  };
  void file(const std::string& key, const asker& a, bool add);
  void touch_address(const std::string& address);
  bool is_machine(const std::string& address) const;
  std::string usurped(const served_service& s, const place& at) const;
  std::string objection_to(const std::string& key, const served_service& s, const place& at) const;
  verdict judge(const std::string& key);

  own_places own_;
  std::map<std::string, asker> askers_;
  std::map<place, std::set<rank>> wanted_; // but for cluster IPs, which the API gives out once
  std::map<std::string, std::set<endpoint>> machines_;
  std::multiset<endpoint> machine_places_;
  std::set<std::string> at_machines_; // Services that ask for a machine's address
  std::set<std::string> touched_;
};

} // namespace troupe::netd
