// Runs parts of a test side by side, each in a child process with a network namespace of its own.
#pragma once

#include "netd/proxy/userspace/process.hpp"
#include "tests/unit/netd/proxy/modes.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <functional>
#include <sched.h>
#include <sys/wait.h>
#include <unistd.h>

namespace troupe::netd {

/// Only the child processes change them.
inline ip_family tested_family = ip_family::v4;
inline std::string tested_data_dir; // a new one for each namespace

struct run_in_namespace {
  std::function<result<void>()> body;
  ip_family family = ip_family::v4;
  std::vector<tested_mode> modes{}; // those that it needs

  std::string name() const {
    std::string out{name_of(family)};
    for (const auto& one : modes)
      out += ", " + one.name + (one.name == "ipvs" ? " " + one.choice.ipvs_scheduler : "");
    return out;
  }
  /// With TROUPE_PROXY_MODE, what needs only other modes is left out.
  bool is_chosen() const {
    const char* only = std::getenv("TROUPE_PROXY_MODE");
    return only == nullptr || modes.empty()
           || std::ranges::count(modes, std::string{only}, &tested_mode::name) != 0;
  }
};

inline constexpr int mode_refused = 77; // an exit code

[[noreturn]] inline void run_as_child(const run_in_namespace& run, const std::string& data_dir) {
  tested_family = run.family;
  tested_data_dir = data_dir;
  // A command that ends before posix_spawn has returned interrupts another thread's `recv`.
  sigset_t ended;
  sigemptyset(&ended);
  sigaddset(&ended, SIGCHLD);
  pthread_sigmask(SIG_BLOCK, &ended, nullptr);
  const auto done =
    unshare(CLONE_NEWNET) == 0 ? run.body() : system_failure("make a network namespace", errno);
  if (done)
    _exit(0);
  const bool refused = done.error().reason == reason::invalid
                       && std::ranges::any_of(run.modes, &tested_mode::optional);
  if (!refused) // it would land amid the parent's lines, which the runner reads
    fprintf(stderr, "%s: %s\n", run.name().c_str(), done.error().message.c_str());
  _exit(refused ? mode_refused : 1);
}

/// One that needs an optional mode and fails with `invalid` is skipped.
inline void run_apart(const std::vector<run_in_namespace>& all) {
  // Most of their time they wait for the kernel, but not on an emulated processor.
  const std::size_t side_by_side = std::getenv("TROUPE_SLOWNESS") == nullptr ? 8 : 2;
  if (geteuid() != 0) {
    MESSAGE("skipped: needs root to make network namespaces");
    return;
  }
  std::map<pid_t, std::pair<std::string, std::string>> running; // its name, its data_dir
  const auto finish_one = [&] {
    int status = -1;
    const auto ended = running.extract(waitpid(-1, &status, 0));
    REQUIRE_FALSE(ended.empty());
    const auto& which = ended.mapped();
    INFO(which.first);
    CHECK(userspace::stop_proxies(which.second).has_value());
    std::filesystem::remove_all(which.second);
    if (WIFEXITED(status) && WEXITSTATUS(status) == mode_refused)
      MESSAGE("skipped: this machine cannot run that proxy mode");
    else
      CHECK(status == 0);
  };
  for (const auto& run : all) {
    if (!run.is_chosen())
      continue;
    if (running.size() == side_by_side)
      finish_one();
    std::string data_dir = std::filesystem::temp_directory_path() / "troupe-XXXXXX";
    REQUIRE(mkdtemp(data_dir.data()) != nullptr);
    const auto pid = fork();
    REQUIRE(pid >= 0);
    if (pid == 0)
      run_as_child(run, data_dir);
    running[pid] = {run.name(), data_dir};
  }
  while (!running.empty())
    finish_one();
}

} // namespace troupe::netd
