// Blocks: what is written is read again, and nothing else is taken for one.
#include "actors/trace/builder.hpp"
#include "config/base/random.hpp"

#include <doctest/doctest.h>

using namespace troupe;
using namespace troupe::traces;

namespace {

constexpr std::int64_t start_us = 1'700'000'000'000'000;

struct written {
  std::string text[5]; // sender, receiver, type, object, asker
  row numbers;
  std::vector<cause_id> further;
};

/// Messages as they come: mostly near each other, now and then anything.
std::vector<written> invent(random_source& chance, std::size_t count) {
  std::vector<written> out;
  auto tag = (1 + chance.below(1U << 23)) << 40;
  auto time = start_us;
  for (std::uint64_t i = 0; i < count; ++i) {
    written w;
    for (auto& t : w.text)
      if (chance.below(4) != 0)
        t = "actor/" + std::to_string(chance.below(50));
    auto& r = w.numbers;
    r.id = cause_id{tag | (i + chance.below(8))};
    if (chance.below(5) != 0)
      r.cause =
        chance.below(3) == 0 ? cause_id{chance()} : r.id - std::min(raw(r.id), chance.below(100));
    time += static_cast<std::int64_t>(chance.below(2000)) - 20;
    r.enqueued = time;
    r.started = time + static_cast<std::int64_t>(chance.below(1U << chance.below(30)));
    r.ended = r.started + static_cast<std::int64_t>(chance.below(100));
    r.outcome = static_cast<std::uint8_t>(chance.below(4));
    for (auto n = chance.below(20) == 0 ? chance.below(5) : 0; n > 0; --n)
      w.further.push_back(cause_id{chance()});
    out.push_back(std::move(w));
  }
  return out;
}

void add(builder& to, const written& w) {
  auto r = w.numbers;
  r.sender = to.text(w.text[0]);
  r.receiver = to.text(w.text[1]);
  r.type = to.text(w.text[2]);
  r.object = to.text(w.text[3]);
  r.asker = to.text(w.text[4]);
  to.add(r, w.further);
}

void same(const block& b, const std::vector<written>& all, std::size_t from) {
  REQUIRE(b.rows.size() == all.size() - from);
  std::size_t further = 0;
  for (std::size_t i = 0; i < b.rows.size(); ++i) {
    auto r = b.rows[i];
    const auto& w = all[from + i];
    std::uint32_t texts[] = {r.sender, r.receiver, r.type, r.object, r.asker};
    for (std::size_t t = 0; t < 5; ++t)
      CHECK(b.texts[texts[t]] == w.text[t]);
    r.sender = r.receiver = r.type = r.object = r.asker = 0;
    CHECK(r == w.numbers);
    for (auto c : w.further) {
      REQUIRE(further < b.further.size());
      CHECK(b.further[further++] == further_cause{.of = static_cast<std::uint32_t>(i), .cause = c});
    }
  }
  CHECK(further == b.further.size());
}

} // namespace

TEST_CASE("block: what was written is read again, from any message on") {
  random_source chance{42};
  builder b{"master-1"};
  for (int round = 0; round < 40; ++round) {
    auto all = invent(chance, 1 + chance.below(300));
    for (const auto& w : all)
      add(b, w);
    auto from = chance.below(all.size());
    for (auto first : {std::uint64_t{0}, from}) {
      auto bytes = b.encode(first, 7);
      auto frame = read_head(bytes);
      REQUIRE(frame);
      CHECK(frame->size == bytes.size());
      CHECK(frame->head.process == "master-1");
      CHECK(frame->head.lost == 7);
      auto back = read_block(bytes);
      REQUIRE(back);
      same(*back, all, first);
    }
    b.clear();
  }
}

TEST_CASE("block: the head tells times, ids, durations and outcomes") {
  builder b{"m"};
  b.add({.id = cause_id{7}, .enqueued = 2000, .started = 2100, .ended = 2150, .outcome = 2});
  b.add({.id = cause_id{5}, .enqueued = 1000, .started = 1000, .ended = 1300, .outcome = 0});
  auto bytes = b.encode();
  auto head = read_head(bytes)->head;
  CHECK(head.first == instant{1ms});
  CHECK(head.last == instant{2ms});
  CHECK(head.longest == 300us);
  CHECK(head.lowest == cause_id{5});
  CHECK(head.highest == cause_id{7});
  CHECK(head.outcomes == 0b101);
}

TEST_CASE("block: a byte that differs anywhere is noticed") {
  random_source chance{3};
  builder b{"m"};
  for (const auto& w : invent(chance, 50))
    add(b, w);
  auto good = b.encode();
  for (std::size_t i = 0; i < good.size(); ++i) {
    auto bad = good;
    bad[i] = static_cast<char>(bad[i] ^ (1 << chance.below(8)));
    CHECK_FALSE(read_block(bad));
  }
}

TEST_CASE("block: of a torn file the whole blocks stay") {
  random_source chance{4};
  builder b{"m"};
  std::string file;
  std::vector<std::size_t> ends{0};
  for (int i = 0; i < 4; ++i) {
    for (const auto& w : invent(chance, 10))
      add(b, w);
    file += b.encode();
    ends.push_back(file.size());
    b.clear();
  }
  for (std::size_t size = 0; size <= file.size(); ++size) {
    auto whole = *(std::upper_bound(ends.begin(), ends.end(), size) - 1);
    CHECK(whole_blocks(std::string_view{file}.substr(0, size)) == whole);
  }
}

TEST_CASE("words: none is missed, and few are found that are not there") {
  random_source chance{5};
  std::vector<word> in;
  for (int i = 0; i < 3000; ++i)
    in.push_back(chance());
  auto filter = filter_of(in);
  for (auto w : in)
    CHECK(may_hold(filter, w));
  int wrong = 0;
  for (int i = 0; i < 10'000; ++i)
    wrong += may_hold(filter, chance()) ? 1 : 0;
  CHECK(wrong < 300);
}

TEST_CASE("block: one message whose cause is as far away as can be") {
  const written w{.numbers = {.id = cause_id{1}, .cause = cause_id{1ULL << 63}}};
  builder to{"m"};
  add(to, w);
  auto read = read_block(to.encode());
  REQUIRE(read);
  CHECK(read->rows.at(0).cause == w.numbers.cause);
}
