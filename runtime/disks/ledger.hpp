// What pods hold, in memory and as one small file each: enough to undo it without the API.
#pragma once

#include "runtime/disks/driver.hpp"

#include <functional>
#include <mutex>

namespace troupe::disks {

struct holding {
  std::string pod;
  std::string name; // of the volume in the pod; of NFS at Kubernetes' path, with ".nfs" behind it
  source from = source::path;
  std::string driver_name;
  std::string handle;
  std::string attached_as;
  csi::places at;
  bool owned = false;   // its files were given to the pod's group: never again under its feet
  bool mounted = false; // by this process: not written down, since mounts end with the machine

  bool same_volume(const holding& other) const {
    return from == other.from && driver_name == other.driver_name && handle == other.handle;
  }
};

holding holding_of(const std::string& pod, const disk& d);

/// Thread-safe.
class ledger {
public:
  /// Reads what is there; files that it cannot read are left alone. Empty: it is in memory only.
  explicit ledger(std::string directory);

  result<void> put(const holding& h);
  void drop(const holding& h);
  std::vector<holding> where(const std::function<bool(const holding&)>& holds) const;
  std::vector<holding> of(const std::string& pod) const;
  holdings sum() const;
  /// Fails with conflict while a pod holds that directory.
  result<void> check_unused(const std::string& directory) const;

private:
  std::string file_of(const holding& h) const;

  std::string directory_;
  mutable std::mutex mutex_;
  std::map<std::string, holding> all_; // by file
};

} // namespace troupe::disks
