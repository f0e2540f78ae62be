#include "actors/controllers/collector/keeper.hpp"

#include "actors/client/steady.hpp"
#include "actors/controllers/aggregated/follower.hpp"
#include "actors/controllers/aggregated/local.hpp"
#include "actors/controllers/collector/custom.hpp"
#include "actors/controllers/custom_kinds/definition.hpp"
#include "actors/controllers/recorder.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/shell/reconciler.hpp"
#include "actors/kernel/actor.hpp"
#include "actors/kernel/supervision/supervisor.hpp"

namespace troupe::collector {
namespace {

constexpr duration quiet = 200ms; // definitions often come several at a time
constexpr duration survey_every = 30s;

/// A custom kind with its informer.
struct collected {
  std::string uid; // of the definition; empty: it is of an aggregated API
  control::resource of;
  std::string kind;
  bool namespaced = false;
  std::string child; // the informer's name in the tree
  client::informer_actor informer;
};

struct keeper_state {
  keeper_state() = default;
  keeper_settings with;
  std::map<std::string, collected> custom; // by definition
  std::shared_ptr<custom_kinds_board> told_of = std::make_shared<custom_kinds_board>();
  std::map<std::string, std::size_t> lives; // how often a definition's informer was made
  bool waiting = false;                     // for quiet
  kernel::supervisor_actor children;        // null: none yet
  bool stopping = false;                    // this actor ends with them
  revision told{};
  bool collecting = false; // the collector was started
  revision told_services{};
  bool surveying = false;
  instant survey_at{};     // by the steady clock
  bool any_remote = false; // an APIService with a server of its own was seen
};
using pointer = kernel::self_ptr<keeper_actor, keeper_state>;

/// The collector itself; informers of custom kinds come and go beside it.
kernel::child collector_child(pointer self) {
  const auto& with = self->state.with;
  return {.name = "graph", .spawn = [with, custom = self->state.told_of](const kernel::place& at) {
            auto recorded = control::recorder_at(at);
            auto what = recorded ? recorded->make({.catalog = with.catalog}, custom)
                                 : control::collector_controller(
                                   *with.catalog, control::collectable(*with.catalog), custom);
            // Whole states of large clusters come as many tells at once.
            return control::spawn_reconciler(
              at.with_mailbox(8192), {.what = std::move(what),
                                      .informers = with.informers,
                                      .api = with.api,
                                      .user = with.user});
          }};
}

void forget(pointer self, const std::string& definition) {
  auto& s = self->state;
  auto at = s.custom.find(definition);
  if (at == s.custom.end())
    return;
  self->tell(s.children, kernel::remove_child{at->second.child});
  s.custom.erase(at);
}

/// An informer for a kind. `name`: PLURAL.GROUP
void follow(pointer self, const std::string& name, collected kind) {
  auto& s = self->state;
  kernel::stable<client::informer_actor> handle{self->place().process};
  auto life = ++s.lives[name]; // one that is being stopped keeps its name for a while
  kind.child = name + (life == 1 ? "" : "-" + std::to_string(life));
  kind.informer = handle.handle();
  client::informer_settings reads;
  reads.what.group = kind.of.group;
  reads.what.version = kind.of.version;
  reads.what.resource = kind.of.plural;
  reads.what.answer.transform = api::wanted::transform::partial_metadata; // no webhook is asked
  reads.what.from = s.with.user;
  reads.servers = {s.with.api};
  auto spawn = [reads, of = kind.of, remote = kind.uid.empty()](const kernel::place& at) {
    return remote ? aggregated::spawn_follower(at, {of, reads.servers.front(), reads.what.from})
                  : client::spawn_informer(at, reads);
  };
  self->tell(s.children,
             kernel::add_child{{.name = kind.child, .spawn = spawn, .slot = handle.slot()}});
  s.custom.insert_or_assign(name, std::move(kind));
}

/// Notes what a definition says now. True: its kind is collected from now on, or no more.
bool note(pointer self, const api::event& e) {
  auto& s = self->state;
  const auto& name = e.of->meta.name;
  auto had = s.custom.find(name);
  auto d = custom_kinds::definition::from(*e.of);
  if (e.what == api::event::kind::deleted || !d || !d->objects) {
    auto known = had != s.custom.end();
    forget(self, name);
    return known;
  }
  if (had != s.custom.end() && had->second.uid == d->meta.uid && had->second.of == *d->objects
      && had->second.kind == d->kind)
    return false;
  forget(self, name);
  follow(self, name, {d->meta.uid, *d->objects, d->kind, d->namespaced});
  return true;
}

void tell_collector(pointer self) {
  auto now = std::make_shared<custom_kinds_now>();
  for (const auto& [name, c] : self->state.custom) {
    now->informers.emplace(c.of, c.informer);
    now->kinds.emplace(std::pair{c.of.group, c.kind}, kind_info{c.of, c.namespaced});
  }
  self->state.told_of->set(std::move(now));
}

/// Definitions that are not in the whole state are gone.
bool drop_missing(pointer self, const client::informed::news& whole) {
  std::set<std::string> there;
  for (const auto& e : whole.events)
    there.insert(e.of->meta.name);
  std::vector<std::string> gone;
  for (const auto& [name, c] : self->state.custom)
    if (!c.uid.empty() && !there.contains(name))
      gone.push_back(name);
  for (const auto& name : gone)
    forget(self, name);
  return !gone.empty();
}

/// It begins with all kinds that there are: none of their objects is overlooked.
void begin_collecting(pointer self) {
  if (std::exchange(self->state.collecting, true))
    return;
  tell_collector(self);
  self->tell(self->state.children, kernel::add_child{collector_child(self)});
}

/// The kinds of a server that is silent stay. Custom and built-in kinds keep their names.
void follow_found(pointer self, const aggregated::findings& found) {
  auto& s = self->state;
  bool changed = false;
  for (const auto& [name, c] : std::map{s.custom})
    if (c.uid.empty() && !found.silent.contains(aggregated::service_name(c.of.group, c.of.version))
        && std::ranges::count(found.kinds, c.of, &aggregated::kind::of) == 0) {
      forget(self, name);
      changed = true;
    }
  for (const auto& k : found.kinds) {
    auto name = k.of.plural + '.' + k.of.group;
    auto built_in = [&](const auto* r) {
      return r->plural == k.of.plural && r->group == k.of.group;
    };
    if (!k.watched || s.custom.contains(name)
        || std::ranges::any_of(s.with.catalog->resources(), built_in))
      continue;
    follow(self, name, {{}, k.of, k.name, k.namespaced});
    changed = true;
  }
  if (changed)
    tell_collector(self);
}

void survey_if_due(pointer self) {
  auto& s = self->state;
  if (!s.children || s.stopping || s.told_services == revision{})
    return;
  if (!s.any_remote)
    return begin_collecting(self);
  if (client::steady(self) < s.survey_at || std::exchange(s.surveying, true))
    return;
  s.survey_at = client::steady(self) + survey_every;
  aggregated::survey(aggregated::asker_of(self), [self](const result<aggregated::findings>& found) {
    self->state.surveying = false;
    if (!found || !found->silent.empty())
      self->state.survey_at =
        std::min(self->state.survey_at, client::steady(self) + client::inform_every);
    if (found && !self->state.stopping) {
      follow_found(self, *found);
      begin_collecting(self);
    }
  });
}

void learn_services(pointer self, const client::informed::news& news) {
  auto& s = self->state;
  s.told_services = std::max(news.upto, revision{1});
  if (std::ranges::any_of(news.events,
                          [](const auto& e) { return aggregated::is_remote(*e.of); })) {
    s.any_remote = true;
    s.survey_at = {};
  }
}

void learn(pointer self, const client::informed::news& news) {
  auto& s = self->state;
  if (!s.children) {
    if (!news.whole)
      return;
    s.children = kernel::spawn_subtree(self->place().child("kinds"), {});
    self->monitor(s.children);
  }
  s.told = news.upto;
  bool changed = news.whole && drop_missing(self, news);
  for (const auto& e : news.events)
    changed = note(self, e) || changed;
  if (changed && s.collecting && !std::exchange(s.waiting, true))
    self->after(quiet, settle{});
}

void subscribe(pointer self) {
  auto& s = self->state;
  self->after(client::inform_every, repeat{});
  self->tell(s.with.informers.at(custom_kinds::definitions), client::inform{self, s.told});
  self->tell(s.with.informers.at(aggregated::services), client::inform{self, s.told_services});
  survey_if_due(self);
}

void on_down(pointer self, const caf::down_msg& down) {
  auto& s = self->state;
  if (!s.children || s.children.address() != down.source)
    return;
  s.children = nullptr;
  if (s.stopping)
    return self->quit();
  self->fail(kernel::to_failure(down.reason));
}

keeper_actor::behavior_type keep(pointer self, keeper_settings with) {
  self->state.with = std::move(with);
  self->set_down_handler([self](caf::down_msg& down) { on_down(self, down); });
  self->set_exit_handler([self](caf::exit_msg&) {
    self->state.stopping = true;
    if (self->state.children)
      self->send_exit(self->state.children, caf::exit_reason::user_shutdown);
    else
      self->quit();
  });
  subscribe(self);
  return {
    [self](const client::informed& m) {
      if (m.what->resource == aggregated::services.plural)
        learn_services(self, *m.what);
      else if (!self->state.stopping)
        learn(self, *m.what);
      survey_if_due(self);
    },
    [self](const settle&) {
      self->state.waiting = false;
      tell_collector(self);
    },
    [self](const repeat&) { subscribe(self); },
  };
}

} // namespace

keeper_actor spawn_keeper(const kernel::place& at, keeper_settings with) {
  return kernel::spawn<keeper_actor, keeper_state>(at, keep, std::move(with));
}

} // namespace troupe::collector
