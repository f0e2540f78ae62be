// A file that a container has made is read: it may be a link, a pipe, a device or endless.
#include "runtime/host/files.hpp"
#include "runtime/host/volumes.hpp"

#include <cerrno>
#include <fcntl.h>
#include <fstream>
#include <linux/openat2.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace troupe::runtime {

result<std::string> read_below(const file_to_read& what) {
  descriptor top(open(what.volume.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  open_how how{
    .flags = O_PATH | O_CLOEXEC, .mode = 0, .resolve = RESOLVE_BENEATH | RESOLVE_NO_XDEV};
  descriptor place(
    top ? static_cast<int>(syscall(SYS_openat2, top.get(), what.below.c_str(), &how, sizeof how))
        : -1);
  if (!place && errno == ENOENT)
    return failure{reason::not_found, "there is no such file"};
  if (!place && errno == EXDEV)
    return failure{reason::invalid, "it leads out of its volume"};
  struct stat found {};
  if (!place || fstat(place.get(), &found) != 0)
    return system_failure("open it", errno);
  if (!S_ISREG(found.st_mode))
    return failure{reason::invalid, "it is no plain file"};
  auto size = static_cast<std::size_t>(found.st_size);
  if (size > what.most)
    return failure{reason::invalid, "it has more than " + std::to_string(what.most) + " bytes"};
  std::string out(size, '\0');
  std::ifstream file("/proc/self/fd/" + std::to_string(place.get()));
  if (!file.read(out.data(), found.st_size))
    return failure{reason::unavailable, "it could not be read to its end"};
  return out;
}

} // namespace troupe::runtime
