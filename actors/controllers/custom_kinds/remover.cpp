#include "actors/controllers/custom_kinds/remover.hpp"

#include "actors/controllers/custom_kinds/plan.hpp"
#include "actors/controllers/shell/doomed.hpp"
#include "actors/controllers/shell/guard.hpp"
#include "actors/controllers/shell/requests.hpp"
#include "actors/kernel/actor.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <deque>

namespace troupe::custom_kinds {
namespace {

constexpr duration pause = 1s; // between rounds that found nothing to do
constexpr std::size_t page = 500;
constexpr std::size_t writes_at_once = 16;

/// One definition in one round: page after page, list it and delete what is on it.
struct round {
  api::object_ptr definition;
  control::resource of;
  std::string more; // the continue token; empty: this is the first page, or was the last
  std::deque<control::action> to_do;
  std::size_t under_way = 0;
  bool deleted = false; // something: the next round follows at once
  std::string trouble;  // what the API refuses, or what was thrown; empty: nothing
  bool over = false;    // answers that come later are dropped
};
using round_ptr = std::shared_ptr<round>;

struct remover_state {
  remover_state() = default;
  remover_settings with;
  control::doomed_objects doomed{[](const api::object& o) {
    const auto& all = o.meta.finalizers;
    return std::find(all.begin(), all.end(), cleanup) != all.end();
  }};
  control::guard guard;
  control::outbox out;
};
using pointer = kernel::self_ptr<remover_actor, remover_state>;

void start(pointer self, const std::string& name);
void list(pointer self, const round_ptr& r);

void finish(pointer self, const round_ptr& r) {
  auto& s = self->state;
  r->over = true;
  s.doomed.end(r->definition->meta.name);
  if (r->deleted)
    start(self, r->definition->meta.name);
  else if (r->trouble.empty())
    s.guard.resume(*r->definition);
  else
    s.guard.set_aside(definitions, *r->definition, r->trouble);
}

/// A step of a round. If it throws, the round ends and its definition is set aside.
void take_step(pointer self, const round_ptr& r, const std::function<void()>& step) {
  if (auto why = r->over ? std::nullopt : control::thrown_by(step)) {
    r->trouble = std::move(*why);
    r->deleted = false;
    finish(self, r);
  }
}

void call(pointer self, const round_ptr& r, api::request what,
          std::function<void(const result<shared_bytes>&)> then) {
  auto bytes = what.resource == definitions.plural ? r->definition->body->size() : 0;
  self->state.out.send(
    std::move(what), bytes,
    [self, r, then = std::move(then)](const result<client::called>& answer) {
      take_step(self, r, [&] {
        auto failed = answer ? control::failure_of(answer->answer) : std::optional{answer.error()};
        failed ? then(*failed) : then(answer->answer.body);
      });
    });
}

void perform(pointer self, const round_ptr& r) {
  while (r->under_way < writes_at_once && !r->to_do.empty()) {
    auto request = control::request_of(r->to_do.front()).value();
    r->to_do.pop_front();
    ++r->under_way;
    auto about =
      request.resource + " " + (request.ns.empty() ? "" : request.ns + "/") + request.name;
    auto removes = request.verb == api::verb::remove; // else the informer tells when it is gone
    call(self, r, std::move(request), [self, r, about, removes](const result<shared_bytes>& done) {
      --r->under_way;
      r->deleted |= removes && done.has_value();
      if (!done && control::is_lasting(done.error()) && r->trouble.empty())
        r->trouble = "deleting " + about + ": " + done.error().message;
      perform(self, r);
    });
  }
  if (r->under_way == 0)
    r->more.empty() ? finish(self, r) : list(self, r);
}

void release(pointer self, const round_ptr& r) {
  r->more.clear();
  r->to_do.emplace_back(let_go(r->definition->meta));
  perform(self, r);
}

/// What the listed objects need; nothing is left: the definition may go.
void decide(pointer self, const round_ptr& r, const nlohmann::json& listed) {
  const auto& items = listed.at("items");
  auto first = r->more.empty();
  r->more = listed.value("/metadata/continue"_json_pointer, "");
  if (first && items.empty() && r->more.empty())
    return release(self, r);
  for (const auto& item : items) {
    const auto& meta = item.at("metadata");
    if (!meta.contains("deletionTimestamp"))
      r->to_do.emplace_back(control::remove{.at = {.of = r->of,
                                                   .ns = meta.value("namespace", ""),
                                                   .name = meta.value("name", ""),
                                                   .uid = meta.value("uid", "")}});
  }
  perform(self, r);
}

void list(pointer self, const round_ptr& r) {
  api::request what;
  what.verb = api::verb::list;
  what.group = r->of.group;
  what.version = r->of.version;
  what.resource = r->of.plural;
  what.options.limit = page;
  what.options.next = r->more;
  what.answer.transform = api::wanted::transform::partial_metadata_list;
  call(self, r, std::move(what), [self, r](const result<shared_bytes>& listed) {
    if (listed)
      return decide(self, r, nlohmann::json::parse(**listed));
    // The API cannot read the definition, so nobody can delete its objects: they do not hold it.
    if (listed.error().reason == reason::not_found)
      return release(self, r);
    if (control::is_lasting(listed.error()))
      r->trouble = "listing " + r->of.plural + ": " + listed.error().message;
    finish(self, r);
  });
}

void start(pointer self, const std::string& name) {
  auto& s = self->state;
  auto doomed = s.doomed.find(name);
  if (!doomed || !self->fence() || s.guard.rests(*doomed) || !s.doomed.begin(name))
    return;
  auto r = std::make_shared<round>();
  r->definition = doomed;
  take_step(self, r, [&] {
    auto d = definition::from(*doomed);
    if (!d || !d->objects)
      return release(self, r);
    r->of = std::move(*d->objects);
    list(self, r);
  });
}

remover_actor::behavior_type behave(pointer self, remover_settings with) {
  self->state.guard.open(*self, {with.api, with.user, "custom-kinds-controller"});
  self->state.out.open(*self, {.api = with.api,
                               .user = with.user,
                               .component = "custom-kinds-controller",
                               .at_once = 2 * writes_at_once});
  self->state.with = std::move(with);
  self->state.doomed.keep_subscribed(self, self->state.with.definitions);
  self->after(pause, go_on{});
  return {
    [self](const client::informed& m) {
      for (const auto& name : self->state.doomed.learn(*m.what).changed)
        start(self, name);
    },
    [self](const go_on&) {
      self->after(pause, go_on{});
      self->state.doomed.keep_subscribed(self, self->state.with.definitions);
      self->state.guard.keep_only(
        [self](const auto& o) { return self->state.doomed.find(o.name); });
      self->state.guard.report();
      for (const auto& name : self->state.doomed.names())
        start(self, name);
    },
  };
}

} // namespace

remover_actor spawn_remover(const kernel::place& at, remover_settings with) {
  return kernel::spawn<remover_actor, remover_state>(at, behave, std::move(with));
}

} // namespace troupe::custom_kinds
