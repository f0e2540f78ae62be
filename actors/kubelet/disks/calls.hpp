// How the mounter and the upkeep ask the API. `self`: either actor.
#pragma once

#include "actors/kernel/actor.hpp"
#include "actors/kubelet/disks/mounter.hpp"
#include "actors/kubelet/requests.hpp"

namespace troupe::kubelet::mounting {

using body_taker = std::function<void(const result<shared_bytes>&)>;
using outcome_taker = std::function<void(const result<void>&)>;

template <class Self> void call_api(Self self, api::request request, body_taker then) {
  self->ask(self->state.with.api, client::call{std::move(request)}, client::call_deadline)
    .then([then = std::move(then)](const result<client::called>& r) {
      if (auto failed = r ? failure_in(r->answer) : std::optional(r.error()))
        return then(*failed);
      then(r->answer.body);
    });
}

/// One after the other, until one fails.
template <class Self> void call_all(Self self, std::vector<api::request> all, outcome_taker then) {
  if (all.empty())
    return then({});
  auto first = std::move(all.front());
  all.erase(all.begin());
  call_api(self, std::move(first),
           [self, rest = std::move(all), then = std::move(then)](const result<shared_bytes>& r) {
             r ? call_all(self, rest, then) : then(r.error());
           });
}

} // namespace troupe::kubelet::mounting
