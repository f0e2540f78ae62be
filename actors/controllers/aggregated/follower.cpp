#include "actors/controllers/aggregated/follower.hpp"

#include "actors/client/steady.hpp"
#include "actors/controllers/aggregated/mirror.hpp"
#include "actors/kernel/actor.hpp"

namespace troupe::aggregated {
namespace {

constexpr duration first_list_within = 5s;

struct ask_on {
  using local_only = void;
};
using follower_actor = client::informer_actor::extend<proto::tell<ask_on>>;

struct follower_state {
  follower_state() : copy({}) {}
  follower_settings with;
  mirror copy;
  instant began{};
  client::informed_actor subscriber;
  bool has_all = false; // the subscriber
  revision told{};      // counts the news: the server's versions are its own
};
using pointer = kernel::self_ptr<follower_actor, follower_state>;

void pass_on(pointer self, std::vector<api::event> events) {
  auto& s = self->state;
  auto ready = s.copy.tried() || client::steady(self) - s.began > first_list_within;
  if (!s.subscriber || !ready || (s.has_all && events.empty()))
    return;
  auto whole = !std::exchange(s.has_all, true);
  client::informed::news news{.group = s.with.of.group,
                              .resource = s.with.of.plural,
                              .whole = whole,
                              .events = whole ? s.copy.whole() : std::move(events),
                              .upto = ++s.told};
  self->tell(s.subscriber,
             client::informed{std::make_shared<const client::informed::news>(std::move(news))});
}

void ask_server(pointer self) {
  asker_of(self)(self->state.copy.question(), [self, asked = client::steady(self)](
                                                const result<shared_bytes>& answer) {
    auto news = self->state.copy.hear(answer);
    pass_on(self, std::move(news.events));
    self->after(std::max<duration>(asked + news.pause - client::steady(self), 1ms), ask_on{});
  });
}

follower_actor::behavior_type follow(pointer self, follower_settings with) {
  self->state.copy = mirror{with.of};
  self->state.with = std::move(with);
  self->state.began = client::steady(self);
  ask_server(self);
  return {
    [self](const client::inform& m) {
      auto& s = self->state;
      s.has_all = s.has_all && s.subscriber == m.who && m.told != revision{};
      s.subscriber = m.who;
      pass_on(self, {});
    },
    [self](const ask_on&) { ask_server(self); },
  };
}

} // namespace

client::informer_actor spawn_follower(const kernel::place& at, follower_settings with) {
  return kernel::spawn<follower_actor, follower_state>(at, follow, std::move(with));
}

} // namespace troupe::aggregated
