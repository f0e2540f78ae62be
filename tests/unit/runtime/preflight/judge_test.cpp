#include "runtime/preflight/judge.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <cerrno>
#include <random>
#include <set>

using namespace troupe;
using namespace troupe::preflight;

namespace {

/// A master and node that lacks nothing.
struct machine {
  needs wanted{.store = true,
               .containers = true,
               .pod_network = true,
               .data_dir = "/d",
               .oci_runtime = "runc"};
  facts seen{.root = true,
             .swaps = "Filename\tType\tSize\tUsed\tPriority\n",
             .nft_chains = "",
             .legacy_rules = "",
             .listeners = {{"port", "0.0.0.0", 443}},
             .bridge_filter = true,
             .controllers = "cpuset cpu memory pids\n",
             .now = std::chrono::sys_days{std::chrono::year{2026} / 6 / 1},
             .clock_synchronized = true,
             .disk = {.free_bytes = 1ULL << 31, .sync = 10ms}};

  /// A line for each finding that is not ok.
  std::string complaints() const {
    std::string out;
    for (const auto& one : judge(wanted, seen))
      if (one.is != verdict::ok)
        out.append(name_of(one.is)).append(" ").append(one.check).append(": " + one.found + "\n");
    return out;
  }
};

std::string dropping(const std::string& family, const std::string& hook) {
  return "table " + family + " t {\n\tchain c {\n\t\ttype filter hook " + hook
         + " priority filter; policy drop;\n\t}\n}\n";
}

struct row {
  std::string_view begins; // the only complaint; empty: there is none
  void (*change)(machine&);
};

// clang-format off
const row rows[] = {
  {"", [](machine&) {}},
  {"fail user", [](machine& m) { m.seen.root = false; }},
  {"fail runtime: not installed: ctr, runc", [](machine& m) { m.seen.missing_programs = {"ctr", "runc"}; }},
  {"fail runtime: no socket is at /s", [](machine& m) { m.wanted.runtime_socket = "/s"; }},
  {"fail runtime: containerd 1.4.13~ds1", [](machine& m) { m.seen.containerd = "containerd x 1.4.13~ds1 y"; }},
  {"warn logs: containerd 1.6.20~ds1", [](machine& m) { m.seen.containerd = "containerd x 1.6.20~ds1 y\n"; }},
  {"warn logs: containerd v1.7.2", [](machine& m) { m.seen.containerd = "containerd x v1.7.2 y\n"; }},
  {"", [](machine& m) { m.seen.containerd = "containerd x 1.6.22 y\n"; }},
  {"", [](machine& m) { m.seen.containerd = "containerd x v1.7.3"; }},
  {"", [](machine& m) { m.seen.containerd = "containerd x v2.6.0"; }},
  {"", [](machine& m) { m.seen.containerd = "containerd x unknown"; }},
  {"fail swap: on (/a, /b)", [](machine& m) { m.seen.swaps += "/a file 9 0 -2\n/b\tpartition 9 0 -3\n"; }},
  {"", [](machine& m) { m.seen.swaps += "/a file 9 0 -2\n"; m.wanted.fail_swap_on = false; }},
  {"warn selinux: enforcing", [](machine& m) { m.seen.selinux = "1"; }},
  {"", [](machine& m) { m.seen.selinux = "0"; }},
  {"fail cgroups: /sys/fs/cgroup lacks the controllers cpu, memory",
   [](machine& m) { m.seen.controllers = "cpuset pids"; }},
  {"fail cgroups: /sys/fs/cgroup is read-only", [](machine& m) { m.seen.cgroups_read_only = true; }},
  {"fail cgroups: versions", [](machine& m) { m.seen.controllers_beside = "io\n"; m.wanted.oci_runtime = "crun"; }},
  {"", [](machine& m) { m.seen.controllers_beside = "\n"; m.wanted.oci_runtime = "crun"; }},
  {"", [](machine& m) { m.seen.controllers_beside = "io\n"; }},
  {"warn nftables: `nft", [](machine& m) { m.seen.nft_chains.reset(); }},
  {"warn nftables: the chain inet t c", [](machine& m) { m.seen.nft_chains = dropping("inet", "forward"); }},
  {"", [](machine& m) { m.seen.nft_chains = dropping("ip6", "forward") + dropping("ip", "input"); }},
  {"warn iptables: the legacy tables", [](machine& m) { m.seen.legacy_rules.reset(); }},
  {"warn iptables: the legacy chain", [](machine& m) { m.seen.legacy_rules = "*filter\n:FORWARD DROP [0:0]\n"; }},
  {"warn iptables: legacy rules (2)", [](machine& m) { m.seen.legacy_rules = "*nat\n-A X -j Y\n-A Y\nCOMMIT\n"; }},
  {"", [](machine& m) { m.seen.legacy_rules = "*filter\n:FORWARD ACCEPT [0:0]\nCOMMIT\n"; }},
  {"fail ip_forward", [](machine& m) { m.seen.sysctls_read_only = true; }},
  {"", [](machine& m) { m.seen.sysctls_read_only = m.seen.forwards = true; }},
  {"warn br_netfilter", [](machine& m) { m.seen.bridge_filter = false; }},
  {"fail ports: 443 (port) at 0.0.0.0 is taken", [](machine& m) { m.seen.listeners[0].error = EADDRINUSE; }},
  {"fail ports: 443 (port) at 0.0.0.0 is for root", [](machine& m) { m.seen.listeners[0].error = EACCES; }},
  {"fail ports: 443 (port) at 0.0.0.0: Cannot", [](machine& m) { m.seen.listeners[0].error = EADDRNOTAVAIL; }},
  {"fail clock", [](machine& m) { m.seen.now = {}; }},
  {"warn clock", [](machine& m) { m.seen.clock_synchronized = false; }},
  {"fail disk: /d cannot be written: Read-only", [](machine& m) { m.seen.disk.error = EROFS; }},
  {"fail disk: /d has 255 MiB", [](machine& m) { m.seen.disk.free_bytes = 255U << 20; }},
  {"warn disk: /d has 256 MiB", [](machine& m) { m.seen.disk.free_bytes = 256U << 20; }},
  {"fail disk: /d has 2048 MiB free: too few", [](machine& m) { m.seen.disk.node_pressure = true; }},
  {"fail disk: /d is on an overlay", [](machine& m) { m.seen.disk.kind = file_system::overlay; }},
  {"warn disk: /d is on the network",
   [](machine& m) { m.seen.disk.kind = file_system::network; m.wanted.containers = false; }},
  {"warn disk: /d is mounted noexec", [](machine& m) { m.seen.disk.noexec = true; }},
  {"warn inotify: 128 instances", [](machine& m) { m.seen.inotify_instances = 128; }},
  {"", [](machine& m) { m.seen.inotify_instances = 512; }},
  {"warn iptables: not installed", [](machine& m) { m.seen.lacks_iptables = true; }},
  {"warn disk: /d is in memory", [](machine& m) { m.seen.disk.kind = file_system::memory; }},
  {"warn disk: a durable write takes 11000", [](machine& m) { m.seen.disk.sync = 11ms; }},
};
// clang-format on

} // namespace

TEST_CASE("preflight: each fault is found, and nothing else") {
  for (const auto& one : rows) {
    machine m;
    one.change(m);
    const auto said = m.complaints();
    INFO("row ", &one - rows, ": ", said);
    CHECK(said.starts_with(one.begins));
    CHECK(std::ranges::count(said, '\n') == (one.begins.empty() ? 0 : 1));
  }
}

TEST_CASE("preflight: whatever faults meet, every check speaks and every complaint has a mend") {
  for (unsigned seed = 0; seed < 300; ++seed) {
    CAPTURE(seed);
    std::mt19937 random{seed};
    machine m;
    for (int i = 0; i < 8; ++i)
      rows[random() % std::size(rows)].change(m);
    m.seen.swaps.resize(random() % 60);
    if (m.seen.nft_chains)
      m.seen.nft_chains->resize(random() % 90);
    m.wanted.pod_network = m.wanted.containers;
    std::set<std::string_view> spoke;
    for (const auto& one : judge(m.wanted, m.seen)) {
      spoke.insert(one.check);
      CHECK(one.mend.empty() == (one.is == verdict::ok));
    }
    CHECK(spoke.size() == (m.wanted.containers ? 14 : 3));
  }
}
