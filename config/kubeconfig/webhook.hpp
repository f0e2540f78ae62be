// The kubeconfig with which a master calls a webhook. Unlike a user's, it is read strictly.
#pragma once

#include "config/kubeconfig/kubeconfig.hpp"

#include <filesystem>
#include <string>
#include <vector>

namespace troupe::kubeconfig {

struct webhook {
  access by;
  std::vector<std::string> ignored; // fields that Kubernetes knows, and that have no effect here
};

/// As load(). Also fails with invalid on what codec::read_strictly() refuses.
result<webhook> load_webhook(const std::filesystem::path& file);

} // namespace troupe::kubeconfig
