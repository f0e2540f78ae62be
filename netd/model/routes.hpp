// Services and their endpoints as routes: what every proxy mode serves on one node, whatever it is
// made of. All that a Service's fields mean is decided here; a proxy only does what a route says.
//
//   route_table table{"node-1"};
//   table.put_service(object); table.put_slice(object);     // as events come in
//   auto changed = table.take_changes();                    // only the Services that differ
#pragma once

#include "config/api/object.hpp"
#include "netd/model/claims.hpp"
#include "netd/model/port_endpoints.hpp"

#include <compare>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace troupe::netd {

/// What a proxy must change: the routes of the Services named by "namespace/name".
struct route_changes {
  std::map<std::string, service_routes> services; // never null; empty: none any more
  bool whole = false;                             // Services that are not named have none
  bool empty() const { return services.empty() && !whole; }

  /// Puts `newer`, which came later, on top of these.
  void add(route_changes newer);
};

/// Why a node does not serve a Service as it asks.
struct objection {
  std::string ns;
  std::string name;
  std::string uid;
  std::string reason; // AddressRefused or TooLarge
  std::string message;
};

/// All Services and EndpointSlices, each object parsed once, and the routes that follow from them.
///
/// Only cluster IPs have routes (headless and ExternalName have none). An endpoint counts when it
/// is ready; when none of a port is, those that serve while terminating do (KEP-1669).
class route_table {
public:
  /// `node`: whose routes these are; for Services that are served by local endpoints only.
  explicit route_table(std::string node = {}, own_places own = {})
      : here_{std::move(node), {}}, claims_(std::move(own)) {}

  /// In entries (ways.hpp): of one Service, and of those of one namespace together. A Service may
  /// always have `always_served`, and those do not count.
  static constexpr std::size_t most_per_service = 50'000;
  static constexpr std::size_t most_per_namespace = 100'000;
  static constexpr std::size_t always_served = 100;

  /// An object that cannot be read counts as gone.
  void put_service(const api::object& o);
  void put_slice(const api::object& o);
  /// The key of an object: "namespace/name".
  void remove_service(const std::string& key);
  void remove_slice(const std::string& key);
  /// A node's addresses are not for every Service.
  void put_node(const api::object& o);
  void remove_node(const std::string& name);
  /// The zone that this node is in, for endpoints that are meant for some zones.
  void set_zone(const std::string& zone);

  /// The keys there are, to find out what a whole new state no longer has.
  std::set<std::string> services() const;
  std::set<std::string> slices() const;
  std::set<std::string> nodes() const;

  /// The Services whose routes changed since the last call.
  route_changes take_changes();
  /// Those that `take_changes` has found since the last call; each once while it holds.
  std::vector<objection> take_objections() { return std::exchange(objections_, {}); }

  /// The routes of all Services, by name. Copies the table.
  std::vector<service_route> all() const;

private:
  /// Of the Services of one namespace.
  struct rule_account {
    std::map<std::string, std::size_t> charged; // entries by Service
    std::size_t sum = 0;
    std::set<std::string> short_of_room; // Services that wait for others to shrink
  };
  /// True: it has given entries back to its namespace.
  bool build(const std::string& key);
  void object(const std::string& key, const char* reason, const std::string& message);

  node_place here_;
  claims claims_;
  std::map<std::string, std::shared_ptr<const served_service>> services_;
  std::map<std::string, served_slice_ptr> slices_;
  std::map<std::string, std::map<std::string, served_slice_ptr>> slices_of_; // by Service
  std::map<std::string, std::vector<port_endpoints>> kept_; // of Services with several slices
  std::map<std::string, service_routes> routes_;           // as last taken; never empty ones
  std::set<std::string> touched_;                          // Services to look at again
  std::map<std::string, rule_account> accounts_;           // by namespace
  std::set<std::pair<std::string, std::string>> objected_; // Service, reason
  std::vector<objection> objections_;
};

std::string key_of(const api::object& o); // "namespace/name"

} // namespace troupe::netd
