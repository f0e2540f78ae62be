// What priority and fairness promise, as properties over drawn histories.
#include "actors/api/fairness/dispatcher.hpp"
#include "config/base/random.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <set>

namespace troupe::fairness {
namespace {

flow_schema schema_to(std::string level) {
  flow_schema out;
  out.name = "s-" + level;
  out.level = std::move(level);
  out.by = flow_schema::tell_apart::user;
  flow_rule all;
  all.subjects.push_back({subject::kind::group, out.level, {}});
  all.resources.push_back({{"*"}, {"*"}, {"*"}, {"*"}, true});
  out.rules.push_back(all);
  return out;
}

priority_level queueing(std::string name, std::uint32_t shares, std::uint32_t lendable = 0) {
  priority_level out;
  out.name = std::move(name);
  out.shares = shares;
  out.lendable = lendable;
  out.queues_requests = true;
  return out;
}

/// A user of a level, as what authorization looks at.
struct person {
  api::user who;
  explicit person(std::string name, std::string level = "l")
      : who{.name = std::move(name), .groups = {std::move(level)}, .uid = {}} {}
  authz::attributes asks() const {
    return {.who = who, .verb = "list", .plural = "pods", .ns = "default"};
  }
};

dispatcher one_level(std::uint32_t seats, priority_level with = queueing("l", 1)) {
  dispatcher d{seats};
  d.configure({schema_to("l")}, {std::move(with)});
  return d;
}

TEST_CASE("fairness: a hand is of different queues, and small changes of the flow change it") {
  random_source random{7};
  std::set<std::vector<std::uint32_t>> hands;
  for (int i = 0; i < 1000; ++i) {
    auto hand = deal(random(), 128, 6);
    REQUIRE(std::set<std::uint32_t>(hand.begin(), hand.end()).size() == 6);
    REQUIRE(*std::max_element(hand.begin(), hand.end()) < 128);
    std::sort(hand.begin(), hand.end());
    hands.insert(hand);
  }
  CHECK(hands.size() > 990);
  CHECK(deal(5, 1, 1) == std::vector<std::uint32_t>{0});
}

TEST_CASE("fairness: a stored level with every number at its largest queues and serves") {
  auto d = one_level(1, read_level(nlohmann::json::parse(R"({"metadata":{"name":"l"},"spec":{
    "type":"Limited","limited":{"nominalConcurrencyShares":2147483647,"lendablePercent":2147483647,
      "borrowingLimitPercent":2147483647,"limitResponse":{"type":"Queue","queuing":{
        "queues":2147483647,"handSize":2147483647,"queueLengthLimit":2147483647}}}}})")));
  auto running = d.arrive(person{"first"}.asks(), {}).place;
  for (int i = 0; i < 100; ++i)
    REQUIRE(d.arrive(person{std::to_string(i)}.asks(), {}).what == verdict::wait);
  for (int i = 0; i < 100; ++i) {
    d.done(running);
    running = d.next();
    REQUIRE(running);
  }
  CHECK(d.waiting() == 0);
}

TEST_CASE("fairness: seats are never more than the level's, and none is lost") {
  random_source random{11};
  auto d = one_level(10);
  std::vector<ticket_ptr> running;
  std::vector<person> people;
  for (int i = 0; i < 20; ++i)
    people.emplace_back("u" + std::to_string(i));
  std::uint64_t arrived = 0;
  std::uint64_t refused = 0;
  std::uint64_t ended = 0;
  auto fill = [&] {
    while (auto t = d.next())
      running.push_back(t);
  };
  for (int step = 0; step < 20'000; ++step) {
    if (random.below(2) == 0) {
      ++arrived;
      auto got = d.arrive(people[random.below(people.size())].asks(),
                          {.seats = 1 + static_cast<std::uint32_t>(random.below(3))});
      if (got.what == verdict::run)
        running.push_back(got.place);
      refused += got.what == verdict::refuse ? 1 : 0;
    } else if (!running.empty()) {
      std::swap(running[random.below(running.size())], running.back());
      d.done(running.back());
      running.pop_back();
      ++ended;
    }
    fill();
    auto l = d.levels()[0];
    REQUIRE(l.in_use <= 10);
    REQUIRE(l.running == running.size());
    REQUIRE(arrived == ended + refused + running.size() + d.waiting());
  }
  CHECK(ended > 5'000);
}

TEST_CASE(
  "fairness: whoever floods does not slow another: of 2,000 requests before hers, few run") {
  auto d = one_level(4);
  person noisy{"noisy"};
  person quiet{"quiet"};
  std::vector<ticket_ptr> running;
  int refused = 0;
  for (int i = 0; i < 2000; ++i) {
    auto got = d.arrive(noisy.asks(), {.id = 1});
    if (got.what == verdict::run)
      running.push_back(got.place);
    refused += got.what == verdict::refuse ? 1 : 0;
  }
  CHECK(refused == 2000 - 4 - 8 * 50); // its own hand is full: 8 queues of 50
  auto hers = d.arrive(quiet.asks(), {.id = 2});
  REQUIRE(hers.what == verdict::wait);
  int before = 0;
  for (bool served = false; !served; ++before) {
    REQUIRE_FALSE(running.empty());
    d.done(running.back());
    running.pop_back();
    auto t = d.next();
    REQUIRE(t);
    served = t->id == 2;
    running.push_back(t);
  }
  CHECK(before <= 9); // one of each of the noisy one's queues at the most, whatever waits in them
}

TEST_CASE("fairness: flows that always have requests waiting are served alike") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    random_source random{seed};
    auto with = queueing("l", 1);
    with.hand = 1; // so that a flow is one queue
    with.queues = 4096;
    auto d = one_level(3, with);
    std::vector<person> people;
    std::map<std::uint64_t, std::uint64_t> served;
    for (int i = 0; i < 5; ++i)
      people.emplace_back("u" + std::to_string(seed * 100 + i));
    std::vector<ticket_ptr> running;
    std::map<std::uint64_t, int> waiting;
    auto keep_busy = [&] {
      for (std::uint64_t i = 0; i < people.size(); ++i)
        while (waiting[i] < 20) {
          auto got = d.arrive(people[i].asks(), {.crowded = true, .id = i});
          REQUIRE(got.what == verdict::wait);
          ++waiting[i];
        }
    };
    keep_busy();
    for (int step = 0; step < 3000; ++step) {
      if (!running.empty() && (running.size() == 3 || random.below(3) == 0)) {
        std::swap(running[random.below(running.size())], running.back());
        d.done(running.back());
        running.pop_back();
      }
      if (auto t = d.next()) {
        ++served[t->id];
        --waiting[t->id];
        running.push_back(t);
      }
      keep_busy();
    }
    auto [least, most] = std::minmax_element(served.begin(), served.end(),
                                             [](auto& a, auto& b) { return a.second < b.second; });
    CHECK(most->second - least->second <= 3);
  }
}

TEST_CASE("fairness: nobody starves: each request runs after boundedly many others") {
  auto d = one_level(1);
  std::vector<person> people;
  for (int i = 0; i < 30; ++i)
    people.emplace_back("u" + std::to_string(i));
  random_source random{3};
  std::map<std::uint64_t, std::uint64_t> since; // by id, how many were served since it came
  std::uint64_t id = 0;
  std::uint64_t worst = 0;
  ticket_ptr running;
  for (int step = 0; step < 20'000; ++step) {
    auto got = d.arrive(people[random.below(30)].asks(), {.crowded = true, .id = ++id});
    if (got.what == verdict::wait)
      since[id] = 0;
    if (running)
      d.done(running);
    running = d.next();
    REQUIRE(running);
    for (auto& [other, count] : since)
      ++count;
    worst = std::max(worst, since[running->id]);
    since.erase(running->id);
  }
  CHECK(worst <= 64 * 50); // all queues full before it
}

TEST_CASE("fairness: levels that wait are served by their shares") {
  dispatcher d{4};
  d.configure({schema_to("big"), schema_to("small")}, {queueing("big", 3), queueing("small", 1)});
  person a{"a", "big"};
  person b{"b", "small"};
  for (std::uint64_t i = 0; i < 200; ++i) {
    d.arrive(a.asks(), {.crowded = true, .id = 1});
    d.arrive(b.asks(), {.crowded = true, .id = 2});
  }
  int big = 0;
  for (int i = 0; i < 100; ++i) { // one after the other, as a worker does what needs no waiting
    auto t = d.next();
    REQUIRE(t);
    big += t->id == 1 ? 1 : 0;
    d.done(t);
  }
  CHECK(big >= 74);
  CHECK(big <= 76);
}

TEST_CASE("fairness: seats that a level does not use are lent, as far as it lends") {
  dispatcher d{100};
  d.configure({schema_to("lends"), schema_to("takes")},
              {queueing("lends", 1, 50), queueing("takes", 1)});
  person takes{"t", "takes"};
  int running = 0;
  while (d.arrive(takes.asks(), {}).what == verdict::run)
    ++running;
  CHECK(running == 75); // its 50, and half of the other's 50
  person own{"o", "lends"};
  int others = 0;
  while (d.arrive(own.asks(), {}).what == verdict::run)
    ++others;
  CHECK(others == 50); // its own are its own
}

TEST_CASE("fairness: a level that refuses refuses at once, one that queues after a time") {
  auto with = queueing("l", 1);
  with.queues_requests = false;
  auto d = one_level(1, with);
  person p{"p"};
  CHECK(d.arrive(p.asks(), {}).what == verdict::run);
  auto no = d.arrive(p.asks(), {});
  CHECK(no.what == verdict::refuse);
  CHECK(no.refused_for == "concurrency-limit");
  auto q = one_level(1);
  q.arrive(p.asks(), {});
  auto t0 = instant{} + 1h;
  REQUIRE(q.arrive(p.asks(), {.now = t0, .deadline = t0 + 15s}).what == verdict::wait);
  CHECK(q.expire(t0 + 14s).empty());
  CHECK(q.expire(t0 + 15s).size() == 1);
  CHECK(q.waiting() == 0);
}

TEST_CASE("fairness: a level that is taken away lives until its requests are done") {
  auto d = one_level(1);
  person p{"p"};
  auto first = d.arrive(p.asks(), {});
  auto second = d.arrive(p.asks(), {});
  REQUIRE(second.what == verdict::wait);
  d.configure({}, {});
  CHECK(d.arrive(p.asks(), {}).place == nullptr); // nothing is configured for it
  d.done(first.place);
  auto t = d.next();
  REQUIRE(t);
  d.done(t);
  CHECK(d.levels().empty());
}

TEST_CASE("fairness: a long list takes more seats, and never more than a part of its level") {
  CHECK(seats_for_list(0) == 1);
  CHECK(seats_for_list(101) == 2);
  CHECK(seats_for_list(50'000) == 10);
  auto d = one_level(20);
  person p{"p"};
  auto got = d.arrive(p.asks(), {.seats = 10});
  CHECK(got.place->seats == 3);
}

} // namespace
} // namespace troupe::fairness
