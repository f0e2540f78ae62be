#include "netd/host/command.hpp"

#include "config/base/printable.hpp"

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <fstream>
#include <poll.h>
#include <spawn.h>
#include <sstream>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

namespace troupe::host {
namespace {

constexpr int command_milliseconds = 20'000;

/// In the place of a pipe: nobody has to serve it while the command runs.
struct memory_file {
  memory_file() = default;
  memory_file(const memory_file&) = delete;
  memory_file& operator=(const memory_file&) = delete;
  ~memory_file() { close(fd); }
  std::string path() const { return "/proc/self/fd/" + std::to_string(fd); }
  int fd = memfd_create("command", MFD_CLOEXEC);
};

std::string program_folders() {
  const char* path = std::getenv("PATH");
  return std::string{path != nullptr ? path : "/usr/bin:/bin"} + ":/usr/sbin:/sbin";
}

std::string find_program(const std::string& name) {
  if (name.find('/') != std::string::npos)
    return access(name.c_str(), X_OK) == 0 ? name : "";
  std::istringstream folders{program_folders()};
  for (std::string folder; std::getline(folders, folder, ':');)
    if (folder.starts_with('/') && access(folder.append("/").append(name).c_str(), X_OK) == 0)
      return folder;
  return {};
}

std::vector<char*> pointers_to(std::vector<std::string>& all) {
  std::vector<char*> out(all.size() + 1);
  for (std::size_t i = 0; i < all.size(); ++i)
    out[i] = all[i].data();
  return out;
}

enum class command_end : std::uint8_t { well, badly, too_late };

command_end wait_for_end(pid_t child) {
  pollfd ended{static_cast<int>(syscall(SYS_pidfd_open, child, 0)), POLLIN, 0};
  const bool late = ended.fd >= 0 && TEMP_FAILURE_RETRY(poll(&ended, 1, command_milliseconds)) == 0;
  if (late)
    kill(child, SIGKILL);
  close(ended.fd);
  int status = -1;
  if (TEMP_FAILURE_RETRY(waitpid(child, &status, 0)) == child && status == 0)
    return command_end::well;
  return late ? command_end::too_late : command_end::badly;
}

} // namespace

std::string content_of(const std::string& path) {
  std::ifstream in(path, std::ios::binary);
  std::ostringstream out;
  out << in.rdbuf();
  return std::move(out).str();
}

result<std::string> output_of(std::vector<std::string> words, const std::string& input,
                              std::vector<std::string> environment) {
  const auto name = words.front();
  const auto program = find_program(name);
  if (program.empty())
    return failure{.reason = reason::not_found, .message = name + " is not installed"};
  const memory_file in;
  const memory_file out;
  const memory_file errors;
  if (out.fd < 0 || errors.fd < 0
      || pwrite(in.fd, input.data(), input.size(), 0) != static_cast<ssize_t>(input.size()))
    return system_failure("run " + name, errno);
  environment.push_back("PATH=" + program_folders());
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, in.fd, STDIN_FILENO);
  posix_spawn_file_actions_adddup2(&files, out.fd, STDOUT_FILENO);
  posix_spawn_file_actions_adddup2(&files, errors.fd, STDERR_FILENO);
  posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  posix_spawnattr_t how;
  posix_spawnattr_init(&how); // its mask is empty: this process blocks SIGTERM, and a child must not
  posix_spawnattr_setflags(&how, POSIX_SPAWN_SETSIGMASK);
  pid_t child = 0;
  const int error = posix_spawn(&child, program.c_str(), &files, &how, pointers_to(words).data(),
                                pointers_to(environment).data());
  posix_spawnattr_destroy(&how);
  posix_spawn_file_actions_destroy(&files);
  if (error != 0)
    return system_failure("run " + name, error);
  const auto ended = wait_for_end(child);
  if (ended == command_end::well)
    return content_of(out.path());
  if (ended == command_end::too_late)
    return failure{.message = name + " did not end within "
                              + std::to_string(command_milliseconds / 1000) + " s"};
  auto why = content_of(errors.path());
  why = why.empty() ? content_of(out.path()) : why.substr(0, why.find('\n'));
  return failure{.message = name + " failed: " + printable_line(why.substr(0, 300))};
}

} // namespace troupe::host
