// The resources of storage, and how events about them are made.
#pragma once

#include "actors/controllers/volume_protection/plan.hpp"
#include "config/api/views/storage.hpp"

namespace troupe::persistent {

using volume_protection::claims;
using volume_protection::volumes;
inline const control::resource classes{"storage.k8s.io", "v1", "storageclasses"};
inline const control::resource attachments{"storage.k8s.io", "v1", "volumeattachments"};
inline const control::resource drivers{"storage.k8s.io", "v1", "csidrivers"};
inline const control::resource csi_nodes{"storage.k8s.io", "v1", "csinodes"};
inline const control::resource capacities{"storage.k8s.io", "v1", "csistoragecapacities"};

/// `of`: claims, volumes or pods.
inline control::emit notice(const control::resource& of, const api::metadata& about,
                            std::string why, std::string message) {
  return {.about = control::at(of, about),
          .api_version = "v1",
          .object_kind = of == claims    ? "PersistentVolumeClaim"
                         : of == volumes ? "PersistentVolume"
                                         : "Pod",
          .reason = std::move(why),
          .message = std::move(message)};
}

inline control::emit warning(const control::resource& of, const api::metadata& about,
                             std::string why, std::string message) {
  auto out = notice(of, about, std::move(why), std::move(message));
  out.what = control::emit::kind::warning;
  return out;
}

} // namespace troupe::persistent
