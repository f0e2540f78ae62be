#include "runtime/preflight/judge.hpp"

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <sstream>
#include <system_error>

namespace troupe::preflight {
namespace {

using findings = std::vector<finding>;
using words = std::vector<std::string>;

constexpr std::uint64_t mebibyte = 1U << 20;
constexpr std::uint64_t least_room = 256 * mebibyte;
constexpr std::uint64_t ample_room = 2048 * mebibyte;
constexpr duration slow_sync = 10ms;
/// No clock that was set shows an earlier day.
constexpr std::chrono::sys_days long_ago = std::chrono::year{2025} / 1 / 1;

finding ok(std::string found) { return {verdict::ok, std::move(found)}; }
finding warn(std::string found, std::string mend) {
  return {verdict::warn, std::move(found), std::move(mend)};
}
finding fail(std::string found, std::string mend) {
  return {verdict::fail, std::move(found), std::move(mend)};
}

words words_of(const std::string& text) {
  std::istringstream in{text};
  return {std::istream_iterator<std::string>{in}, {}};
}

words lines_of(const std::string& text) {
  words out;
  std::istringstream in{text};
  for (std::string line; std::getline(in, line);)
    out.push_back(line);
  return out;
}

std::string listed(const words& all) {
  std::string out;
  for (const auto& one : all)
    out.append(out.empty() ? "" : ", ").append(one);
  return out;
}

std::string error_text(int error) { return std::generic_category().message(error); }

findings check_user(const needs&, const facts& seen) {
  return {seen.root ? ok("root")
                    : fail("a node needs root for mounts, cgroups and the network",
                           "run it, and this check, as root")};
}

struct containerd_release {
  std::string text;
  int first = 0;
  int line = 0;
  int patch = 0;
};

std::optional<containerd_release> containerd_release_of(const facts& seen) {
  const auto said = words_of(seen.containerd);
  if (said.size() < 3)
    return std::nullopt;
  containerd_release out{.text = said[2]};
  std::istringstream in{said[2].substr(said[2].starts_with('v') ? 1 : 0)};
  char dot = 0;
  in >> out.first >> dot >> out.line >> dot >> out.patch;
  return in ? std::optional{out} : std::nullopt;
}

findings check_runtime(const needs& wanted, const facts& seen) {
  if (!wanted.runtime_socket.empty())
    return {seen.runtime_socket ? ok("a socket is at " + wanted.runtime_socket)
                                : fail("no socket is at " + wanted.runtime_socket,
                                       "start the runtime, or correct containerRuntimeEndpoint")};
  if (auto is = containerd_release_of(seen); is && is->first == 1 && is->line < 6)
    return {fail("containerd " + is->text + " does not serve version 1 of the CRI",
                 "install containerd 1.6.22 or later")};
  if (seen.missing_programs.empty())
    return {ok("containerd, " + wanted.oci_runtime + " and what they call are installed")};
  return {
    fail("not installed: " + listed(seen.missing_programs),
         "apt-get install containerd " + wanted.oci_runtime + " containernetworking-plugins")};
}

/// These versions close a container's pipes at its exit, read or not (containerd's change 8643).
findings check_logs(const needs&, const facts& seen) {
  const auto is = containerd_release_of(seen);
  if (!is)
    return {ok("not checked: the runtime's version is unknown here")};
  if (is->first == 1 && ((is->line == 6 && is->patch < 22) || (is->line == 7 && is->patch < 3)))
    return {warn("containerd " + is->text + " may drop the last lines of a container that exits",
                 "install containerd 1.6.22, 1.7.3 or later")};
  return {ok("containerd " + is->text + " is not known to drop lines")};
}

findings check_swap(const needs& wanted, const facts& seen) {
  return {judge_swap(seen.swaps, wanted.fail_swap_on)};
}

findings check_selinux(const needs&, const facts& seen) {
  if (seen.selinux.starts_with('1'))
    return {warn("enforcing: Troupe brings no policy, so containers may be denied their volumes",
                 "setenforce 0, and SELINUX=permissive in /etc/selinux/config")};
  return {ok(seen.selinux.empty() ? "off" : "permissive")};
}

/// On cgroup v2 each pod's shim takes two. Pods that run as root share the rest with containerd.
findings check_inotify(const needs&, const facts& seen) {
  constexpr long enough = 512;
  if (!seen.inotify_instances)
    return {ok("not checked: the limit cannot be read")};
  const auto most = std::to_string(*seen.inotify_instances) + " instances for each user";
  if (*seen.inotify_instances >= enough)
    return {ok(most)};
  return {warn(most + ": with some dozen pods, programs fail with \"too many open files\"",
               "sysctl fs.inotify.max_user_instances=8192, and keep that in /etc/sysctl.d")};
}

findings check_cgroups(const needs& wanted, const facts& seen) {
  const auto there = words_of(seen.controllers);
  words missing;
  for (const char* name : {"cpu", "memory", "pids"})
    if (std::ranges::find(there, name) == there.end())
      missing.emplace_back(name);
  if (!missing.empty())
    return {fail("/sys/fs/cgroup lacks the controllers " + listed(missing),
                 "boot without cgroup_disable= (Raspberry Pi: with cgroup_enable=memory); in a "
                 "container, have them delegated, and move all processes out of its top group")};
  if (seen.cgroups_read_only)
    return {
      fail("/sys/fs/cgroup is read-only", "mount it writable; a container must be privileged")};
  if (wanted.oci_runtime == "crun" && !words_of(seen.controllers_beside).empty())
    return {fail("versions 1 and 2 both have controllers, which crun refuses",
                 "boot with systemd.unified_cgroup_hierarchy=1, or --set ociRuntime=runc")};
  return {ok(seen.unified_cgroups ? "version 2" : "version 1")};
}

finding dropping_chain(const needs& wanted, const std::string& chain) {
  if (wanted.manage_firewall)
    return ok(chain + " drops by default; the node adds the rules that it needs");
  return warn(chain + " drops pods' packets unless a rule accepts them",
              "--set manageFirewall=true, or run the commands that the node will report");
}

/// A packet must pass every chain of a hook: what Troupe's table accepts, another may drop.
findings check_nftables(const needs& wanted, const facts& seen) {
  if (!seen.nft_chains)
    return {warn("`nft list chains` failed: whether the kernel can serve Services is unknown",
                 "as root: apt-get install nftables; modprobe nf_tables")};
  findings out;
  std::string table;
  std::string chain;
  for (const auto& line : lines_of(*seen.nft_chains)) {
    const auto said = words_of(line);
    if (said.size() > 2 && said[0] == "table")
      table = said[1] + " " + said[2];
    else if (said.size() > 1 && said[0] == "chain")
      chain = table + " " + said[1];
    else if (line.find("hook forward") != std::string::npos
             && line.find("policy drop") != std::string::npos && !table.starts_with("ip6 "))
      out.push_back(dropping_chain(wanted, "the chain " + chain));
  }
  return out.empty() ? findings{ok("no chain drops forwarded packets by default")} : out;
}

findings check_iptables(const needs& wanted, const facts& seen) {
  if (seen.lacks_iptables)
    return {warn("not installed: pods with host ports cannot start", "apt-get install iptables")};
  if (!seen.legacy_rules)
    return {warn("the legacy tables could not be read",
                 "as root: apt-get install iptables; iptables-legacy-save")};
  findings out;
  if (seen.legacy_rules->find(":FORWARD DROP") != std::string::npos)
    out.push_back(dropping_chain(wanted, "the legacy chain FORWARD"));
  const auto rules = std::ranges::count_if(
    lines_of(*seen.legacy_rules), [](const auto& line) { return line.starts_with("-A "); });
  if (rules > 0)
    out.push_back(warn("legacy rules (" + std::to_string(rules)
                         + ") act beside nftables, where nft does not show them",
                       "update-alternatives --set iptables /usr/sbin/iptables-nft, then reboot"));
  return out.empty() ? findings{ok("no legacy rules beside nftables")} : out;
}

findings check_forwarding(const needs&, const facts& seen) {
  if (!seen.forwards && seen.sysctls_read_only)
    return {fail("off, and /proc/sys is read-only: no packet of a pod leaves this machine",
                 "mount /proc/sys writable; a container must be privileged")};
  return {ok(seen.forwards ? "on" : "off; the node switches it on")};
}

findings check_bridges(const needs&, const facts& seen) {
  return {seen.bridge_filter
            ? ok("the kernel has it")
            : warn("missing: a pod that its neighbour reaches by a Service sees the node's address",
                   "install this kernel's modules, then: modprobe br_netfilter")};
}

finding judge_listener(const listener& one) {
  const auto port = std::to_string(one.port);
  const auto what = port + " (" + one.setting + ") at " + one.address;
  const auto another = "--set " + one.setting + "=ANOTHER";
  switch (one.error) {
  case 0: return ok(what + " is free");
  case EADDRINUSE:
    return fail(what + " is taken",
                "stop what `ss -ltnp sport = :" + port + "` shows, or " + another);
  case EACCES: return fail(what + " is for root only", "run as root, or " + another);
  default:
    return fail(what + ": " + error_text(one.error),
                "--set bindAddress= one that `ip address` shows");
  }
}

findings check_ports(const needs&, const facts& seen) {
  findings out;
  std::ranges::transform(seen.listeners, std::back_inserter(out), judge_listener);
  return out;
}

findings check_clock(const needs&, const facts& seen) {
  const char* mend = "timedatectl set-ntp true, or apt-get install chrony";
  if (seen.now < long_ago)
    return {fail("years behind: others' certificates are not valid yet here", mend)};
  return {seen.clock_synchronized
            ? ok("synchronized")
            : warn("not synchronized: machines that drift apart refuse new certificates and tokens",
                   mend)};
}

findings check_disk(const needs& wanted, const facts& seen) {
  const auto& disk = seen.disk;
  const auto& dir = wanted.data_dir;
  if (disk.error != 0)
    return {fail(dir + " cannot be written: " + error_text(disk.error),
                 "let this user write there")};
  const auto room = dir + " has " + std::to_string(disk.free_bytes / mebibyte) + " MiB free";
  const std::string make_room = "remove files, or put " + dir + " on a larger disk";
  const std::string move = "put " + dir + " on a local SSD with ext4 or XFS";
  findings out;
  if (disk.free_bytes < least_room)
    out.push_back(fail(room, make_room));
  else if (wanted.containers && disk.node_pressure)
    out.push_back(fail(room + ": too few bytes or inodes for evictionHard, so no pod would come",
                       make_room + ", or lower evictionHard"));
  else
    out.push_back(disk.free_bytes < ample_room ? warn(room, make_room) : ok(room));

  const bool keeps_images = wanted.containers && wanted.runtime_socket.empty();
  if (keeps_images && (disk.kind == file_system::overlay || disk.kind == file_system::network))
    out.push_back(
      fail(dir + " is on an overlay or the network, where images cannot be stacked", move));
  else if (disk.kind == file_system::memory)
    out.push_back(warn(dir + " is in memory: a reboot loses it", move));
  else if (wanted.store && disk.kind == file_system::network)
    out.push_back(warn(dir + " is on the network: the store stalls when its server does", move));

  if (wanted.containers && disk.noexec)
    out.push_back(warn(dir + " is mounted noexec: pods cannot run programs from their volumes",
                       "mount it with exec, or mount another file system there"));

  if (disk.sync) {
    const auto takes =
      "a durable write takes " + std::to_string(*disk.sync / 1us) + " microseconds";
    out.push_back(*disk.sync > slow_sync ? warn(takes + ", and every change waits for one", move)
                                         : ok(takes));
  }
  return out;
}

struct check_row {
  std::string_view name;
  bool needs::*only_for; // null: every machine
  findings (*run)(const needs&, const facts&);
};

constexpr check_row checks[] = {
  {"user", &needs::containers, check_user},
  {"runtime", &needs::containers, check_runtime},
  {"logs", &needs::containers, check_logs},
  {"swap", &needs::containers, check_swap},
  {"selinux", &needs::containers, check_selinux},
  {"cgroups", &needs::containers, check_cgroups},
  {"inotify", &needs::containers, check_inotify},
  {"nftables", &needs::pod_network, check_nftables},
  {"iptables", &needs::pod_network, check_iptables},
  {"ip_forward", &needs::pod_network, check_forwarding},
  {"br_netfilter", &needs::pod_network, check_bridges},
  {"ports", nullptr, check_ports},
  {"clock", nullptr, check_clock},
  {"disk", nullptr, check_disk},
};

} // namespace

std::string_view name_of(verdict is) {
  constexpr std::string_view names[] = {"ok", "warn", "fail"};
  return names[static_cast<std::size_t>(is)];
}

finding judge_swap(const std::string& swaps, bool fail_swap_on) {
  words devices;
  for (const auto& line : lines_of(swaps))
    if (auto said = words_of(line); !said.empty() && said[0] != "Filename")
      devices.push_back(said[0]);
  if (devices.empty())
    return ok("off");
  const auto on = "on (" + listed(devices) + ")";
  if (!fail_swap_on)
    return ok(on + ", which failSwapOn=false allows");
  return fail(on + ": pods may crawl instead of being evicted, and Secrets may reach the disk",
              "swapoff -a and take it out of /etc/fstab, or --set failSwapOn=false");
}

std::vector<finding> judge(const needs& wanted, const facts& seen) {
  findings out;
  for (const auto& row : checks) {
    if (row.only_for != nullptr && !(wanted.*row.only_for))
      continue;
    for (auto& one : row.run(wanted, seen)) {
      one.check = row.name;
      out.push_back(std::move(one));
    }
  }
  return out;
}

} // namespace troupe::preflight
