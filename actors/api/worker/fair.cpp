#include "actors/api/worker/fair.hpp"

#include "actors/api/auth/attributes.hpp"
#include "actors/api/pipeline/keys.hpp"
#include "actors/api/worker/follow.hpp"
#include "actors/api/worker/state.hpp"
#include "config/api/selector.hpp"
#include "config/base/contained.hpp"
#include "config/bootstrap/flow.hpp"
#include "config/schema/checked.hpp"

#include <nlohmann/json.hpp>

#include <variant>

namespace troupe::api_worker {
namespace {

constexpr std::string_view flows_prefix = "/registry/flowcontrol.apiserver.k8s.io/";
constexpr std::size_t backlog = 16; // messages behind which requests take turns by their flows
constexpr duration look_every = 1s; // for those who wait too long

/// The objects by key: what is configured is made of all of them.
using objects = std::map<std::string, std::variant<fairness::flow_schema, fairness::priority_level>>;

objects::mapped_type read_flow_object(const nlohmann::json& tree) {
  if (tree.at("kind").get<std::string>() == "FlowSchema")
    return fairness::read_schema(tree);
  return fairness::read_level(tree);
}

/// As a new cluster has it, until the store's objects are known.
void configure(fairness::dispatcher& d, const objects& all) {
  std::vector<fairness::flow_schema> schemas;
  std::vector<fairness::priority_level> levels;
  auto add = [&](const objects::mapped_type& o) {
    if (const auto* schema = std::get_if<fairness::flow_schema>(&o))
      schemas.push_back(*schema);
    else
      levels.push_back(std::get<fairness::priority_level>(o));
  };
  for (const auto& [key, o] : all)
    add(o);
  if (schemas.empty() || levels.empty()) {
    schemas.clear();
    levels.clear();
    for (const auto& o : bootstrap::flow_objects())
      add(read_flow_object(o));
  }
  d.configure(std::move(schemas), std::move(levels));
}

void put(objects& to, const store::record& record) {
  const std::string key{record.key};
  to.erase(key);
  digested(key, [&] { to.emplace(key, read_flow_object(schema::checked_tree(record.value))); });
}

/// Whether it selects one object, or one node's pods: those are looked up, whatever else there is.
bool selects_few(const api::request& r) {
  auto fields = api::parse_field_selector(r.options.field_selector);
  if (!fields)
    return false;
  const auto* node = fields->required("spec.nodeName"); // empty: all pods that wait for one
  return fields->required("metadata.name") != nullptr
         || (r.group.empty() && r.resource == "pods" && node != nullptr && !node->empty());
}

std::uint32_t seats_of(const api::request& r, const store::view& view) {
  auto lists = r.verb == api::verb::list || (r.verb == api::verb::watch && r.options.initial_events)
               || r.verb == api::verb::remove_collection;
  if (!lists || !r.name.empty() || selects_few(r))
    return 1;
  auto count = r.options.limit != 0 ? r.options.limit
                                    : view.count(pipeline::prefix_of(r.group, r.resource, r.ns));
  return fairness::seats_for_list(count);
}

/// Once a second at the most, and when something happens.
void tell_board(pointer self) {
  auto& s = self->state;
  if (!s.with.flows || self->now() - s.flows_told < look_every)
    return;
  s.flows_told = self->now();
  s.with.flows->set(self->path(), s.fair, !s.with.for_leases);
}

void run_next(pointer self);

/// One request a message: whoever arrives meanwhile is sorted in before the next one is chosen.
void pump(pointer self) {
  auto& s = self->state;
  if (s.pumping || s.fair.waiting() == 0)
    return;
  s.pumping = true;
  self->tell(caf::actor_cast<worker_actor>(self), resume{[self] {
               self->state.pumping = false;
               run_next(self);
             }});
}

void run_next(pointer self) {
  auto& s = self->state;
  auto t = s.fair.next();
  if (!t)
    return; // whoever leaves calls again
  auto waiter = s.waiting.extract(t->id);
  pump(self);
  waiter.mapped()(true);
}

void look_after(pointer self) {
  auto& s = self->state;
  if (s.looking || s.fair.waiting() == 0)
    return;
  s.looking = true;
  self->after(look_every, resume{[self] {
                auto& now = self->state;
                now.looking = false;
                for (const auto& t : now.fair.expire(self->now())) {
                  auto waiter = now.waiting.extract(t->id);
                  waiter.mapped()(false);
                }
                look_after(self);
              }});
}

} // namespace

bool enter(pointer self, const api::request& r, const store::view& view, instant patience,
           place& to, std::function<void(bool)> later) {
  auto& s = self->state;
  auto id = ++s.last_waiting;
  auto got =
    s.fair.arrive(authz::attributes_of(r), {.seats = seats_of(r, view),
                                            .now = self->now(),
                                            .deadline = patience,
                                            .crowded = self->scheduled().mailbox().size() > backlog,
                                            .id = id});
  tell_board(self);
  to.mark = got.mark;
  to.seats = got.place;
  if (got.what == fairness::verdict::run)
    return true;
  if (got.what == fairness::verdict::refuse) {
    later(false);
    return false;
  }
  s.waiting.emplace(id, std::move(later));
  pump(self);
  look_after(self);
  return false;
}

void leave(pointer self, place& of) {
  if (auto seats = std::exchange(of.seats, nullptr)) {
    self->state.fair.done(seats);
    pump(self);
  }
}

void follow_flows(pointer self) {
  configure(self->state.fair, {});
  auto all = std::make_shared<objects>();
  auto what = std::make_shared<follower>();
  what->prefix = flows_prefix;
  what->sync = [self, all](const store::view& v) {
    all->clear();
    v.scan({.prefix = std::string{flows_prefix}, .from = {}, .limit = 0},
           [&](const store::record_ptr& record) {
             put(*all, *record);
             return true;
           });
    configure(self->state.fair, *all);
  };
  what->take = [self, all](const store::change& c) {
    if (c.now)
      put(*all, *c.now);
    else
      all->erase(std::string{c.key()});
    configure(self->state.fair, *all);
  };
  follow(self, what);
}

} // namespace troupe::api_worker
