#include "actors/chaos/model/journal.hpp"
#include "actors/chaos/model/picture.hpp"
#include "actors/chaos/model/span.hpp"
#include "config/base/random.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

namespace troupe::chaos {
namespace {

using nlohmann::json;

json order_of(const kind_facts& row) {
  json out{{"do", row.name}, {"process", "master-1"}};
  if (row.strikes == target::actor)
    out["actor"] = "leader/scheduler";
  if (row.strikes == target::pod)
    out.update({{"namespace", "shop"}, {"pod", "web-1"}});
  return out;
}

picture masters(std::size_t count) {
  picture out{.leader = "m0"};
  for (std::size_t i = 0; i < count; ++i)
    out.processes.push_back({.name = "m" + std::to_string(i), .master = true, .life = i + 1});
  out.processes.push_back({.name = "n0", .life = 9});
  return out;
}

} // namespace

TEST_CASE("spans: what people write") {
  for (auto [text, span] : {std::pair<const char*, duration>{"0", 0s},
                            {"250ms", 250ms},
                            {"1.5s", 1500ms},
                            {"1m30s", 90s},
                            {"-2h", -2h},
                            {"+400d", 9600h}})
    CHECK(read_span(text).value_or(1ns) == span);
  for (const auto* text : {"", "5", "s", "-", "1 s", "1s-2s", "1e3s", "nans", "infs", "99999999d"})
    CHECK_MESSAGE(!read_span(text), text);
}

TEST_CASE("spans: what is printed is read again") {
  random_source draw{1};
  for (int i = 0; i < 2000; ++i) {
    const duration size = 1ms * draw.below(std::uint64_t{1} << draw.between(1, 32));
    const auto span = i % 2 == 0 ? size : -size;
    REQUIRE_MESSAGE(read_span(span_text(span)).value_or(1ns) == span, span_text(span));
  }
}

TEST_CASE("faults: each kind has usual values, survives JSON, and cannot outlast the limit") {
  for (const auto& row : fault_kinds()) {
    CAPTURE(row.name);
    CHECK(facts_of(row.kind).name == row.name);
    auto order = order_of(row);
    const auto f = read_fault(order);
    REQUIRE(f);
    CHECK(f->kind == row.kind);
    CHECK(read_fault(json_of(*f)).value() == *f);
    CHECK(describe(*f).find(row.strikes == target::pod ? "web-1" : "master-1")
          != std::string::npos);
    for (const auto& wrong :
         {json{{"for", "5m1s"}}, json{{"for", "-1s"}}, json{{"for", 5}}, json{{"percent", 101}},
          json{{"by", "4000d"}}, json{{"fro", "1s"}}, json{{"peers", {1}}}, json{{"ways", "up"}}}) {
      auto bad = order;
      bad.update(wrong);
      CHECK_MESSAGE(!read_fault(bad), wrong.dump());
    }
  }
}

TEST_CASE("majority: whatever the guard lets through, most masters stay sound") {
  random_source draw{2};
  for (std::size_t count = 1; count <= 7; ++count) {
    auto now = masters(count);
    for (int i = 0; i < 200; ++i) {
      auto& victim = now.processes[draw.below(now.processes.size())];
      const fault f{.kind = fault_kind::freeze_process, .process = victim.name, .lasts = 1s};
      if (!check_majority(now, f))
        continue;
      if (draw.chance(1, 2))
        victim.faults.push_back(f);
      else
        victim.silent = "frozen";
    }
    const auto struck = std::ranges::count_if(now.processes, [](const seen_process& p) {
      return p.master && !(p.silent.empty() && p.faults.empty());
    });
    CHECK(struck == (count - 1) / 2);
    CHECK(
      check_majority(now, {.kind = fault_kind::kill_process, .process = "m0", .majority = true}));
    CHECK(check_majority(now, {.process = "m0", .actor = "leader/scheduler"}));
  }
  CHECK(!check_majority(masters(1), {.process = "m0", .actor = "replica"}));
}

TEST_CASE("picture: survives JSON, and a later version's additions") {
  auto now = masters(2);
  now.processes[0].actors = {{.path = "hub", .restarts = 2, .last_death = "x", .kill_only = true}};
  now.processes[0].faults = {{.kind = fault_kind::cut_link, .process = "m0", .lasts = 2s}};
  now.processes[1] = {.name = "m1", .master = true, .silent = "no link"};
  now.processes[2].lacks = {fault_kind::kill_containerd};
  auto tree = json_of(now);
  tree["processes"][2]["lacks"].push_back("melt-cpu");
  tree["weather"] = "fine";
  CHECK(read_picture(tree).value() == now);
  CHECK(!read_picture(json::array()));
  CHECK(!read_picture({{"processes", {{{"name", 1}}}}}));
}

TEST_CASE("journal: a break stays, and a flood of events loses no fault") {
  journal j;
  j.broke("b", instant{5s}, "first");
  j.broke("b", instant{1s}, "second");
  j.held("b", "fine");
  j.broke("a", instant{3s}, "earlier");
  CHECK(j.so_far.findings.at(0).sentence == "first");
  CHECK(j.first_broken()->invariant == "a");
  for (std::size_t i = 0; i < journal::most_events + 8; ++i)
    j.note({.lane = lane::restart, .text = "again"});
  j.note({.lane = lane::fault, .text = "last"});
  CHECK(j.so_far.events.size() == journal::most_events + 2);
  CHECK(j.so_far.events.at(journal::most_events).text == "10 later events are left out");
  CHECK(j.so_far.events.back().text == "last");
}

} // namespace troupe::chaos
