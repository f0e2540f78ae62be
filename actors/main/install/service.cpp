#include "actors/main/install/service.hpp"

#include "actors/main/commands/own_access.hpp"
#include "actors/main/install/clear.hpp"
#include "actors/main/install/own_api.hpp"
#include "actors/main/install/runner.hpp"
#include "actors/main/install/units.hpp"
#include "actors/main/join/enter.hpp"
#include "actors/main/program.hpp"
#include "runtime/host/process.hpp"

#include <nlohmann/json.hpp>

#include <iostream>
#include <poll.h>

namespace troupe::install {
namespace {

using nlohmann::json;

constexpr duration ready_within = 5min;
constexpr duration stays_after = 5s; // a process of that age has started
constexpr duration stays_within = 15s;
constexpr duration tell_after = 10s;
constexpr duration by_hand_grace = 60s;
constexpr int look_again_ms = 200;

/// Those that neither systemd's unit nor `troupe run` has started.
std::vector<running> started_by_hand(const part& p) {
  auto out = processes_of(p);
  std::erase_if(out, [runner = runner_pid(), unit = pid_of_unit(p.is)](const running& one) {
    return one.pid == unit || (runner > 0 && one.parent == runner);
  });
  return out;
}

template <class T> result<void> check_saved(const part& p, const running& one) {
  join::enter_options given{.data_dir = p.dir};
  for (std::size_t i = 1; i < one.command.size(); ++i) {
    std::string word = one.command[i];
    if (word.starts_with("--set="))
      word.erase(0, word.find('=') + 1);
    if (one.command[i - 1] == "--config")
      given.config =
        word.starts_with('/') ? word : "/proc/" + std::to_string(one.pid) + "/cwd/" + word;
    else if (!word.starts_with('-') && word.find('=') != std::string::npos
             && !word.starts_with("token="))
      given.sets.push_back(word);
  }
  OR_RETURN(auto saved, settings_in<T>(p));
  if (auto used = join::own_settings<T>(given); used && *used == saved)
    return {};
  return failure{.reason = reason::conflict,
                 .message = "the " + p.word() + " (pid " + std::to_string(one.pid)
                            + ") was started with a --set or --config that a restart would lose; "
                              "put those settings into "
                            + p.dir + "/config.yaml, or stop it yourself"};
}

result<void> check_replaceable(const part& p) {
  for (const auto& one : started_by_hand(p))
    CHECK_RETURN(p.is == role::master ? check_saved<settings::master>(p, one)
                                      : check_saved<settings::node>(p, one));
  return {};
}

/// Nothing is stopped that could not start again.
template <class T> result<void> check_restartable(const part& p) {
  const auto with = settings_in<T>(p);
  if (with)
    return {};
  return failure{.reason = reason::invalid,
                 .message = "nothing was restarted, because the " + p.word()
                            + " could not start again: " + with.error().message};
}

result<void> master_serves(const part& p) {
  OR_RETURN(auto with, settings_in<settings::master>(p));
  OR_RETURN(auto api, api_of(with));
  CHECK_RETURN(api.ask("GET", "/readyz"));
  CHECK_RETURN(api.ask("GET", "/api/v1/namespaces/default/endpoints/kubernetes"));
  return {};
}

result<void> node_serves(const part& p) {
  OR_RETURN(auto with, settings_in<settings::node>(p));
  OR_RETURN(auto api, api_of(with));
  // After a restart the Node is still Ready from before.
  auto kubelet = api.as;
  kubelet.server = "https://localhost";
  OR_RETURN(auto tls, program::tls_for(kubelet));
  http::client own{
    {.host = local_host(with.bind_address), .port = with.port, .server_name = with.name}, tls};
  CHECK_RETURN(own.ask({.target = "/healthz"}, 5s));
  OR_RETURN(auto node, api.ask("GET", "/api/v1/nodes/" + with.name));
  std::string why = "it has reported nothing yet";
  for (const auto& c : node.value(json::json_pointer("/status/conditions"), json::array())) {
    if (c.value("type", "") != "Ready")
      continue;
    if (c.value("status", "") == "True")
      return {};
    why = c.value("message", "");
  }
  return failure{.reason = reason::unavailable, .message = "the Node is not Ready: " + why};
}

failure not_serving(const part& p, const std::string& why) {
  constexpr std::size_t shown = 1000;
  std::string tail;
  if (has_systemd()) { // `run` tells the output of a command that fails
    auto told =
      runtime::run({"sh", "-c", "journalctl -q -n 8 -o cat -u $0; false", unit_name(p.is)}, 10s);
    tail = told ? "" : told.error().message.substr(told.error().message.find(": ") + 2);
  } else {
    tail = runtime::text_of(log_of(p.is));
    if (tail.size() > shown)
      tail.erase(0, tail.find('\n', tail.size() - shown) + 1);
  }
  return {.reason = reason::unavailable,
          .message = "the " + p.word() + " does not serve: " + why + ". Its log ("
                     + (has_systemd() ? "journalctl -u " + unit_name(p.is) : log_of(p.is))
                     + ") ends with:\n" + tail + "\nIts settings are in " + p.dir
                     + "/config.yaml. Fix the cause and repeat this command"};
}

result<std::vector<part>> members_here(const program::common_options& common,
                                       const std::string& verb) {
  if (common.named)
    return failure{.reason = reason::bad_request,
                   .message = "`troupe " + verb + "` is for the master and node in " + data_root
                              + ", and takes no --data-dir"};
  CHECK_RETURN(need_root(verb + " this machine's master and node"));
  auto all = installed_members();
  if (all.empty())
    return failure{.reason = reason::not_found,
                   .message = std::string{"no master or node is in "} + data_root
                              + "; make them with `troupe init` or `troupe join`"};
  return all;
}

result<int> start_members(const std::vector<part>& all, bool anew) {
  OR_RETURN(const auto lock, lock_machine());
  for (const auto& p : all) {
    if (anew)
      CHECK_RETURN(p.is == role::master ? check_restartable<settings::master>(p)
                                        : check_restartable<settings::node>(p));
    CHECK_RETURN(check_replaceable(p));
  }
  if (anew)
    CHECK_RETURN(stop_runner());
  // Both start before either is waited for: a master may wait for others for long.
  for (const auto& p : all) {
    if (anew && has_systemd())
      CHECK_RETURN(stop(p));
    if (!has_systemd()) // `troupe run` starts both
      for (const auto& other : all)
        for (const auto& one : started_by_hand(other))
          CHECK_RETURN(end_process(one.pid, by_hand_grace));
    CHECK_RETURN(start(p));
  }
  for (const auto& p : all) {
    CHECK_RETURN(await(p));
    std::cout << "the " << p.word() << " is ready" << std::endl;
  }
  return 0;
}

} // namespace

result<void> start(const part& p) {
  CHECK_RETURN(check_replaceable(p));
  const bool by_unit = has_systemd() && runner_pid() == 0;
  if (by_unit)
    CHECK_RETURN(enable_unit(p.is, own_program()));
  for (const auto& one : started_by_hand(p))
    CHECK_RETURN(end_process(one.pid, by_hand_grace));
  return by_unit ? order_unit("start", p.is) : wake_runner();
}

result<void> stop(const part& p) {
  if (p.dir == installed(p.is).dir) {
    if (has_systemd())
      CHECK_RETURN(order_unit("stop", p.is));
    CHECK_RETURN(stop_runner());
  }
  for (const auto& one : processes_of(p))
    CHECK_RETURN(end_process(one.pid, by_hand_grace));
  return {};
}

result<void> await(const part& p) {
  const auto now = std::chrono::steady_clock::now;
  const auto began = now();
  auto stayed = began; // when a process of some age was last seen
  auto since = began;
  pid_t pid = 0;
  for (std::string said;; poll(nullptr, 0, look_again_ms)) {
    const auto serves = p.is == role::master ? master_serves(p) : node_serves(p);
    const auto all = processes_of(p);
    if (serves && !all.empty())
      return {};
    if (std::exchange(pid, all.empty() ? 0 : all.front().pid) != pid || pid == 0)
      since = now();
    if (now() - since > stays_after)
      stayed = now();
    if (pid == 0 && now() - stayed > stays_within)
      return not_serving(p, "its process ends right after each start");
    if (serves)
      continue;
    if (now() - began > ready_within)
      return not_serving(p, serves.error().message);
    if (now() - began > tell_after && said != serves.error().message)
      std::cerr << "waiting for the " << p.word() << ": " << (said = serves.error().message)
                << std::endl;
  }
}

} // namespace troupe::install

namespace troupe::program {

command start_command(options&) {
  return [](const common_options& common) -> result<int> {
    OR_RETURN(auto all, install::members_here(common, "start"));
    return install::start_members(all, false);
  };
}

command restart_command(options&) {
  return [](const common_options& common) -> result<int> {
    OR_RETURN(auto all, install::members_here(common, "restart"));
    return install::start_members(all, true);
  };
}

command stop_command(options& line) {
  auto pods = std::make_shared<bool>(false);
  line.add("--pods", *pods, "also stop the pods, and remove their mounts and network");
  return [pods](const common_options& common) -> result<int> {
    OR_RETURN(auto all, install::members_here(common, "stop"));
    OR_RETURN(const auto lock, install::lock_machine());
    for (auto p = all.rbegin(); p != all.rend(); ++p)
      CHECK_RETURN(install::stop(*p));
    if (*pods && all.back().is == install::role::node) {
      OR_RETURN(auto with, install::settings_in<settings::node>(all.back()));
      CHECK_RETURN(install::clear_node(with));
    }
    std::cout << "stopped" << (*pods ? "" : "; pods go on") << std::endl;
    return 0;
  };
}

command run_command(options&) {
  return [](const common_options& common) -> result<int> {
    OR_RETURN(auto all, install::members_here(common, "run"));
    if (install::runner_pid() == 0)
      for (const auto& p : all)
        if (!install::processes_of(p).empty())
          return failure{.reason = reason::conflict,
                         .message = "the " + p.word() + " runs already; `troupe stop` ends it"};
    return install::run_members();
  };
}

} // namespace troupe::program
