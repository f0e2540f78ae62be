// Writing a large file whole or not at all. Only its owner may read it.
#pragma once

#include "config/base/result.hpp"

#include <cerrno>
#include <fcntl.h>
#include <filesystem>
#include <unistd.h>

namespace troupe::upkeep {

/// A file that gets its name when it is whole and durable; else it is gone again.
class new_file {
public:
  /// `part`: its name until then, in the same directory.
  new_file(std::string name, std::string part) : name_(std::move(name)), part_(std::move(part)) {}
  new_file(const new_file&) = delete;
  new_file& operator=(const new_file&) = delete;
  ~new_file() {
    if (fd_ >= 0)
      close(fd_);
    if (fd_ >= 0 && !kept_)
      unlink(part_.c_str());
  }

  result<void> open() {
    unlink(part_.c_str()); // a leftover would keep its owner and mode
    fd_ = ::open(part_.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    return fd_ < 0 ? failed("create") : result<void>{};
  }
  result<void> append(std::string_view bytes) {
    while (!bytes.empty()) {
      auto n = ::write(fd_, bytes.data(), bytes.size());
      if (n < 0 && errno != EINTR)
        return failed("write");
      bytes.remove_prefix(n < 0 ? 0 : static_cast<std::size_t>(n));
    }
    return {};
  }
  result<void> keep() {
    if (fsync(fd_) != 0)
      return failed("sync");
    if (rename(part_.c_str(), name_.c_str()) != 0)
      return failed("rename");
    kept_ = true;
    auto above = std::filesystem::absolute(name_).parent_path();
    int fd = ::open(above.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool synced = fd >= 0 && fsync(fd) == 0;
    if (fd >= 0)
      close(fd);
    return synced ? result<void>{} : failed("sync the directory of");
  }

private:
  result<void> failed(const char* what) const {
    return system_failure(std::string{what} + " " + part_, errno);
  }

  std::string name_;
  std::string part_;
  int fd_ = -1;
  bool kept_ = false;
};

} // namespace troupe::upkeep
