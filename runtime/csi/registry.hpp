// The CSI drivers of a node: those whose sockets lie in its directory plugins_registry.
#pragma once

#include "runtime/csi/plugin.hpp"

#include <filesystem>
#include <mutex>

namespace troupe::csi {

/// Thread-safe.
class registry {
public:
  explicit registry(std::string directory) : directory_(std::move(directory)) {}

  /// Greets sockets that are new, forgets those that are gone; answers the drivers by name. Blocks.
  std::vector<plugin> look();
  /// As of the last look. Fails with unavailable, in Kubernetes' words.
  result<plugin> find(const std::string& name) const;

private:
  using socket_id = std::pair<std::filesystem::file_time_type, std::string>; // when made, where

  std::string directory_;
  std::mutex looking_;
  std::map<socket_id, std::optional<plugin>> greeted_; // nothing: it was refused
  mutable std::mutex mutex_;
  std::map<std::string, plugin> known_;
};

} // namespace troupe::csi
