// A file of staticPodPath, or the answer of staticPodURL, as the pods that this node runs. Pure.
#pragma once

#include "config/base/result.hpp"

#include <nlohmann/json.hpp>

namespace troupe::kubelet::statics {

using nlohmann::json;

/// Its value is the uid of the static pod.
inline constexpr auto mirror_annotation = "kubernetes.io/config.mirror";

/// One Pod in YAML or JSON, with the API's defaults, named NAME-NODE and bound to the node. Its uid
/// is a digest of what the file says: not of comments, layout or this version's defaults.
/// Fails with what the API would refuse, and when it refers to objects of the API.
result<json> read_manifest(std::string_view bytes, const std::string& node);
/// Likewise any number of Pods, PodLists and Lists, from a URL. One fault fails them all.
result<std::vector<json>> read_manifests(std::string_view bytes, const std::string& node);

/// A pod with a worker's strategic merge patch applied.
result<json> patched(const json& pod, std::string_view patch);

} // namespace troupe::kubelet::statics
