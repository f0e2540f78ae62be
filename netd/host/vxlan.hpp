// VXLAN devices of this process's network namespace and their permanent neighbours, by rtnetlink.
#pragma once

#include "config/base/result.hpp"

#include <compare>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>

namespace troupe::host {

/// The kernel has VXLAN, or has just loaded it. True also for a user who may not ask.
bool kernel_has_vxlan();

struct vxlan_link {
  std::uint32_t id = 0;   // 1 to 2^24 - 1
  std::uint16_t port = 0; // UDP
  std::string local;      // the source address of its packets; its peers are of that family
  std::string mac;        // in lower case
  bool operator==(const vxlan_link&) const = default;
};

/// It is down, and learns no addresses from packets. Fails if the name is taken.
result<void> create_vxlan(const std::string& name, const vxlan_link& as);
/// Nothing: no VXLAN device has that name.
std::optional<vxlan_link> read_vxlan(const std::string& name);

/// Frames for the next hop `address` get `mac`. If `is_remote`: frames for `mac` are sent to the
/// machine at `address`.
struct neighbour {
  bool is_remote = false;
  std::string address;
  std::string mac;
  auto operator<=>(const neighbour&) const = default;
};

/// The permanent neighbours of one device.
class neighbour_table {
public:
  /// Fails if there is no such device. One that is made again needs a new table.
  static result<std::unique_ptr<neighbour_table>> open(const std::string& device);
  neighbour_table(const neighbour_table&) = delete;
  neighbour_table& operator=(const neighbour_table&) = delete;
  ~neighbour_table();

  /// Replaces the one for the same next hop, or for the same `mac` if it is remote.
  result<void> put(const neighbour& one);
  /// One that is not there is no failure.
  result<void> erase(const neighbour& one);
  result<std::set<neighbour>> list();
  /// Anybody has changed one since the last call. Costs one system call if nobody has.
  bool take_changed();

private:
  struct connection;
  explicit neighbour_table(std::unique_ptr<connection> to);
  result<void> change(const neighbour& one, bool add);
  std::unique_ptr<connection> to_;
};

} // namespace troupe::host
