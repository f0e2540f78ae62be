// The agent of one process on virtual time, with an actor that notes what reaches it.
#include "actors/chaos/agent/agent.hpp"
#include "actors/chaos/agent/order.hpp"
#include "tests/support/deterministic.hpp"

#include <doctest/doctest.h>

namespace troupe::chaos {
namespace {

using verb = order::verb;
using victim_actor =
  caf::typed_actor<proto::tell<kernel::link_up>, proto::ask<debug::question, debug::findings>>;

struct ward {
  result<agent_report> give(const order& o) {
    auto told = time.ask<debug::findings>(agent, debug::question{{}, text_of(o)});
    time.settle();
    return read_report(told->text);
  }
  void strike(fault f) {
    f.process = "test";
    f.actor = "victim";
    REQUIRE(give({.what = verb::prepare, .id = ++last, .of = f}));
    REQUIRE(give({.what = verb::strike, .id = last}));
  }
  void send(std::string_view names) {
    for (auto name : names)
      time.tell(victim, kernel::link_up{{std::string{name}}});
    time.settle();
  }

  deterministic time;
  std::uint64_t last = 0;
  std::shared_ptr<std::string> heard = std::make_shared<std::string>();
  victim_actor victim =
    kernel::spawn<victim_actor, kernel::stateless>(time.at("victim"), [to = heard](auto) {
      return victim_actor::behavior_type{[to](const kernel::link_up& m) { *to += m.peer.name; },
                                         [to](const debug::question&) {
                                           *to += '?';
                                           return debug::findings{};
                                         }};
    });
  agent_actor agent = spawn_agent(time.at("chaos"), {});
};

TEST_CASE_FIXTURE(ward, "chaos agent: a slow actor takes one message in each span") {
  strike({.kind = fault_kind::slow_actor, .lasts = 350ms, .by = 100ms});
  send("abcdefg");
  CHECK(*heard == "a");
  time.advance(250ms);
  CHECK(*heard == "abc");
  time.advance(101ms);
  CHECK(*heard == "abcdefg");
  time.advance(1min);
  CHECK(!time.world.step()); // the agent rests
}

TEST_CASE("chaos agent: however faults overlap, local tells arrive once and in order") {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    INFO("seed ", seed);
    ward w;
    random_source random{seed};
    std::string sent;
    for (int step = 0; step < 60; ++step) {
      if (random.chance(1, 4)) {
        const auto& row = fault_kinds()[random.between(1, 5)];
        w.strike({.kind = row.kind,
                  .lasts = 1ms * random.between(1, 900),
                  .by = row.usual_by,
                  .percent = row.usual_percent});
      }
      if (random.chance(1, 30))
        REQUIRE(w.give({.what = verb::heal, .id = ++w.last}));
      sent += static_cast<char>('0' + step);
      w.send(sent.substr(sent.size() - 1));
      w.time.advance(1ms * random.below(80));
    }
    if (seed % 2 == 0)
      REQUIRE(w.time.process->kill("chaos"));
    w.time.advance(seed % 2 == 0 ? 1ms : 901ms);
    CHECK(*w.heard == sent);
  }
}

TEST_CASE_FIXTURE(ward, "chaos agent: asks fail as over a broken link; a named type is taken") {
  strike({.kind = fault_kind::drop_messages, .lasts = 1s, .percent = 100});
  CHECK(time.ask<debug::findings>(victim, debug::question{}).error().reason == reason::unavailable);
  time.advance(1s);
  strike({.kind = fault_kind::duplicate_messages, .lasts = 1s, .percent = 100});
  CHECK(time.ask<debug::findings>(victim, debug::question{}).error().reason == reason::timeout);
  time.advance(1s);
  for (auto kind : {fault_kind::drop_messages, fault_kind::duplicate_messages}) {
    strike({.kind = kind, .message_type = "kernel.link_up", .lasts = 1s, .percent = 100});
    send(kind == fault_kind::drop_messages ? "x" : "y");
    CHECK(time.ask<debug::findings>(victim, debug::question{}));
    time.advance(1s);
  }
  CHECK(*heard == "??yy?");
}

TEST_CASE_FIXTURE(ward, "chaos agent: an order counts once, and not when it is late") {
  const fault f{
    .kind = fault_kind::pause_actor, .process = "test", .actor = "victim", .lasts = 1min};
  REQUIRE(give({.what = verb::prepare, .id = 1, .of = f}));
  CHECK(give({})->coming == std::vector{f});
  CHECK((give({.what = verb::strike, .id = 1}) && give({.what = verb::strike, .id = 1})));
  CHECK(give({.what = verb::heal, .id = 2})->healed.size() == 1);
  last = 2;
  strike(f);
  CHECK(give({.what = verb::heal, .id = 2})->healed.size() == 1); // its first answer
  CHECK(give({})->seen.faults.size() == 1);

  REQUIRE(give({.what = verb::withdraw, .id = 7}));
  CHECK(!give({.what = verb::prepare, .id = 7, .of = f}));
  REQUIRE(give({.what = verb::prepare, .id = 8, .of = f}));
  time.advance(prepared_for);
  CHECK(give({.what = verb::strike, .id = 8}).error().reason == reason::timeout);
  CHECK(give({})->coming.empty());

  REQUIRE(time.process->kill("victim"));
  time.settle();
  CHECK(give({})->seen.faults.empty());
}

} // namespace
} // namespace troupe::chaos
