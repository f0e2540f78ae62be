// The bound on what a node makes of one pod. A pod's few bytes can name much: a variable that
// repeats another, a ConfigMap that is shown a thousand times. Whatever copies such a thing asks an
// allowance first. (docs/adr/0036)
#pragma once

#include "config/base/result.hpp"

#include <cstddef>
#include <string>
#include <string_view>

namespace troupe::kubelet {

/// Bytes for each of: the ConfigMaps and Secrets that a pod names, the files of its volumes, and
/// the configurations of all its containers.
inline constexpr std::size_t most_per_pod = 32U << 20U;
/// Bytes for one container. Linux gives no process more than 6 MiB of arguments and variables.
inline constexpr std::size_t most_per_container = 8U << 20U;

/// Bytes that are left for one purpose.
class allowance {
public:
  /// `spent` bytes are gone already, on the pod's other containers.
  static allowance of_container(std::size_t spent = 0);
  static allowance of_volumes();
  static allowance of_references();

  /// Takes `bytes` for one more item, and a fixed amount for the item itself. Fails with `invalid`
  /// when that much is not left; the message names `what`, the limit and the fix.
  result<void> take(std::size_t bytes, std::string_view what);
  /// Bytes that were taken.
  std::size_t used() const { return used_; }

private:
  allowance(std::size_t most, std::size_t per_item, std::string rule)
      : most_(most), per_item_(per_item), rule_(std::move(rule)) {}

  std::size_t most_;
  std::size_t per_item_;
  std::string rule_;
  std::size_t used_ = 0;
};

} // namespace troupe::kubelet
