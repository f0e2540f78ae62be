// A site in network namespaces: a router with two segments, nodes with their real drivers, and
// pods. The site stands in for the API and the network actors.
#pragma once

#include "netd/host/command.hpp"
#include "netd/host/link.hpp"
#include "netd/upkeep/carriers.hpp"
#include "netd/upkeep/upkeep.hpp"
#include "tests/unit/netd/podnet/cni.hpp"
#include "tests/unit/netd/podnet/traffic.hpp"

#include <list>
#include <thread>

namespace troupe::netd {

inline bool can_run_sites() {
  const bool plugins = std::filesystem::exists("/usr/lib/cni/bridge");
  if (!plugins)
    MESSAGE("skipped: needs the CNI plugins in /usr/lib/cni");
  return plugins && is_root();
}

/// What the shell's commands print.
inline std::string run_in(const space& in, const std::string& commands) {
  const spaces::inside there{in};
  auto out = host::output_of({"sh", "-ec", "PATH=$PATH:/usr/sbin:/sbin; " + commands});
  REQUIRE_MESSAGE(out.has_value(), commands, ": ", out ? "" : out.error().message);
  return *out;
}

struct site_pod {
  space ns;
  std::vector<std::string> addresses;
  std::uint32_t mtu() const {
    const spaces::inside there{ns};
    return host::mtu_of("eth0");
  }
};

struct site_node {
  space ns;
  folder data;
  podnet_options options;
  bgp_options bgp;
  node_network record; // its Node
  std::list<site_pod> pods;
  std::optional<spaces::plug> kubelet;
  std::shared_ptr<upkeep> process; // null: stopped, or of a released version
  std::jthread pump;
  std::optional<node_networks> told;
  checkup::findings found; // by the last check

  void stop() {
    const spaces::inside there{ns};
    pump = {};
    process.reset();
    told.reset();
  }

  void start() {
    stop();
    const spaces::inside there{ns};
    auto carriers = open_carriers(options, bgp);
    REQUIRE_MESSAGE(carriers.has_value(), (carriers ? "" : carriers.error().message));
    const surroundings around{
      .address = record.address, .ports = {10250}, .member_ports = {10250}, .kubelet_port = 10250};
    process = std::make_shared<upkeep>(
      upkeep::parts{options, nullptr, std::make_unique<host_gateway>(options),
                    [around] { return around; }, true, std::move(carriers->all)});
    record.released = false;
    if (const auto overlay = carriers->overlay)
      pump = std::jthread{[overlay](const std::stop_token& end) {
        while (!end.stop_requested() && overlay->carry(end, 10s)) {
        }
      }};
  }

  site_pod& new_pod() {
    auto& pod = pods.emplace_back();
    const auto id = "p" + std::to_string(pods.size());
    const spaces::inside there{ns};
    REQUIRE(add_pod(data, pod.ns, id).has_value());
    const auto made = read_json(data.path + "/" + id + ".out");
    for (const auto& ip : made.at("ips")) {
      const auto address = ip.value("address", "");
      pod.addresses.push_back(address.substr(0, address.find('/')));
    }
    return pod;
  }

  /// Its packets to that pod leave by that interface.
  bool sends_by(const std::string& device, const site_pod& to, std::size_t family = 0) const {
    return run_in(ns, "ip route get " + to.addresses.at(family)).find("dev " + device + ' ')
           != std::string::npos;
  }

  std::string reasons() const {
    std::set<std::string> out;
    for (const auto& one : found)
      out.insert(one.reason);
    return joined({out.begin(), out.end()});
  }

  /// All that a pod network might leave behind.
  std::string state() const {
    return run_in(
      ns,
      "ip -br link | cut -d' ' -f1; nft -s list ruleset; for f in 4 6; do ip -$f rule; "
      "ip -$f neigh show nud permanent; ip -$f route show table all | grep -v -e fe80 -e ff00 | "
      "sort; done; "
      "cd /proc/sys/net; cat ipv4/ip_forward ipv6/conf/all/forwarding ipv6/conf/eth0/accept_ra");
  }
};

struct site {
  std::vector<ip_family> of_nodes{ip_family::v4};
  std::vector<ip_family> of_pods{ip_family::v4};
  std::string mtu = "1500";
  space router{};
  std::list<site_node> nodes{};

  ~site() {
    for (auto& n : nodes) {
      const spaces::inside there{n.ns};
      n.stop();
      CHECK(remove_carriers(n.options).has_value()); // BIRD would go on
    }
  }

  static std::string address(ip_family of, int segment, int host) {
    const auto s = std::to_string(segment);
    return (of == ip_family::v4 ? "10.99." + s + '.' : "fd99:" + s + "::") + std::to_string(host);
  }

  /// The next of n1, n2 and so on, on segment 1 or 2. It is not started.
  site_node& machine(int segment) {
    const std::string no_dad = "echo 0 > /proc/sys/net/ipv6/conf/default/accept_dad; ";
    if (nodes.empty())
      run_in(
        router,
        no_dad
          + "echo 1 | tee /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv6/conf/all/forwarding; "
            "for s in 1 2; do ip link add lan$s up type bridge; ip address add 10.99.$s.1/24 dev "
            "lan$s; "
            "ip address add fd99:$s::1/64 dev lan$s nodad; done");
    auto& n = nodes.emplace_back();
    const auto number = std::to_string(nodes.size());
    n.options = options_of(n.data, "n" + number);
    n.options.accepts = {pod_mode::vxlan, true, 8472, 84, 8285, 179};
    n.options.data_dir = n.data.path;
    n.options.ipv6_node = of_nodes[0] == ip_family::v6;
    n.bgp.gather = n.bgp.period = 100ms;
    n.record = {.lives = true,
                .ready = true,
                .created = instant{std::chrono::seconds{nodes.size()}},
                .shows_gateway = true};
    run_in(router, "ip link add v" + number + " up mtu " + mtu + " master lan"
                     + std::to_string(segment) + " type veth peer eth0 mtu " + mtu + " netns "
                     + std::to_string(n.ns.pid()));
    std::string commands =
      "echo 0 | tee /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv6/conf/eth0/accept_dad; ip link "
      "set lo up; ip link set eth0 up";
    for (const auto family : of_nodes) {
      const auto own = address(family, segment, 10 + static_cast<int>(nodes.size()));
      (family == of_nodes[0] ? n.record.address : n.record.second_address) = own;
      commands += "; ip address add " + own + (family == ip_family::v4 ? "/24" : "/64 nodad")
                  + " dev eth0; ip route add default via " + address(family, segment, 1);
    }
    run_in(n.ns, commands);
    for (const auto family : of_pods) {
      const bool four = family == ip_family::v4;
      const bool first = family == of_pods[0];
      (first ? n.options.cluster_cidr : n.options.second_cluster_cidr) =
        four ? "10.244.0.0/16" : "fd00:10:244::/56";
      (first ? n.record.pod_cidr : n.record.second_pod_cidr) =
        four ? "10.244." + number + ".0/24" : "fd00:10:244:" + number + "::/64";
    }
    REQUIRE(n.kubelet.emplace(n.ns, SOCK_STREAM, n.record.address, 10250).listens());
    return n;
  }

  site_node& join(int segment) {
    auto& n = machine(segment);
    n.start();
    settle();
    return n;
  }

  /// Until every node that runs knows all Nodes, and has published its offer.
  void settle() {
    for (bool again = true; std::exchange(again, false);)
      for (auto& n : nodes)
        again |= n.process && tell(n);
  }

  /// One round of every node's checks, side by side: a probe without an answer takes a second.
  void check() {
    std::vector<std::jthread> all;
    for (auto& n : nodes)
      if (n.process)
        all.emplace_back([&n] {
          const spaces::inside there{n.ns};
          n.found = n.process->look_at_network();
        });
    all.clear();
    for (auto& n : nodes) {
      const spaces::inside there{n.ns};
      if (n.process)
        std::ranges::move(n.process->look_at_firewall(), std::back_inserter(n.found));
    }
    settle();
  }

  /// False: not within 200 rounds.
  bool check_until(const std::function<bool()>& holds) {
    for (int round = 0; round < 200; ++round) {
      check();
      if (holds())
        return true;
      poll(nullptr, 0, std::min(10 * round, 200)); // checkupPeriod
    }
    return false;
  }

  /// Of all nodes, in the last round.
  std::string findings() const {
    std::string out;
    for (const auto& n : nodes)
      for (const auto& one : n.found)
        out += n.options.node + ' ' + one.reason + ": " + one.found + '\n';
    return out;
  }

  /// The router learns every node's subnet.
  void teach_router() const {
    for (const auto& n : nodes)
      run_in(router, "ip route replace " + n.record.pod_cidr + " via " + n.record.address);
  }

private:
  bool tell(site_node& n) {
    node_networks now;
    for (const auto& other : nodes)
      if (!other.record.address.empty())
        now[other.options.node] = other.record;
    node_changes changes{.nodes = {now.begin(), now.end()}, .whole = !n.told};
    for (const auto& [name, before] : n.told.value_or(node_networks{}))
      if (!changes.nodes.try_emplace(name).second && changes.nodes[name] == before)
        changes.nodes.erase(name);
    n.told = now;
    if (!changes.empty()) {
      const spaces::inside there{n.ns};
      const auto done = n.process->as_pod_network()->apply(changes);
      REQUIRE_MESSAGE(done.has_value(), (done ? "" : done.error().message));
    }
    const auto said = n.process->announcement()->get();
    return said && std::exchange(n.record.offers, read_offer(*said)) != read_offer(*said);
  }
};

/// Full segments pass both ways in each family, and the pod keeps its address.
inline bool meet(const site_pod& from, const site_pod& to) {
  for (std::size_t i = 0; i < to.addresses.size(); ++i)
    if (const spaces::connection c{from.ns, to.ns, to.addresses[i]};
        c.source() != from.addresses[i] || !c.carries())
      return false;
  return !to.addresses.empty();
}

} // namespace troupe::netd
