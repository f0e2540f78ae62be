// Ctrl-C as an event, for commands that have something to finish before they end.
#pragma once

#include "config/base/clock.hpp"

#include <array>
#include <csignal>
#include <poll.h>
#include <sys/signalfd.h>
#include <unistd.h>

namespace troupe::program {

/// Make it before any thread: SIGINT and SIGTERM are blocked from then on.
class interruption {
public:
  interruption() {
    sigset_t which;
    sigemptyset(&which);
    sigaddset(&which, SIGINT);
    sigaddset(&which, SIGTERM);
    signals_ = signalfd(-1, &which, SFD_CLOEXEC);
    if (signals_ >= 0)
      pthread_sigmask(SIG_BLOCK, &which, nullptr);
  }
  interruption(const interruption&) = delete;
  interruption& operator=(const interruption&) = delete;
  ~interruption() { close(signals_); }

  enum class event : std::uint8_t { none, signal, input };
  /// Waits at most so long for a signal (one that came stays), or for input on a file.
  event wait(duration most, int input = -1) const {
    std::array<pollfd, 2> on{{{signals_, POLLIN, 0}, {input, POLLIN, 0}}};
    if (poll(on.data(), on.size(), static_cast<int>(most / 1ms)) <= 0)
      return event::none;
    return on[0].revents != 0 ? event::signal : event::input;
  }

private:
  int signals_ = -1;
};

} // namespace troupe::program
