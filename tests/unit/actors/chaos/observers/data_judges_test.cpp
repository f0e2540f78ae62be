// The judges of the data on histories that are right, and wrong in one way each.
#include "actors/chaos/observers/data/ledger.hpp"
#include "actors/chaos/observers/data/pauses.hpp"
#include "actors/chaos/observers/data/registers.hpp"
#include "actors/chaos/observers/data/streams.hpp"

#include <doctest/doctest.h>

namespace troupe::chaos::data {
namespace {

listing list_of(std::uint64_t version, const std::vector<item>& items) {
  listing out{.version = version};
  for (const auto& one : items)
    out.items.emplace(one.name, one);
  return out;
}

/// With empty `words`: that nothing is wrong.
void check_says(const judgement& found, const std::string& words) {
  INFO((found ? found->sentence : "nothing is wrong"));
  CHECK(found.has_value() == !words.empty());
  if (found)
    CHECK(found->sentence.find(words) != std::string::npos);
}

TEST_CASE("chaos data: which answers say that nothing was done") {
  for (const int code : {400, 403, 404, 409, 422, 429, 503, 507})
    CHECK(fate_of(answer{code, ""}) == fate::not_done);
  for (const int code : {302, 408, 500, 502, 504})
    CHECK(fate_of(answer{code, ""}) == fate::unknown);
  CHECK(fate_of(answer{201, ""}) == fate::done);
  CHECK(fate_of(failure{.reason = reason::unavailable}) == fate::not_done);
  CHECK(fate_of(failure{.reason = reason::timeout}) == fate::unknown);
  CHECK(text_of(answer{403, R"({"message":"no"})"}) == "403 no");
  CHECK(text_of(failure{.message = std::string(199, 'x') + "\xc3\xa4"}).size() == 199);
}

TEST_CASE("chaos data: what is no ConfigMap, list or event is not taken for one") {
  const std::string good = R"({"metadata":{"name":"a","resourceVersion":"7"},"data":{"v":"3"}})";
  CHECK(read_item(good) == item{"a", 7, 3});
  CHECK(read_news(R"({"type":"DELETED","object":)" + good + "}")->what == news::kind::deleted);
  CHECK(read_news(R"({"type":"ERROR","object":{"code":410}})")->what == news::kind::expired);
  const std::string head = R"({"metadata":{"resourceVersion":"9"},"items":[)";
  CHECK(read_listing(head + good + "]}")->items.size() == 1);
  CHECK_FALSE(read_listing(head + good + "," + good + "]}"));
  for (const auto* bad :
       {"", "[1]", "7", R"({"metadata":3,"items":4,"type":5})", R"({"type":"ADDED"})",
        R"({"metadata":{"name":"a","resourceVersion":"7x"}})"})
    CHECK_FALSE((read_item(bad) || read_listing(bad) || read_news(bad)));
}

TEST_CASE("chaos data: a list against the ledger") {
  const item before{"kept-3", 13, 3}, after{"kept-3", 20, 9};
  struct row {
    const char* story;
    bool deletes;
    std::optional<fate> how; // none: under way
    std::vector<item> listed;
    const char* says;
  };
  const std::vector<row> rows = {
    {"an update stands", false, fate::done, {after}, ""},
    {"an update is lost", false, fate::done, {before}, "had the value 9 at version 20"},
    {"an update has another version", false, fate::done, {{"kept-3", 21, 9}}, "at version 21"},
    {"the object is lost", false, fate::done, {}, "lacks it"},
    {"a delete stands", true, fate::done, {}, ""},
    {"a delete is lost", true, fate::done, {before}, "was not there"},
    {"a refused update", false, fate::not_done, {before}, ""},
    {"a refused update was done", false, fate::not_done, {after}, "has the value 9"},
    {"a refused delete was done", true, fate::not_done, {}, "lacks it"},
    {"an unknown update was done", false, fate::unknown, {after}, ""},
    {"an unknown update was not", false, fate::unknown, {before}, ""},
    {"an unknown update is no delete", false, fate::unknown, {}, "lacks it"},
    {"a delete under way", true, std::nullopt, {}, ""},
    {"one that nobody made", false, fate::done, {after, {"kept-99", 5, 5}}, "kept-99"},
    {"a register", false, fate::done, {after, {"register-1", 5, 5}}, ""},
  };
  for (const auto& r : rows) {
    INFO(r.story);
    // Three creates; the first two stay, and are in every list. Then the wanted write to the third.
    random_source random{1};
    ledger book;
    auto draw = [&](std::uint64_t value, bool creates, std::uint64_t puts) {
      for (;;) {
        auto trial = book;
        if (auto c = trial.begin(value, random);
            c && (c->from.version == 0) == creates && c->value == puts) {
          book = trial;
          return c->from.name;
        }
      }
    };
    for (const std::uint64_t n : {1, 2, 3})
      book.end(draw(n, true, n), fate::done, 10 + n, 1s);
    REQUIRE(draw(9, false, r.deletes ? 0 : 9) == "kept-3");
    if (r.how)
      book.end("kept-3", *r.how, 20, 2s);
    auto with_others = [](std::vector<item> items) {
      items.insert(items.end(), {{"kept-1", 11, 1}, {"kept-2", 12, 2}});
      return list_of(30, items);
    };
    check_says(book.look(with_others({before}), 1500ms, 2500ms), ""); // it began before the answer
    check_says(book.look(with_others(r.listed), 3s, 4s), r.says);
    if (r.how == fate::unknown && r.listed == std::vector{after}) // once seen, it must stay
      check_says(book.look(with_others({before}), 5s, 6s), "had the value 9");
  }
}

TEST_CASE("chaos data: a refused value is found, whether it is seen before or after the refusal") {
  ledger book;
  check_says(book.refused("a", 5), "");
  check_says(book.seen({"a", 10, 6}), "");
  check_says(book.seen({"a", 11, 5}), "refused as not done");
  check_says(book.refused("a", 6), "refused as not done");
}

TEST_CASE("chaos data: the ledger stays small when no write is ever answered") {
  random_source random{1};
  ledger book;
  for (std::uint64_t value = 1; value < 6000; ++value)
    if (const auto c = book.begin(value, random))
      book.end(c->from.name, fate::unknown, 0, 1s);
  CHECK(book.size() == ledger::largest_size);
  check_says(book.look(list_of(1, {}), 2s + ledger::longest_doubt, 1h), "");
  CHECK(book.size() == 0);
}

TEST_CASE("chaos data: a watch against what is known") {
  using enum news::kind;
  struct row {
    const char* story;
    std::vector<news> told;
    const char* says;
  };
  const item a11{"a", 11, 2}, b13{"b", 13, 3}; // acknowledged
  const std::vector<row> rows = {
    {"all", {{modified, a11}, {bookmark, {"", 12}}, {added, b13}, {bookmark, {"", 13}}}, ""},
    {"it is behind", {{modified, a11}}, ""},
    {"an event is lost", {{added, b13}}, "never told version 11"},
    {"behind a bookmark", {{modified, a11}, {bookmark, {"", 13}}}, "never told version 13"},
    {"twice", {{modified, a11}, {modified, a11}}, "already"},
    {"a bookmark goes back", {{modified, a11}, {bookmark, {"", 10}}}, "a bookmark of version 10"},
    {"another value", {{modified, {"a", 11, 7}}}, "two changes"},
    {"added again", {{added, a11}}, "had it already"},
    {"never added", {{modified, a11}, {modified, b13}}, "never its creation"},
  };
  for (const auto& r : rows) {
    for (const bool acknowledged_first : {true, false}) {
      INFO(r.story, " ", acknowledged_first);
      streams judge{{"The watch"}};
      auto found = judge.listed(0, list_of(10, {{"a", 8, 1}}));
      auto acknowledge = [&] {
        for (const auto& one : {a11, b13})
          found = found ? found : judge.acknowledged(one);
      };
      if (acknowledged_first)
        acknowledge();
      for (const auto& event : r.told)
        found = found ? found : judge.told(0, event);
      acknowledge();
      check_says(found, r.says);
    }
  }
}

TEST_CASE("chaos data: watches against each other and against lists") {
  using enum news::kind;
  const item a{"a", 8, 1};
  streams judge{{"One", "Two"}};
  for (const std::size_t watch : {0, 1})
    check_says(judge.listed(watch, list_of(10, {a})), "");
  SUBCASE("only one is told a deletion") {
    check_says(judge.told(1, {bookmark, {"", 20}}), "");
    check_says(judge.told(0, {deleted, {"a", 12, 1}}), "Two came to version 20");
  }
  SUBCASE("none is") {
    check_says(judge.stored(list_of(15, {})), "");
    check_says(judge.told(1, {bookmark, {"", 20}}), "");
    check_says(judge.stored(list_of(21, {})), "still shows");
  }
  SUBCASE("a list stands for the events before it, but must not go back") {
    check_says(judge.acknowledged({"a", 15, 2}), "");
    check_says(judge.listed(0, list_of(20, {{"a", 15, 2}})), "");
    check_says(judge.told(0, {modified, {"a", 21, 3}}), "");
    check_says(judge.listed(0, list_of(20, {{"a", 15, 2}})), "its next list");
  }
  SUBCASE("at the end") {
    check_says(judge.difference(0, list_of(30, {a})), "");
    check_says(judge.difference(0, list_of(30, {})), "a list shows it not at all");
    check_says(judge.difference(0, list_of(30, {a, {"b", 20, 2}})), "ConfigMap b not at all");
  }
  SUBCASE("what all have passed is forgotten") {
    for (std::uint64_t version = 11; version < 3 * streams::usual_memory; ++version)
      for (const std::size_t watch : {0, 1})
        REQUIRE_FALSE(judge.told(watch, {modified, {"a", version, version}}));
    CHECK(judge.size() <= streams::usual_memory + 1);
  }
}

TEST_CASE("chaos data: a key is judged when its last operation has ended") {
  using kind = check::operation::kind;
  auto at = [](duration time) { return static_cast<std::uint64_t>(time.count()); };
  auto play = [&](registers& all, std::uint64_t last_read) {
    const auto name = all.begin(0, 0s).name; // a slow read
    for (const std::uint64_t value : {1, 2, 3}) {
      const duration time = value * 4s;
      CHECK(all.begin(0, time).name == name);
      CHECK_FALSE(all.end(name,
                          check::operation{.what = value == 3 ? kind::read : kind::write,
                                           .argument = value,
                                           .result = last_read,
                                           .start = at(time),
                                           .end = at(time + 1s),
                                           .client = "m"},
                          {}));
    }
    CHECK(all.begin(0, 14s).name != name);
    return all.end(name, {}, {}).value();
  };
  registers good{1}, bad{1}, hard{1, 1};
  check_says(play(good, 2).wrong, "");
  CHECK(good.counted().operations == 3);
  const auto stale = play(bad, 1);
  check_says(stale.wrong, "register-1: a write of 1 was done (at m, 4s to 5s); a write of 2 was "
                          "done (at m, 8s to 9s); a read found 1 (at m, 12s to 13s).");
  CHECK(stale.at == 13s);
  check_says(play(hard, 1).wrong, "");
  CHECK(hard.counted().undecided == 1);
  CHECK(hard.counted().operations == 0);
}

TEST_CASE("chaos data: a fault costs the pause that it begins") {
  const instant zero{};
  pauses judge{zero};
  judge.struck(zero + 1s);
  for (const auto time : {990ms, 1010ms, 1310ms, 1320ms, 1600ms, 1700ms, 5000ms, 5600ms})
    judge.acknowledged(zero + time);
  judge.struck(zero + 5s);     // told late
  judge.struck(zero + 5500ms); // no write since its onset
  CHECK(judge.costs() == std::vector<duration>{300ms, 600ms});
  CHECK(judge.longest().from == zero + 1700ms);
  CHECK(judge.longest().lasts == 3300ms);
  CHECK(judge.open(zero + 7s).lasts == 1400ms);
}

} // namespace
} // namespace troupe::chaos::data
