// User namespaces: which of the node's ids a sandbox gets, and how the runtime is told of them.
// A label of each sandbox is the only record.
#pragma once

#include "config/base/result.hpp"
#include "runtime/cri/convert.hpp"

#include <atomic>

namespace troupe::cri {

/// Hands out ranges of 65,536 ids, above those that useradd and systemd give away. For any thread.
class id_ranges {
public:
  static constexpr std::uint32_t length = 1U << 16;
  static constexpr std::uint32_t lowest = 0x70000000;
  static constexpr std::uint32_t count = 4094;

  /// The first id of a range that none of `all` has; fails when there is none. Ranges are taken in
  /// a circle, so one whose sandbox is still being made is not taken again.
  result<std::uint32_t> take(const wire::ListPodSandboxResponse& all);

private:
  std::atomic<std::uint32_t> next_{0};
};

/// Fails for a sandbox that was not shifted.
result<std::uint32_t> first_id_of(const wire::PodSandboxStatus& sandbox);

/// Root within is `first` on the node.
void shift_users(wire::PodSandboxConfig& sandbox, std::uint32_t first);
/// `mounts` are those that the request was made of.
void shift_users(wire::CreateContainerRequest& request, const std::vector<runtime::mount>& mounts,
                 std::uint32_t first);

} // namespace troupe::cri
