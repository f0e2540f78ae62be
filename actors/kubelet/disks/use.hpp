// How containers get at claims, CSI and NFS volumes once those are mounted.
#pragma once

#include "actors/kubelet/pod/view.hpp"

namespace troupe::kubelet::mounting {

struct disk_place {
  std::string path; // of the node
  std::string type; // what must be there, as of a hostPath
  bool read_only = false;
  bool block = false;
};
using disk_places = std::map<std::string, disk_place>; // by the volume's name in the pod

/// Whether it is the mounter's to provide.
bool is_disk(const volume& v);

/// Makes paths of the node of these volumes in `p`, and `c`'s mounts of those that are read only
/// so too. Answers its volumeDevices. Fails where it takes a device for a file system or the
/// reverse.
result<std::vector<runtime::device>> use_disks(const disk_places& places, const api::object& object,
                                               pod& p, container& c);

} // namespace troupe::kubelet::mounting
