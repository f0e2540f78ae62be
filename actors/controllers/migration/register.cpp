// The actor that asks what each open StorageVersionMigration wants asked.
#include "actors/client/steady.hpp"
#include "actors/controllers/migration/run.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/shell/guard.hpp"
#include "actors/kernel/actor.hpp"

namespace troupe::migration {
namespace {

struct tick {
  using local_only = void;
};
using migrator_actor = client::informed_actor::extend<proto::tell<tick>>;

struct running {
  api::object_ptr of;
  std::optional<run> core{}; // nothing: it has not begun, or it threw and will begin again
  std::vector<api::response> answers{};
  std::size_t under_way = 0;
  instant not_before = instant::min(); // whatever changes: it writes its own status
};

struct migrator_state {
  migrator_state() = default;
  control::dependencies with;
  revision told{};
  std::map<std::string, std::shared_ptr<running>> open; // by name
  control::guard guard;
};
using pointer = kernel::self_ptr<migrator_actor, migrator_state>;

control::resource migrations() {
  return {"storagemigration.k8s.io", "v1beta1", "storageversionmigrations"};
}

void go_on(pointer self, const std::shared_ptr<running>& r);

/// False: it threw, and the migration is set aside.
bool take_step(pointer self, running& r, const std::function<void()>& step) {
  auto done = self->state.guard.attempt(migrations(), *r.of, step);
  if (!done) {
    r.core.reset();
    r.not_before = client::steady(self) + control::guard::rest;
  }
  return done;
}

void hear(pointer self, const std::shared_ptr<running>& r) {
  auto at_once = false; // else at the next tick
  if (take_step(self, *r, [&] { at_once = r->core->hear(r->answers); }) && at_once)
    go_on(self, r);
}

void go_on(pointer self, const std::shared_ptr<running>& r) {
  if (r->under_way > 0 || client::steady(self) < r->not_before)
    return;
  std::vector<api::request> all;
  take_step(self, *r, [&] {
    if (!r->core && is_open(*r->of))
      r->core.emplace(*r->of, *schema::built_in());
    if (r->core)
      all = r->core->next(self->now());
  });
  r->answers.assign(all.size(), {});
  r->under_way = all.size();
  for (std::size_t i = 0; i < all.size(); ++i) {
    all[i].from = self->state.with.user;
    all[i].fence = self->fence();
    self->ask(self->state.with.api, client::call{std::move(all[i])}, client::call_deadline)
      .then([self, i, held = std::weak_ptr{r}](const result<client::called>& came) {
        auto it = held.lock();
        if (!it)
          return;
        it->answers[i] = came ? came->answer : api::status_of(came.error(), {});
        if (--it->under_way == 0)
          hear(self, it);
      });
  }
}

void learn(pointer self, const client::informed::news& news) {
  auto& s = self->state;
  s.told = news.upto;
  if (news.whole)
    s.open.clear();
  for (const auto& e : news.events) {
    auto open = e.what != api::event::kind::deleted; // one that throws here is set aside by go_on
    (void)control::thrown_by([&] { open = open && is_open(*e.of); });
    if (!open) {
      if (e.what != api::event::kind::deleted)
        s.guard.resume(*e.of);
      s.open.erase(e.of->meta.name);
    } else if (auto& r = s.open[e.of->meta.name]; r && r->of->meta.uid == e.of->meta.uid) {
      r->of = e.of;
    } else {
      r = std::make_shared<running>(running{e.of});
      go_on(self, r);
    }
  }
}

migrator_actor::behavior_type migrate(pointer self, const control::dependencies& with) {
  self->state.with = with;
  self->state.guard.open(*self, {with.api, with.user, "storage-version-migrator"});
  self->after(1ms, tick{});
  return {
    [self](const client::informed& m) { learn(self, *m.what); },
    [self](const tick&) {
      self->after(client::inform_every, tick{});
      self->tell(self->state.with.informer(migrations()), client::inform{self, self->state.told});
      self->state.guard.keep_only([&open = self->state.open](const control::target& o) {
        return open.contains(o.name) ? open.at(o.name)->of : nullptr;
      });
      self->state.guard.report();
      for (const auto& one : self->state.open)
        go_on(self, one.second);
    },
  };
}

} // namespace
} // namespace troupe::migration

namespace troupe::control {

registration storage_migration_controller(const dependencies& with) {
  registration out;
  out.name = "storage-migration";
  out.reads = {migration::migrations()};
  out.actor = [with](const kernel::place& at) {
    return kernel::spawn<migration::migrator_actor, migration::migrator_state>(
      at, migration::migrate, with);
  };
  return out;
}

} // namespace troupe::control
