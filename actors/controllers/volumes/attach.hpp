// CSI volumes are attached to the nodes of their pods: VolumeAttachments are made and deleted, and
// the driver's attacher does what they say. Time alone never takes a volume from a node.
#pragma once

#include "actors/controllers/volumes/kinds.hpp"

namespace troupe::persistent {

struct volume_user {
  api::metadata pod;
  std::string node;
};

struct observed_attachments {
  const views::volume& volume;
  std::vector<volume_user> users{}; // pods that have not ended; none if the driver does not attach
  std::vector<views::volume_attachment> attached{};
  std::set<std::string> mounted_at{}; // nodes that list it in status.volumesInUse
};
[[nodiscard]] control::actions plan_attachments(const observed_attachments& o);

/// What a Node says of volumes, by their unique names.
struct node_volumes {
  std::set<std::string> in_use;
  std::set<std::string> attached;

  static result<node_volumes> from(const api::object& node);
};
/// Keeps status.volumesAttached.
[[nodiscard]] control::actions plan_node_volumes(const api::metadata& node,
                                                 const node_volumes& said,
                                                 const std::set<std::string>& attached);

} // namespace troupe::persistent
