// What watches share: each reader gets each of its events once, wherever it began and however slow
// it is, and a change costs those that it concerns.
#include "actors/api/worker/feed.hpp"
#include "tests/support/api_world.hpp"
#include "tests/support/indexed_store.hpp"

#include <doctest/doctest.h>

using namespace troupe;
using namespace troupe::api_worker;

namespace {

using changes = std::vector<store::change_ptr>;
using events = std::vector<std::pair<api::event::kind, revision>>;

/// Pods, as the changes that make them.
struct pod_history {
  changes all;
  std::map<std::string, store::record_ptr> now;
  revision at{};

  store::change_ptr set(const std::string& ns, const std::string& name, const std::string& node,
                        const std::string& app, std::size_t padding = 0) {
    auto key = "/registry/core/pods/" + ns + "/" + name;
    auto body = R"({"apiVersion":"v1","kind":"Pod","metadata":{"labels":{"app":")" + app
                + R"("},"name":")" + name + R"(","namespace":")" + ns + R"("},"spec":{"nodeName":")"
                + node + R"("},"x":")" + std::string(padding, 'x') + R"("})";
    return note(key, store::make_record({.key = key, .value = body, .modified = at + 1}));
  }
  store::change_ptr note(const std::string& key, const store::record_ptr& made) {
    auto before = std::exchange(now[key], made);
    return all.emplace_back(
      std::make_shared<store::change>(store::change{.at = ++at, .now = made, .before = before}));
  }
};

pipeline::watch_plan watch(const std::string& ns = {}, const std::string& labels = {},
                           const std::string& fields = {}) {
  static support::api_world world;
  auto r = support::api_world::request(api::verb::watch, "", "v1", "pods", ns);
  r.options.label_selector = labels;
  r.options.field_selector = fields;
  auto out = std::get<pipeline::watch_plan>(world.step_of(r));
  out.start = {};
  return out;
}

std::size_t read_all(feed& from, feed::reader_id who) {
  std::size_t out = 0;
  CHECK(from.read(who, [&](const auto&) { return ++out > 0; }));
  return out;
}

/// A watch as the worker runs it: where it has lost its place, it goes on in a feed of its own.
struct modelled_watch {
  feed::reader_id id = 0;
  pipeline::watch_plan plan;
  feed* of = nullptr;
  std::unique_ptr<feed> own{};
  revision own_has{};
  events got{};
  int moves = 0;

  void place(feed& live, revision after) {
    own = live.serves(after) ? nullptr : std::make_unique<feed>(after, pipeline::parsed_objects{});
    own_has = after;
    of = own ? own.get() : &live;
    of->join(id, plan, after);
  }
  bool read(feed& live, const changes& all, std::size_t most) {
    if (auto at = of->position(id); !of->has(id) || (own && live.serves(at))) {
      of->leave(id);
      place(live, at);
      ++moves;
    }
    if (own)
      own->add({all.begin() + static_cast<std::ptrdiff_t>(raw(own_has)), all.end()}, {});
    own_has = all.back()->at;
    return of->read(id, [&](const pipeline::seen_change& c) {
      if (auto e = pipeline::event_of(c, plan))
        got.emplace_back(e->what, c.at);
      return --most > 0;
    });
  }
};

} // namespace

TEST_CASE(
  "api feed: each watch gets the events that it would get if it were offered every change") {
  for (std::uint64_t seed = 1; seed <= 2; ++seed) {
    random_source random{seed};
    auto any = [&](const char* start, std::uint64_t of) {
      return start + std::to_string(random.below(of));
    };
    auto one_of = [&](const std::vector<std::string>& all) {
      return all[random.below(all.size())];
    };
    pod_history pods;
    feed live{revision{}, {}};
    std::vector<modelled_watch> all;
    for (std::uint64_t round = 0; round < 80; ++round) {
      changes batch;
      for (auto n = 1 + random.below(120); n > 0; --n) {
        batch.push_back(
          pods.set(any("ns", 2), any("p", 9), one_of({"", any("n", 3)}), any("a", 3)));
        if (random.chance(1, 5))
          batch.push_back(pods.note(std::string{batch.back()->key()}, nullptr));
      }
      live.add(batch, pods.at);
      live.trim();
      auto plan = watch(
        one_of({"", any("ns", 2)}), one_of({"", "", any("app=a", 3), "app in (a0,a1)", "app!=a2"}),
        one_of({"", "", any("spec.nodeName=n", 3), "spec.nodeName=", any("metadata.name=p", 9),
                "metadata.namespace=ns0"}));
      plan.start = pods.at - random.below(std::min<std::uint64_t>(raw(pods.at), 400));
      all.push_back({.id = round, .plan = plan});
      all.back().place(live, plan.start);
      for (auto& w : all)
        if (random.chance(1, w.id % 2 == 0 ? 2 : 40))
          w.read(live, pods.all, 1 + random.below(200));
    }
    std::vector<pipeline::seen_change> seen;
    for (const auto& c : pods.all)
      seen.push_back(*pipeline::see(*c));
    int moves = 0;
    for (auto& w : all) {
      CHECK(w.read(live, pods.all, SIZE_MAX));
      events expected;
      for (const auto& c : seen)
        if (auto e = pipeline::event_of(c, w.plan))
          expected.emplace_back(e->what, c.at);
      CAPTURE(seed);
      CAPTURE(w.id);
      REQUIRE(w.got == expected);
      CHECK(w.of->position(w.id) == pods.at);
      moves += w.moves;
    }
    CHECK(moves > 20);
    CHECK(live.kept() == kept_for_newcomers);
  }
}

TEST_CASE("api feed: a change costs the same among few watches and many") {
  auto cost_of = [](std::uint64_t nodes) {
    feed all{revision{}, {}};
    for (std::uint64_t i = 0; i < nodes; ++i) {
      auto n = std::to_string(i);
      all.join(5 * i, watch("", "", "spec.nodeName=n" + n), {});
      all.join(5 * i + 1, watch("ns" + n), {});
      all.join(5 * i + 2, watch("ns7", "", "metadata.name=p" + n), {});
      all.join(5 * i + 3, watch("", "", "metadata.name=p" + n), {});
      all.join(5 * i + 4, watch("ns7", "app=a" + n), {});
    }
    pod_history pods;
    return support::effort_of([&] {
      auto woken = all.add({pods.set("ns7", "p7", "n7", "a7")}, {});
      std::ranges::sort(woken);
      CHECK(woken == std::vector<feed::reader_id>{35, 36, 37, 38, 39});
    });
  };
  CHECK(cost_of(500) == cost_of(10));
}

TEST_CASE("api feed: a change of a key that nobody watches is not parsed") {
  pod_history pods;
  feed all{revision{}, {}};
  all.join(1, watch("mine"), {});
  auto before = effort::spent.parsed;
  CHECK(all.add({pods.set("other", "p", "", "")}, revision{9}).empty());
  CHECK(effort::spent.parsed == before);
  CHECK(all.position(1) == revision{9});
}

TEST_CASE("api feed: no bookmark stands within a transaction, and a revision is read whole") {
  pod_history pods;
  auto within = [&](const char* name, revision at) {
    auto out = *pods.set("ns", name, "", "");
    out.at = at;
    out.last = false;
    return std::make_shared<const store::change>(out);
  };
  feed all{revision{10}, {}};
  all.join(1, watch(), revision{10});
  all.add({within("a", revision{11}), within("b", revision{11}), within("c", revision{12})}, {});
  CHECK(all.range_end() == revision{});
  int seen = 0;
  CHECK_FALSE(all.read(1, [&](const auto&) { return ++seen < 1; }));
  CHECK(seen == 2);
  CHECK(all.position(1) == revision{11});
  all.add({}, revision{15});
  CHECK(all.range_end() == revision{15});
}

TEST_CASE("api feed: a flood of other changes does not push out the one that a slow reader wants") {
  pod_history pods;
  feed all{revision{}, {}};
  all.join(1, watch("mine"), {});
  all.add({pods.set("mine", "p", "", "")}, {});
  for (std::size_t i = 0; i < 2 * most_kept; ++i) {
    all.add({pods.set("other", "p", "", "")}, {});
    all.trim();
  }
  CHECK(all.kept() == kept_for_newcomers + 1);
  REQUIRE(all.has(1));
  CHECK(read_all(all, 1) == 1);
  CHECK(all.serves(pods.at - kept_for_newcomers));
  CHECK_FALSE(all.serves(pods.at - kept_for_newcomers - 1));
}

TEST_CASE("api feed: large objects are kept neither for newcomers nor for a reader that lags") {
  pod_history pods;
  feed all{revision{}, {}};
  all.add({pods.set("ns", "small", "", "")}, {});
  all.join(1, watch(), pods.at);
  for (int i = 1; i <= 10; ++i) {
    all.add({pods.set("ns", "p" + std::to_string(i), "", "", 3U << 20U)}, {});
    all.trim();
    CHECK(all.has(1) == (i <= 5));
  }
  CHECK(all.position(1) == revision{1});
  all.leave(1);
  CHECK(all.kept() == 0);
}

TEST_CASE("api feed: a long history is kept until it is read") {
  pod_history pods;
  for (std::size_t i = 0; i < 3 * most_kept; ++i)
    pods.set("ns", "p", "", "");
  feed all{revision{}, {}};
  all.join(1, watch(), {});
  all.add(pods.all, {});
  all.trim();
  REQUIRE(all.has(1));
  CHECK(read_all(all, 1) == 3 * most_kept);
  CHECK(all.kept() == kept_for_newcomers);
}
