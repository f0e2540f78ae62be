// What goes first on real threads. One thread runs the actors, and the test holds it while it fills
// their mailboxes.
#include "actors/kernel/actor.hpp"
#include "actors/kernel/clock.hpp"
#include "actors/kernel/debug/vitals.hpp"
#include "actors/kernel/dispatch.hpp"
#include "actors/kernel/outside.hpp"
#include "actors/kernel/router.hpp"
#include "actors/kernel/urgency.hpp"

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <doctest/doctest.h>

#include <algorithm>
#include <future>
#include <set>

namespace troupe::kernel {
namespace {

struct chore {
  using local_only = void;
  std::function<void(actor_core&)> what;
};
struct errand { // answered when it is done
  using local_only = void;
  std::function<void(actor_core&)> what;
};
using hand_actor = caf::typed_actor<proto::tell<chore>, proto::ask<errand, done>>;

struct workshop {
  struct one_thread : caf::actor_system_config {
    one_thread() { configure(*this, 1); }
  };
  ~workshop() { in->crash(); }

  hand_actor hand(const std::string& path, std::size_t mailbox = 1024) {
    auto out = spawn<hand_actor, stateless>(
      {.process = in, .path = path, .mailbox = mailbox},
      [](self_ptr<hand_actor, stateless> self) -> hand_actor::behavior_type {
        return {[self](const chore& m) { m.what(*self); },
                [self](const errand& m) -> reply<done> {
                  m.what(*self);
                  return done{};
                }};
      });
    run(out, [](actor_core&) {});
    return out;
  }
  /// Behind what is in its mailbox. Nobody else is handled meanwhile.
  void run(const hand_actor& by, std::function<void(actor_core&)> what) const {
    std::promise<void> over;
    tell(by, chore{[&](actor_core& self) {
           what(self);
           over.set_value();
         }});
    over.get_future().wait();
  }
  template <class M> M noting(const std::string& text) {
    return {[this, text](actor_core&) { order.push_back(text); }};
  }

  one_thread config;
  caf::actor_system system{config};
  process_ptr in = process::make(system, {.who = {"m", role::master}}, make_system_clock());
  std::vector<std::string> order;
};

void stay_busy(duration span) {
  for (auto until = std::chrono::steady_clock::now() + span;
       std::chrono::steady_clock::now() < until;) {
  }
}

TEST_CASE(
  "urgency: an urgent ask overtakes other actors and a full mailbox, and so does its answer") {
  workshop w;
  auto asker = w.hand("asker");
  auto other = w.hand("other");
  auto full = w.hand("full", 4);
  result<done> refused = done{};
  w.run(asker, [&](actor_core& self) {
    self.tell(other, w.noting<chore>("other"));
    for (int i = 0; i < 4; ++i)
      self.tell(full, w.noting<chore>("bulk"));
    self.ask(full, w.noting<errand>("ordinary"), 1h).then([&](result<done> r) { refused = r; });
    const urgently first;
    auto lease = [&](actor_core& asked) { w.order.push_back(is_urgent(asked) ? "lease" : "?"); };
    self.ask(full, errand{lease}, 1h).then([&](const result<done>& r) {
      w.order.push_back(r && is_urgent(self) ? "answer" : "?");
    });
  });
  for (const auto& one : {full, other, asker})
    w.run(one, [](actor_core&) {});
  REQUIRE(w.order.size() == 7);
  CHECK(w.order.front() == "lease");
  CHECK(std::ranges::find(w.order, "answer") < std::ranges::find(w.order, "other"));
  REQUIRE_FALSE(refused);
  CHECK(refused.error().reason == reason::too_many_requests);
}

TEST_CASE("urgency: actors that are put first go first, but starve nobody") {
  workshop w;
  auto sender = w.hand("sender");
  auto ordinary = w.hand("ordinary");
  std::vector<hand_actor> first;
  for (int i = 0; i < 10; ++i)
    first.push_back(put_first(w.hand("first-" + std::to_string(i))));
  w.run(sender, [&](actor_core& self) {
    self.tell(ordinary, w.noting<chore>("ordinary"));
    for (const auto& one : first)
      self.tell(one, w.noting<chore>("first"));
  });
  first.push_back(ordinary);
  for (const auto& one : first)
    w.run(one, [](actor_core&) {});
  auto at = std::ranges::find(w.order, "ordinary") - w.order.begin();
  CHECK(at > 0);
  CHECK(at <= 4);
}

TEST_CASE("urgency: a turn ends when its time is over") {
  workshop w;
  auto sender = w.hand("sender");
  auto slow = w.hand("slow");
  auto quick = w.hand("quick");
  w.run(sender, [&](actor_core& self) {
    for (int i = 0; i < 3; ++i)
      self.tell(slow, chore{[&](actor_core&) {
                  stay_busy(longest_turn);
                  w.order.push_back("slow");
                }});
    self.tell(quick, w.noting<chore>("quick"));
  });
  w.run(slow, [](actor_core&) {});
  CHECK(w.order == std::vector<std::string>{"slow", "quick", "slow", "slow"});
}

TEST_CASE("urgency: the vitals say how long the oldest message has waited") {
  workshop w;
  auto sender = w.hand("sender");
  auto late = w.hand("late");
  auto of_late = [&] {
    auto all = vitals_of(*w.in);
    return *std::ranges::find(all, "late", &vitals::path);
  };
  vitals seen;
  w.run(sender, [&](actor_core& self) {
    self.tell(late, w.noting<chore>("old"));
    stay_busy(20ms);
    self.tell(late, w.noting<chore>("young"));
    seen = of_late();
  });
  CHECK(seen.waiting == 2);
  CHECK(seen.behind >= 15ms); // its stamps are those of a fast clock
  w.run(late, [](actor_core&) {});
  CHECK(of_late().behind == duration{});
}

TEST_CASE("timers: they share instants, are never early, and little late") {
  const caf::actor_clock::time_point now{123'456'789'012ns};
  std::set<caf::actor_clock::time_point> instants;
  for (duration delay = 0s; delay < 10s; delay += 997us) {
    auto late = shared_instant(now + delay, now) - (now + delay);
    REQUIRE(late >= 0s);
    REQUIRE(late <= std::min<duration>(delay / 16, 34ms));
    if (delay > 1s)
      instants.insert(now + delay + late);
  }
  CHECK(instants.size() <= 9 * 30 + 1);
}

TEST_CASE("timers: an earlier one fires while a later one is waited for") {
  workshop w;
  auto one = w.hand("one");
  std::promise<bool> fired;
  w.run(one, [&](actor_core& self) { self.after(1h, w.noting<chore>("late")); });
  w.run(one, [&](actor_core& self) {
    const urgently first;
    self.after(5ms, chore{[&](actor_core& woken) { fired.set_value(is_urgent(woken)); }});
  });
  CHECK(fired.get_future().get());
  CHECK(w.order.empty());
}

TEST_CASE("router: a message goes to whom it chooses, and the answer comes back") {
  workshop w;
  auto told = w.hand("told");
  auto asked = w.hand("asked");
  auto both = make_router<hand_actor>(*w.in, [=](const caf::mailbox_element& m) {
    return content_as<chore>(m) != nullptr ? told : asked;
  });
  auto name = [&](actor_core& self) { w.order.push_back(self.path()); };
  w.run(both, name);
  CHECK(ask_and_wait(w.in, both, errand{name}, 1h));
  CHECK(w.order == std::vector<std::string>{"told", "asked"});
}

} // namespace
} // namespace troupe::kernel
