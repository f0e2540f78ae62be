// The agent of one process, at the path "chaos": does faults to it, and ends each when its time is
// over. All faults end with the agent. While none is in force it gets no message.
//
// It is asked as the debugger is: question{.body = text_of(order)}, and read_report() of the
// findings (order.hpp). It has no I/O but through its body, so it runs in the simulation too.
#pragma once

#include "actors/chaos/agent/body.hpp"
#include "actors/debug/agent.hpp"
#include "actors/kubelet/engine/protocol.hpp"

namespace troupe::chaos {

inline constexpr auto agent_portal = "chaos";
using agent_actor = debug::agent_actor;

struct agent_dependencies {
  std::shared_ptr<chaos::body> body = std::make_shared<chaos::body>();
  engine::engine_actor engine{}; // kills containers; null: there are none
};

agent_actor spawn_agent(const kernel::place& at, agent_dependencies with);
/// For the root of a process, as its last child: it stops first, so no fault holds up the stop.
/// Offers the portal to masters.
kernel::child agent_child(kernel::links& links, const kernel::stable<agent_actor>& as,
                          const agent_dependencies& with);

} // namespace troupe::chaos
