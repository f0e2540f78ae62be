#include "actors/controllers/name_space/emptier.hpp"

#include "actors/controllers/aggregated/follower.hpp"
#include "actors/controllers/aggregated/mirror.hpp"
#include "actors/controllers/custom_kinds/definition.hpp"
#include "actors/controllers/name_space/plan.hpp"
#include "actors/controllers/shell/doomed.hpp"
#include "actors/controllers/shell/guard.hpp"
#include "actors/controllers/shell/requests.hpp"
#include "actors/kernel/actor.hpp"
#include "config/api/peek.hpp"
#include "config/schema/schema.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <deque>

namespace troupe::name_space {
namespace {

constexpr duration pause = 1s;
constexpr std::size_t lists_at_once = 8;

/// One namespace in one round: list everything, plan, perform.
struct round {
  std::string name;
  std::deque<std::string> to_learn; // definitions of custom kinds
  std::deque<control::resource> to_list;
  std::size_t under_way = 0;
  std::vector<content> contents;
  std::vector<std::string> failures;
  std::vector<std::string> undiscovered;
  std::map<control::resource, aggregated::kind> elsewhere; // those of aggregated APIs
  std::deque<control::action> to_do;
  bool over = false; // also when it threw: answers that come later are dropped
};
using round_ptr = std::shared_ptr<round>;

struct emptier_state {
  emptier_state() = default;
  emptier_settings with;
  control::doomed_objects doomed{[](const api::object&) { return true; }};
  std::map<std::string, std::vector<std::string>> failed; // deletions of the round before
  struct custom_kind {
    std::string version; // resourceVersion of the definition
    std::optional<control::resource> objects;
  };
  std::map<std::string, custom_kind> custom; // by definition; each is read once
  control::guard guard;
};
using pointer = kernel::self_ptr<emptier_actor, emptier_state>;

api::request signed_by(pointer self, api::request r) {
  r.from = self->state.with.user;
  r.fence = self->fence();
  return r;
}

void finish(pointer self, const round_ptr& r) {
  r->over = true;
  self->state.doomed.end(r->name);
  if (auto of = self->state.doomed.find(r->name))
    self->state.guard.resume(*of);
}

/// A step of a round. If it throws, the round ends and its namespace is set aside.
template <class Step> auto in_round(pointer self, const round_ptr& r, Step step) {
  return [self, r, step = std::move(step)](const auto&... with) {
    auto why = r->over ? std::nullopt : control::thrown_by([&] { step(with...); });
    if (!why)
      return;
    r->over = true;
    self->state.doomed.end(r->name);
    if (auto of = self->state.doomed.find(r->name))
      self->state.guard.set_aside(control::of::namespaces, *of, *why);
  };
}

using answer_step = std::function<void(const result<client::called>&)>;

void call(pointer self, const round_ptr& r, api::request what, answer_step then) {
  self
    ->ask(self->state.with.api, client::call{signed_by(self, std::move(what))},
          client::call_deadline)
    .then(in_round(self, r, std::move(then)));
}

void perform(pointer self, const round_ptr& r) {
  while (!r->to_do.empty()) {
    auto a = std::move(r->to_do.front());
    r->to_do.pop_front();
    auto request = control::request_of(a);
    if (!request)
      continue;
    auto what = request->resource;
    call(self, r, std::move(*request), [self, r, what](const result<client::called>& answer) {
      auto failed = answer ? control::failure_of(answer->answer) : std::optional{answer.error()};
      if (failed && failed->reason != reason::not_found && failed->reason != reason::conflict)
        self->state.failed[r->name].push_back(what + ": " + failed->message);
      perform(self, r);
    });
    return;
  }
  finish(self, r);
}

void decide(pointer self, const round_ptr& r) {
  auto& s = self->state;
  auto of = s.doomed.find(r->name);
  auto ns = of ? views::name_space::from(*of) : result<views::name_space>{failure{}};
  if (!of)
    return finish(self, r);
  if (!ns)
    throw std::runtime_error{ns.error().message};
  auto said = std::exchange(s.failed[r->name], {});
  r->failures.insert(r->failures.end(), said.begin(), said.end());
  auto orders = plan({.now = self->now(),
                      .ns = std::move(*ns),
                      .contents = std::move(r->contents),
                      .failures = std::move(r->failures),
                      .undiscovered = std::move(r->undiscovered)});
  r->to_do.assign(orders.begin(), orders.end());
  perform(self, r);
}

/// Adds what one list shows; false: it is not a list.
bool count(const control::resource& of, const api::response& listed, round& r) {
  auto list = aggregated::read_page(*listed.body);
  if (!list)
    return false;
  auto singly = r.elsewhere.contains(of) && !r.elsewhere.at(of).all_at_once;
  content c{.of = of};
  for (const auto& o : list->objects) {
    ++c.objects;
    c.untouched += o->meta.deleted ? 0 : 1;
    for (const auto& f : o->meta.finalizers)
      ++c.finalizers[f];
    if (singly && !o->meta.deleted)
      c.one_by_one.push_back(o->meta.name);
  }
  if (c.objects > 0)
    r.contents.push_back(std::move(c));
  return true;
}

void list_on(pointer self, const round_ptr& r) {
  while (r->under_way < lists_at_once && !r->to_list.empty()) {
    auto of = r->to_list.front();
    r->to_list.pop_front();
    ++r->under_way;
    api::request what;
    what.verb = api::verb::list;
    what.group = of.group;
    what.version = of.version;
    what.resource = of.plural;
    what.ns = r->name;
    what.answer.transform = api::wanted::transform::partial_metadata_list;
    call(self, r, std::move(what), [self, r, of](const result<client::called>& answer) {
      --r->under_way;
      auto failed = answer ? control::failure_of(answer->answer) : std::optional{answer.error()};
      auto unserved =
        failed && r->elsewhere.contains(of)
        && (failed->reason == reason::not_found || failed->reason == reason::method_not_allowed);
      if (failed ? !unserved : !count(of, answer->answer, *r))
        r->failures.push_back("listing " + of.plural + ": "
                              + (failed ? failed->message : std::string{"not a list"}));
      if (r->to_list.empty() && r->under_way == 0)
        decide(self, r);
      else
        list_on(self, r);
    });
  }
}

std::deque<control::resource> namespaced(const schema::catalog& catalog) {
  constexpr auto needed = schema::verb_list | schema::verb_delete;
  std::deque<control::resource> out;
  for (const auto* r : catalog.resources()) {
    bool seen = std::any_of(out.begin(), out.end(), [&](const auto& o) {
      return o.group == r->group && o.plural == r->plural;
    });
    if (r->namespaced && !seen && (r->verbs & needed) == needed)
      out.push_back({std::string{r->group}, std::string{r->version}, std::string{r->plural}});
  }
  return out;
}

/// Reads the definitions that are not known as they are now, one by one: they are large.
void learn_on(pointer self, const round_ptr& r) {
  while (r->under_way < lists_at_once && !r->to_learn.empty()) {
    auto name = r->to_learn.front();
    r->to_learn.pop_front();
    ++r->under_way;
    api::request what;
    what.group = custom_kinds::definitions.group;
    what.version = custom_kinds::definitions.version;
    what.resource = custom_kinds::definitions.plural;
    what.name = name;
    call(self, r, std::move(what), [self, r, name](const result<client::called>& answer) {
      --r->under_way;
      auto failed = answer ? control::failure_of(answer->answer) : std::optional{answer.error()};
      if (!failed) {
        api::object o;
        o.body = answer->answer.body;
        auto d = custom_kinds::definition::from(o);
        auto& known = self->state.custom[name];
        known = {.version = api::peek_text(*o.body, {"metadata", "resourceVersion"}),
                 .objects = d && d->namespaced ? d->objects : std::nullopt};
        if (known.objects)
          r->to_list.push_back(*known.objects);
      } else if (failed->reason != reason::not_found) {
        r->failures.push_back("reading the definition " + name + ": " + failed->message);
      }
      learn_on(self, r);
    });
  }
  if (r->under_way == 0)
    list_on(self, r);
}

/// False: it is no list of definitions.
bool sort_out(pointer self, const api::response& listed, round& r) {
  using nlohmann::json;
  auto list = json::parse(listed.body ? *listed.body : "", nullptr, false);
  if (!list.is_object() || !list.contains("items"))
    return false;
  auto before = std::exchange(self->state.custom, {});
  for (const auto& item : list["items"]) {
    const auto& meta = item.at("metadata");
    auto name = meta.at("name").get<std::string>();
    auto known = before.find(name);
    if (known == before.end() || known->second.version != meta.value("resourceVersion", "")) {
      r.to_learn.push_back(std::move(name));
      continue;
    }
    if (known->second.objects)
      r.to_list.push_back(*known->second.objects);
    self->state.custom.insert(std::move(*known));
  }
  return true;
}

/// Custom kinds are asked for in each round, linearizable: none that may have objects here is
/// missed.
void list_kinds(pointer self, const round_ptr& r) {
  api::request what;
  what.verb = api::verb::list;
  what.group = custom_kinds::definitions.group;
  what.version = custom_kinds::definitions.version;
  what.resource = custom_kinds::definitions.plural;
  what.answer.transform = api::wanted::transform::partial_metadata_list;
  call(self, r, std::move(what), [self, r](const result<client::called>& answer) {
    auto failed = answer ? control::failure_of(answer->answer) : std::optional{answer.error()};
    if (failed || !sort_out(self, answer->answer, *r))
      r->failures.push_back("listing the definitions of custom kinds: "
                            + (failed ? failed->message : std::string{"not a list"}));
    learn_on(self, r);
  });
}

void list_aggregated_kinds(pointer self, const round_ptr& r) {
  auto then = [self, r](const result<aggregated::findings>& found) {
    if (!found) {
      r->failures.push_back("listing apiservices: " + found.error().message);
      return list_kinds(self, r);
    }
    for (const auto& [name, why] : found->silent)
      r->undiscovered.push_back(std::string{name}.append(": ").append(why));
    for (const auto& k : found->kinds)
      if (k.namespaced) {
        r->to_list.push_back(k.of);
        r->elsewhere.emplace(k.of, k);
      }
    list_kinds(self, r);
  };
  auto ask = [self, r](api::request what, aggregated::hearer hear) {
    aggregated::asker_of(self)(std::move(what), in_round(self, r, std::move(hear)));
  };
  aggregated::survey(ask, then);
}

void start(pointer self, const std::string& name) {
  auto& s = self->state;
  auto of = s.doomed.find(name);
  if (!of || !self->fence() || s.guard.rests(*of) || !s.doomed.begin(name))
    return;
  auto r = std::make_shared<round>();
  r->name = name;
  in_round(self, r, [&] {
    r->to_list = namespaced(*s.with.catalog());
    list_aggregated_kinds(self, r);
  })();
}

emptier_actor::behavior_type behave(pointer self, emptier_settings with) {
  self->state.guard.open(*self, {with.api, with.user, "namespace-controller"});
  self->state.with = std::move(with);
  self->state.doomed.keep_subscribed(self, self->state.with.namespaces);
  self->after(pause, go_on{});
  return {
    [self](const client::informed& m) {
      auto told = self->state.doomed.learn(*m.what);
      for (const auto& name : told.gone)
        self->state.failed.erase(name);
      for (const auto& name : told.fresh)
        start(self, name);
    },
    [self](const go_on&) {
      self->after(pause, go_on{});
      self->state.doomed.keep_subscribed(self, self->state.with.namespaces);
      self->state.guard.keep_only(
        [self](const auto& o) { return self->state.doomed.find(o.name); });
      self->state.guard.report();
      for (const auto& name : self->state.doomed.names())
        start(self, name);
    },
  };
}

} // namespace

emptier_actor spawn_emptier(const kernel::place& at, emptier_settings with) {
  return kernel::spawn<emptier_actor, emptier_state>(at, behave, std::move(with));
}

} // namespace troupe::name_space
