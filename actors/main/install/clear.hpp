// What a stopped node leaves on its machine outside its data directory, and its removal. Each step
// takes what is there: any part may be gone already.
#pragma once

#include "actors/main/install/parts.hpp"

#include <set>

namespace troupe::install {

/// The uids of the pods that have a directory or a control group here.
std::set<std::string> pods_of(const settings::node& with);

/// Stops and removes its pods: containers, shims, control groups, mounts, logs; then its network.
/// Of a runtime that is not its own only those pods go. Images and claims' data stay. Goes on after
/// a failure, and tells them all.
result<void> clear_node(const settings::node& with);

/// Deletes a file, a link or a directory. What is mounted on or in it is unmounted, and keeps its
/// content. Nothing there is no failure.
result<void> erase(const std::string& path);
/// The paths of what is in a directory, sorted; empty when it cannot be read.
std::vector<std::string> entries(const std::string& directory);

/// The failures of steps that do not depend on each other, as one.
class outcomes {
public:
  void add(const result<void>& step) {
    if (!step)
      said_ += (said_.empty() ? "" : "; ") + step.error().message;
  }
  result<void> all() const { return said_.empty() ? result<void>{} : failure{.message = said_}; }

private:
  std::string said_;
};

} // namespace troupe::install
