// The addresses behind a Service, as EndpointSlices and as the older Endpoints.
#pragma once

#include "actors/controllers/action.hpp"
#include "actors/controllers/endpoints/observed.hpp"

namespace troupe::endpoints {

inline constexpr std::size_t per_slice = 100;
inline constexpr std::size_t per_endpoints = 1000; // beyond it Endpoints are cut off
inline constexpr const char* manager = "endpointslice-controller.k8s.io";

inline constexpr const char* mirror = "endpointslicemirroring-controller.k8s.io";

/// Changes as few slices as it can: what stays the same is not written.
[[nodiscard]] control::actions plan_slices(const observed& o);
[[nodiscard]] control::actions plan_endpoints(const observed& o);
/// Nodes read slices only: Endpoints made by hand are repeated there, unless they say not to.
[[nodiscard]] control::actions plan_mirror(const observed_by_hand& o);

/// A service without a selector is its user's own business, an ExternalName has no addresses.
bool concerns_us(const views::service& s);

/// The slices of one address type that a set of endpoints has, by their ports.
struct slice_family {
  const api::metadata& owner; // slices are named after it and go with it
  const char* owner_kind = "Service";
  api::string_map labels;
  std::string_view address_type = "IPv4";
  bool placeholder = true; // without endpoints there is one empty slice
  std::size_t others = 0;  // slices of the family that are left as they are
};
using endpoints_by_ports =
  std::map<std::vector<views::endpoint_port>, std::map<std::string, views::endpoint>>; // by key_of
std::string key_of(const views::endpoint& e);
/// What the slices of one family may take for the labels and ports that each repeats, in bytes.
inline constexpr std::size_t most_repeated_bytes = std::size_t{32} << 20;
/// Throws std::length_error beyond `most_repeated_bytes`.
[[nodiscard]] control::actions settle(const slice_family& of, endpoints_by_ports wanted,
                                      const std::vector<views::endpoint_slice>& slices,
                                      std::uint64_t seed);

/// A pod as an endpoint, with the ports of the service as this pod has them.
struct resolved {
  const std::vector<views::endpoint_port>* ports = nullptr; // sorted; they are the resolver's
  views::endpoint endpoint;
};

/// Pods that give the same numbers to the service's named ports share one list of ports.
class resolver {
public:
  /// In all the lists of one service together.
  static constexpr std::size_t most_ports = 100'000;

  /// `o` must outlive it.
  explicit resolver(const observed& o);
  /// Nullopt: the pod has no address of the family or none of the ports, or has ended. Throws
  /// std::length_error beyond `most_ports`.
  std::optional<resolved> resolve(const views::pod& p);

private:
  const std::vector<views::endpoint_port>& ports_of(const views::pod& p);

  using numbers = std::map<std::pair<std::string, std::string>, std::int64_t>; // by name, protocol
  const observed& o_;
  std::set<std::string> names_; // that the service's ports refer to
  std::map<numbers, std::vector<views::endpoint_port>> lists_;
};

} // namespace troupe::endpoints
