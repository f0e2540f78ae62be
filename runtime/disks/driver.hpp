// The volumes of pods that outlive them or come from elsewhere: directories that the node keeps,
// paths, NFS, CSI. None is ever mounted or kept below a pod's own directory, which is deleted.
#pragma once

#include "runtime/csi/plugin.hpp"
#include "runtime/disks/usage.hpp"

#include <memory>
#include <set>

namespace troupe::disks {

enum class source : std::uint8_t { directory, path, nfs, csi };
/// When files are given to the pod's fsGroup. The top differs by its group or by its mode.
enum class owning : std::uint8_t { never, if_group_differs, if_top_differs, always };

/// One volume of one pod.
struct disk {
  std::string name; // in the pod
  source from = source::path;
  /// Of every source: options, group, whether it is read only or a device. Its handle is the name
  /// of a directory, a path, or SERVER:/PATH.
  csi::volume what;
  owning owned = owning::never;
  bool fresh = false; // a directory that is to be made; else it must be there
  std::int64_t size = 0;  // of a directory, in bytes; 0: any
  std::int64_t user = -1; // whom the pod runs as; -1: its images say
  std::string volume;     // its PersistentVolume; empty: none
  // Of CSI:
  std::string driver_name;
  std::string attached_as;  // its name in the Node's volumesInUse; empty: it is not attached
  bool persistent = false;  // else it lives with the pod, and is not staged
  bool republish = false;   // the driver wants to be asked again and again
  std::int64_t grow_to = 0; // bytes; 0: it stays as it is
};

struct holdings {
  std::set<std::string> pods;     // uids
  std::set<std::string> attached; // disk::attached_as
};

struct options {
  std::string node;
  bool enforce_size = true;     // of directories, where the file system has project quotas
  duration measure_every = 10s; // at most; large directories more seldom
};
/// Under pressure, directories in use are measured at once, if that takes little time.
enum class urgency : std::uint8_t { routine, pressed };

/// Thread-safe. All but `held`, `follow` and `uses` block, and may be repeated after any failure or
/// crash.
class driver {
public:
  virtual ~driver() = default;
  /// Answers the path at which the node sees it. Noted on disk before anything is done.
  virtual result<std::string> mount(const std::string& pod, const disk& d) = 0;
  /// Has the driver expand a mounted CSI volume to `grow_to`.
  virtual result<void> grow(const std::string& pod, const disk& d) = 0;
  /// Undoes what was done or begun for a pod whose containers have ended. Deletes no data.
  virtual result<void> release(const std::string& pod) = 0;
  /// What is not released, also from before a restart.
  virtual holdings held() const = 0;
  /// Deletes a directory with its data. Fails with conflict while a pod holds it or something is
  /// mounted in it, with forbidden if it was not made here.
  virtual result<void> remove_directory(const std::string& name) = 0;
  /// The CSI drivers that are registered now.
  virtual std::vector<csi::plugin> plugins() = 0;

  /// These are the node's directories from now on.
  virtual void follow(const std::vector<local_claim>& all) = 0;
  /// Measures those that are due, and brings their quotas to their sizes.
  virtual void measure(urgency how) = 0;
  /// As last measured, by directory.
  virtual claim_uses uses() const = 0;
};

/// Below `data_dir`: volumes/ has the directories, mounts/ the notes, kubelet/ what is mounted.
std::shared_ptr<driver> make_driver(const std::string& data_dir, const options& with = {});
/// For containers that only exist in memory: keeps the books, and touches nothing.
std::shared_ptr<driver> make_simulated();

} // namespace troupe::disks
