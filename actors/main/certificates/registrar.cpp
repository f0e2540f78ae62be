#include "actors/main/certificates/registrar.hpp"

#include "actors/api/auth/authorize.hpp"
#include "actors/api/http/mapping.hpp"
#include "actors/kernel/actor.hpp"
#include "actors/main/certificates/plea.hpp"
#include "config/api/object.hpp"

#include <iostream>

namespace troupe::renewal {
namespace {

constexpr std::size_t pleas_at_once = 64;

struct registrar_state {
  registrar_state() = default;
  std::shared_ptr<const registrar_dependencies> with;
  std::size_t under_way = 0;
};
using registrar_ptr = kernel::self_ptr<registrar_actor, registrar_state>;

/// `then` gets the object's JSON; empty: there is none.
void look_up(registrar_ptr self, api::request r, std::function<void(result<std::string>)> then) {
  r.verb = api::verb::get;
  r.version = "v1";
  r.from = authz::internal_user("registrar");
  self->ask(self->state.with->api, client::call{std::move(r)}, client::call_deadline)
    .then([then = std::move(then)](const result<client::called>& found) {
      if (found && found->answer.code == 404)
        return then(std::string{});
      if (found && found->answer.code == 200 && found->answer.body)
        return then(std::string{*found->answer.body});
      then(failure{.reason = reason::unavailable, .message = "the Node cannot be read now"});
    });
}

result<std::string> decide(const registrar_dependencies& with, const plea& p,
                           const result<std::string>& node, const result<std::string>& lease) {
  if (!node || !lease)
    return (node ? lease : node).error();
  standing known{.last_heard = {}, .reserved = with.reserved()};
  if (!node->empty())
    known.last_heard = last_heard_of(*node, *lease);
  OR_RETURN(auto granted, grant(p, known));
  const instant now = std::chrono::system_clock::now(); // TLS goes by the machine's clock
  if (!with.ca.cert().valid_at(now))
    return failure{.reason = reason::unavailable,
                   .message = "by the master's clock its CA is not valid"};
  OR_RETURN(auto made, with.ca.sign(p.asks.public_key(), granted, now, with.life));
  return made.to_pem();
}

void conclude(registrar_ptr self, const pleaded& m, const plea& p,
              const result<std::string>& made) {
  --self->state.under_way;
  if (!made)
    return m.to.answer(http::failure_response(made.error()));
  std::cerr << "the node " + p.node + " at " + m.what->from.address
                 + " gets a certificate for the one that is valid until "
                 + api::format_time(p.old.not_after()) + "\n";
  m.to.answer(pem_response(*made));
}

result<plea> admit(const registrar_state& s, const http::request& what) {
  if (what.method != "POST")
    return failure{.reason = reason::method_not_allowed,
                   .message = "the server does not allow this method on the requested resource"};
  if (s.under_way >= pleas_at_once)
    return failure{.reason = reason::too_many_requests, .message = "too many nodes are asking"};
  return read_plea(what.body, s.with->ca.cert());
}

void hear(registrar_ptr self, const pleaded& m) {
  auto read = admit(self->state, *m.what);
  if (!read)
    return m.to.answer(http::failure_response(read.error()));
  ++self->state.under_way;
  api::request node;
  node.resource = "nodes";
  node.name = read->node;
  auto lease = node;
  lease.group = "coordination.k8s.io";
  lease.resource = "leases";
  lease.ns = "kube-node-lease";
  look_up(self, node, [self, m, lease, p = *read](const result<std::string>& of_node) {
    look_up(self, lease, [self, m, p, of_node](const result<std::string>& of_lease) {
      conclude(self, m, p, decide(*self->state.with, p, of_node, of_lease));
    });
  });
}

} // namespace

registrar_actor spawn_registrar(const kernel::place& at, registrar_dependencies with) {
  return kernel::spawn<registrar_actor, registrar_state>(
    at,
    [](registrar_ptr self, registrar_dependencies d) -> registrar_actor::behavior_type {
      self->state.with = std::make_shared<const registrar_dependencies>(std::move(d));
      return {[self](const pleaded& m) { hear(self, m); }};
    },
    std::move(with));
}

http::response pem_response(std::string pem) {
  return {.code = 200,
          .fields = {{"Content-Type", "application/x-pem-file"}, {"Cache-Control", "no-store"}},
          .body = share(std::move(pem)),
          .source = {}};
}

} // namespace troupe::renewal
