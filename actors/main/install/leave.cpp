#include "actors/main/install/leave.hpp"

#include "actors/main/commands/own_access.hpp"
#include "actors/main/install/runner.hpp"
#include "actors/main/join/holder.hpp"
#include "actors/main/join/original.hpp"
#include "actors/main/master/masters.hpp"
#include "runtime/host/process.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iostream>
#include <poll.h>

namespace troupe::install {
namespace {

using nlohmann::json;

constexpr duration leave_within = 20s;
constexpr auto members_path = "/troupe/members";

/// Asks again while the answer may change, and `worth` says so.
result<json> ask_patiently(
  const own_api& api, const std::string& method, const std::string& target,
  const std::function<bool()>& worth = [] { return true; }) {
  for (const auto end = std::chrono::steady_clock::now() + leave_within;; poll(nullptr, 0, 300)) {
    auto got = api.ask(method, target, {}, leave_within);
    if (got || http_code(got.error().reason) < 500 || std::chrono::steady_clock::now() > end
        || !worth())
      return got;
  }
}

/// `field` of all members but that one.
std::vector<std::string> of_others(const json& told, const std::string& own, const char* field) {
  std::vector<std::string> out;
  for (const auto& one : told.value("members", json::array()))
    if (one.value("name", "") != own)
      out.push_back(one.value(field, ""));
  return out;
}

failure cannot_leave(const std::string& name, const std::string& why) {
  return {.reason = reason::conflict,
          .message = "the master " + name + " cannot leave its cluster: " + why
                     + ".\nNothing was deleted. Start the other masters and try again. If they are "
                       "gone for good, or all are being reset, add --force; a master that remains "
                       "then needs `troupe member remove "
                     + name + "`, or without a majority `troupe member recover`"};
}

/// Whether the Node is claimed by another machine than this one.
bool is_replaced(const settings::node& with, const own_api& api) {
  const auto node = api.ask("GET", "/api/v1/nodes/" + with.name);
  const auto held = node ? join::claim_on(node->dump()) : std::nullopt;
  return held && held->machine != join::machine_of(join::machine_secret(with.data_dir));
}

} // namespace

std::optional<std::vector<std::string>> other_masters(const settings::master& with) {
  const auto api = api_of(with);
  const auto told = api ? api->ask("GET", members_path) : api.error();
  if (!told || !told->is_object() || told->value("members", json::array()).empty())
    return std::nullopt;
  return of_others(*told, with.name, "name");
}

result<own_api> leave_members(const settings::master& with, std::vector<std::string> hosts) {
  const part own{role::master, with.data_dir};
  if (!join::check_original(with)) {
    std::cout << "The master " << with.name << " stays a member: it is another machine."
              << std::endl;
    return own_api{};
  }
  for (const auto& one : with.masters)
    hosts.push_back(program::host_of(one.address));
  std::erase(hosts, with.reached_at());
  auto api = api_of(with);
  if (!api)
    return hosts.empty() ? result<own_api>{own_api{}}
                         : cannot_leave(with.name, api.error().message);
  auto others = *api;
  others.hosts = hosts;
  if (own.has("removed") || !with.etcd_servers.empty())
    return others;
  // Of two masters, the other one cannot decide without this one.
  std::optional<runtime::process> started;
  if (processes_of(own).empty() && own.has("store")) {
    OR_RETURN(started,
              runtime::process::start({own_program(), "--data-dir", own.dir, "master"}, {}));
  }
  auto told = ask_patiently(*api, "GET", members_path, [&] { return !processes_of(own).empty(); });
  if (!told || told->value("members", json::array()).empty()) {
    if (hosts.empty()) {
      std::cout
        << "This master does not start, and knows no other. If there are others, run `troupe "
        << "member remove " << with.name << "` on one of them." << std::endl;
      return others;
    }
    told = others.ask("GET", members_path);
  }
  if (!told)
    return cannot_leave(with.name, told.error().message);
  others.hosts = of_others(*told, with.name, "address");
  std::ranges::transform(others.hosts, others.hosts.begin(), program::host_of);
  if (others.hosts.empty())
    return others;
  auto through = others; // this one last: it explains a refusal when no other runs
  through.hosts.push_back(api->hosts.front());
  const auto removed = ask_patiently(through, "POST", "/troupe/member/remove?name=" + with.name);
  if (!removed && removed.error().reason != reason::not_found)
    return cannot_leave(with.name, removed.error().message);
  std::cout << "The master " << with.name << " has left the cluster." << std::endl;
  return others;
}

void leave_nodes(const settings::node& with, const std::optional<own_api>& admin) {
  const auto path = "/api/v1/nodes/" + with.name;
  const auto own = api_of(with);
  if (own && (!join::check_original(with) || is_replaced(with, *own))) {
    std::cout << "The Node " << with.name << " stays: it is another machine's." << std::endl;
    return;
  }
  auto deleter = admin;
  if (!deleter && own)
    if (auto user = program::own_access({.data_dir = with.data_dir}, {}, {});
        user && user->ca_pem == own->as.ca_pem)
      deleter = own_api{std::move(*user), own->hosts, own->port};
  if (deleter)
    if (auto gone = ask_patiently(*deleter, "DELETE", path);
        gone || gone.error().reason == reason::not_found) {
      std::cout << "The Node " << with.name << " is deleted." << std::endl;
      return;
    }
  const auto cordoned =
    own ? own->ask("PATCH", path, R"({"spec": {"unschedulable": true}})") : own.error();
  if (!cordoned && own && cordoned.error().reason == reason::not_found)
    return;
  std::cout << "The Node " << with.name
            << (cordoned ? " is cordoned; only an administrator may delete it."
                         : " was not reached: " + cordoned.error().message + ".")
            << " Run on a master:\n  kubectl delete node " << with.name << std::endl;
}

} // namespace troupe::install
