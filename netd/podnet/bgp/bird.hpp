// A BIRD process with a folder of its own, which has its configuration and its control socket. The
// folder is its working directory: by that it is found again, whoever started it.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/ip_range.hpp"
#include "netd/apart/handover.hpp"

#include <stop_token>
#include <vector>

namespace troupe::netd {

/// `not_found` with the fix if the program is not installed, or is not BIRD 2 or later.
result<void> check_bird(const std::string& program);
/// `conflict` with the fix if a program listens at that TCP port in a family of `ranges`.
result<void> check_bgp_port(std::uint16_t port, const std::vector<ip_range>& ranges);

/// For one thread. The process outlives this object.
class bird {
public:
  explicit bird(std::string folder) : folder_(std::move(folder)) {}

  /// The processes that work in the folder, also if it has been deleted. Looks at all there are.
  std::vector<pid_t> find() const;
  /// Takes over the one that runs, unless it is in another network namespace or its program has
  /// been replaced. Others are killed, which leaves their routes. False: none runs now.
  result<bool> adopt();
  /// None must run. It drops its privileges if the user `bird` exists. `recovering`: the kernel and
  /// the peers may have routes of an earlier one, which stay until the sessions are back.
  result<void> start(const std::string& program, bool recovering);
  /// Of the one that was adopted or started.
  bool runs();
  /// Readable when that one has ended; -1: there is none.
  int ended() const { return process_.get(); }
  /// Sends the signal to all that `find` finds, and waits for their end. SIGTERM makes them say
  /// goodbye to their peers; after five seconds it is followed by SIGKILL.
  result<void> end(int signal);

  /// Readable only by root and BIRD, which reads it at its start and with the command `configure`.
  result<void> write_config(const std::string& text) const;
  /// The answer's lines without their codes. `invalid`: BIRD has refused it. `unavailable`: it has
  /// not answered within `limit`, or `stop` was requested.
  result<std::string> ask(const std::string& command, duration limit,
                          const std::stop_token& stop = {}) const;

private:
  std::string folder_;
  apart::owned_fd process_;
};

} // namespace troupe::netd
