// Files and directories by their descriptors.
#pragma once

#include "runtime/host/machine.hpp"

#include <string>
#include <utility>

namespace troupe::runtime {

/// Closes itself; below 0: none.
class descriptor {
public:
  explicit descriptor(int fd = -1) : fd_(fd) {}
  descriptor(descriptor&& other) noexcept : fd_(std::exchange(other.fd_, -1)) {}
  descriptor& operator=(descriptor&& other) noexcept {
    std::swap(fd_, other.fd_);
    return *this;
  }
  ~descriptor();

  int get() const { return fd_; }
  explicit operator bool() const { return fd_ >= 0; }

private:
  int fd_;
};

/// Makes a file that must not be there yet.
result<void> write_new_file(const file_to_write& what);
/// Whole or not at all, for whoever reads it at the same time.
result<void> write_file(const file_to_write& what);

/// Without "." and ".."; empty when it cannot be read.
std::vector<std::string> names_in(const descriptor& directory);

/// The whole text; empty when it cannot be read.
std::string text_of(const std::string& path);

} // namespace troupe::runtime
