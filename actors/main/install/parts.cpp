#include "actors/main/install/parts.hpp"

#include <algorithm>
#include <csignal>
#include <fcntl.h>
#include <filesystem>
#include <poll.h>
#include <sstream>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace troupe::install {
namespace {

namespace fs = std::filesystem;

constexpr duration killed_within = 30s;

bool holds_cluster(const std::string& dir) {
  const part there{role::master, dir};
  return there.is_member() || there.has("up.json") || there.has("kubeconfig");
}

std::string proc_of(pid_t pid) { return "/proc/" + std::to_string(pid); }

/// The subcommand and --data-dir of `troupe [--data-dir DIR] WORD ...`.
std::pair<std::string, std::string> word_and_dir(const std::vector<std::string>& command) {
  constexpr std::string_view joined = "--data-dir=";
  std::pair<std::string, std::string> out;
  for (std::size_t i = 1; i < command.size(); ++i) {
    if (command[i] == "--data-dir" && i + 1 < command.size())
      out.second = command[++i];
    else if (command[i].starts_with(joined))
      out.second = command[i].substr(joined.size());
    else if (out.first.empty())
      out.first = command[i];
  }
  return out;
}

/// For one that has its directory from a file, or from HOME.
bool has_file_below(pid_t pid, const std::string& dir) {
  std::error_code gone;
  const auto real = fs::canonical(dir, gone).string();
  const auto files = proc_of(pid) + "/fd/";
  const auto all =
    runtime::names_in(runtime::descriptor{open(files.c_str(), O_RDONLY | O_CLOEXEC)});
  return !real.empty() && std::ranges::any_of(all, [&](const std::string& number) {
    const auto file = fs::read_symlink(files + number, gone).string();
    return file.starts_with(real + "/trace/") || file.starts_with(real + "/store/");
  });
}

} // namespace

bool part::has(const std::string& name) const {
  std::error_code unreadable;
  return fs::exists(dir + "/" + name, unreadable);
}

part installed(role r) { return {r, std::string{data_root} + "/" + std::string{join::text_of(r)}}; }

std::vector<part> installed_members() {
  std::vector<part> out{installed(role::master), installed(role::node)};
  std::erase_if(out, [](const part& p) { return !p.is_member(); });
  return out;
}

std::string nearest_data_dir(const std::string& usual) {
  if (holds_cluster(usual))
    return usual;
  const auto all = installed_members();
  return all.empty() ? usual : all.front().dir;
}

std::string hint_for(const std::string& dir) {
  if (dir == installed(role::node).dir)
    return "this machine is only a node, and has no administrator's kubeconfig: run this on a "
           "master. The node's own findings are in its log: `journalctl -u troupe-node`, or "
           + std::string{log_root} + "/node.log";
  if (holds_cluster(dir))
    return {};
  if (access(data_root, X_OK) != 0 && errno == EACCES)
    return std::string{"if you mean the cluster in "} + data_root + ", run this as root";
  return "`troupe init` or `troupe join` sets up this machine, and `troupe up` starts a cluster to "
         "try things on";
}

result<void> need_root(const std::string& deed) {
  if (geteuid() == 0)
    return {};
  return failure{.reason = reason::forbidden, .message = deed + ": only root can; use sudo"};
}

result<runtime::descriptor> lock_machine() {
  if (mkdir(data_root, 0700) != 0 && errno != EEXIST)
    return system_failure(std::string{"make "} + data_root, errno);
  runtime::descriptor held{open(data_root, O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
  if (!held)
    return system_failure(std::string{"open "} + data_root, errno);
  if (flock(held.get(), LOCK_EX | LOCK_NB) != 0)
    return failure{.reason = reason::conflict,
                   .message = "another troupe command is changing this machine; wait for its end"};
  return held;
}

std::string local_host(const std::string& bind_address) {
  return bind_address == "0.0.0.0" ? "127.0.0.1" : bind_address == "::" ? "::1" : bind_address;
}

std::vector<running> processes_beside(const std::string& kind) {
  std::vector<running> out;
  std::error_code gone;
  const auto own = fs::read_symlink("/proc/self/ns/" + kind, gone);
  for (const auto& name :
       runtime::names_in(runtime::descriptor{open("/proc", O_RDONLY | O_CLOEXEC)})) {
    if (name.find_first_not_of("0123456789") != std::string::npos)
      continue;
    running one{.pid = std::stoi(name)};
    const auto at = proc_of(one.pid);
    struct stat owner {};
    if (stat(at.c_str(), &owner) != 0 || owner.st_uid != geteuid()
        || fs::read_symlink(fs::path{at} / "ns" / kind, gone) != own)
      continue;
    std::istringstream words{runtime::text_of(at + "/cmdline")};
    for (std::string word; std::getline(words, word, '\0');)
      one.command.push_back(word);
    const auto status = runtime::text_of(at + "/stat"); // PID (NAME) STATE PARENT ...
    char state = 0;
    std::istringstream{status.substr(status.rfind(')') + 1)} >> state >> one.parent;
    if (!one.command.empty())
      out.push_back(std::move(one));
  }
  return out;
}

std::vector<running> processes_of(role r) {
  auto out = processes_beside("net");
  std::erase_if(out, [r](const running& one) {
    return !fs::path{one.command.front()}.filename().string().starts_with("troupe")
           || word_and_dir(one.command).first != join::text_of(r);
  });
  return out;
}

std::vector<running> processes_of(const part& p) {
  auto out = processes_of(p.is);
  std::erase_if(out, [&p](const running& one) {
    std::error_code gone;
    const auto named = word_and_dir(one.command).second;
    const auto dir = fs::read_symlink(proc_of(one.pid) + "/cwd", gone) / named;
    if (!named.empty()
        && fs::weakly_canonical(dir / "", gone) == fs::weakly_canonical(p.dir + "/", gone))
      return false;
    return !has_file_below(one.pid, p.dir);
  });
  return out;
}

result<void> end_process(pid_t pid, duration grace) {
  const runtime::descriptor handle{static_cast<int>(syscall(SYS_pidfd_open, pid, 0))};
  if (!handle)
    return errno == ESRCH ? result<void>{}
                          : system_failure("stop the process " + std::to_string(pid), errno);
  for (auto [signal, within] : {std::pair{SIGTERM, grace}, std::pair{SIGKILL, killed_within}}) {
    syscall(SYS_pidfd_send_signal, handle.get(), signal, nullptr, 0);
    pollfd end{.fd = handle.get(), .events = POLLIN, .revents = 0};
    if (poll(&end, 1, static_cast<int>(within / 1ms)) > 0)
      return {};
  }
  return failure{.reason = reason::timeout,
                 .message = "the process " + std::to_string(pid)
                            + " outlives SIGKILL: it waits for a disk or a file server"};
}

} // namespace troupe::install
