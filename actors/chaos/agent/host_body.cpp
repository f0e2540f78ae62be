#include "actors/chaos/agent/host_body.hpp"

#include "actors/chaos/agent/signals.hpp"
#include "actors/chaos/model/span.hpp"
#include "config/pki/key.hpp"
#include "netd/dns/apart.hpp"
#include "netd/host/bridge_ports.hpp"
#include "netd/host/link.hpp"
#include "netd/proxy/userspace/process.hpp"

#include <algorithm>
#include <csignal>
#include <ctime>
#include <fcntl.h>
#include <iostream>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sstream>
#include <unistd.h>

namespace troupe::chaos {
namespace {

using enum fault_kind;

constexpr duration thaw_margin = 200ms; // the agent ends a freeze; the thawer only if it cannot

std::string note_file(const std::string& data_dir) { return data_dir + "/chaos-down"; }

std::string this_boot() {
  auto id = runtime::text_of("/proc/sys/kernel/random/boot_id");
  return "boot-" + id.substr(0, id.find('\n'));
}

duration since_boot() {
  timespec now{};
  clock_gettime(CLOCK_BOOTTIME, &now);
  return 1s * now.tv_sec + 1ns * now.tv_nsec;
}

void log_line(const std::string& line) { std::cerr << "troupe: chaos: " + line + "\n"; }

std::uint64_t number_in(const std::string& status, const std::string& name) {
  auto at = status.find("\n" + name + ":");
  return at == std::string::npos ? 0 : std::strtoull(&status[at + name.size() + 2], nullptr, 10);
}

/// Whether the descriptor is a connection to that port which neither end has closed.
bool has_client(int descriptor, std::uint16_t port) {
  sockaddr_in6 own{}; // IPv4 has its port at the same place
  socklen_t size = sizeof(own);
  // NOLINTNEXTLINE(cppcoreguidelines-pro-type-reinterpret-cast): the sockets' interface
  if (getsockname(descriptor, reinterpret_cast<sockaddr*>(&own), &size) != 0
      || ntohs(own.sin6_port) != port)
    return false;
  tcp_info info{};
  size = sizeof(info);
  return getsockopt(descriptor, IPPROTO_TCP, TCP_INFO, &info, &size) == 0
         && info.tcpi_state == TCP_ESTABLISHED;
}

class host_body final : public body {
public:
  explicit host_body(host_facts of) : of_(std::move(of)) {}

  std::string_view why_not(fault_kind kind) const override {
    auto strikes = facts_of(kind).strikes;
    bool master = of_.role == kernel::role::master;
    if (strikes == (master ? target::node : target::master))
      return master ? "it is a master" : "it is a node";
    if (strikes == target::master && !of_.write_log)
      return "its store is etcd";
    if ((kind == kill_containerd || kind == freeze_containerd) && of_.runtime_socket.empty())
      return "its runtime is not containerd";
    if (kind == freeze_process && getpid() == 1)
      return "the first process of a PID namespace cannot stop itself";
    return {};
  }

  void measure(seen_process& into) const override {
    auto status = runtime::text_of("/proc/self/status");
    into.life = life_;
    into.memory = number_in(status, "RssAnon") << 10;
    into.threads = static_cast<std::uint32_t>(number_in(status, "Threads"));
    const auto all =
      runtime::names_in(runtime::descriptor{open("/proc/self/fd", O_RDONLY | O_CLOEXEC)});
    into.descriptors = static_cast<std::uint32_t>(all.size());
    into.clients = 0;
    for (const auto& number : all)
      into.clients += of_.api_port != 0 && has_client(std::stoi(number), of_.api_port) ? 1 : 0;
  }

  result<void> ready(const fault& f) override {
    if (f.kind == kill_process || f.kind == power_off)
      return note_down(f);
    if (f.kind != kill_containerd && f.kind != freeze_containerd)
      return {};
    OR_RETURN(auto containerd, containerd_at(of_.runtime_socket));
    if (f.kind == kill_containerd) {
      send_signal(containerd, SIGKILL);
      return {};
    }
    thaw_at_ = std::max(frozen_ ? thaw_at_ : 0s, since_boot() + f.lasts);
    OR_RETURN(auto longer,
              frozen::begin(std::move(containerd), thaw_at_ - since_boot() + thaw_margin));
    if (frozen_)
      frozen_->hand_over();
    frozen_ = std::move(longer);
    return {};
  }

  void keep(const std::vector<fault>& in_force) override {
    of_.seams.keep(in_force);
    if (std::ranges::count(in_force, freeze_containerd, &fault::kind) == 0)
      frozen_.reset();
  }

  void deal(const fault& f) override {
    if (f.kind == power_off && !of_.pods_cgroup.empty()) {
      silence_pods();
      if (!of_.runtime_socket.empty()) // first, so that nobody reports the containers' ends
        if (auto containerd = containerd_at(of_.runtime_socket))
          send_signal(*containerd, SIGKILL);
      kill_pods(of_.pods_cgroup);
    }
    if (f.kind == power_off) // its DNS server and proxies are processes of their own
      for (const auto& stopped : {dns::stop_apart(of_.data_dir + "/dns.sock"),
                                  netd::userspace::stop_proxies(of_.data_dir)})
        if (!stopped)
          log(stopped.error().message);
    if (f.kind == kill_process || f.kind == power_off)
      kill_self();
    if (f.kind == fail_sync)
      of_.write_log();
    if (f.kind == freeze_process)
      if (auto thawed = freeze_self(f.lasts); !thawed)
        log(thawed.error().message);
  }

  void log(const std::string& line) override { log_line(line); }

private:
  /// The kernel outlives this power cut, and would refuse connections in the dead pods' name. Their
  /// interfaces stay down: the pods get new sandboxes.
  void silence_pods() const {
    if (of_.pods_bridge.empty())
      return;
    const auto ports = host::ports_of_bridge(of_.pods_bridge);
    if (!ports)
      return log_line(ports.error().message);
    for (const auto& name : *ports)
      if (const auto done = host::set_down(name); !done)
        log_line(done.error().message);
  }

  /// Not synced: it means nothing after a reboot.
  result<void> note_down(const fault& f) const {
    auto until = since_boot() + f.lasts;
    auto noted = runtime::write_file(
      {.path = note_file(of_.data_dir),
       .content = this_boot() + " " + std::to_string(until / 1ms) + " " + describe(f) + "\n"});
    return f.lasts > 0s ? noted : result<void>{};
  }

  host_facts of_;
  std::uint64_t life_ = (pki::random_number() >> 11) | 1; // exact in JavaScript too
  std::unique_ptr<frozen> frozen_;                        // containerd
  duration thaw_at_{};                                    // since the boot
};

} // namespace

std::shared_ptr<body> make_host_body(host_facts of) {
  return std::make_shared<host_body>(std::move(of));
}

void wait_while_down(const std::string& data_dir) {
  auto file = note_file(data_dir);
  auto is_there = [&] { return access(file.c_str(), F_OK) == 0; };
  if (!is_there())
    return;
  std::istringstream note{runtime::text_of(file)};
  std::string boot;
  std::uint64_t until_ms = 0;
  std::string what;
  std::getline(note >> boot >> until_ms >> std::ws, what);
  auto latest = static_cast<std::uint64_t>((since_boot() + longest_fault) / 1ms);
  const duration until = 1ms * (boot == this_boot() && until_ms <= latest ? until_ms : 0);
  if (since_boot() < until)
    log_line("stays down for " + span_text(until - since_boot()) + ", or until " + file
             + " is removed");
  while (since_boot() < until && is_there())
    poll(nullptr, 0, 20);
  unlink(file.c_str());
  log_line("ends: " + (what.empty() ? "a fault whose note cannot be read" : what));
}

} // namespace troupe::chaos
