#include "actors/chaos/agent/agent.hpp"

#include "actors/chaos/agent/mail.hpp"
#include "actors/chaos/agent/order.hpp"
#include "actors/client/steady.hpp"
#include "actors/debug/order.hpp"

#include <deque>

namespace troupe::chaos {

struct attend { // something was caught, or is due
  using local_only = void;
};

namespace {

using debug::findings;

constexpr std::size_t most_faults = 64;   // in force or prepared
constexpr std::size_t answers_kept = 256; // for orders that come again
constexpr std::size_t most_actors = 2000; // in a look
constexpr duration sync_awaited = 10s;    // by fail_sync
constexpr duration engine_within = 2s;
constexpr kernel::tolerance root_bears{};
constexpr std::size_t deaths_left_over = 2; // of that, for those that no fault ordered

struct dealt {
  fault what;
  instant begins{};
  instant ends{};
  bool begun = false;
};
struct outcome_of_order {
  std::optional<findings> answer; // none yet
  std::vector<kernel::promise<findings>> waiting;
};
using order_key = std::pair<order::verb, std::uint64_t>;

struct agent_state {
  agent_state() = default;
  agent_state(const agent_state&) = delete;
  agent_state& operator=(const agent_state&) = delete;
  ~agent_state() {
    if (faults.empty())
      return;
    with.body->keep({});
    for (const auto& d : faults)
      with.body->log("ends with its agent: " + describe(d.what));
  }

  agent_dependencies with;
  std::vector<dealt> faults;
  std::map<std::uint64_t, std::pair<fault, instant>> prepared; // by id; until when
  std::map<std::string, faulty_mail> mail;                     // by path
  std::map<order_key, outcome_of_order> orders;
  std::deque<order_key> oldest;    // of those first
  std::deque<instant> root_deaths; // that were ordered lately
  instant armed = instant::max();  // when the next timer comes
};
using agent_interface = agent_actor::extend<proto::tell<attend>>;
using agent_ptr = kernel::self_ptr<agent_interface, agent_state>;

// -- faults in force -----------------------------------------------------------------------------

bool is_on_mail(const fault& f) {
  return facts_of(f.kind).strikes == target::actor && f.kind != fault_kind::kill_actor;
}

/// Whether nobody might hear the answer once it has begun.
bool stops_answer(const fault& f) {
  using enum fault_kind;
  if (f.kind == kill_actor)
    return disables(f) || f.actor == "chaos-gateway";
  return f.kind == kill_process || f.kind == freeze_process || f.kind == power_off
         || f.kind == fail_sync;
}

fault rest_of(const dealt& d, instant now) {
  auto out = d.what;
  if (out.lasts > 0s)
    out.lasts = std::clamp<duration>(d.ends - now, 1ms, out.lasts);
  return out;
}

/// Makes the body and the taps follow the list.
void enforce(agent_ptr self, instant now) {
  auto& s = self->state;
  std::vector<fault> all;
  std::map<std::string, std::vector<fault>> by_actor;
  for (const auto& d : s.faults)
    if (d.begun)
      (is_on_mail(d.what) ? by_actor[d.what.actor] : all).push_back(rest_of(d, now));
  s.with.body->keep(all);
  std::erase_if(s.mail, [&](const auto& one) { return !by_actor.contains(one.first); });
  for (auto& [path, one] : s.mail)
    one.keep(std::move(by_actor[path]), now);
}

template <class Which> std::vector<fault> end_faults(agent_ptr self, const char* how, Which which) {
  auto& s = self->state;
  auto now = client::steady(self);
  std::vector<fault> out;
  std::erase_if(s.faults, [&](const dealt& d) {
    if (!d.begun || !which(d))
      return false;
    s.with.body->log(how + describe(d.what));
    out.push_back(rest_of(d, now));
    return true;
  });
  if (!out.empty())
    enforce(self, now);
  return out;
}

void begin(agent_ptr self, dealt& d, instant now) {
  d.begun = true;
  self->state.with.body->log("begins: " + describe(d.what));
  enforce(self, now);
  if (d.what.kind == fault_kind::kill_process || d.what.kind == fault_kind::power_off)
    for (const auto& other : self->state.faults)
      if (other.begun && &other != &d)
        self->state.with.body->log("ends with the process: " + describe(other.what));
  if (d.what.kind == fault_kind::kill_actor)
    (void)self->process().kill(d.what.actor); // else it has died by itself since
  else
    self->state.with.body->deal(rest_of(d, now));
}

void tend(agent_ptr self) {
  auto& s = self->state;
  for (auto& d : s.faults)
    if (auto now = client::steady(self); !d.begun && d.begins <= now)
      begin(self, d, now);
  auto now = client::steady(self);
  end_faults(self, "ends: ", [&](const dealt& d) { return d.ends <= now; });
  end_faults(self, "ends with its actor: ", [&](const dealt& d) {
    return is_on_mail(d.what) && s.mail.at(d.what.actor).leaving();
  });
  auto next = instant::max();
  for (const auto& d : s.faults)
    next = std::min(next, d.begun ? d.ends : d.begins);
  for (auto& [path, one] : s.mail)
    next = std::min(next, one.go_on(now).value_or(next));
  if (s.armed <= now)
    s.armed = instant::max();
  if (next < s.armed) {
    s.armed = next;
    self->after(next - now, attend{});
  }
}

// -- what can be done ----------------------------------------------------------------------------

std::string_view why_not(agent_ptr self, fault_kind kind) {
  if (facts_of(kind).strikes == target::actor)
    return {};
  if (is_request(kind))
    return "that is a request to the API";
  if (kind == fault_kind::kill_container)
    return self->state.with.engine ? "" : "it runs no containers";
  return self->state.with.body->why_not(kind);
}

/// Nobody starts its supervisor again: when that gives up, the process ends.
bool is_below_root(std::string_view path) {
  return path.find('/') == std::string_view::npos || path.starts_with("links/");
}

bool is_vital(agent_ptr self, const std::string& path) {
  if (path.empty() || path == "links" || path == "replica")
    return true;
  return is_below_root(path)
         && self->state.root_deaths.size() + deaths_left_over >= root_bears.deaths;
}

result<void> check_actor(agent_ptr self, const fault& f) {
  auto living = self->process().actors();
  if (std::ranges::find(living, f.actor, &kernel::actor_status::path) == living.end())
    return failure{.reason = reason::not_found,
                   .message = "there is no such actor; `troupe top` lists them"};
  if (auto why = debug::why_kill_only(f.actor); is_on_mail(f) && !why.empty())
    return failure{.reason = reason::method_not_allowed,
                   .message = "it can only be killed: " + std::string{why}};
  bool master = self->process().who().role == kernel::role::master;
  if (master && !is_on_mail(f) && !f.majority && !disables(f) && is_vital(self, f.actor))
    return failure{.reason = reason::conflict,
                   .message = "so many of its top actors were killed in 30s that the master could "
                              "give up; wait, or add --majority"};
  return {};
}

result<agent_report> prepare(agent_ptr self, const order& o) {
  auto& s = self->state;
  if (o.of.process != self->process().name())
    return failure{.reason = reason::not_found,
                   .message = self->process().name() + " answers at its address"};
  if (auto why = why_not(self, o.of.kind); !why.empty())
    return failure{.reason = reason::method_not_allowed,
                   .message = o.of.process + " cannot do that: " + std::string{why}};
  if (s.orders.contains({order::verb::withdraw, o.id}))
    return failure{.reason = reason::timeout, .message = "the order came too late"};
  if (s.faults.size() + s.prepared.size() >= most_faults)
    return failure{.reason = reason::too_many_requests,
                   .message = "it has too many faults; heal it, or wait for their end"};
  if (facts_of(o.of.kind).strikes == target::actor) {
    CHECK_RETURN(check_actor(self, o.of));
  }
  s.prepared[o.id] = {o.of, client::steady(self) + prepared_for};
  return agent_report{};
}

agent_report look(agent_ptr self, bool with_actors) {
  auto& s = self->state;
  agent_report out{.seen = {.name = self->process().name(),
                            .master = self->process().who().role == kernel::role::master}};
  s.with.body->measure(out.seen);
  for (const auto& row : fault_kinds())
    if (!is_request(row.kind) && !why_not(self, row.kind).empty())
      out.seen.lacks.push_back(row.kind);
  for (const auto& d : s.faults)
    out.seen.faults.push_back(rest_of(d, client::steady(self)));
  for (const auto& [id, one] : s.prepared)
    out.coming.push_back(one.first);
  if (!with_actors)
    return out;
  auto all = self->process().actors();
  std::ranges::stable_partition(all, [](const auto& a) { return !a.path.starts_with("hollow/"); });
  auto& listed = out.seen.actors;
  for (const auto& a : std::span{all}.first(std::min(all.size(), most_actors)))
    if (listed.empty() || listed.back().path != a.path) // a leader scope shares its supervisor's
      listed.push_back({.path = a.path,
                        .restarts = a.restarts,
                        .last_death = a.last_death,
                        .kill_only = !debug::why_kill_only(a.path).empty(),
                        .vital = is_vital(self, a.path)});
  return out;
}

// -- orders --------------------------------------------------------------------------------------

void settle(agent_ptr self, const order& o, const result<agent_report>& r) {
  auto found = self->state.orders.find({o.what, o.id});
  if (found == self->state.orders.end())
    return;
  found->second.answer = findings{text_of(r)};
  for (auto& to : std::exchange(found->second.waiting, {}))
    to.answer(*found->second.answer);
}

result<std::string> running_container(const runtime::inventory& all, const fault& f) {
  for (const auto& box : all.sandboxes) {
    if (box.pod.ns != f.ns || box.pod.name != f.pod)
      continue;
    for (const auto& c : all.containers)
      if (c.sandbox_id == box.id && c.state == runtime::container_state::running
          && (f.container.empty() || c.name == f.container))
        return c.id;
  }
  return failure{.reason = reason::not_found, .message = "it does not run on " + f.process};
}

void kill_container(agent_ptr self, const order& o, const fault& f) {
  const auto& to = self->state.with.engine;
  self->ask(to, engine::list{}, engine_within).then([=](const result<engine::listed>& there) {
    auto id = there ? running_container(there->all, f) : result<std::string>{there.error()};
    if (!id)
      return settle(self, o, id.error());
    self->state.with.body->log("begins: " + describe(f));
    self->ask(to, engine::stop_container{*id, 0s}, engine_within)
      .then([=](const result<kernel::done>& dead) {
        if (dead)
          self->state.with.body->log("ends: " + describe(f));
        settle(self, o, dead ? result<agent_report>{agent_report{}} : dead.error());
      });
  });
}

result<agent_report> impose(agent_ptr self, const fault& f, duration grace) {
  auto& s = self->state;
  auto now = client::steady(self);
  if (facts_of(f.kind).strikes == target::actor)
    kernel::trace::about("actors/" + f.actor);
  if (is_on_mail(f) && !s.mail.contains(f.actor)) {
    auto wake = [agent = agent_interface{self}] { kernel::tell(agent, attend{}); };
    OR_RETURN(auto tap, kernel::tap::open(self->process(), f.actor, wake));
    s.mail.try_emplace(f.actor, std::move(tap), self->process().random("chaos"));
  }
  CHECK_RETURN(s.with.body->ready(f));
  if (f.kind == fault_kind::kill_actor && is_below_root(f.actor))
    s.root_deaths.push_back(now);
  auto begins = now + (stops_answer(f) ? grace : 0s);
  s.faults.push_back(
    {f, begins, begins + (f.kind == fault_kind::fail_sync ? sync_awaited : f.lasts)});
  if (begins == now)
    begin(self, s.faults.back(), now);
  tend(self);
  return agent_report{.begins_in = begins - now};
}

void carry_out(agent_ptr self, const order& o) {
  if (o.what == order::verb::prepare)
    return settle(self, o, prepare(self, o));
  if (o.what == order::verb::heal) {
    auto healed = end_faults(self, "is healed: ", [](const dealt&) { return true; });
    return settle(self, o, agent_report{.healed = std::move(healed)});
  }
  auto prepared = self->state.prepared.extract(o.id);
  if (o.what == order::verb::withdraw)
    return settle(self, o, agent_report{});
  if (!prepared) // an earlier life may have done it, so it must not be ordered again
    return settle(self, o,
                  failure{.reason = reason::timeout,
                          .message = "the order came too late, or the process has restarted"});
  const auto& f = prepared.mapped().first;
  if (f.kind == fault_kind::kill_container)
    return kill_container(self, o, f);
  settle(self, o, impose(self, f, o.grace));
}

void forget_old(agent_state& s, instant now) {
  std::erase_if(s.prepared, [&](const auto& one) { return one.second.second <= now; });
  std::erase_if(s.root_deaths, [&](instant at) { return at + root_bears.within <= now; });
  for (; s.oldest.size() > answers_kept; s.oldest.pop_front())
    s.orders.erase(s.oldest.front());
}

kernel::reply<findings> obey(agent_ptr self, const debug::question& q) {
  auto& s = self->state;
  auto o = read_order(q.body);
  if (!o)
    return findings{text_of(o.error())};
  forget_old(s, client::steady(self));
  tend(self);
  if (o->what == order::verb::look)
    return findings{text_of(look(self, o->actors))};
  auto [known, first] = s.orders.try_emplace({o->what, o->id});
  if (known->second.answer)
    return *known->second.answer;
  auto to = known->second.waiting.emplace_back(self->promise<findings>());
  if (first) {
    s.oldest.push_back(known->first);
    carry_out(self, *o);
  }
  return to;
}

agent_interface::behavior_type serve_process(agent_ptr self, agent_dependencies with) {
  self->state.with = std::move(with);
  return {[self](const debug::question& q) { return obey(self, q); },
          [self](const attend&) { tend(self); }};
}

} // namespace

agent_actor spawn_agent(const kernel::place& at, agent_dependencies with) {
  return kernel::spawn<agent_interface, agent_state>(at, serve_process, std::move(with));
}

kernel::child agent_child(kernel::links& links, const kernel::stable<agent_actor>& as,
                          const agent_dependencies& with) {
  kernel::portal portal{agent_portal, as.handle()};
  portal.accept<debug::question>({kernel::role::master});
  links.offer(std::move(portal));
  return {.name = "chaos",
          .spawn = [with](const kernel::place& at) { return spawn_agent(at, with); },
          .slot = as.slot()};
}

} // namespace troupe::chaos
