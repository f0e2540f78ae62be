#include "netd/podnet/bgp/bird.hpp"

#include "config/base/printable.hpp"
#include "netd/host/command.hpp"

#include <cerrno>
#include <charconv>
#include <csignal>
#include <fcntl.h>
#include <filesystem>
#include <functional>
#include <netinet/in.h>
#include <poll.h>
#include <pwd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <unistd.h>

namespace troupe::netd {
namespace {

namespace fs = std::filesystem;
using apart::owned_fd;

constexpr std::string_view bird_arguments{"\0-c\0bird.conf\0-s\0bird.ctl\0", 26};

std::string in_proc(pid_t pid, const char* file) {
  return "/proc/" + std::to_string(pid) + '/' + file;
}

std::string link_text(const std::string& path) {
  std::error_code none;
  return fs::read_symlink(path, none);
}

bool is_in_this_network(pid_t pid) {
  return link_text(in_proc(pid, "ns/net")) == link_text("/proc/thread-self/ns/net");
}

/// The path alone does not do: in another mount namespace it may be another node's folder.
bool works_in(pid_t pid, const std::string& folder) {
  if (host::content_of(in_proc(pid, "cmdline")).find(bird_arguments) == std::string::npos)
    return false;
  std::error_code none;
  const auto there = in_proc(pid, "cwd");
  return fs::equivalent(there, folder, none)
         || (link_text(there) == fs::weakly_canonical(folder, none).string() + " (deleted)"
             && is_in_this_network(pid));
}

/// None if it has ended, whoever has its number by now.
owned_fd hold_process(pid_t pid, const std::string& folder) {
  owned_fd out{static_cast<int>(syscall(SYS_pidfd_open, pid, 0))};
  return works_in(pid, folder) ? std::move(out) : owned_fd{};
}

bool becomes_readable(const owned_fd& fd, std::chrono::milliseconds within) {
  pollfd watched{fd.get(), POLLIN, 0};
  return TEMP_FAILURE_RETRY(poll(&watched, 1, static_cast<int>(within.count()))) > 0;
}

std::optional<gid_t> bird_group() {
  passwd user{};
  passwd* found = nullptr;
  std::array<char, 4096> room{};
  getpwnam_r("bird", &user, room.data(), room.size(), &found);
  return found == nullptr ? std::nullopt : std::optional{user.pw_gid};
}

/// By the folder's descriptor, since the path may be too long for a socket.
owned_fd connect_to_bird(const std::string& folder) {
  const owned_fd place{open(folder.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)};
  sockaddr_un at{.sun_family = AF_UNIX, .sun_path = {}};
  ("/proc/self/fd/" + std::to_string(place.get()) + "/bird.ctl")
    .copy(at.sun_path, sizeof at.sun_path - 1);
  owned_fd out{socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0)};
  if (connect(out.get(), reinterpret_cast<sockaddr*>(&at), sizeof at) != 0)
    return owned_fd{};
  return out;
}

/// Lines begin with a blank, or with a code of four digits; the last has a blank after its code.
result<std::string> read_answer(const owned_fd& from, const std::function<bool()>& gives_up) {
  std::string out;
  std::string rest;
  std::array<char, 4096> piece{};
  while (!gives_up()) {
    if (!becomes_readable(from, 100ms))
      continue;
    const auto size = read(from.get(), piece.data(), piece.size());
    if (size <= 0)
      break;
    rest.append(piece.data(), static_cast<std::size_t>(size));
    for (std::size_t end = 0; (end = rest.find('\n')) != std::string::npos;
         rest.erase(0, end + 1)) {
      const bool has_code = end >= 5 && rest[0] != ' ';
      const auto line = has_code ? rest.substr(5, end - 5) : rest.substr(0, end);
      if (has_code && rest[0] >= '8')
        return failure{.reason = reason::invalid,
                       .message = "BIRD refuses: " + printable_line(line)};
      out += line + '\n';
      if (has_code && rest[4] == ' ')
        return out;
    }
  }
  return failure{.reason = reason::unavailable, .message = "BIRD does not answer"};
}

} // namespace

result<void> check_bird(const std::string& program) {
  const auto parsed = host::output_of({program, "-p", "-c", "/dev/stdin"},
                                      "ipv4 table links;\nprotocol device { }\n");
  if (parsed)
    return {};
  return failure{.reason = reason::not_found,
                 .message = "podNetwork bgp needs BIRD 2, but " + parsed.error().message
                            + "; run `systemctl mask bird`, which keeps its own service from "
                              "starting, and `apt-get install bird2`"};
}

result<void> check_bgp_port(std::uint16_t port, const std::vector<ip_range>& ranges) {
  for (const auto& range : ranges) {
    sockaddr_in6 any{}; // as a sockaddr_in it means the same
    any.sin6_family = range.family == ip_family::v4 ? AF_INET : AF_INET6;
    any.sin6_port = htons(port);
    const owned_fd trial{socket(any.sin6_family, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    const int on = 1;
    setsockopt(trial.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    setsockopt(trial.get(), IPPROTO_IPV6, IPV6_V6ONLY, &on, sizeof on);
    if (bind(trial.get(), reinterpret_cast<sockaddr*>(&any), sizeof any) != 0
        && errno == EADDRINUSE)
      return failure{.reason = reason::conflict,
                     .message =
                       "podNetwork bgp: another program listens at TCP port " + std::to_string(port)
                       + "; stop it (`ss -tlnp` names it), or set another bgpPort on all nodes"};
  }
  return {};
}

std::vector<pid_t> bird::find() const {
  std::vector<pid_t> out;
  std::error_code wrong;
  for (fs::directory_iterator at{"/proc", wrong}, last; !wrong && at != last; at.increment(wrong)) {
    const auto name = at->path().filename().string();
    pid_t pid = 0;
    std::from_chars(name.data(), name.data() + name.size(), pid);
    if (pid > 0 && works_in(pid, folder_))
      out.push_back(pid);
  }
  return out;
}

result<bool> bird::adopt() {
  const auto all = find();
  if (all.size() == 1 && is_in_this_network(all[0])
      && !link_text(in_proc(all[0], "exe")).ends_with(" (deleted)"))
    process_ = hold_process(all[0], folder_);
  else if (!all.empty())
    CHECK_RETURN(end(SIGKILL));
  return runs();
}

result<void> bird::start(const std::string& program, bool recovering) {
  // It leaves for the background when it has read its configuration and has its socket.
  std::vector<std::string> words{"sh", "-c", R"(cd "$0" && exec "$@")", folder_, program};
  words.insert(words.end(), {"-c", "bird.conf", "-s", "bird.ctl"});
  if (recovering)
    words.emplace_back("-R");
  if (struct stat config{};
      stat((folder_ + "/bird.conf").c_str(), &config) == 0 && config.st_gid == bird_group())
    words.insert(words.end(), {"-u", "bird", "-g", std::to_string(config.st_gid)});
  if (const auto started = host::output_of(std::move(words)); !started) {
    const auto& why = started.error().message;
    return failure{.message = "start BIRD: " + why.substr(why.starts_with("sh failed: ") ? 11 : 0)};
  }
  OR_RETURN(const bool found, adopt());
  if (!found)
    return failure{.message = "BIRD has ended right after its start"};
  return {};
}

bool bird::runs() {
  if (process_ && becomes_readable(process_, 0ms))
    process_ = owned_fd{};
  return static_cast<bool>(process_);
}

result<void> bird::end(int signal) {
  process_ = owned_fd{};
  for (const auto pid : find()) {
    const auto process = hold_process(pid, folder_);
    auto ends_by = [&](int how, std::chrono::seconds within) {
      syscall(SYS_pidfd_send_signal, process.get(), how, nullptr, 0);
      return becomes_readable(process, within);
    };
    if (process && !ends_by(signal, 5s) && !ends_by(SIGKILL, 30s))
      return failure{.reason = reason::timeout,
                     .message = "BIRD does not end: kill the process " + std::to_string(pid)};
  }
  return {};
}

result<void> bird::write_config(const std::string& text) const {
  std::error_code error;
  if (fs::create_directories(folder_, error); error)
    return system_failure("make the folder " + folder_, error.value());
  const auto path = folder_ + "/bird.conf";
  const auto next = path + ".next";
  const owned_fd file{open(next.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600)};
  if (!file)
    return system_failure("write " + next, errno);
  // Where the group cannot be set, as in a user namespace, BIRD stays root.
  const auto group = bird_group();
  const bool shared =
    group && chown(folder_.c_str(), 0, *group) == 0 && fchown(file.get(), 0, *group) == 0;
  if (chmod(folder_.c_str(), shared ? 0750 : 0700) != 0
      || fchmod(file.get(), shared ? 0640 : 0600) != 0)
    return system_failure("protect " + next, errno);
  for (std::string_view rest{text}; !rest.empty();) {
    const auto written = write(file.get(), rest.data(), rest.size());
    if (written < 0)
      return system_failure("write " + next, errno);
    rest.remove_prefix(static_cast<std::size_t>(written));
  }
  if (rename(next.c_str(), path.c_str()) != 0)
    return system_failure("put " + next + " in place", errno);
  return {};
}

result<std::string> bird::ask(const std::string& command, duration limit,
                              const std::stop_token& stop) const {
  const auto line = command + '\n';
  const auto control = connect_to_bird(folder_);
  auto gives_up = [&, last = std::chrono::steady_clock::now() + limit] {
    return !control || stop.stop_requested() || std::chrono::steady_clock::now() > last;
  };
  CHECK_RETURN(read_answer(control, gives_up)); // its greeting
  send(control.get(), line.data(), line.size(), MSG_NOSIGNAL);
  return read_answer(control, gives_up);
}

} // namespace troupe::netd
