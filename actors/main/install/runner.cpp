#include "actors/main/install/runner.hpp"

#include "actors/kernel/supervision/supervision.hpp"
#include "actors/main/process/version.hpp"
#include "config/api/object.hpp"
#include "runtime/host/open_files.hpp"
#include "runtime/host/process.hpp"

#include <array>
#include <csignal>
#include <fcntl.h>
#include <filesystem>
#include <iostream>
#include <poll.h>
#include <spawn.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

namespace troupe::install {
namespace {

using steady = std::chrono::steady_clock;

constexpr off_t log_limit = 10 << 20;
constexpr duration stop_within = 60s; // as the units have it
constexpr duration calm_after = 30s;
constexpr kernel::backoff restarts{.first = 250ms, .most = 5s};

std::string runner_lock() { return std::string{run_root} + "/run.lock"; }

/// Lines with their time, in a file of bounded size. What a full disk does not take is dropped.
class bounded_log {
public:
  explicit bounded_log(std::string path) : path_(std::move(path)) {}

  void add(std::string_view bytes) {
    const auto time = api::format_time(std::chrono::system_clock::now()) + " ";
    std::string out;
    for (char c : bytes) {
      if (std::exchange(line_begins_, c == '\n'))
        out += time;
      out += c;
    }
    struct stat file {};
    if (stat(path_.c_str(), &file) == 0 && file.st_size + std::ssize(out) > log_limit)
      rename(path_.c_str(), (path_ + ".1").c_str());
    mkdir(log_root, 0700);
    const runtime::descriptor to{
      open(path_.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600)};
    (void)!write(to.get(), out.data(), out.size());
  }

private:
  std::string path_;
  bool line_begins_ = true;
};

/// A master or node under the runner.
class kept {
public:
  kept(role r, std::string program)
      : of_(installed(r)), program_(std::move(program)), log_(log_of(r)) {}

  void want() {
    if (!process_ && of_.is_member())
      due_ = steady::now();
  }
  [[nodiscard]] std::array<pollfd, 2> awaited() const {
    return {{{process_ ? process_->pidfd() : -1, POLLIN, 0}, {output_.get(), POLLIN, 0}}};
  }
  /// Milliseconds until it is to be started; -1: never.
  [[nodiscard]] int patience() const {
    return due_ ? static_cast<int>(std::max<std::int64_t>(0, (*due_ - steady::now()) / 1ms + 1))
                : -1;
  }

  void look() {
    const auto status = process_ ? process_->wait(0s) : std::nullopt;
    copy_output();
    if (status) {
      process_.reset();
      if (WIFEXITED(*status) && WEXITSTATUS(*status) == program::removed_exit_code)
        say("was removed from its cluster, and stays down");
      else
        again("ended with " + runtime::describe_end(*status));
    }
    if (due_ && *due_ <= steady::now())
      if (auto started = start(); !started)
        again("did not start: " + started.error().message);
  }

  void stop() {
    if (!process_)
      return;
    process_->signal(SIGTERM);
    for (const auto end = steady::now() + stop_within;
         steady::now() < end && !process_->wait(50ms);)
      copy_output();
    process_.reset();
    copy_output();
    say("is stopped");
  }

private:
  result<void> start() {
    due_.reset();
    began_ = steady::now();
    std::array<int, 2> ends{};
    if (pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK) != 0)
      return system_failure("make a pipe", errno);
    output_ = runtime::descriptor{ends[0]};
    const runtime::descriptor input{ends[1]}; // opened again by name: the child's end blocks
    OR_RETURN(process_, runtime::process::start({program_, "--data-dir", of_.dir, of_.word()},
                                                "/proc/self/fd/" + std::to_string(input.get())));
    say("starts");
    return {};
  }

  void again(const std::string& why) {
    if (steady::now() - began_ > calm_after)
      deaths_ = 0;
    due_ = steady::now() + kernel::supervision::delay_of(restarts, deaths_++);
    say(why + "; it is started again");
  }

  void copy_output() {
    std::array<char, 64U << 10> bytes{}; // all that a pipe holds
    const auto size = read(output_.get(), bytes.data(), bytes.size());
    if (size > 0)
      log_.add({bytes.data(), static_cast<std::size_t>(size)});
    else if (size == 0)
      output_ = runtime::descriptor{};
  }

  void say(const std::string& what) {
    const auto line = "troupe run: the " + of_.word() + " " + what + "\n";
    log_.add(line);
    std::cerr << line << std::flush;
  }

  part of_;
  std::string program_;
  bounded_log log_;
  std::optional<runtime::process> process_;
  runtime::descriptor output_;
  std::optional<steady::time_point> due_;
  steady::time_point began_;
  std::uint32_t deaths_ = 0; // in a row
};

result<runtime::descriptor> take_runner_lock() {
  mkdir(run_root, 0711);
  runtime::descriptor file{open(runner_lock().c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600)};
  if (!file)
    return system_failure("open " + runner_lock(), errno);
  struct flock whole {};
  whole.l_type = F_WRLCK;
  if (fcntl(file.get(), F_SETLK, &whole) != 0)
    return failure{.reason = reason::conflict,
                   .message = "another `troupe run` keeps this machine; `troupe stop` ends it"};
  return file;
}

} // namespace

std::string own_program() {
  std::error_code none;
  return std::filesystem::read_symlink("/proc/self/exe", none);
}

std::string log_of(role r) { return std::string{log_root} + "/" + installed(r).word() + ".log"; }

result<int> run_members() {
  sigset_t heard;
  sigemptyset(&heard);
  for (int one : {SIGTERM, SIGINT, SIGHUP})
    sigaddset(&heard, one);
  pthread_sigmask(SIG_BLOCK, &heard, nullptr); // before the lock tells others whom to signal
  const runtime::descriptor signals{signalfd(-1, &heard, SFD_CLOEXEC | SFD_NONBLOCK)};
  signal(SIGPIPE, SIG_IGN);
  OR_RETURN(const auto lock, take_runner_lock());
  runtime::allow_many_open_files();
  unsetenv("TROUPE_TOKEN"); // NOLINT(concurrency-mt-unsafe): there is one thread
  kept master{role::master, own_program()};
  kept node{role::node, own_program()};
  for (std::uint32_t got = SIGHUP; got == 0 || got == SIGHUP;) {
    for (auto* one : {&master, &node}) {
      if (got == SIGHUP)
        one->want();
      one->look();
    }
    std::array awaited{master.awaited()[0], master.awaited()[1], node.awaited()[0],
                       node.awaited()[1], pollfd{signals.get(), POLLIN, 0}};
    const auto [least, most] = std::minmax({master.patience(), node.patience()});
    poll(awaited.data(), awaited.size(), least < 0 ? most : least);
    signalfd_siginfo info{};
    got = read(signals.get(), &info, sizeof info) > 0 ? info.ssi_signo : 0;
  }
  node.stop();
  master.stop();
  return 0;
}

pid_t runner_pid() {
  const runtime::descriptor file{open(runner_lock().c_str(), O_RDONLY | O_CLOEXEC)};
  struct flock holder {};
  holder.l_type = F_WRLCK;
  if (file && fcntl(file.get(), F_GETLK, &holder) == 0 && holder.l_type != F_UNLCK)
    return holder.l_pid;
  for (const auto& one : processes_beside("net")) // somebody has removed the file
    if (one.pid != getpid() && one.command.size() == 2 && one.command[1] == "run"
        && std::filesystem::path{one.command[0]}.filename() == "troupe")
      return one.pid;
  return 0;
}

result<void> wake_runner() {
  if (const auto pid = runner_pid(); pid > 0 && kill(pid, SIGHUP) == 0)
    return {};
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  for (int standard : {0, 1, 2})
    posix_spawn_file_actions_addopen(&files, standard, "/dev/null", O_RDWR, 0);
  posix_spawn_file_actions_addclosefrom_np(&files, 3);
  posix_spawn_file_actions_addchdir_np(&files, "/");
  sigset_t early; // waits until it listens
  sigemptyset(&early);
  sigaddset(&early, SIGHUP);
  posix_spawnattr_t apart;
  posix_spawnattr_init(&apart);
  posix_spawnattr_setsigmask(&apart, &early);
  posix_spawnattr_setflags(&apart, POSIX_SPAWN_SETSID | POSIX_SPAWN_SETSIGMASK);
  auto program = own_program();
  std::string word = "run";
  std::array<char*, 3> words{program.data(), word.data(), nullptr};
  // Its environment is readable in /proc for as long as it runs.
  std::vector<char*> variables;
  for (auto** one = environ; *one != nullptr; ++one)
    if (!std::string_view{*one}.starts_with("TROUPE_"))
      variables.push_back(*one);
  variables.push_back(nullptr);
  const auto error = posix_spawn(nullptr, words[0], &files, &apart, words.data(), variables.data());
  posix_spawn_file_actions_destroy(&files);
  posix_spawnattr_destroy(&apart);
  return error == 0 ? result<void>{} : system_failure("start " + program + " run", error);
}

result<void> stop_runner() {
  const auto pid = runner_pid();
  return pid > 0 ? end_process(pid, 2 * stop_within + 10s) : result<void>{};
}

} // namespace troupe::install
