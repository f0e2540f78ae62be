// `troupe preflight`: turns the settings that a master or node would start with into needs, and
// prints what runtime/preflight finds.
#include "actors/main/commands/preflight.hpp"

#include "actors/kubelet/node/limits.hpp"
#include "actors/main/commands/settings.hpp"
#include "actors/main/join/enter.hpp"
#include "actors/main/join/newcomer.hpp"
#include "actors/main/program.hpp"
#include "actors/main/upkeep/machine.hpp"
#include "actors/network/drivers.hpp"
#include "config/base/printable.hpp"
#include "config/settings/families.hpp"
#include "runtime/preflight/judge.hpp"
#include "runtime/preflight/survey.hpp"

#include <nlohmann/json.hpp>

#include <filesystem>
#include <iomanip>

namespace troupe::program {
namespace {

struct preflight_options {
  std::string role; // master or node; empty: what the data directory is of, else both
  std::string output = "text";
  given_settings set;
};

/// False too where this user may not look: the check of the disk tells of that.
bool data_dir_has(const common_options& common, const char* name) {
  std::error_code ignored;
  return std::filesystem::exists(common.data_dir + "/" + name, ignored);
}

template <class T>
result<T> settings_at_start(const common_options& common, const given_settings& set) {
  if (set.config.empty() && data_dir_has(common, "config.yaml"))
    return join::own_settings<T>({.data_dir = common.data_dir, .sets = set.sets});
  const auto proposed =
    "bindAddress: 0.0.0.0\ndataDir: "
    + nlohmann::json(common.data_dir).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)
    + "\n";
  return settings::load<T>({.given = proposed,
                            .file = set.config,
                            .environment = settings::environment(),
                            .sets = set.sets});
}

/// Nothing when the ranges are free. The defaults only warn: founding avoids them, and the ranges
/// of a cluster that is yet to be joined are not known.
std::optional<preflight::finding> judge_ranges(const settings::networks& net, bool is_member) {
  const auto here = join::look_around();
  const auto fits = here ? join::check_ranges(net, *here, "") : result<void>{here.error()};
  if (fits)
    return std::nullopt;
  const auto found = fits.error().message.substr(0, fits.error().message.rfind(';'));
  if (!here)
    return preflight::finding{preflight::verdict::warn, found, "allow netlink sockets", "ranges"};
  if (!is_member && join::check_ranges(join::avoid_collisions(net, *here), *here, ""))
    return preflight::finding{
      preflight::verdict::warn, found,
      "founding takes other ranges by itself; a cluster that has these cannot be joined", "ranges"};
  return preflight::finding{
    preflight::verdict::fail, found,
    "move this machine to another network, or found the cluster with other ranges", "ranges"};
}

/// What an earlier cluster has left in the pod range would keep this node's pods from it.
std::optional<preflight::finding> judge_leftovers(const settings::networks& net) {
  if (const auto here = host::survey_surroundings())
    for (const auto& way : here->of_other_pods)
      for (const auto& pods : settings::pod_ranges(net))
        if (!host::collisions(pods, {.routes = {way}}).empty())
          return preflight::finding{
            preflight::verdict::fail,
            "clusterCIDR " + pods + " collides with " + way.to + " on "
              + printable_line(way.interface) + ", which belongs to another cluster's pods",
            "stop that cluster, then reboot or: ip link delete " + printable_line(way.interface),
            "ranges"};
  return std::nullopt;
}

/// Nothing unless the node's start would refuse its network settings.
std::optional<preflight::finding> judge_drivers(const settings::node& with) {
  const auto fits = network::check_drivers(with);
  if (fits)
    return std::nullopt;
  const auto said = printable_line(fits.error().message);
  const auto end = said.find("; ");
  return preflight::finding{
    preflight::verdict::fail, said.substr(0, end),
    end == std::string::npos ? "correct that setting" : said.substr(end + 2), "network"};
}

void print_findings_as_json(const std::vector<preflight::finding>& all) {
  nlohmann::json out;
  for (const auto& one : all)
    out["findings"].push_back({{"check", one.check},
                               {"verdict", name_of(one.is)},
                               {"found", one.found},
                               {"fix", one.mend},
                               {"mend", one.mend}}); // its earlier name
  std::cout << out.dump(2, ' ', false, nlohmann::json::error_handler_t::replace) << '\n';
}

} // namespace

result<std::vector<preflight::finding>>
preflight_findings(const common_options& common, std::string role, const given_settings& set) {
  if (role.empty() && data_dir_has(common, "config.yaml"))
    role = data_dir_has(common, "pki/ca.key") ? "master" : "node";
  if (role.empty() && !(set.config.empty() && set.sets.empty()))
    return failure{.reason = reason::bad_request,
                   .message = "read the settings: masters and nodes have different ones; say "
                              "`troupe preflight master` or `troupe preflight node`"};
  preflight::needs wanted;
  kubelet::thresholds least;
  settings::networks net;
  std::optional<preflight::finding> refused;
  if (role != "node") {
    OR_RETURN(auto with, settings_at_start<settings::master>(common, set));
    upkeep::add_needs(with, wanted);
    net = with.net;
  }
  if (role != "master") {
    OR_RETURN(auto with, settings_at_start<settings::node>(common, set));
    OR_RETURN(least, kubelet::thresholds_of(with.eviction_hard));
    refused = judge_drivers(with);
    upkeep::add_needs(with, wanted);
    net = with.net;
  }
  auto seen = preflight::survey(wanted);
  auto& disk = seen.disk;
  disk.node_pressure =
    disk.free_bytes < least.disk.of(disk.bytes) || disk.free_inodes < least.inodes.of(disk.inodes);
  auto out = preflight::judge(wanted, seen);
  if (auto ranges = judge_ranges(net, data_dir_has(common, "config.yaml")))
    out.push_back(std::move(*ranges));
  if (auto left = wanted.pod_network ? judge_leftovers(net) : std::nullopt)
    out.push_back(std::move(*left));
  if (std::error_code ignored; wanted.pod_network && settings::has_family(net, ip_family::v6)
                               && !std::filesystem::exists("/proc/sys/net/ipv6", ignored))
    out.push_back({preflight::verdict::fail,
                   "pods have IPv6 addresses, and this kernel has no IPv6",
                   "boot it without ipv6.disable=1", "ipv6"});
  else if (refused) // it would say the same
    out.push_back(std::move(*refused));
  return out;
}

void print_findings(const std::vector<preflight::finding>& all) {
  constexpr int verdict_width = 6;
  constexpr int check_width = 14;
  for (const auto& one : all) {
    std::cout << std::left << std::setw(verdict_width) << name_of(one.is) << std::setw(check_width)
              << one.check << one.found << '\n';
    if (!one.mend.empty())
      std::cout << std::setw(verdict_width + check_width) << ""
                << "fix: " << one.mend << '\n';
  }
}

command preflight_command(options& line) {
  auto o = std::make_shared<preflight_options>();
  line.add("role", o->role, "default: what --data-dir is of, else both").one_of({"master", "node"});
  line.add("-o,--output", o->output, "default text").one_of({"text", "json"});
  line.add("--config", o->set.config, "settings file (YAML) of the master or node");
  line.add("--set", o->set.sets, "a setting of it: KEY=VALUE");
  return [o](const common_options& common) -> result<int> {
    OR_RETURN(auto all, preflight_findings(common, o->role, o->set));
    if (o->output == "json")
      print_findings_as_json(all);
    else
      print_findings(all);
    const auto failed = std::ranges::count(all, preflight::verdict::fail, &preflight::finding::is);
    if (failed == 0)
      return 0;
    return failure{.reason = reason::invalid,
                   .message = "this machine is not ready: " + std::to_string(failed)
                              + " of the checks failed"};
  };
}

} // namespace troupe::program
