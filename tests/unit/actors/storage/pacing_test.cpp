// When the writes that wait at a replica go on as a batch.
#include "actors/kernel/actor.hpp"
#include "actors/kernel/urgency.hpp"
#include "actors/storage/gathering.hpp"
#include "peaceful.hpp"

#include <doctest/doctest.h>

#include <array>
#include <set>

using namespace troupe;
using namespace troupe::sim;
using storage::gathering;

namespace {

constexpr instant batch_began{1h};

using renewing_actor = caf::typed_actor<proto::tell<storage::transact>>;

/// Writes that do not wait for each other, each to a key of its own.
struct load {
  load() {
    REQUIRE(p.led());
    for (std::size_t at = 0; at < 3; ++at)
      renewers.push_back(kernel::spawn<renewing_actor, kernel::stateless>(
        kernel::place{.process = p.c.members[at].now->process, .path = "renewer"},
        [this, at](kernel::self_ptr<renewing_actor, kernel::stateless> self)
          -> renewing_actor::behavior_type {
          return {[this, at, self](const storage::transact& m) {
            const kernel::urgently first;
            self->ask(p.replica(at), storage::transact{m}, 1h).then(noted(at));
          }};
        }));
  }
  void renew(std::size_t at) { kernel::tell(renewers[at], next(at)); }
  void write(std::size_t at) { ask(p.world(), p.replica(at), next(at), 1h, noted(at)); }

  storage::transact next(std::size_t at) {
    ++open[at];
    return peaceful::put("k" + std::to_string(++sent), "v");
  }
  std::function<void(result<storage::transacted>)> noted(std::size_t at) {
    return [this, at](const result<storage::transacted>& done) {
      --open[at];
      if (!done)
        return;
      CHECK(revisions.insert(done->what.last).second);
      views.insert(done->after->at());
    };
  }

  std::size_t sent = 0;
  std::array<int, 3> open{};
  std::set<revision> revisions;
  std::set<revision> views; // one for each batch that a master applied
  peaceful p{3};
  std::vector<renewing_actor> renewers;
};

} // namespace

TEST_CASE("gathering: a write waits only behind another batch and among renewals, unless full") {
  struct row {
    std::size_t commands;
    std::size_t bytes;
    bool behind;
    duration since_renewal;
    duration waits;
  };
  for (auto r : {row{1, 100, false, 1ms, 0ms}, row{1, 100, true, 1ms, 5ms},
                 row{1, 100, true, 50ms, 0ms}, row{31, 100, true, 1ms, 5ms},
                 row{32, 100, true, 1ms, 0ms}, row{1, gathering::full_bytes, true, 1ms, 0ms}}) {
    gathering g;
    g.add_renewal(100, batch_began - r.since_renewal);
    g.add_renewal(100, batch_began - r.since_renewal);
    g.taken();
    CHECK_FALSE(g.due(r.behind));
    g.add(r.commands, r.bytes, batch_began);
    CHECK(g.due(r.behind) == batch_began + r.waits);
  }
}

TEST_CASE("gathering: a renewal that follows another waits, unless one has waited in vain") {
  gathering g;
  auto alone = [&](duration at) {
    g.add_renewal(100, batch_began + at);
    auto waits = g.due(false).value_or(instant{}) - (batch_began + at);
    g.taken();
    return waits;
  };
  CHECK(alone(0ms) == 0ms);
  CHECK(alone(50ms) == 0ms);
  CHECK(alone(51ms) == 50ms);
  CHECK(alone(100ms) == 0ms);
  CHECK(alone(1040ms) == 0ms);
  const auto later = batch_began + 1060ms;
  g.add_renewal(100, later);
  g.add_renewal(100, later + 15ms);
  CHECK(g.due(false) == later + 50ms);
  g.add(1, 100, later + 47ms); // takes them along
  CHECK(g.due(false) == later + 47ms);
  CHECK(g.due(true) == later + 50ms);
  g.taken();
  for (std::size_t i = 0; i < gathering::full_commands; ++i)
    g.add_renewal(100, later + 60ms);
  CHECK(g.due(true) == later + 60ms);
}

TEST_CASE("replica: a stream of renewals at all masters goes in few batches") {
  load l;
  for (std::size_t i = 0; i < 1000; ++i, l.p.world().advance(2ms))
    l.renew(i % 3);
  l.p.world().advance(1s);
  CHECK(l.revisions.size() == 1000);
  CHECK(l.views.size() < 200);
  auto began = l.p.world().now();
  REQUIRE(l.p.write(l.p.follower(), "lone", "1"));
  CHECK(l.p.world().now() - began < gathering::renewal_at_most);
}

TEST_CASE("replica: writes that are held are all answered when the leader dies") {
  load l;
  auto leads = *l.p.leader();
  for (std::size_t i = 0; i < 3000; ++i, l.p.world().advance(200us)) {
    if (i == 1000)
      l.p.c.crash(leads, crash_kind::kill, 1h);
    auto at = l.p.c.up(i % 3) ? i % 3 : (leads + 1) % 3;
    if (i % 4 == 0)
      l.renew(at);
    else
      l.write(at);
  }
  l.p.world().advance(10s);
  CHECK(l.revisions.size() > 900);
  for (std::size_t at = 0; at < 3; ++at)
    CHECK((at == leads || l.open[at] == 0));
  CHECK(l.p.state((leads + 1) % 3) == l.p.state((leads + 2) % 3));
}
