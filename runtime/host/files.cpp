#include "runtime/host/files.hpp"

#include <cerrno>
#include <fcntl.h>
#include <fstream>
#include <sstream>
#include <sys/stat.h>
#include <unistd.h>

namespace troupe::runtime {

descriptor::~descriptor() {
  if (fd_ >= 0)
    close(fd_);
}

result<void> write_new_file(const file_to_write& what) {
  auto make = what.fills ? 0 : O_CREAT | O_EXCL;
  descriptor file(open(what.path.c_str(), O_WRONLY | make | O_CLOEXEC | O_NOFOLLOW, 0600));
  if (!file)
    return system_failure("make " + what.path, errno);
  auto content = what.after.empty() ? what.content : text_of(what.after) + what.content;
  for (std::string_view left = content; !left.empty();) {
    auto n = write(file.get(), left.data(), left.size());
    if (n < 0 && errno != EINTR)
      return system_failure("write " + what.path, errno);
    if (n > 0)
      left.remove_prefix(static_cast<std::size_t>(n));
  }
  if (what.owner != 0
      && fchown(file.get(), static_cast<uid_t>(what.owner), static_cast<gid_t>(-1)) != 0)
    return system_failure("give " + what.path + " to its user", errno);
  if (fchmod(file.get(), what.mode) != 0)
    return system_failure("set the mode of " + what.path, errno);
  return {};
}

result<void> write_file(const file_to_write& what) {
  if (what.fills)
    return write_new_file(what);
  auto next = what;
  next.path += ".new";
  unlink(next.path.c_str()); // of a kubelet that died over it
  CHECK_RETURN(write_new_file(next));
  if (rename(next.path.c_str(), what.path.c_str()) != 0)
    return system_failure("rename " + next.path, errno);
  return {};
}

std::string text_of(const std::string& path) {
  std::ifstream in(path);
  std::ostringstream out;
  out << in.rdbuf();
  return out.str();
}

} // namespace troupe::runtime
