// How a worker probes its containers and runs their hooks.
#include "actors/kubelet/pod/addresses.hpp"
#include "actors/kubelet/pod/worker_state.hpp"

#include <algorithm>

namespace troupe::kubelet::work {

namespace {

using how = acted::how;
using outcome = std::function<void(acted)>;

constexpr auto slack = 5s; // for a look-up that takes longer than its probe may

/// Where the pod answers: its own address, or the node's.
std::string address_of(pointer self, const std::string& wanted) {
  const auto& s = self->state;
  if (!wanted.empty())
    return wanted;
  const auto* sandbox = current(s.seen);
  if (sandbox == nullptr || sandbox->ips.empty())
    return s.with->node->address;
  return pod_addresses(sandbox->ips, s.with->node->address).front();
}

void check(pointer self, runtime::net_check what, outcome then) {
  if (what.port == 0)
    return then({how::untried, "the container has no port of that name"});
  auto machine = self->state.with->host;
  auto limit = what.limit;
  kernel::run(
    *self, *self->state.with->probes,
    [machine, what = std::move(what)] { return machine->check(what); }, limit + slack)
    .then([then = std::move(then)](const result<void>& r) {
      auto full = !r && r.error().reason == reason::too_many_requests;
      then({r      ? how::succeeded
            : full ? how::untried
                   : how::failed,
            r ? std::string() : r.error().message});
    });
}

struct actor_of_actions {
  pointer self;
  const container& c;
  const std::string& id;
  purpose why;
  duration limit;
  outcome then;

  void operator()(const exec_action& a) {
    self->ask(self->state.with->engine, engine::exec{id, a.command, limit}, limit + 10s)
      .then([then = std::move(then)](result<engine::executed> r) {
        if (!r && r.error().reason == reason::timeout)
          return then({how::failed, "command timed out"});
        if (!r)
          return then({how::untried, r.error().message});
        then({r->outcome.exit_code == 0 ? how::succeeded : how::failed,
              r->outcome.out + r->outcome.err});
      });
  }
  void operator()(const http_action& a) {
    using kind = runtime::net_check::how;
    check(self,
          {.address = address_of(self, a.host),
           .port = port_of(c, a.port),
           .kind = a.scheme == "HTTPS" ? kind::https : kind::http,
           .path = a.path,
           .headers = a.headers,
           .any_status = why == purpose::hook,
           .limit = limit},
          std::move(then));
  }
  void operator()(const tcp_action& a) {
    check(self,
          {.address = address_of(self, a.host),
           .port = port_of(c, a.port),
           .path = {},
           .headers = {},
           .limit = limit},
          std::move(then));
  }
  void operator()(const grpc_action& a) {
    check(self,
          {.address = address_of(self, {}),
           .port = static_cast<std::uint16_t>(a.port),
           .kind = runtime::net_check::how::grpc,
           .path = a.service,
           .headers = {},
           .limit = limit},
          std::move(then));
  }
  void operator()(const sleep_action& a) {
    auto pause = std::min<duration>(std::chrono::seconds(a.seconds), limit);
    self->after(pause, resumed{[then = std::move(then)] { then({}); }});
  }
};

const container* owner_of(pointer self, const std::string& container_id) {
  const auto& s = self->state;
  auto found = std::find_if(s.seen.containers.begin(), s.seen.containers.end(),
                            [&](const auto& c) { return c.id == container_id; });
  return found == s.seen.containers.end() ? nullptr : s.spec.find(found->name);
}

/// The restarts of a pod that is to go are over; who still sends it requests wants to know whether
/// it takes them.
bool is_probed(const pod& p, probe_kind kind) {
  return !p.meta.deleted || kind == probe_kind::readiness;
}

void probed(pointer self, const std::string& id, probe_kind kind, const acted& came) {
  auto& s = self->state;
  const auto* c = owner_of(self, id);
  if (c == nullptr || !is_probed(s.spec, kind) || !s.probes.watches(id, kind))
    return;
  const auto& what = probe_of(*c, kind);
  if (!what)
    return;
  if (!came.good())
    note(self, true, "Unhealthy",
         std::string(to_string(kind))
           + (came.came == how::failed ? " probe failed: " : " probe errored: ") + came.text,
         c->name);
  if (came.came != how::untried && s.probes.note(*what, id, kind, came.good(), s.known)) {
    if (!came.good() && kind != probe_kind::readiness)
      note(self, false, "Killing",
           "Container " + c->name + " failed "
             + (kind == probe_kind::liveness ? "liveness" : "startup")
             + " probe, will be restarted",
           c->name);
    sync(self);
  }
  self->after(what->period, probe_due{id, static_cast<std::uint8_t>(kind)});
}

} // namespace

void act(pointer self, const container& c, const std::string& container_id, const action& what,
         purpose why, duration limit, std::function<void(acted)> then) {
  std::visit(actor_of_actions{self, c, container_id, why, limit, std::move(then)}, what);
}

void arrange_probes(pointer self) {
  auto& s = self->state;
  for (const auto& due : s.probes.arrange(s.spec, s.seen, s.known, self->now()))
    self->after(due.in, probe_due{due.container_id, static_cast<std::uint8_t>(due.kind)});
}

void probe_now(pointer self, const probe_due& due) {
  auto& s = self->state;
  auto kind = static_cast<probe_kind>(due.kind);
  const auto* c = owner_of(self, due.container_id);
  if (c == nullptr || !is_probed(s.spec, kind) || !s.probes.watches(due.container_id, kind))
    return;
  const auto& what = probe_of(*c, kind);
  if (!what)
    return;
  act(self, *c, due.container_id, what->act, purpose::probe, what->timeout,
      [self, id = due.container_id, kind](const acted& came) { probed(self, id, kind, came); });
}

} // namespace troupe::kubelet::work
