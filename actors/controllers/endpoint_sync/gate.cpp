#include "actors/controllers/endpoint_sync/gate.hpp"

#include "actors/client/steady.hpp"
#include "actors/controllers/endpoint_sync/rollouts.hpp"

namespace troupe::endpoint_sync {

void gate_rollouts(control::registration& of, const sync_actor& confirmer, duration limit) {
  const auto* kind = workload_of(of.name);
  if (kind == nullptr)
    return;
  const auto book = std::make_shared<rollouts>(*kind, limit);
  of.concerns = [book, own = std::move(of.concerns)](
                  const control::cache& c, const control::resource& what,
                  const api::object_ptr& now, const api::object_ptr& before, control::keys& due) {
    if (what == control::of::pods)
      book->note(c, (now ? now : before)->meta, !now);
    own(c, what, now, before, due);
  };
  of.gate = [book, confirmer](kernel::actor_core& self, const control::cache& c,
                              const std::string& key, control::actions plan,
                              const std::function<void(const std::string&)>& wake) {
    auto verdict = book->judge(c, key, std::move(plan), client::steady(&self));
    if (verdict.ask)
      self.ask(confirmer, std::move(*verdict.ask), 2 * answer_within)
        .then([book, key, round = verdict.round, wake](const result<rules_progress>& r) {
          book->answered(key, round, r ? *r : rules_progress{.missing = "the actor endpoint-sync"});
          if (r) // else the plan's own timer makes the pause
            wake(key);
        });
    return std::move(verdict.plan);
  };
}

} // namespace troupe::endpoint_sync
