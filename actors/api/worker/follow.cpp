#include "actors/api/worker/follow.hpp"

#include "actors/api/worker/state.hpp"
#include "config/base/contained.hpp"

namespace troupe::api_worker {
namespace {

constexpr duration follow_again_after = 100ms;

using follower_ptr = std::shared_ptr<const follower>;

void begin_again(pointer self, const follower_ptr& what) {
  self->after(follow_again_after, resume{[self, what] { follow(self, what); }});
}

void pull(pointer self, const follower_ptr& what, std::uint64_t subscription) {
  self
    ->ask(self->state.with.hub, storage::next_changes{subscription, client::heartbeat},
          client::heartbeat + client::call_deadline)
    .then([self, what, subscription](result<storage::changes> news) {
      if (!news)
        return begin_again(self, what);
      for (const auto& c : news->list)
        digested(c->key(), [&] { what->take(*c); });
      pull(self, what, subscription);
    });
}

/// All there is, then what changes.
void begin_with(pointer self, const follower_ptr& what, const storage::followed& f) {
  storage::get_view all{.how = storage::get_view::freshness::not_older_than, .at = f.at};
  self->ask(self->state.with.replica, all, client::call_deadline)
    .then([self, what, id = f.subscription](result<storage::viewed> v) {
      if (!v) {
        self->tell(self->state.with.hub, storage::unfollow{id});
        return begin_again(self, what);
      }
      digested(what->prefix, [&] { what->sync(*v->of); });
      pull(self, what, id);
    });
}

} // namespace

void follow(pointer self, std::shared_ptr<const follower> what) {
  if (!self->state.with.hub)
    return;
  self
    ->ask(self->state.with.hub, storage::follow{what->prefix, false, std::nullopt},
          client::call_deadline)
    .then([self, what](result<storage::followed> f) {
      if (!f)
        return begin_again(self, what);
      begin_with(self, what, *f);
    });
}

} // namespace troupe::api_worker
