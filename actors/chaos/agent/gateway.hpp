// The chaos pages of a master, served by its actor "chaos-gateway" (docs/chaos.md):
//
//   POST /troupe/chaos/strike                  json_of(fault); answers it when it is in force
//   POST /troupe/chaos/heal[?process=NAME]     {"healed": [fault], "unreached": [{"name", "why"}]}
//   GET /troupe/chaos/processes[?actors=true]  json_of(picture)
//
// They need no leader. A survey has all masters and the first 500 nodes, and the actors of the
// first 100 processes; hollow nodes are no processes.
#pragma once

#include "actors/api/front/page.hpp"
#include "actors/chaos/agent/agent.hpp"
#include "actors/client/protocol.hpp"

namespace troupe::chaos {

inline constexpr std::string_view strike_path = "/troupe/chaos/strike";
inline constexpr std::string_view heal_path = "/troupe/chaos/heal";
inline constexpr std::string_view processes_path = "/troupe/chaos/processes";

struct requested {
  using local_only = void;
  std::shared_ptr<const http::request> what;
  http::responder to;
};
using gateway_actor = caf::typed_actor<proto::tell<requested>>;

struct known_master {
  std::string name;
  kernel::endpoint https;
  bool votes = false;
};

struct gateway_dependencies {
  kernel::links* links = nullptr; // outlives the actor
  client::api_actor api;
  debug::who_leads leadership;
  std::function<std::vector<known_master>()> masters;
  std::function<result<pki::tls_context>()> tls; // a client's, with this master's certificate
};

/// For the root of a master.
kernel::child gateway_child(const gateway_dependencies& with,
                            const kernel::stable<gateway_actor>& as);
std::vector<front::page_entry> gateway_pages(const gateway_actor& gateway);
/// For masters and nodes: the way to the agent that no fault on links bars. It takes a master's
/// certificate and nothing else.
front::page_entry agent_page(const kernel::process_ptr& process, const agent_actor& agent);

} // namespace troupe::chaos
