// What is derived from a view is what a scan of that view gives, at the cost of the difference.
#include "config/base/random.hpp"
#include "store/base/derived.hpp"
#include "store/base/filing.hpp"
#include "tests/support/indexed_store.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <thread>

namespace troupe::store {
namespace {

using texts = std::vector<std::string>;

/// Under each letter of its value.
filing by_letter(std::string prefix) {
  return {std::move(prefix), "letter", [](std::string_view value) {
            texts out;
            for (char c : value)
              out.emplace_back(1, c);
            return out;
          }};
}

texts keys_with(const view& in, const filing& by, const texts& terms, const range& r, bool test) {
  texts out;
  scan_filed(in, by, terms, r, [&](const record_ptr& one) {
    auto has = [&](const std::string& t) { return one->value.find(t) != std::string_view::npos; };
    if (!test || std::ranges::any_of(terms, has))
      out.emplace_back(one->key);
    return true;
  });
  return out;
}

struct byte_count {
  std::size_t sum = 0;
  void take(const record_ptr& before, const record_ptr& now) {
    if (now && now->value == "throw")
      throw std::runtime_error("unreadable");
    sum += (now ? now->value.size() : 0) - (before ? before->value.size() : 0);
  }
};
std::size_t bytes_in(const view& of, const std::string& name = {}) {
  return derive(of, "/p/", name, [] { return byte_count{}; })->sum;
}

void fill(support::indexed_store& s, int n) {
  for (int i = 0; i < n; ++i)
    s.put("/p/" + std::to_string(i), "a");
}

TEST_CASE("derived: an index is exact for any view, asked in any order") {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    CAPTURE(seed);
    random_source random{seed};
    support::indexed_store s;
    auto letter = [&] { return std::string(1, static_cast<char>('a' + random.below(6))); };
    auto key = [&] { return "/" + letter() + "/" + letter() + std::to_string(random.below(200)); };
    std::vector<view_ptr> views;
    for (int round = 0; round < 150; ++round) {
      auto shrinks = round / 50 == 1;
      for (auto n = random.below(random.chance(1, 4) ? 1500 : 10); n > 0; --n)
        random.chance(shrinks ? 9 : 1, 10) ? s.erase(key()) : s.put(key(), letter() + letter());
      views.push_back(s.view());
      auto in = random.chance(1, 2) ? views.back() : views[random.below(views.size())];
      auto by = by_letter(random.chance(1, 3) ? "/" : "/" + letter() + "/");
      const texts terms{letter(), letter()};
      const range r{.prefix = by.prefix + (random.chance(1, 2) ? letter() : ""),
                    .from = random.chance(1, 2) ? key() : "",
                    .limit = 0};
      REQUIRE(keys_with(*in, by, terms, r, in->count(by.prefix) < fewest_for_deriving)
              == keys_with(*support::scanned(in), by, terms, r, true));
      if (random.chance(1, 10))
        tidy_derived(*views.back(), round * 10s);
    }
  }
}

TEST_CASE("derived: a change costs the same among few records and many") {
  for (int n : {100, 30'000}) {
    support::indexed_store s;
    fill(s, n);
    bytes_in(*s.view());
    auto cost = support::effort_of([&] {
      for (int i = 0; i < 100; ++i) {
        s.put("/p/" + std::to_string(i * (n / 100)), "bb");
        s.put("/q/" + std::to_string(i), "other");
        REQUIRE(bytes_in(*s.view()) == static_cast<std::size_t>(n + i + 1));
      }
    });
    CHECK(cost <= 100 * 5);
  }
}

TEST_CASE("derived: it keeps no record of another prefix, and after tidying no old one") {
  support::indexed_store s;
  fill(s, 1000);
  s.put("/q/other", "x");
  const std::weak_ptr own{s.view()->get("/p/500")};
  const std::weak_ptr other{s.view()->get("/q/other")};
  bytes_in(*s.view());
  s.erase("/p/500");
  s.erase("/q/other");
  auto now = s.view();
  CHECK(other.expired());
  CHECK_FALSE(own.expired());
  CHECK_FALSE(tidy_derived(*now, 0s));
  CHECK(own.expired());
  CHECK(support::effort_of([&] { bytes_in(*now); }) == 0);
  tidy_derived(*now, 1s);
  tidy_derived(*now, 1s + derived_unused_for);
  CHECK(support::effort_of([&] { bytes_in(*now); }) >= 999); // it was forgotten
}

TEST_CASE("derived: of too many functions of a prefix the least recently used is forgotten") {
  support::indexed_store s;
  fill(s, 100);
  auto now = s.view();
  bytes_in(*now, "once");
  for (std::size_t i = 0; i < most_derived; ++i) {
    bytes_in(*now, "often");
    bytes_in(*now, std::to_string(i));
  }
  CHECK(support::effort_of([&] { bytes_in(*now, "often"); }) == 0);
  CHECK(support::effort_of([&] { bytes_in(*now, "once"); }) >= 100);
}

TEST_CASE("derived: a record that cannot be read fails its views alone") {
  support::indexed_store s;
  fill(s, 100);
  CHECK(bytes_in(*s.view()) == 100);
  s.put("/p/1", "bb");
  s.put("/p/2", "throw");
  CHECK_THROWS(bytes_in(*s.view()));
  s.erase("/p/2");
  CHECK(bytes_in(*s.view()) == 100);
}

TEST_CASE("derived: threads ask about their own views while the store goes on") {
  support::indexed_store s;
  fill(s, 100);
  std::atomic<int> wrong{0};
  std::vector<std::jthread> readers;
  for (std::size_t i = 1; i <= 40; ++i) {
    s.put("/p/new" + std::to_string(i), "a");
    readers.emplace_back([view = s.view(), i, &wrong] {
      for (int round = 0; round < 20; ++round) {
        wrong += bytes_in(*view) == 100 + i ? 0 : 1;
        tidy_derived(*view, round * 10s);
      }
    });
  }
  readers.clear();
  CHECK(wrong == 0);
}

} // namespace
} // namespace troupe::store
