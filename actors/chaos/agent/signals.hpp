// Killing and freezing this process, and what runs its containers.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/result.hpp"
#include "runtime/host/files.hpp"

#include <sys/types.h>

namespace troupe::chaos {

[[noreturn]] void kill_self();
/// SIGSTOP. A timer of the kernel sends SIGCONT, so no process has to survive for it. Returns then.
result<void> freeze_self(duration span);

/// A pidfd of the containerd that listens at `socket` (a path, or unix://PATH). Fails with
/// unavailable while there is none, and with method_not_allowed when the listener is another
/// program or in another PID namespace.
result<runtime::descriptor> containerd_at(const std::string& socket);
void send_signal(const runtime::descriptor& pidfd, int number);
/// SIGKILL to all in this control group and below it, and before that to their shims.
void kill_pods(const std::string& cgroup);

/// Another process is stopped while this lives. A child continues it when this process dies, or
/// when `at_most` has passed.
class frozen {
public:
  static result<std::unique_ptr<frozen>> begin(runtime::descriptor pidfd, duration at_most);
  frozen(const frozen&) = delete;
  frozen& operator=(const frozen&) = delete;
  ~frozen();

  /// Leaves it stopped: another one has taken over.
  void hand_over() { victim_ = runtime::descriptor{}; }

private:
  frozen(runtime::descriptor victim, runtime::descriptor lifeline, pid_t thawer)
      : victim_(std::move(victim)), lifeline_(std::move(lifeline)), thawer_(thawer) {}

  runtime::descriptor victim_;
  runtime::descriptor lifeline_; // a pipe whose end the child sees
  pid_t thawer_;
};

} // namespace troupe::chaos
