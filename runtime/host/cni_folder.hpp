// Where a machine has its CNI plugins.
#pragma once

#include <string>
#include <unistd.h>
#include <vector>

namespace troupe::runtime {

/// The first of these folders with the plugin `loopback`, which containerd runs for every pod. Else
/// the first that exists, or else where installers put the plugins.
inline std::string cni_folder(const std::vector<std::string>& folders) {
  for (const char* below : {"/loopback", ""})
    for (const auto& folder : folders)
      if (access((folder + below).c_str(), F_OK) == 0)
        return folder;
  return "/opt/cni/bin";
}

} // namespace troupe::runtime
