// The names of a cluster, as Kubernetes' specification of DNS-based service discovery 1.1.0 has
// them. Pure. Records are made when they are asked for; a change costs what its object holds,
// and a query what its answer holds.
#pragma once

#include "netd/dns/objects.hpp"

#include <map>
#include <set>
#include <span>
#include <tuple>

namespace troupe::dns {

struct zone_options {
  name domain{"cluster", "local"}; // in lower case
  std::string address;             // at which pods ask: "10.96.0.10"
  std::uint32_t ttl = 5;           // seconds, of records and of their absence
};

/// What a zone has to say about one question.
struct finding {
  bool exists = false;            // the name does, though perhaps without records of that type
  std::vector<record> records;    // sorted by their data, each once
  std::vector<record> additional; // the addresses of the targets of SRV records
  std::optional<name> alias;      // `records` is a CNAME that leads there
  bool truncated = false;         // there are more records than the client takes
};

class zone {
public:
  explicit zone(zone_options with);

  void apply(changes<service> news);
  void apply(changes<slice> news);
  /// Both kinds were told whole. Before that, a name that is not found may well exist.
  bool complete() const { return services_known_ && slices_known_; }

  /// Nothing: it is somebody else's name; so are addresses of no Service and no endpoint.
  /// Stops at the first record that cannot fit into `limit` bytes; `turn` is any number, and says
  /// with which endpoints such an answer begins.
  std::optional<finding> find(const question& asked, std::size_t limit, std::size_t turn) const;
  /// The SOA record, which tells for how long a missing name stays so.
  const record& authority() const { return authority_; }

private:
  using labels = std::span<const std::string>;
  class collector;
  void find_own(labels below, collector& out) const;
  void find_of_service(const object_key& key, labels below, collector& out) const;
  void find_of_members(const object_key& key, labels below, collector& out) const;
  void find_reverse(const std::string& address, collector& out) const;
  name name_of(const object_key& key, const std::string& host = {}) const;
  void forget_slice(const object_key& key);

  zone_options with_;
  record authority_;
  service itself_;
  std::map<object_key, service> services_;
  std::map<object_key, slice> slices_;
  std::set<std::pair<object_key, std::string>> slices_of_;   // a Service, the name of a slice
  std::set<std::pair<std::string, object_key>> services_at_; // an address, a Service
  /// An address; whether its label is made of it; the slice; the member's place there.
  std::set<std::tuple<std::string, bool, object_key, std::size_t>> members_at_;
  bool services_known_ = false;
  bool slices_known_ = false;
};

} // namespace troupe::dns
