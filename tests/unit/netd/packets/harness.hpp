// Checks any applier against the oracle, by seeded properties.
//
//   const auto done = check_fates(make_subject, {.family = ip_family::v6, .seed = 3});
//   CHECK_MESSAGE(done, done.error().message);     // names the step, the packet and both fates
#pragma once

#include "tests/unit/netd/packets/kernel.hpp"
#include "tests/unit/netd/packets/oracle.hpp"

#include <memory>

namespace troupe::netd::packets {

/// An applier's pure core, with the model for its kernel. The calls are those of `applier`.
class subject {
public:
  subject() = default;
  subject(const subject&) = delete;
  subject& operator=(const subject&) = delete;
  virtual ~subject() = default;

  virtual void put(const std::string& service, const std::vector<service_route>& routes) = 0;
  virtual void spare(std::vector<std::string> spared, std::vector<std::string> ceded) = 0;
  /// At the first call the kernel may have what an earlier subject left.
  virtual result<void> commit(kernel& to) = 0;
};
using subject_maker = std::function<std::unique_ptr<subject>(const proxy_options&)>;

struct trial {
  ip_family family = ip_family::v4;
  std::uint64_t seed = 1; // an odd one has bridge_passes_by
  int steps = 30;
  int packets = 40;           // after each step
  bool leaves_chains = false; // chains that are no longer used may stay
  /// For a mode that differs by design.
  std::function<fate(const orders&, const machine&, const packet&)> oracle = expected_fate;
};

/// After each of a series of changes and restarts, packets have the oracle's fate, with its even
/// chances. In the end the kernel has as much as after a fresh start, and a commit writes nothing.
result<void> check_fates(const subject_maker& make, const trial& how);

/// At each kind of way, a client stays with its endpoint while others come and go, and chooses
/// evenly again once that has gone or the time is over.
result<void> check_affinity(const subject_maker& make, const trial& how);

/// Three Services want one way, and gain and lose their endpoints in every order.
result<void> check_rivals(const subject_maker& make, const trial& how);

struct costs {
  std::size_t written = 0; // the most rules and elements for one endpoint that comes or goes
  std::size_t visited = 0; // the most rules that a packet comes to
};
/// With so many Services of 3 endpoints, and one of `endpoints` (at least 8), which changes.
result<costs> measure(const subject_maker& make, const trial& how, std::size_t services,
                      std::size_t endpoints);

} // namespace troupe::netd::packets
