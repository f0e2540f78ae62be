#include "actors/main/address/virtual_ip.hpp"

#include "actors/main/address/choice.hpp"
#include "actors/main/address/rounds.hpp"
#include "actors/main/address/search.hpp"
#include "config/pki/cluster.hpp"
#include "config/pki/files.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <iostream>

namespace troupe::address {
namespace {

constexpr duration answer_within = 120ms;
/// Of 600 ms each: a link that has just come up drops packets for a second.
constexpr int first_probes = 4;
constexpr duration retry_after = 5s;
/// Longer than a dead master's machine goes on answering.
constexpr duration stranger_after = std::chrono::seconds{virtual_lifetime + 2};
constexpr auto choose_free = "choose a free address of the masters' network, outside of what DHCP "
                             "hands out, and set virtualIP to it on every master";

std::string in_use(const std::string& address, const std::string& by) {
  return "virtualIP " + address + " is in use: the machine with the hardware address " + by
         + " answers for it";
}

bool is_first_or_last(const std::string& address, int prefix) {
  auto hosts = prefix <= 0 ? ~0U : (1U << (32 - prefix)) - 1;
  auto own = ntohl(inet_addr(address.c_str())) & hosts;
  return own == 0 || own == hosts;
}

} // namespace

result<host::assigned> place_virtual_ip(const settings::master& with,
                                        const std::vector<host::assigned>& all) {
  const auto& wanted = with.virtual_ip;
  auto refuse = [&](const std::string& why) {
    return failure{.reason = reason::invalid, .message = "virtualIP " + wanted + " " + why};
  };
  if (wanted.find(':') != std::string::npos)
    return refuse("is IPv6, and only IPv4 is supported");
  if (with.bind_address != "0.0.0.0" && with.bind_address != "::")
    return refuse("needs bindAddress 0.0.0.0, not " + with.bind_address);
  std::string subnets;
  const host::assigned* beside = nullptr;
  for (const auto& a : all) {
    if (a.lifetime <= virtual_lifetime || a.address.find(':') != std::string::npos)
      continue;
    if (a.address == wanted)
      return refuse("is this machine's own address on " + a.interface);
    subnets += (subnets.empty() ? "" : ", ") + a.address + "/" + std::to_string(a.prefix);
    if (host::in_subnet(wanted, a) && (!beside || (a.running && !beside->running)))
      beside = &a;
  }
  if (!beside)
    return refuse("is not on a network of this machine (" + (subnets.empty() ? "none" : subnets)
                  + ")");
  if (is_first_or_last(wanted, beside->prefix))
    return refuse("is the network's own or its broadcast address");
  return host::assigned{wanted, beside->prefix, beside->interface, virtual_lifetime,
                        beside->running};
}

result<void> check_new_virtual_ip(const settings::master& with) {
  if (with.virtual_ip.empty())
    return {};
  auto dir = with.pki_dir.empty() ? with.data_dir + "/pki" : with.pki_dir;
  if (auto own = pki::load_master(dir);
      own && std::ranges::count(own->serving.cert.about().ips, with.virtual_ip) > 0)
    return {};
  auto refuse = [](const std::string& why) {
    return failure{.reason = reason::invalid, .message = why + "; " + choose_free};
  };
  OR_RETURN(auto all, host::assigned_addresses());
  auto placed = place_virtual_ip(with, all);
  if (!placed)
    return refuse(placed.error().message);
  auto port = host::arp_port::open(placed->interface, with.virtual_ip);
  if (!port)
    return port.error().reason == reason::invalid ? refuse(port.error().message) : result<void>{};
  std::string by;
  for (int round = 0; round < first_probes && by.empty(); ++round)
    by = (*port)->probe(600ms).value_or({});
  auto ca_pem = pki::read_file(dir + "/ca.crt");
  if (by.empty() || (ca_pem && server_at({with.virtual_ip, with.api_port}, *ca_pem)))
    return {};
  return refuse(in_use(with.virtual_ip, by));
}

network_ground::network_ground(settings::master with, std::string ca_pem)
    : with_(std::move(with)), ca_pem_(std::move(ca_pem)) {}

bool network_ground::attempt(const result<void>& done) {
  if (done)
    return true;
  port_.reset();
  retry_at_ = now() + retry_after;
  trouble_.set({{checkup::severity::degraded, "VirtualIPNotHeld",
                 "this master cannot hold " + with_.virtual_ip + ": " + done.error().message,
                 done.error().reason == reason::forbidden
                   ? "run it as root, or with the capabilities CAP_NET_ADMIN and CAP_NET_RAW"
                   : "check the interface " + placed_.interface}});
  return false;
}

bool network_ground::prepare() {
  if (now() < retry_at_)
    return false;
  auto all = host::assigned_addresses();
  if (!all)
    return attempt(all.error());
  auto placed = place_virtual_ip(with_, *all);
  if (!placed) {
    trouble_.set(
      {{checkup::severity::degraded, "VirtualIPUnusable", placed.error().message, choose_free}});
    return false;
  }
  if (*placed != std::exchange(placed_, *placed))
    port_.reset();
  if (!placed_.running)
    return attempt(failure{.message = placed_.interface + " has no carrier"});
  if (!port_) {
    auto opened = host::arp_port::open(placed_.interface, with_.virtual_ip);
    if (!opened)
      return attempt(opened.error());
    // Removing what is not there shows, before any election, whether it may change addresses.
    if (!has_address() && !attempt(host::unassign(placed_)))
      return false;
    port_ = std::move(*opened);
  }
  trouble_.set({});
  return true;
}

checkup::findings network_ground::findings() const {
  auto out = trouble_.get();
  return out.empty() ? conflict_.get() : out;
}

duration network_ground::now() { return uptime(); }

bool network_ground::has_address() {
  return std::ranges::any_of(host::assigned_addresses().value_or({}), [&](const auto& a) {
    // One that the kernel has promoted must run out: connections would start from it.
    return a.address == with_.virtual_ip && a.lifetime <= virtual_lifetime && a.secondary;
  });
}

void network_ground::hold() {
  auto all = host::assigned_addresses().value_or({});
  auto is_promoted = [&](const auto& a) { return a.address == with_.virtual_ip && !a.secondary; };
  if (!place_virtual_ip(with_, all) || std::ranges::any_of(all, is_promoted))
    return;
  bool had = has_address();
  if (attempt(host::assign(placed_)) && !had)
    std::cerr << "troupe: this master holds the virtual IP " << with_.virtual_ip << std::endl;
}

void network_ground::drop() {
  if (attempt(host::unassign(placed_)))
    std::cerr << "troupe: this master gives up the virtual IP " << with_.virtual_ip << std::endl;
}

void network_ground::announce() {
  if (port_)
    attempt(port_->announce());
}

bool network_ground::is_answered() {
  if (!port_)
    return true;
  auto by = port_->probe(answer_within);
  if (!by)
    return !attempt(by.error());
  bool held = !by->empty() && *by != master_ && has_address(); // then a connection ends here
  if (!by->empty() && *by != master_ && !held && (*by != stranger_ || now() >= ask_at_)) {
    if (server_at({with_.virtual_ip, with_.api_port}, ca_pem_))
      master_ = *by;
    ask_at_ = now() + (conflict_.get().empty() ? 1s : retry_after);
  }
  if (auto stranger = *by == master_ ? std::string{} : *by; stranger != stranger_) {
    stranger_ = stranger;
    stranger_since_ = now();
  }
  if (stranger_.empty())
    conflict_.set({});
  else if (now() - stranger_since_ >= stranger_after)
    conflict_.set(
      {{checkup::severity::degraded, "VirtualIPInUse", in_use(with_.virtual_ip, stranger_),
        std::string{"take it from that machine, or "} + choose_free}});
  return !by->empty();
}

} // namespace troupe::address
