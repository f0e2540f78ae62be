#include "netd/proxy/iptables/driver.hpp"

#include "netd/host/bridged.hpp"
#include "netd/host/command.hpp"

#include <sched.h>
#include <thread>

namespace troupe::netd::iptables {
namespace {

failure refusal_for(const failure& why) {
  const auto* fix =
    why.reason == reason::not_found
      ? "install iptables 1.8 or newer"
      : "it needs root, and the kernel modules for iptables' NAT and for addrtype, comment, "
        "conntrack, mark, recent, sctp, statistic and REJECT";
  return {.reason = reason::invalid,
          .message = "proxyMode iptables cannot run on this machine: " + why.message + "; " + fix
                     + ", or choose another proxyMode"};
}

/// A run of the nft back end costs the square of its chains, one of the legacy the whole table.
std::size_t lines_per_run(back_end by) { return by == back_end::nft ? 5000 : 200'000; }

/// They need every match and target that this mode has.
std::vector<service_route> trial_routes(ip_family family) {
  const std::string address = family == ip_family::v4 ? "192.0.2.1" : "2001:db8::1";
  const way to{address, 1, {{address, 2}, {address, 3}}, false, true, false, {address}};
  std::vector<service_route> out;
  for (const auto over : {protocol::tcp, protocol::udp, protocol::sctp})
    out.push_back({"trial", over, 1, {to}, {}, family});
  return out;
}

} // namespace

result<back_end> machine_back_end() {
  const auto version = host::output_of({"iptables-restore", "--version"});
  if (!version)
    return refusal_for(version.error());
  return version->find("nf_tables") == std::string::npos ? back_end::legacy : back_end::nft;
}

result<void> check_machine(const proxy_options& o, back_end by) {
  result<void> tried;
  std::thread{[&] {
    if (unshare(CLONE_NEWNET) != 0) // then the first commit tells
      return;
    driver trial{o, by};
    trial.put("trial", trial_routes(o.family));
    tried = trial.commit();
  }}.join();
  return tried ? tried : refusal_for(tried.error());
}

std::string driver::program(const char* verb) const {
  return std::string{options_.family == ip_family::v4 ? "iptables" : "ip6tables"}
         + (by_ == back_end::nft ? "-nft-" : "-legacy-") + verb;
}

/// Of all tables: to ask the legacy back end for one would make it.
result<std::string> driver::save() const { return host::output_of({program("save")}); }

result<void> driver::restore(const std::vector<std::string>& scripts) const {
  for (const auto& one : scripts)
    CHECK_RETURN(host::output_of({program("restore"), "--noflush", "--wait=10"}, one));
  return {};
}

/// The legacy back end has none.
std::optional<std::uint32_t> driver::generation() {
  if (by_ == back_end::legacy)
    return std::nullopt;
  const auto now = generations_.now();
  return now ? std::optional{*now} : std::nullopt;
}

result<void> driver::commit() {
  const auto before = generation();
  if (!stands_) {
    host::load_bridge_filter();
    options_.bridge_passes_by = !host::bridged_packets_pass(options_.family);
    wanted_.set_options(options_);
    OR_RETURN(const auto saved, save());
    for (const std::string table : {"nat", "filter"})
      if (saved.find("# Table `" + table + "' is incompatible") != std::string::npos)
        return failure{.message = program("save") + " cannot read the table " + table
                                  + ", which has rules of nft; use proxyMode nftables"};
    wanted_.found(saved);
    right_at_ = before;
  }
  const auto scripts = wanted_.take_scripts(lines_per_run(by_));
  stands_ = false;
  written_ = true;
  CHECK_RETURN(restore(scripts));
  stands_ = true;
  // If another program has changed rules meanwhile, the next `verify` compares.
  const auto after = scripts.empty() ? before : generation();
  const bool known = before && right_at_ == before && after == *before + scripts.size();
  right_at_ = known ? after : std::nullopt;
  return {};
}

result<void> driver::verify() {
  if (!stands_)
    return {};
  const bool same_bridge = options_.bridge_passes_by != host::bridged_packets_pass(options_.family);
  const auto now = generation();
  if (same_bridge && now && right_at_ == now)
    return {};
  stands_ = false;
  if (!same_bridge)
    return failure{.message =
                     "packets between pods of this node began or ceased to pass the rules"};
  OR_RETURN(const auto saved, save());
  if (const auto table = wanted_.changed_table(saved); !table.empty())
    return failure{.message = "somebody changed Troupe's rules in the iptables table " + table};
  stands_ = true;
  right_at_ = now;
  return {};
}

void driver::spare(std::vector<std::string> spared, std::vector<std::string> ceded) {
  if (spared == options_.spared && ceded == options_.ceded)
    return;
  options_.spared = std::move(spared);
  options_.ceded = std::move(ceded);
  wanted_.set_options(options_);
}

bool driver::exists() {
  return !read_saved(save().value_or(""))["nat"].chains[dispatch_chain].empty();
}

result<void> driver::remove() {
  stands_ = false;
  const auto saved = save();
  if (!saved) // a machine that cannot read these rules has not written any
    return written_ ? result<void>{saved.error()} : result<void>{};
  CHECK_RETURN(restore(removal_scripts(*saved, lines_per_run(by_))));
  written_ = false;
  return {};
}

} // namespace troupe::netd::iptables
