// How nodes confirm their service rules to masters, and how others wait for that (docs/adr/0052).
// Released versions have neither portal, so their links answer not_found.
#pragma once

#include "actors/controllers/endpoint_sync/question.hpp"
#include "actors/kernel/protocol.hpp"

#include <caf/meta/type_name.hpp>
#include <caf/typed_actor.hpp>

namespace troupe::endpoint_sync {

/// To a node. Answered once its rules show the EndpointSlices up to this revision, and otherwise
/// after `answer_within`.
struct confirm_rules {
  revision upto{};
};
struct rules_applied {
  revision upto{}; // 0: it has written no rules yet
};

template <class F> auto inspect(F& f, confirm_rules& m) {
  return f(caf::meta::type_name("rules.confirm"), m.upto);
}
template <class F> auto inspect(F& f, rules_applied& m) {
  return f(caf::meta::type_name("rules.applied"), m.upto);
}
template <class F> auto inspect(F& f, pod_facts& m) {
  return f(caf::meta::type_name("rules.pod"), m.ns, m.uid, m.version, m.labels, m.addresses,
           m.named_ports);
}
template <class F> auto inspect(F& f, await_rules& m) {
  return f(caf::meta::type_name("rules.await"), m.pods, m.leaving, m.services);
}
template <class F> auto inspect(F& f, rules_progress& m) {
  return f(caf::meta::type_name("rules.progress"), m.done, m.needless, m.missing);
}

/// On every node; masters may ask it.
using rules_actor = caf::typed_actor<proto::ask<confirm_rules, rules_applied>>;
inline constexpr const char* rules_portal = "service-rules";

/// On every master; nodes may ask it.
using sync_actor = caf::typed_actor<proto::ask<await_rules, rules_progress>>;
inline constexpr const char* sync_portal = "endpoint-sync";

} // namespace troupe::endpoint_sync
