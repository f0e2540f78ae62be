#include "netd/podnet/bgp/sessions.hpp"

#include "config/base/printable.hpp"

#include <sstream>

namespace troupe::netd {
namespace {

enum class session_fault : std::uint8_t { silent, other_asn, no_port };

session_fault fault_of(const std::string& error) {
  if (error.find("Bad peer AS") != std::string::npos)
    return session_fault::other_asn;
  return error.find("No listening socket") != std::string::npos ? session_fault::no_port
                                                                : session_fault::silent;
}

checkup::finding down_finding(const bgp_site& site, bool routers, session_fault fault,
                              const std::vector<std::string>& peers) {
  constexpr std::size_t most_peers = 4;
  std::string found = routers ? "no BGP session with the router" : "no BGP session with the node";
  for (std::size_t i = 0; i < peers.size() && i <= most_peers; ++i)
    found += (i != 0 ? ", " : peers.size() > 1 ? "s " : " ") + (i < most_peers ? peers[i] : "more");
  const auto port = std::to_string(site.port);
  const auto asn = std::to_string(site.asn);
  std::string fix;
  switch (fault) {
  case session_fault::other_asn:
    found += ": one side expects another autonomous system";
    fix = routers
            ? "give the router's ASN in bgpPeers, and have it expect AS " + asn + " of this node"
            : "give all nodes of a mesh the same bgpASN; this one has " + asn;
    break;
  case session_fault::no_port:
    found += ": BIRD cannot listen at TCP port " + port;
    fix = "stop the program that has the port, or set another bgpPort on all nodes";
    break;
  case session_fault::silent:
    fix = routers ? "add this node as a neighbour in AS " + asn
                      + " there, with the password of bgpPasswordFile if any, and open TCP port 179"
                  : "set podNetwork bgp, bgpMesh and bgpPort " + port
                      + " there too, and open that TCP port between the nodes";
    break;
  }
  return {checkup::severity::degraded, "BGPSessionDown", std::move(found), std::move(fix)};
}

} // namespace

session_states read_sessions(const std::string& answer) {
  session_states out;
  std::istringstream lines{answer};
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words{line};
    std::array<std::string, 6> columns; // name, protocol, table, state, since, BGP's state
    for (auto& column : columns)
      words >> column;
    if (columns[1] != "BGP")
      continue;
    auto& state = out[columns[0]] = {columns[5] == "Established", columns[3] == "down"};
    std::getline(words >> std::ws, state.error);
    if (columns[5].ends_with(':')) // one that is down has only its error
      state.error = columns[5] + ' ' + state.error;
    state.error.erase(state.error.find_last_not_of(' ') + 1);
  }
  return out;
}

checkup::findings session_watch::judge(const bgp_site& site, const bgp_plan& plan,
                                       const session_states& states, duration now,
                                       duration patience) {
  const auto before = std::exchange(down_since_, {});
  std::map<std::pair<bool, session_fault>, std::vector<std::string>> down;
  for (const auto& [name, session] : plan.sessions) {
    const auto state = states.find(name);
    if (!session.expected || (state != states.end() && state->second.established))
      continue;
    const auto known = before.find(name);
    if (now - (down_since_[name] = known == before.end() ? now : known->second) < patience)
      continue;
    const auto address = session.address.text();
    down[{session.node.empty(), fault_of(state == states.end() ? "" : state->second.error)}]
      .push_back(session.node.empty() ? address
                                      : printable_line(session.node) + " (" + address + ')');
  }
  checkup::findings out;
  for (const auto& [kind, peers] : down)
    out.push_back(down_finding(site, kind.first, kind.second, peers));
  for (const auto& subnet : plan.unannounced)
    out.push_back({checkup::severity::degraded, "BGPNoAddress",
                   "this node cannot announce " + subnet.cidr() + ": it has no "
                     + std::string{name_of(subnet.family)} + " address",
                   "give the machine one, and name it in nodeIP or secondaryNodeIP"});
  return out;
}

} // namespace troupe::netd
