#include "runtime/containerd/strays.hpp"

#include "runtime/host/files.hpp"
#include "runtime/host/volumes.hpp"

#include <algorithm>
#include <csignal>
#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace troupe::containerd {

namespace {

constexpr auto runc_state = "/run/containerd/runc/k8s.io/";

std::string bundles_of(const options& with) {
  return with.state + "/io.containerd.runtime.v2.task/k8s.io/";
}

std::string networks_of(const options& with) {
  return with.state + "/io.containerd.grpc.v1.cri/netns/";
}

/// In doubt it is not.
bool is_missing(const std::string& path) {
  std::error_code error;
  return !std::filesystem::exists(path, error) && !error;
}

/// Empty when it cannot be read.
std::vector<std::string> entries_of(const std::string& directory) {
  return runtime::names_in(
    runtime::descriptor(open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)));
}

std::vector<std::string> command_of(const std::string& process) {
  std::vector<std::string> out;
  std::istringstream words(runtime::text_of(process + "/cmdline"));
  for (std::string word; std::getline(words, word, '\0');)
    out.push_back(word);
  return out;
}

std::string value_of(const std::vector<std::string>& command, std::string_view flag) {
  auto at = std::ranges::find(command, flag);
  return command.end() - at < 2 ? std::string() : at[1];
}

/// Whether some bundle's configuration has this text, or might have.
bool is_named(const options& with, const std::string& name) {
  std::error_code error;
  for (std::filesystem::directory_iterator at(bundles_of(with), error), end; at != end;
       at.increment(error)) {
    std::ifstream file(at->path() / "config.json");
    std::string config;
    std::getline(file, config, '\0');
    if ((!file.is_open() && !is_missing(at->path() / "config.json"))
        || config.find(name) != std::string::npos)
      return true;
  }
  return error && error != std::errc::no_such_file_or_directory;
}

/// A bundle is made before its shim and removed after it. Containers outlive their sandbox in its
/// shim; their bundles name it.
bool is_needed(const options& with, const std::string& sandbox) {
  return !is_missing(bundles_of(with) + sandbox) || is_named(with, sandbox);
}

/// One that has ended is not: its exit code is wanted until runc is told to delete it.
bool is_void(const options& with, const std::string& id) {
  auto pid_file = bundles_of(with) + id + "/init.pid";
  std::error_code error;
  return is_missing(pid_file) || std::filesystem::exists(runc_state + id + "/exec.fifo", error)
         || (is_missing(runc_state + id) && is_missing("/proc/" + runtime::text_of(pid_file)));
}

bool is_stray_shim(const options& with, const std::string& process,
                   const std::vector<std::string>& command) {
  std::error_code error;
  return command.front().ends_with("containerd-shim-runc-v2") && command.back() != "delete"
         && value_of(command, "-address") == with.socket()
         && value_of(command, "-namespace") == "k8s.io"
         // Nodes with mounts of their own have different directories under that one name.
         && std::filesystem::equivalent(process + "/root" + with.state, with.state, error)
         && !is_needed(with, value_of(command, "-id"));
}

/// It is started through a FIFO, and that is gone.
bool is_stray_init(const std::string& process, const std::vector<std::string>& command) {
  struct stat ours {};
  auto bundle = value_of(command, "--bundle"); // crun's child keeps the command of its parent
  auto waits = (command.front().ends_with("runc") && command.back() == "init")
               || (command.front().ends_with("crun") && !bundle.empty() && is_missing(bundle));
  if (!waits || stat(runc_state, &ours) != 0)
    return false;
  auto files = process + "/fd/";
  return std::ranges::any_of(entries_of(files), [&](const std::string& number) {
    std::error_code error;
    struct stat file {};
    auto name = std::filesystem::read_symlink(files + number, error).string();
    return name.starts_with(runc_state) && name.ends_with("/exec.fifo (deleted)")
           && stat((files + number).c_str(), &file) == 0 && file.st_dev == ours.st_dev;
  });
}

/// crun binds its own program to a file for a moment. Killed then, it leaves that.
std::vector<std::string> mounts_of_crun() {
  std::vector<std::string> out;
  std::ifstream table("/proc/self/mountinfo");
  for (std::string line; std::getline(table, line);) {
    std::string source;
    std::string at;
    if (line.find("/crun /tmp/crun.") != std::string::npos
        && std::istringstream(line) >> source >> source >> source >> source >> at
        && source.ends_with("/crun") && at.size() == std::string_view{"/tmp/crun.XXXXXX"}.size())
      out.push_back(at);
  }
  return out;
}

} // namespace

estate estate_of(const options& with) {
  return {.bundles = entries_of(bundles_of(with)), .networks = entries_of(networks_of(with))};
}

void settle(const options& with, const estate& left) {
  for (const auto& id : left.bundles)
    if (is_void(with, id)) { // what resists is in the next estate
      (void)runtime::remove_directory(runc_state + id);
      (void)runtime::remove_directory(bundles_of(with) + id);
    }
  for (const auto& name : left.networks)
    if (auto path = networks_of(with) + name; !is_named(with, name)) {
      runtime::unmount(path);
      unlink(path.c_str());
    }
}

void end_strays(const options& with) {
  auto mounts = mounts_of_crun(); // first: who still needs one is then found below
  for (const auto& pid : entries_of("/proc")) {
    if (pid.find_first_not_of("0123456789") != std::string::npos)
      continue;
    auto process = "/proc/" + pid;
    // Opened before it is judged: no heir of its pid gets the signal.
    runtime::descriptor handle(open(process.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    auto command = command_of(process);
    if (!command.empty() && command.front().ends_with("crun"))
      mounts.clear();
    if (handle && !command.empty()
        && (is_stray_shim(with, process, command) || is_stray_init(process, command)))
      syscall(SYS_pidfd_send_signal, handle.get(), SIGKILL, nullptr, 0);
  }
  for (const auto& path : mounts) {
    runtime::unmount(path);
    unlink(path.c_str());
  }
}

} // namespace troupe::containerd
