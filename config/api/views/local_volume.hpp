// Volumes that are directories of a node: the words that masters and nodes share.
#pragma once

#include <string>
#include <string_view>

namespace troupe::local_volume {

/// The provisioner of their classes, and the driver that their PersistentVolumes name.
inline constexpr const char* driver = "local.troupe.io";
/// The selectable fields of PersistentVolumes by which a node finds its own.
inline constexpr const char* driver_field = "spec.csi.driver";
inline constexpr const char* node_field = "spec.csi.volumeAttributes.node";
/// Holds a deleted volume until its node has removed the directory.
inline constexpr const char* finalizer = "local.troupe.io/directory";
/// The status.reason by which the node says that it has.
inline constexpr const char* removed = "DirectoryRemoved";

/// The one field selector with which a node may list volumes.
inline std::string selector_of(std::string_view node) {
  return std::string{driver_field} + '=' + driver + ',' + node_field + '=' + std::string{node};
}

} // namespace troupe::local_volume
