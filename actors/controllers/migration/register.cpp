// The actor that asks what each open StorageVersionMigration wants asked.
#include "actors/controllers/migration/run.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/kernel/actor.hpp"

namespace troupe::migration {
namespace {

struct tick {
  using local_only = void;
};
using migrator_actor = client::informed_actor::extend<proto::tell<tick>>;

struct running {
  run core;
  std::vector<api::response> answers{};
  std::size_t under_way = 0;
};

struct migrator_state {
  migrator_state() = default;
  control::dependencies with;
  revision told{};
  std::map<std::string, std::shared_ptr<running>> open; // by uid
};
using pointer = kernel::self_ptr<migrator_actor, migrator_state>;

control::resource migrations() {
  return {"storagemigration.k8s.io", "v1beta1", "storageversionmigrations"};
}

void go_on(pointer self, const std::shared_ptr<running>& r) {
  if (r->under_way > 0)
    return;
  auto all = r->core.next(self->now());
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
        if (--it->under_way == 0 && it->core.hear(it->answers))
          go_on(self, it); // else at the next tick
      });
  }
}

void learn(pointer self, const client::informed::news& news) {
  auto& s = self->state;
  s.told = news.upto;
  if (news.whole)
    s.open.clear();
  for (const auto& e : news.events) {
    if (e.what == api::event::kind::deleted || !is_open(*e.of)) {
      s.open.erase(e.of->meta.uid);
    } else if (auto& r = s.open[e.of->meta.uid]; !r) {
      r = std::make_shared<running>(running{run{*e.of, *schema::built_in()}});
      go_on(self, r);
    }
  }
}

migrator_actor::behavior_type migrate(pointer self, const control::dependencies& with) {
  self->state.with = with;
  self->after(1ms, tick{});
  return {
    [self](const client::informed& m) { learn(self, *m.what); },
    [self](const tick&) {
      self->after(client::inform_every, tick{});
      self->tell(self->state.with.informer(migrations()), client::inform{self, self->state.told});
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
