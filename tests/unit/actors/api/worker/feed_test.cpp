// What watches share: each reader gets every change once, wherever it began and however slow it is.
#include "actors/api/worker/feed.hpp"

#include <doctest/doctest.h>

using namespace troupe;
using namespace troupe::api_worker;

namespace {

feed::change_ptr change(std::uint64_t at, const std::string& key, bool last = true) {
  return std::make_shared<const pipeline::seen_change>(
    pipeline::seen_change{.at = revision{at}, .key = key, .now = {}, .before = {}, .last = last});
}

struct got {
  std::string keys;
  bool whole = false;
  bool operator==(const got&) const = default;
};

got read(const feed& from, feed::reader& r, std::size_t most = 1U << 20) {
  got out;
  out.whole = from.read(r, [&](const pipeline::seen_change& c) {
    out.keys += c.key;
    return out.keys.size() < most;
  });
  return out;
}

} // namespace

TEST_CASE("api feed: who joins gets what came after its own start") {
  feed all{revision{10}};
  all.add(change(11, "a"));
  all.add(change(12, "b"));
  CHECK_FALSE(all.serves({.after = revision{9}}));
  auto first = all.begin({.after = revision{10}});
  auto second = all.begin({.after = revision{11}});
  auto future = all.begin({.after = revision{13}}); // the store was read before the feed was told
  CHECK(read(all, first, 1) == got{"a", false});
  CHECK(read(all, first) == got{"b", true});
  CHECK(read(all, second) == got{"b", true});
  CHECK(read(all, future) == got{"", true});
  all.add(change(13, "c"));
  all.add(change(14, "d"));
  CHECK(read(all, first) == got{"cd", true});
  CHECK(read(all, future) == got{"d", true});
  CHECK(future.at.after == revision{14});
}

TEST_CASE("api feed: within a transaction nobody is up to date, and who moves misses nothing") {
  feed all{revision{10}};
  all.add(change(11, "a", false));
  all.add(change(12, "b", false)); // what closes the range is of another kind
  auto r = all.begin({.after = revision{10}});
  CHECK(read(all, r) == got{"ab", false});
  CHECK(r.at.after == revision{10});
  CHECK(r.at.since == 2);

  feed other{r.at.after}; // begins where the range began
  auto moved = other.begin(r.at);
  for (auto c : {change(11, "a", false), change(12, "b", false), change(13, "c")})
    other.add(c);
  CHECK(read(other, moved) == got{"c", true});

  all.complete(revision{15});
  CHECK(read(all, r) == got{"", true});
  CHECK(r.at.after == revision{15});
}

TEST_CASE("api feed: one revision may have several changes, and each is read once") {
  feed all{revision{10}};
  all.add(change(11, "a", false));
  auto r = all.begin({.after = revision{10}});
  CHECK(read(all, r).keys == "a");
  all.add(change(11, "b"));
  CHECK(read(all, r) == got{"b", true});
}

TEST_CASE("api feed: what all have is forgotten but for a few, and a slow reader is told") {
  feed all{revision{0}};
  auto slow = all.begin({});
  auto quick = all.begin({});
  for (std::uint64_t i = 1; i <= most_kept; ++i)
    all.add(change(i, "x"));
  read(all, quick);
  all.trim(slow.next);
  CHECK(all.has(slow)); // there is room for it
  all.add(change(most_kept + 1, "y"));
  all.trim(slow.next);
  CHECK_FALSE(all.has(slow));
  CHECK_FALSE(all.serves(slow.at));
  CHECK(all.has(quick));
  CHECK(read(all, quick) == got{"y", true});
  all.trim(quick.next);
  auto newcomer = revision{most_kept + 1 - kept_for_newcomers};
  CHECK(all.serves({.after = newcomer}));
  CHECK_FALSE(all.serves({.after = revision{raw(newcomer) - 1}}));
}

TEST_CASE("feed: of large objects few are kept for newcomers, and all for who has not read them") {
  auto large = std::make_shared<api::object>();
  large->body = share(std::string(bytes_for_newcomers / 4, 'x'));
  feed all{revision{}};
  auto slow = all.begin({});
  for (std::uint64_t i = 1; i <= 10; ++i)
    all.add(std::make_shared<const pipeline::seen_change>(
      pipeline::seen_change{.at = revision{i}, .key = "x", .now = large, .before = large}));
  all.trim(slow.next);
  CHECK(read(all, slow).keys.size() == 10);
  all.trim(slow.next);
  CHECK(all.serves({.after = revision{8}}));
  CHECK_FALSE(all.serves({.after = revision{7}}));
}

TEST_CASE("feed: large objects are not kept for a reader that lags") {
  auto large = std::make_shared<api::object>();
  large->body = share(std::string(3U << 20U, 'x'));
  feed all{revision{0}};
  auto lags = all.begin({});
  for (std::uint64_t at = 1; at <= 10; ++at) {
    all.add(std::make_shared<const pipeline::seen_change>(
      pipeline::seen_change{.at = revision{at}, .key = "a", .now = large, .before = {}}));
    all.trim(lags.next);
    CHECK(all.has(lags) == (at <= 5));
  }
}
