#include "tests/simulation/chaos/relays.hpp"

#include "actors/kernel/actor.hpp"

#include <set>

namespace troupe::sim {
namespace {

constexpr duration relayed_within = 2min; // the asker has its own deadline

template <class Handle> using relay_ptr = kernel::self_ptr<Handle, kernel::stateless>;

/// The handler that passes a question on; `edit` may change the answer.
template <class Q, class Handle, class To, class Edit>
auto asks(relay_ptr<Handle> self, const To& to, Edit edit) {
  using answer = kernel::answer_of<To, Q>;
  return [=](const Q& question) -> kernel::reply<answer> {
    auto later = self->template promise<answer>();
    self->ask(to, question, relayed_within).then([=](result<answer> r) mutable {
      edit(question, r);
      later.answer(std::move(r));
    });
    return later;
  };
}

template <class Q, class Handle, class To> auto asks(relay_ptr<Handle> self, const To& to) {
  return asks<Q>(self, to, [](const Q&, auto&) {});
}

template <class M, class Handle, class To> auto tells(relay_ptr<Handle> self, const To& to) {
  return [=](const M& message) { self->tell(to, message); };
}

template <class Handle, class F> Handle spawn_relay(const kernel::place& at, F behavior) {
  return kernel::spawn<Handle, kernel::stateless>(at.with_mailbox(8192), std::move(behavior));
}

} // namespace

replica_relay spawn_reads_alone(const kernel::place& at, replica_relay replica) {
  using namespace storage;
  return spawn_relay<replica_relay>(at, [replica](relay_ptr<replica_relay> self) {
    auto view = [self, replica](const get_view& m) -> kernel::reply<viewed> {
      auto later = self->promise<viewed>();
      bool confirmed = m.how == get_view::freshness::linearizable;
      self->ask(replica, m, confirmed ? duration{500ms} : relayed_within)
        .then([=](result<viewed> r) mutable {
          if (r || !confirmed)
            return later.answer(std::move(r));
          self->ask(replica, get_view{.how = get_view::freshness::any}, relayed_within)
            .then([later](result<viewed> own) mutable { later.answer(std::move(own)); });
        });
      return later;
    };
    return replica_relay::behavior_type{
      asks<transact>(self, replica),       view,
      asks<get_view_at>(self, replica),    asks<get_history>(self, replica),
      asks<get_leadership>(self, replica), asks<feed_at_once>(self, replica),
      tells<feed_later>(self, replica)};
  });
}

hub_relay spawn_loses_a_change(const kernel::place& at, hub_relay hub) {
  using namespace storage;
  return spawn_relay<hub_relay>(at, [hub](relay_ptr<hub_relay> self) {
    struct watches {
      std::set<std::uint64_t> open, struck;
      bool written = false; // the first leader is no change
    };
    auto all = std::make_shared<watches>();
    auto note = [all](const follow&, const result<followed>& r) {
      if (r)
        all->open.insert(r->subscription);
    };
    auto lose = [all](const next_changes& m, result<changes>& r) {
      if (!r || r->list.empty())
        return;
      all->written = true;
      if (all->struck.erase(m.subscription) > 0)
        r->list.erase(r->list.begin());
    };
    auto strike = [self, hub, all](const leader_changed& m) {
      if (all->written)
        all->struck = all->open;
      self->tell(hub, m);
    };
    return hub_relay::behavior_type{
      asks<follow>(self, hub, note), asks<next_changes>(self, hub, lose),
      tells<unfollow>(self, hub),    tells<published>(self, hub),
      tells<replaced>(self, hub),    strike};
  });
}

scheduler::scheduler_actor spawn_keeps_assumptions(const kernel::place& at,
                                                   scheduler::scheduler_actor real) {
  using namespace scheduler;
  return spawn_relay<scheduler_actor>(at, [real](relay_ptr<scheduler_actor> self) {
    return scheduler_actor::behavior_type{
      tells<client::informed>(self, real),
      [](const begin&) -> kernel::reply<kernel::done> { return kernel::done{}; },
      asks<decide>(self, real),
      [](const unbound&) {},
      asks<why_not>(self, real),
      tells<look>(self, real)};
  });
}

client::api_actor spawn_swallows_status(const kernel::place& at, client::api_actor api) {
  using namespace client;
  return spawn_relay<api_actor>(at, [api](relay_ptr<api_actor> self) {
    auto swallow = [](const call& m, result<called>& r) {
      // With a version that no watch reaches, the kubelet never sees that the API has another one.
      if (m.what.resource == "pods" && m.what.subresource == "status"
          && (!r || r->answer.code >= 500))
        r = called{{.code = 200, .version = revision{std::uint64_t{1} << 62}}};
    };
    return api_actor::behavior_type{asks<call>(self, api, swallow), asks<open_watch>(self, api),
                                    asks<next_events>(self, api), tells<close_watch>(self, api)};
  });
}

namespace {

struct tell_the_truth {
  using local_only = void;
};
using informer_relay =
  client::informer_actor::extend<proto::tell<client::informed>, proto::tell<tell_the_truth>>;

} // namespace

client::informer_actor spawn_twisted_informer(const kernel::place& at, client::informer_actor real,
                                              std::string resource, informer_twist twist) {
  using namespace client;
  return spawn_relay<informer_relay>(at, [=](relay_ptr<informer_relay> self) {
    struct subscription {
      informed_actor who;
      bool first = true;
    };
    auto its = std::make_shared<subscription>();
    auto subscribe = [=](const inform& m) {
      bool is_new = std::exchange(its->who, m.who) != m.who;
      its->first |= is_new;
      if (!is_new || twist.empty_for == 0s)
        return self->tell(real, inform{self, m.told});
      self->tell(m.who, informed{std::make_shared<informed::news>(
                          informed::news{.resource = resource, .whole = true})});
      self->after(twist.empty_for, tell_the_truth{});
    };
    auto pass_on = [=](const informed& m) {
      auto news = std::make_shared<informed::news>(*m.what);
      news->step = nullptr; // it would undo the edit
      if (twist.edit)
        twist.edit(*news, news->whole && std::exchange(its->first, false));
      self->tell(its->who, informed{std::move(news)});
    };
    return informer_relay::behavior_type{subscribe, pass_on, [=](const tell_the_truth&) {
                                           self->tell(real, inform{self, {}});
                                         }};
  });
}

} // namespace troupe::sim
