#include "actors/chaos/agent/signals.hpp"

#include "runtime/host/cgroup.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <ctime>
#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

namespace troupe::chaos {
namespace {

using runtime::descriptor;

timespec timespec_of(duration span) { return {span / 1s, (span % 1s).count()}; }

descriptor pidfd_of(pid_t pid) {
  return descriptor{static_cast<int>(syscall(SYS_pidfd_open, pid, 0))};
}

/// In a child of a process with threads: only system calls.
[[noreturn]] void thaw_later(int victim, int lifeline, duration at_most) {
  setsid();
  prctl(PR_SET_NAME, "troupe-thaw");
  victim = fcntl(victim, F_DUPFD, 2);
  lifeline = fcntl(lifeline, F_DUPFD, 2);
  dup2(victim, 0);
  dup2(lifeline, 1);
  syscall(SYS_close_range, 2U, ~0U, 0U); // or it would keep the node's ports and locks
  pollfd parent{.fd = 1, .events = POLLIN, .revents = 0};
  auto limit = timespec_of(at_most);
  ppoll(&parent, 1, &limit, nullptr);
  syscall(SYS_pidfd_send_signal, 0, SIGCONT, nullptr, 0);
  _exit(0);
}

/// 0: it is gone.
pid_t parent_of(const std::string& pid) {
  auto status = runtime::text_of("/proc/" + pid + "/status");
  auto at = status.find("\nPPid:");
  return at == std::string::npos ? 0
                                 : static_cast<pid_t>(std::strtol(&status[at + 6], nullptr, 10));
}

std::string program_of(pid_t pid) {
  return runtime::text_of("/proc/" + std::to_string(pid) + "/comm");
}

} // namespace

void kill_self() {
  kill(getpid(), SIGKILL);
  _exit(128 + SIGKILL); // the first process of a PID namespace ignores its own
}

result<void> freeze_self(duration span) {
  // The timer repeats, in case it comes before the stop. It would not for an ignored signal.
  struct sigaction heard {};
  heard.sa_handler = [](int) {};
  heard.sa_flags = SA_RESTART;
  sigevent thaw{};
  thaw.sigev_notify = SIGEV_THREAD_ID; // no other thread's call is interrupted
  thaw._sigev_un._tid = gettid();
  thaw.sigev_signo = SIGCONT;
  timer_t timer{};
  if (timer_create(CLOCK_MONOTONIC, &thaw, &timer) != 0)
    return system_failure("make the timer that ends a freeze", errno);
  itimerspec when{.it_interval = timespec_of(100ms),
                  .it_value = timespec_of(std::max<duration>(span, 1ms))};
  result<void> out;
  struct sigaction before {};
  sigaction(SIGCONT, &heard, &before);
  if (timer_settime(timer, 0, &when, nullptr) != 0 || raise(SIGSTOP) != 0)
    out = system_failure("set the timer that ends a freeze", errno);
  timer_delete(timer);
  sigaction(SIGCONT, &before, nullptr);
  return out;
}

result<descriptor> containerd_at(const std::string& socket) {
  std::string_view path = socket;
  for (std::string_view scheme : {"unix://", "unix:"})
    if (path.starts_with(scheme))
      path.remove_prefix(scheme.size());
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  descriptor to{::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)};
  ucred listener{};
  socklen_t size = sizeof listener;
  if (connect(to.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0
      || getsockopt(to.get(), SOL_SOCKET, SO_PEERCRED, &listener, &size) != 0)
    return failure{.reason = reason::unavailable,
                   .message = system_failure("find containerd at " + socket, errno).message};
  auto pidfd = pidfd_of(listener.pid); // before it is judged: no heir of its pid gets a signal
  if (!pidfd || program_of(listener.pid) != "containerd\n")
    return failure{.reason = reason::method_not_allowed,
                   .message = "what listens at " + socket + " is no containerd in its sight"};
  return pidfd;
}

void send_signal(const descriptor& pidfd, int number) {
  syscall(SYS_pidfd_send_signal, pidfd.get(), number, nullptr, 0);
}

void kill_pods(const std::string& cgroup) {
  for (const auto& pid : runtime::names_in(descriptor{open("/proc", O_RDONLY | O_CLOEXEC)})) {
    if (pid.find_first_not_of("0123456789") != std::string::npos
        || runtime::text_of("/proc/" + pid + "/cgroup").find(":" + cgroup + "/")
             == std::string::npos)
      continue;
    auto parent = parent_of(pid);
    if (auto shim = pidfd_of(parent); shim && program_of(parent).starts_with("containerd-shim"))
      send_signal(shim, SIGKILL);
  }
  runtime::kill_cgroup(cgroup);
}

result<std::unique_ptr<frozen>> frozen::begin(descriptor pidfd, duration at_most) {
  std::array<int, 2> ends{};
  if (pipe2(ends.data(), O_CLOEXEC) != 0)
    return system_failure("start the process that ends a freeze", errno);
  descriptor seen{ends[0]};
  descriptor lifeline{ends[1]};
  auto thawer = fork();
  if (thawer < 0)
    return system_failure("start the process that ends a freeze", errno);
  if (thawer == 0)
    thaw_later(pidfd.get(), seen.get(), at_most);
  send_signal(pidfd, SIGSTOP);
  return std::unique_ptr<frozen>{
    new frozen{std::move(pidfd), std::move(lifeline), thawer}}; // NOLINT: private
}

frozen::~frozen() {
  if (victim_)
    send_signal(victim_, SIGCONT);
  kill(thawer_, SIGKILL);
  while (waitpid(thawer_, nullptr, 0) < 0 && errno == EINTR) {
  }
}

} // namespace troupe::chaos
