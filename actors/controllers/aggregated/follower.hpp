// The informer of a kind that another server keeps (docs/adr/0028), for one subscriber: the last
// who asked. That one has a whole state within seconds, an empty one if the server is silent.
#pragma once

#include "actors/client/informer.hpp"
#include "actors/controllers/aggregated/survey.hpp"
#include "actors/controllers/shell/requests.hpp"

namespace troupe::aggregated {

struct follower_settings {
  control::resource of;
  client::api_actor api;
  api::user user;
};
/// Within the leader scope.
client::informer_actor spawn_follower(const kernel::place& at, follower_settings with);

/// Asks as the actor `self`, whose settings name `api` and `user`.
template <class Self> asker asker_of(Self self) {
  return [self](api::request what, hearer then) {
    what.from = self->state.with.user;
    what.fence = self->fence();
    self->ask(self->state.with.api, client::call{std::move(what)}, client::call_deadline)
      .then([then = std::move(then)](const result<client::called>& r) {
        auto failed = r ? control::failure_of(r->answer) : std::optional{r.error()};
        failed ? then(*failed) : then(r->answer.body);
      });
  };
}

} // namespace troupe::aggregated
