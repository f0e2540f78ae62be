// The ring: what it keeps, what it forgets, and that writers and readers do not disturb each other.
#include "actors/kernel/trace/asker.hpp"
#include "actors/kernel/trace/trace_ring.hpp"

#include <doctest/doctest.h>

#include <thread>

using namespace troupe;
using namespace troupe::kernel::trace;

namespace {

record numbered(std::uint64_t n) {
  record r{.id = cause_id{n}, .cause = cause_id{n + 1}};
  r.enqueued = r.started = r.ended = static_cast<std::int64_t>(n);
  r.name_object("Pod/default/" + std::to_string(n));
  return r;
}

} // namespace

TEST_CASE("ring: it keeps the newest, in order, and tells what was lost") {
  recorder of{"m0", 1, 128 * 16};
  auto& ring = of.inside();
  for (std::uint64_t n = 0; n < 20; ++n)
    ring.write(numbered(n));
  auto all = of.snapshot();
  REQUIRE(all.size() == 16);
  CHECK(all.front().id == cause_id{4});
  CHECK(all.back().id == cause_id{19});
  CHECK(all.back().object == "Pod/default/19");
  auto late = of.follow(2);
  CHECK(late.lost == 2);
  CHECK(late.events.size() == 16);
  CHECK(late.next == 20);
  CHECK(of.follow(late.next).events.empty());
}

TEST_CASE("ring: filters by object and id, and a limit keeps the newest") {
  recorder of{"m0", 1, 128 * 64};
  for (std::uint64_t n = 1; n <= 10; ++n)
    of.inside().write(numbered(n));
  CHECK(of.snapshot({.object = "Pod/default/7"}).size() == 1);
  CHECK(of.snapshot({.id = cause_id{3}}).size() == 1);
  CHECK(of.snapshot({.object = "Pod/default/70"}).empty());
  auto two = of.snapshot({}, 2);
  REQUIRE(two.size() == 2);
  CHECK(two[0].id == cause_id{9});
}

TEST_CASE("ring: more causes than one are gathered, however many") {
  std::vector all{cause_id{2}};
  for (std::uint64_t n = 50; n < 100; ++n) {
    recorder of{"m0", 1, 128 * 8};
    all.push_back(cause_id{n << 56 | n});
    of.inside().write_causes(cause_id{1}, std::span{all}.subspan(1));
    of.inside().write(numbered(1));
    auto found = of.snapshot();
    REQUIRE(found.size() == 1);
    CHECK(found[0].causes == all);
  }
}

TEST_CASE("ring: who reads page by page gets every cause of a message that pages meet at") {
  recorder of{"m0", 1, 128 * 256};
  for (std::uint64_t n = 10; n < 30; ++n) {
    for (std::uint64_t further = 0; further < 3; ++further)
      of.inside().write_causes(cause_id{n}, std::array{cause_id{100 + further}});
    of.inside().write(numbered(n));
  }
  std::uint64_t position = 0;
  for (std::uint64_t n = 10; n < 30; ++n) {
    auto page = of.follow(position, {}, 1);
    REQUIRE(page.events.size() == 1);
    CHECK(raw(page.events[0].id) == n);
    CHECK(page.events[0].causes.size() == 4);
    position = page.next;
  }
}

TEST_CASE(
  "ring: a message that is being written is read later, whole, and what came after it too") {
  recorder of{"m0", 1, 128 * 256};
  of.inside().write(numbered(1));
  of.inside().write_causes(cause_id{2}, std::array{cause_id{50}});
  of.inside().write(numbered(3));
  auto early = of.follow(0);
  REQUIRE(early.events.size() == 1);
  of.inside().write(numbered(2));
  auto rest = of.follow(early.next);
  REQUIRE(rest.events.size() == 2);
  CHECK(rest.events[0].id == cause_id{3});
  CHECK(rest.events[1].causes.size() == 2);
}

TEST_CASE("ring: who asked is part of the message, however long it is") {
  recorder of{"m0", 1, 128 * 256};
  asker who{.user = "jane",
            .verb = "PATCH",
            .path = "/apis/apps/v1/namespaces/default/deployments/" + std::string(90, 'w'),
            .agent = "kubectl/v1.30.0 (linux/amd64)",
            .address = "10.1.2.3",
            .parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"};
  of.inside().write_text(cause_id{7}, who.text());
  of.inside().write(numbered(7));
  CHECK(of.snapshot().size() == 1);
  auto all = askers_between(of, 0, of.recorded());
  REQUIRE(all.size() == 1);
  CHECK(all[0].first == cause_id{7});
  CHECK(all[0].second == who);
}

TEST_CASE("ring: names longer than a record's place are cut") {
  recorder of{"m0", 1, 128 * 64};
  record r{.id = cause_id{1}};
  r.name_object(std::string(300, 'x'));
  of.inside().write(r);
  CHECK(of.snapshot()[0].object == std::string(object_bytes, 'x'));
  CHECK(of.snapshot({.object = std::string(300, 'x')}).size() == 1);
}

TEST_CASE("ring: the ids carry the process's tag") {
  recorder a{"a", 0xabcdef, 128};
  auto id = raw(a.inside().next_id());
  CHECK((id >> 40) == 0xabcdef);
  CHECK(raw(a.inside().next_id()) == id + 1);
}

TEST_CASE("ring: paths of the gone are reused only when no record names them any more") {
  recorder of{"m0", 1, 128 * 4};
  auto& ring = of.inside();
  auto first = ring.enter("pods/a");
  CHECK(ring.enter("pods/a") == first); // the same path is the same number
  ring.leave(first);
  ring.leave(first);
  CHECK(ring.enter("pods/b") != first);
  for (std::uint64_t n = 0; n < 4; ++n)
    ring.write(numbered(n));
  CHECK(ring.enter("pods/c") == first);
  CHECK(ring.path(first) == "pods/c");
  std::size_t most = 0;
  for (int i = 0; i < 10'000; ++i) {
    auto id = ring.enter("pods/" + std::to_string(i));
    most = std::max<std::size_t>(most, id);
    ring.write(numbered(1));
    ring.leave(id);
  }
  CHECK(most < 32);
}

TEST_CASE("ring: readers see whole records while writers wrap around") {
  recorder of{"m0", 1, 128 * 256};
  std::atomic<bool> stop{false};
  auto write = [&](std::uint64_t from) {
    for (auto n = from; !stop; n += 2)
      of.inside().write(numbered(n));
  };
  std::thread even{write, 0};
  std::thread odd{write, 1};
  std::size_t seen = 0;
  while (seen < 50'000)
    for (const auto& e : of.snapshot()) {
      ++seen;
      auto n = raw(e.id);
      if (e.causes != std::vector{cause_id{n + 1}} || e.object != "Pod/default/" + std::to_string(n)
          || e.ended.time_since_epoch().count() != static_cast<std::int64_t>(n))
        FAIL("a torn record: ", n);
    }
  stop = true;
  even.join();
  odd.join();
}

TEST_CASE("trace: the fast clock agrees with the system's") {
  for (int i = 0; i < 200'000; ++i) {
    auto before = std::chrono::system_clock::now().time_since_epoch().count();
    auto fast = fast_now();
    auto after = std::chrono::system_clock::now().time_since_epoch().count();
    if (fast < before - 1'000'000 || fast > after + 1'000'000)
      FAIL("off by more than a millisecond at ", i);
  }
}
