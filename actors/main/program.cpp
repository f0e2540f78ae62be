// `troupe`: reads the command line and calls the command.
#include "actors/main/commands/kube_apiserver.hpp"
#include "actors/main/install/parts.hpp"
#include "actors/main/process/output.hpp"
#include "actors/main/subcommands.hpp"
#include "config/base/nearest.hpp"
#include "netd/dns/apart.hpp"
#include "netd/proxy/userspace/process.hpp"
#include "runtime/host/memory.hpp"

#include <CLI/CLI.hpp>
#include <absl/synchronization/mutex.h>
#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <map>
#include <sstream>
#include <sys/stat.h>

namespace troupe::program {

std::string default_data_dir() {
  const char* home = std::getenv("HOME");
  return std::string{home ? home : "/root"} + "/.troupe";
}

namespace {

/// Commands that make something in the data directory, or choose it themselves. All others work on
/// a cluster that is there, and look for it.
constexpr std::array<std::string_view, 15> own_directory{
  "up",      "down", "master", "node",  "preflight", "bench",   "reset", "snapshot restore",
  "convert", "init", "join",   "start", "stop",      "restart", "run"};

/// `run` on this machine's installed master or node, where ~/.troupe holds no cluster; with `both`,
/// on the directory that holds the two.
command on_nearest(command run, bool both) {
  return [run = std::move(run), both](common_options common) -> result<int> {
    if (common.named)
      return run(common);
    common.data_dir = install::nearest_data_dir(common.data_dir);
    if (both && common.data_dir == install::installed(install::role::master).dir)
      return run({.data_dir = install::data_root});
    auto done = run(common);
    if (done)
      return done;
    auto why = std::move(done).error();
    if (const auto hint = install::hint_for(common.data_dir);
        !hint.empty() && why.message.find(common.data_dir) != std::string::npos
        && (why.reason == reason::not_found || why.reason == reason::bad_request))
      why.message += "; " + hint;
    return why;
  };
}

/// Adds every row of the table; `chosen` becomes the command whose name is given.
void add_subcommands(CLI::App& app, command& chosen) {
  std::map<std::string, CLI::App*, std::less<>> groups;
  for (const auto& row : subcommands) {
    std::string_view name{row.name};
    auto space = name.find(' ');
    auto* above =
      space == std::string_view::npos ? &app : groups.find(name.substr(0, space))->second;
    auto own = std::string{name.substr(space + 1)}; // npos + 1 is 0
    auto* sub = above->add_subcommand(own, row.help);
    if (std::string_view{row.help}.empty())
      sub->group("");
    if (!row.read) {
      sub->require_subcommand(1);
      groups.emplace(own, sub);
      continue;
    }
    options line{*sub};
    const bool looks = std::ranges::count(own_directory, name) == 0;
    const bool both = name.starts_with("certificates ");
    sub->callback([&chosen, looks, both, run = row.read(line)] {
      chosen = looks ? on_nearest(run, both) : run;
    });
  }
}

/// After a failed parse: the complaint about a word that stands where a command must. Empty: none.
std::string unknown_command(const CLI::App& app) {
  const auto* at = &app;
  std::string above;
  while (!at->get_subcommands().empty()) {
    at = at->get_subcommands().front();
    above += at->get_name() + " ";
  }
  const auto left = app.remaining(true);
  if (at->get_require_subcommand_min() == 0 || left.empty() || left.front().starts_with('-'))
    return {};
  std::vector<std::string_view> known;
  for (const auto& row : subcommands)
    if (const std::string_view name{row.name}; name.starts_with(above) && *row.help != 0)
      known.push_back(name.substr(above.size()));
  const std::string near{nearest(left.front(), known)};
  return "unknown command \"" + above + left.front() + "\""
         + (near.empty() ? "; `troupe " + above + "--help` lists them"
                         : ", did you mean \"" + above + near + "\"?");
}

int exit_code_of(const result<int>& done) {
  if (done)
    return *done;
  std::cerr << "troupe: " << done.error().message << std::endl;
  for (const auto& c : done.error().causes)
    if (done.error().message.find(c.message) == std::string::npos) // most messages list them
      std::cerr << "  " << c.field << ": " << c.message << std::endl;
  return done.error().reason == reason::bad_request ? 2 : 1;
}

/// Overwrites a join token among the arguments, which every user of the machine can read.
void hide_token(int argc, char** argv) {
  for (int i = 1; i < argc; ++i) {
    std::string_view word{argv[i]};
    auto from = std::string_view{argv[i - 1]} == "--token" ? 0 : word.size();
    for (std::string_view key : {"--token=", "token=", "--set=token="})
      if (word.starts_with(key))
        from = key.size();
    std::fill(argv[i] + from, argv[i] + word.size(), 'x');
  }
}

int run(int argc, char** argv) {
  if (argc > 0 && std::filesystem::path{argv[0]}.filename() == "kube-apiserver")
    return exit_code_of(run_as_kube_apiserver({argv + 1, argv + argc}));
  if (argc == 2 && argv[1] == dns::apart_word)
    return dns::run_apart();
  if (argc == 2 && std::string_view{argv[1]} == netd::userspace::process_kind.word)
    return netd::userspace::run_process();
  CLI::App app{"Troupe: a Kubernetes-compatible control plane made of actors."};
  common_options common{.data_dir = default_data_dir()};
  command chosen;
  app.require_subcommand(1);
  app.fallthrough();
  const auto* data_dir = app.add_option(
    "--data-dir", common.data_dir,
    "directory of the cluster (default ~/.troupe, else this machine's master or node)");
  add_subcommands(app, chosen);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& e) {
    if (const auto unknown = unknown_command(app); e.get_exit_code() != 0 && !unknown.empty())
      return exit_code_of(failure{.reason = reason::bad_request, .message = unknown});
    std::stringstream usage; // its lines are the program's own
    auto code = app.exit(e, std::cout, usage);
    for (std::string line; std::getline(usage, line);)
      std::cerr << line << std::endl;
    return code == 0 ? 0 : 2;
  }
  hide_token(argc, argv);
  common.named = data_dir->count() > 0;
  common.data_dir = std::filesystem::absolute(common.data_dir).lexically_normal();
  return exit_code_of(chosen(common));
}

/// After `su`, and under cron, root's PATH lacks them. runc, nft and iptables are there.
void add_system_folders() {
  // NOLINTBEGIN(concurrency-mt-unsafe): there is one thread
  const char* given = std::getenv("PATH");
  std::string path = given != nullptr && *given != 0 ? given : "/usr/local/bin:/usr/bin:/bin";
  for (const std::string folder : {":/usr/local/sbin", ":/usr/sbin", ":/sbin"})
    if ((':' + path + ':').find(folder + ':') == std::string::npos)
      path += folder;
  setenv("PATH", path.c_str(), 1);
  // NOLINTEND(concurrency-mt-unsafe)
}

} // namespace
} // namespace troupe::program

int main(int argc, char** argv) {
  umask(077); // keys, the store, the logs
  troupe::program::add_system_folders();
  troupe::program::guard_output();
  troupe::runtime::bound_thread_caches();
  // Debian's Abseil would keep a graph of all locks that gRPC takes, as for debugging.
  absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
  return troupe::program::run(argc, argv);
}
