// The debugger of one process, at the path "debugger": masters ask it for whoever asks them
// (gateway.hpp). While nothing is held or recorded it gets no message. Pauses end with it.
#pragma once

#include "actors/kernel/inspect.hpp"
#include "actors/kernel/links/links.hpp"
#include "actors/kernel/supervision/supervisor.hpp"
#include "actors/storage/protocol.hpp"

namespace troupe::debug {

struct question {
  std::string target; // of the HTTP request: /troupe/actors, or an order (order.hpp)
  std::string body;
};
struct findings {
  std::string text; // JSON
};
template <class F> auto inspect(F& f, question& m) {
  return f(caf::meta::type_name("debug.question"), m.target, m.body);
}
template <class F> auto inspect(F& f, findings& m) {
  return f(caf::meta::type_name("debug.findings"), m.text);
}

inline constexpr auto agent_portal = "debug";
using agent_actor = caf::typed_actor<proto::ask<question, findings>>;

inline void register_types(kernel::message_types& types) {
  types.add<question>("debug.question", kernel::lane::bulk);
  types.add<findings>("debug.findings", kernel::lane::bulk);
}

/// Who leads, as this master knows it. Null on a node.
using who_leads = std::function<storage::leadership()>;

agent_actor spawn_agent(const kernel::place& at, who_leads leadership);
/// For the root of a process, as its last child: it stops first, and holds up nobody's stop. Offers
/// the portal to masters.
kernel::child agent_child(const kernel::process_ptr& process, kernel::links& links,
                          const who_leads& leadership = {});

} // namespace troupe::debug
