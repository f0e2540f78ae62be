#include "actors/main/address/choice.hpp"
#include "actors/main/address/election.hpp"
#include "config/base/random.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <deque>

namespace troupe::address {
namespace {

/// One Ethernet and one store. While a master waits for an answer, the others have their rounds.
struct segment {
  struct master final : ground {
    master(segment& on, const std::string& name) : s(on), votes(name, *this) {}
    duration now() override { return s.now; }
    result<lease> read() override {
      auto seen = s.stored;
      s.delay();
      return cut ? result<lease>{failure{.reason = reason::unavailable}} : seen;
    }
    result<void> write(const lease& was, const std::string& holder) override {
      s.delay();
      if (cut || s.full || was.version != s.stored.version)
        return failure{.reason = s.full ? reason::storage_full : reason::conflict};
      s.stored = {holder, std::to_string(++s.writes)};
      s.delay();
      return {};
    }
    bool leads() override { return this == &s.masters.front(); }
    bool has_address() override { return until > s.now; }
    void hold() override {
      until = s.now + std::chrono::seconds{virtual_lifetime};
      REQUIRE(s.holders() == 1);
    }
    void drop() override { until = {}; }
    void announce() override {}
    bool is_answered() override {
      bool answered = s.holders() > (has_address() ? 1 : 0);
      s.delay();
      return answered;
    }

    segment& s;
    election votes;
    duration until{};
    duration next{};
    bool cut = false;
    bool frozen = false;
    bool busy = false;
  };

  explicit segment(std::uint64_t seed) : random(seed) {
    for (const char* name : {"a", "b", "c"})
      masters.emplace_back(*this, name);
  }
  long holders() {
    return std::ranges::count_if(masters, [](auto& m) { return m.has_address(); });
  }
  master& holder() {
    REQUIRE(holders() == 1);
    return *std::ranges::find_if(masters, [](auto& m) { return m.has_address(); });
  }
  void delay() { pass(1ms * (stalls && random.chance(1, 10) ? random.below(4000) : 0)); }
  void pass(duration span) {
    for (auto end = now + span; now < end; now += 10ms)
      if (auto& m = masters[random.below(3)]; !m.busy && !m.frozen && now >= m.next) {
        m.busy = true;
        m.votes.round();
        m.busy = false;
        m.next = now + election::period;
      }
  }

  random_source random;
  std::deque<master> masters;
  duration now = 1h;
  lease stored;
  int writes = 0;
  bool stalls = false;
  bool full = false;
};

TEST_CASE("election: never two holders, whoever stalls or is cut off, and one in the end") {
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    CAPTURE(seed);
    segment s{seed};
    s.stalls = true;
    for (int step = 0; step < 30; ++step) {
      auto& m = s.masters[s.random.below(3)];
      m.cut = s.random.chance(1, 3);
      m.frozen = s.random.chance(1, 4);
      if (s.random.chance(1, 5))
        m.until = {}; // a power cut
      s.pass(s.random.below(4000) * 1ms);
    }
    s.stalls = false;
    for (auto& m : s.masters)
      m.cut = m.frozen = false;
    s.pass(6s);
    CHECK(s.holders() == 1);
  }
}

TEST_CASE("election: it stays without writes, and moves at once when its holder leaves") {
  segment s{1};
  s.pass(1s);
  auto& first = s.holder();
  s.pass(10min);
  CHECK(&s.holder() == &first);
  CHECK(s.writes == 1);
  first.frozen = true;
  first.votes.leave();
  s.pass(400ms);
  auto& second = s.holder();
  CHECK(&second != &first);
  second.cut = true;
  s.pass(5s);
  CHECK(&s.holder() != &second);
}

TEST_CASE("election: while the store is full, the leader holds it") {
  segment s{2};
  s.full = true;
  s.pass(1min);
  CHECK(s.holder().leads());
}

} // namespace
} // namespace troupe::address
