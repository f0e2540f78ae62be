#include "actors/controllers/quota/recounter.hpp"

#include "actors/client/steady.hpp"
#include "actors/controllers/quota/due.hpp"
#include "actors/controllers/shell/guard.hpp"
#include "actors/kernel/actor.hpp"
#include "config/api/peek.hpp"

namespace troupe::quota {
namespace {

constexpr duration look_every = 100ms; // while there are quotas
constexpr duration idle_every = 1s;
const control::resource quotas{"", "v1", "resourcequotas"};

struct recounter_state {
  recounter_state() = default;
  recounter_settings with;
  due_counts due;
  std::map<std::string, revision> told; // by group and plural
  instant subscribed{};
  std::map<quota_name, api::object_ptr> objects;
  control::guard guard;
};
using pointer = kernel::self_ptr<recounter_actor, recounter_state>;

std::string key_of(const std::string& group, const std::string& plural) {
  return group + "/" + plural;
}

api::object_ptr quota_at(pointer self, const quota_name& q) {
  auto found = self->state.objects.find(q);
  return found == self->state.objects.end() ? nullptr : found->second;
}

/// Everything only while there are quotas. Asking for snapshots spares it whole states as events.
void subscribe(pointer self) {
  auto& s = self->state;
  s.subscribed = client::steady(self);
  for (const auto& [of, informer] : s.with.informers)
    if (of == quotas || s.due.any())
      self->tell(informer, client::inform{self, s.told[key_of(of.group, of.plural)], of != quotas});
}

void learn_quotas(pointer self, const client::informed::news& news) {
  auto& due = self->state.due;
  auto had = due.any();
  std::set<quota_name> all;
  auto& objects = self->state.objects;
  if (news.whole)
    objects.clear();
  for (const auto& e : news.events) {
    quota_name q{e.of->meta.ns, e.of->meta.name};
    if (e.what == api::event::kind::deleted) {
      due.gone(q);
      objects.erase(q);
      all.erase(q);
    } else {
      all.insert(q);
      objects[q] = e.of;
    }
  }
  if (news.whole)
    due.whole(all, client::steady(self));
  else
    for (const auto& q : all)
      due.seen(q, client::steady(self));
  if (!had && due.any())
    subscribe(self);
}

/// Whether an object may use less from now on.
bool frees(const api::event& e, const std::string& resource) {
  if (e.what == api::event::kind::deleted)
    return true;
  if (e.what != api::event::kind::modified)
    return false;
  if (resource == "services" || resource == "persistentvolumeclaims")
    return true;
  if (resource != "pods")
    return false;
  std::string phase;
  auto unreadable = control::thrown_by([&] {
    phase = api::peek_text(*e.of->body, {"status", "phase"});
  });
  return unreadable || phase == "Succeeded" || phase == "Failed";
}

void learn(pointer self, const client::informed::news& news) {
  auto& s = self->state;
  s.told[key_of(news.group, news.resource)] = news.upto;
  if (news.group == quotas.group && news.resource == quotas.plural)
    return learn_quotas(self, news);
  if (news.whole || !s.due.any())
    return;
  for (const auto& e : news.events)
    if (e.of
        && (frees(e, news.group.empty() ? news.resource : std::string{})
            || (s.with.takes_in && e.what == api::event::kind::added)))
      s.due.freed(e.of->meta.ns, client::steady(self));
}

void counted(pointer self, const quota_name& q, const std::optional<failure>& failed) {
  auto& s = self->state;
  auto o = quota_at(self, q);
  if (!o || (failed && failed->reason == reason::not_found))
    return;
  if (!failed)
    return s.guard.resume(*o);
  if (control::is_lasting(*failed))
    s.guard.set_aside(quotas, *o, "counting what it limits: " + failed->message);
  s.due.again(q, client::steady(self));
}

void count(pointer self, const quota_name& q) {
  if (auto o = quota_at(self, q); o && self->state.guard.rests(*o))
    return self->state.due.again(q, client::steady(self));
  api::request r;
  r.verb = api::verb::patch;
  r.version = "v1";
  r.resource = quotas.plural;
  r.subresource = "status";
  r.ns = q.first;
  r.name = q.second;
  r.patch = api::patch_type::merge;
  r.body = "{}";
  r.from = self->state.with.user;
  r.fence = self->fence();
  self->ask(self->state.with.api, client::call{std::move(r)}, client::call_deadline)
    .then([self, q](const result<client::called>& answer) {
      counted(self, q, answer ? control::failure_of(answer->answer) : answer.error());
    });
}

recounter_actor::behavior_type behave(pointer self, recounter_settings with) {
  self->state.guard.open(*self, {with.api, with.user, "resource-quota-controller"});
  self->state.with = std::move(with);
  subscribe(self);
  self->after(look_every, look{});
  return {
    [self](const client::informed& m) { learn(self, *m.what); },
    [self](const look&) {
      auto& s = self->state;
      self->after(s.due.any() ? look_every : idle_every, look{});
      if (client::steady(self) - s.subscribed >= client::inform_every)
        subscribe(self);
      s.guard.keep_only([self](const auto& o) { return quota_at(self, {o.ns, o.name}); });
      s.guard.report();
      if (!self->fence())
        return;
      for (const auto& q : s.due.take(client::steady(self)))
        count(self, q);
    },
  };
}

} // namespace

recounter_actor spawn_recounter(const kernel::place& at, recounter_settings with) {
  return kernel::spawn<recounter_actor, recounter_state>(at, behave, std::move(with));
}

} // namespace troupe::quota
