// The driver of staticPodPath: reads it, and says when to read it again.
#pragma once

#include "config/base/result.hpp"

#include <functional>
#include <map>
#include <thread>

namespace troupe::kubelet::statics {

class folder {
public:
  /// `path`: a directory, or one file. `changed` is called on a thread of its own; never where the
  /// machine has no inotify left.
  folder(std::string path, std::function<void()> changed);
  folder(const folder&) = delete;
  folder& operator=(const folder&) = delete;
  ~folder();

  /// The bytes (1 MiB at most) of each file whose name begins with no dot, by path; none when the
  /// directory is not there. Fails when it cannot be listed. Blocks.
  result<std::map<std::string, result<std::string>>> read() const;

private:
  std::string path_;
  int events_;
  int stop_;
  std::thread watcher_;
};

} // namespace troupe::kubelet::statics
