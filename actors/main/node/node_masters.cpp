#include "actors/main/node/node_masters.hpp"

#include "actors/client/types.hpp"
#include "actors/main/address/masters_file.hpp"
#include "actors/main/join/machine.hpp"
#include "actors/main/master/master_parts.hpp"
#include "config/base/process_names.hpp"
#include "runtime/preflight/survey.hpp"

#include <algorithm>
#include <iostream>

namespace troupe::program {
namespace {

constexpr std::uint16_t usual_api_port = 6443;

/// Those of the settings first; of the others the last known address.
masters_known known_at_start(const settings::node& with) {
  masters_known out{.since = 0, .all = with.masters, .voters = {}, .api_port = usual_api_port};
  for (auto& p : address::read_masters(with.data_dir))
    if (std::none_of(out.all.begin(), out.all.end(),
                     [&](const auto& m) { return m.name == p.name; }))
      out.all.push_back(std::move(p));
  if (auto at = endpoint_of(with.api_endpoint))
    out.api_port = at->port;
  return out;
}

std::vector<balancer::backend_address> backends(const masters_known& masters) {
  std::vector<balancer::backend_address> out;
  for (const auto& m : masters.all)
    out.push_back({host_of(m.address), masters.api_port});
  return out;
}

/// A master on this machine is yet to take the port: with the balancer there it could never start.
/// `own`: the node's address, which the machine may lack at the moment.
bool is_promised(std::uint16_t port, const masters_known& masters, const std::string& own) {
  return port == masters.api_port && std::ranges::any_of(masters.all, [&](const auto& m) {
           auto host = host_of(m.address);
           if (join::is_address(host) && join::own_address_towards({host, port}) == host)
             return preflight::try_to_bind({.address = host, .port = port}) == 0;
           return host == own && preflight::try_to_bind({.address = "0.0.0.0", .port = port}) == 0;
         });
}

bool has_master_here(const masters_known& masters, const std::string& own) {
  return std::ranges::any_of(masters.all, [&](const auto& m) {
    auto host = host_of(m.address);
    return host == own
           || (join::is_address(host)
               && join::own_address_towards({host, masters.api_port}) == host);
  });
}

std::string process_among(const std::vector<settings::peer>& masters, const std::string& node) {
  return process_of_node(node, std::ranges::count(masters, node, &settings::peer::name) > 0);
}

} // namespace

std::string last_process_name(const settings::node& with) {
  auto kept = address::read_masters(with.data_dir);
  return process_among(kept.empty() ? with.masters : kept, with.name);
}

node_masters::node_masters(const settings::node& with, kernel::links& links, masters_known first)
    : with_(with), links_(links), board_(std::make_shared<masters_board>(std::move(first))) {}

result<std::unique_ptr<node_masters>>
node_masters::start(const settings::node& with, const std::string& ca_pem, kernel::links& links) {
  auto first = known_at_start(with);
  for (const auto& m : first.all) {
    OR_RETURN(auto at, endpoint_of(m.address));
    links.dial({m.name, kernel::role::master}, at);
  }
  auto out = std::make_unique<node_masters>(with, links, std::move(first));
  if (!with.balancer.empty())
    out->unserved_ = ca_pem;
  out->serve();
  return out;
}

void node_masters::serve() {
  if (!unserved_)
    return;
  auto at = endpoint_of(with_.balancer);
  if (at && is_promised(at->port, board_->get(), with_.address))
    return;
  if (!at) {
    unserved_.reset();
    std::cerr << at.error().message << std::endl;
    return;
  }
  auto started = balancer::balancer::start({.listen_address = at->host,
                                            .listen_port = at->port,
                                            .reuse_port = false,
                                            .backends = backends(board_->get()),
                                            .ca_pem = *unserved_});
  if (started) {
    balancer_ = std::move(*started);
    unserved_.reset();
  } else if (at->port == board_->get().api_port && has_master_here(board_->get(), with_.address)) {
    unserved_.reset(); // that master has the port, and serves as well
  } else if (!std::exchange(told_of_port_, true)) {
    std::cerr << "troupe: balancerAddress " << with_.balancer << ": " << started.error().message
              << "; free the port, or set another; the node keeps trying" << std::endl;
  }
}

void node_masters::take_found() {
  auto found = found_.get();
  if (found.empty())
    return;
  found_.set({});
  const auto before = board_->get();
  auto now = before;
  for (const auto& m : found) {
    auto known = std::ranges::find(now.all, m.name, &settings::peer::name);
    if (known == now.all.end())
      now.all.push_back(m);
    else if (known->address != m.address)
      known->address = m.address;
    else
      continue;
    std::cerr << "troupe: found the master " << m.name << " at " << m.address << std::endl;
  }
  board_->set(now);
  change(before, now);
}

client::api_servers node_masters::servers() const {
  return [board = board_, &links = links_] {
    std::vector<client::api_actor> out;
    for (const auto& m : board->get().all)
      out.push_back(links.import <client::api_actor>(m.name, client::api_portal));
    return out;
  };
}

std::vector<renewal::renewer_actor> node_masters::renewers() const {
  std::vector<renewal::renewer_actor> out;
  for (const auto& m : board_->get().all)
    out.push_back(links_.import <renewal::renewer_actor>(m.name, renewal::renewer_portal));
  return out;
}

std::vector<endpoint_sync::sync_actor> node_masters::confirmers() const {
  std::vector<endpoint_sync::sync_actor> out;
  for (const auto& m : board_->get().all)
    out.push_back(links_.import <endpoint_sync::sync_actor>(m.name, endpoint_sync::sync_portal));
  return out;
}

kernel::child node_masters::follower(std::function<void(const std::string&)> named) {
  auto each_round = [this, named = std::move(named)] {
    take_found();
    serve();
    if (auto known = board_->get(); !known.voters.empty()) // a master has told them
      named(process_among(known.all, with_.name));
  };
  follower_dependencies d{.board = board_,
                          .master =
                            [&links = links_](const std::string& name) {
                              return links.import <masters_actor>(name, masters_portal);
                            },
                          .changed = [this](const masters_known& before,
                                            const masters_known& now) { change(before, now); },
                          .each_round = each_round};
  return {.name = "masters",
          .spawn = [d](const kernel::place& at) { return spawn_masters_follower(at, d); }};
}

void node_masters::change(const masters_known& before, const masters_known& now) {
  for (const auto& m : now.all) {
    if (std::find(before.all.begin(), before.all.end(), m) != before.all.end())
      continue;
    if (auto at = endpoint_of(m.address))
      links_.dial({m.name, kernel::role::master}, *at);
  }
  for (const auto& m : before.all)
    if (std::none_of(now.all.begin(), now.all.end(),
                     [&](const auto& n) { return n.name == m.name; }))
      links_.hang_up(m.name);
  if (balancer_)
    balancer_->set_backends(backends(now));
  if (before.all == now.all)
    return;
  // Small and rare: written here.
  if (auto saved = address::write_masters(with_.data_dir, now.all); !saved)
    std::cerr << "keep the list of masters: " << saved.error().message << std::endl;
}

} // namespace troupe::program
