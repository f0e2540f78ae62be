// `troupe run`: keeps this machine's master and node running where there is no systemd.
#pragma once

#include "actors/main/install/parts.hpp"

namespace troupe::install {

/// The file that this process was started from.
std::string own_program();
/// Where it keeps that one's output: at most 10 MiB, and as much in FILE.1.
std::string log_of(role r);

/// Until SIGTERM or SIGINT. Starts again what ends, except with exit code 3. At SIGHUP it starts
/// those that have joined since. Fails with conflict while another one runs.
result<int> run_members();

/// Of the one that runs; 0: none does.
pid_t runner_pid();
/// Starts one in a session of its own, or has the one that runs look for new members.
result<void> wake_runner();
/// Returns when it has ended, after its master and node.
result<void> stop_runner();

} // namespace troupe::install
