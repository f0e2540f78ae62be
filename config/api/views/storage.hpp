// Claims, volumes, their classes, and the objects of CSI drivers. Sizes are in bytes.
#pragma once

#include "config/api/views/scheduling.hpp"

namespace troupe::views {

/// Annotations by which scheduler, binder and provisioners speak to each other.
namespace storage_note {
inline constexpr const char* selected_node = "volume.kubernetes.io/selected-node";
inline constexpr const char* provisioner = "volume.kubernetes.io/storage-provisioner";
inline constexpr const char* beta_provisioner = "volume.beta.kubernetes.io/storage-provisioner";
inline constexpr const char* provisioned_by = "pv.kubernetes.io/provisioned-by";
inline constexpr const char* bind_completed = "pv.kubernetes.io/bind-completed";
inline constexpr const char* bound_by_controller = "pv.kubernetes.io/bound-by-controller";
} // namespace storage_note

/// The value of an annotation; empty: there is none.
std::string annotation_of(const api::metadata& of, std::string_view key);

struct claim { // PersistentVolumeClaim
  api::metadata meta;
  std::string volume; // spec.volumeName
  std::string storage_class;
  bool names_class = false; // also by "": the default class is not for it
  std::string attributes_class;
  std::vector<std::string> modes; // sorted
  api::label_selector selector;
  std::int64_t bytes = 0;  // asked for
  std::string size;        // the same, as it is written
  bool block = false;      // volumeMode
  bool has_source = false; // it is to be filled from a snapshot or another claim
  std::string node;        // chosen by the scheduler for a volume that is still to be made
  std::string phase;
  std::int64_t bytes_given = 0; // status.capacity
  bool bound = false;
  bool lost = false;    // its volume is gone
  bool one_pod = false; // ReadWriteOncePod: no two pods may use it at a time
  bool operator==(const claim&) const = default;

  static result<claim> from(const api::object& o);
};

/// Why a claim is not for an ephemeral volume of this pod, in Kubernetes' words; empty: it is.
std::string foreign_claim(const api::metadata& claim, const api::metadata& pod);

/// Whose a volume is (claimRef).
struct volume_holder {
  std::string ns;
  std::string name; // empty: nobody's
  std::string uid;  // empty: kept for whichever claim has the name
  bool operator==(const volume_holder&) const = default;

  bool is(const api::metadata& claim) const {
    return name == claim.name && ns == claim.ns && (uid.empty() || uid == claim.uid);
  }
};

struct volume { // PersistentVolume
  api::metadata meta;
  bool has_node_terms = false;
  std::vector<node_term> node_terms; // nodeAffinity.required: one of them must hold
  std::string storage_class;
  std::string attributes_class;
  std::vector<std::string> modes; // sorted
  std::int64_t bytes = 0;
  std::string size; // the same, as it is written
  bool block = false;
  volume_holder holder;
  std::string reclaim; // Retain, Delete, Recycle
  std::string driver;  // CSI; empty: of another kind
  std::string handle;
  std::string home; // the node that keeps it as a directory (local_volume.hpp); else empty
  std::string phase;
  std::string status_reason;
  std::string status_message;
  bool operator==(const volume&) const = default;

  static result<volume> from(const api::object& o);

  /// As a Node's status lists a CSI volume.
  std::string unique_name() const { return "kubernetes.io/csi/" + driver + '^' + handle; }
};

struct storage_class {
  api::metadata meta;
  bool waits_for_consumer = false; // volumeBindingMode: WaitForFirstConsumer
  std::string provisioner{};       // empty: its volumes are made by hand
  std::string reclaim{};
  bool is_default = false;
  bool has_options = false;            // parameters or mountOptions
  std::vector<node_term> topologies{}; // where volumes may be made; empty: anywhere
  bool operator==(const storage_class&) const = default;

  static result<storage_class> from(const api::object& o);
};

struct csi_driver {
  std::string name;
  bool attaches = true;
  bool tells_capacity = false; // by CSIStorageCapacity objects

  static result<csi_driver> from(const api::object& o);
};

struct csi_node {
  std::string name;
  amounts most_volumes; // by driver; absent: any number

  static result<csi_node> from(const api::object& o);
};

struct storage_capacity { // CSIStorageCapacity
  std::string uid;
  std::string storage_class;
  api::label_selector nodes;
  std::int64_t bytes = 0; // of the largest volume that can be made

  static result<storage_capacity> from(const api::object& o);
};

struct volume_attachment {
  api::metadata meta;
  std::string node;
  std::string volume;
  bool attached = false;
  std::string error; // why it is not

  static result<volume_attachment> from(const api::object& o);
};

/// The name of the VolumeAttachment of a CSI volume at a node.
std::string attachment_name(const volume& v, const std::string& node);

} // namespace troupe::views
