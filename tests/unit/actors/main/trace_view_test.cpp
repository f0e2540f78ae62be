#include "actors/main/commands/trace_view.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <map>

namespace troupe::program {
namespace {

using nlohmann::json;

json event(std::uint64_t id, std::vector<std::uint64_t> causes, const std::string& process,
           const std::string& object, std::int64_t at) {
  return {{"id", id},        {"causes", causes},   {"process", process},  {"sender", "a"},
          {"receiver", "b"}, {"type", "t"},        {"object", object},    {"enqueued", at},
          {"started", at},   {"ended", at + 1000}, {"outcome", "handled"}};
}

TEST_CASE("trace: the chain holds the object's messages and all that caused them, over processes, "
          "in time") {
  trace_events all = {event(4, {3}, "node-1", "Pod/default/web-1", 40),
                      event(1, {}, "master-1", "", 10), event(2, {1}, "master-2", "", 20),
                      event(3, {2}, "master-3", "", 30),
                      event(9, {}, "master-1", "Pod/default/other", 5)};
  auto chain = causal_chain(all, "pod/web-1");
  REQUIRE(chain.size() == 4);
  CHECK(chain.front()["id"] == 1);
  CHECK(chain.back()["id"] == 4);
  CHECK(causal_chain(all, "").size() == 5);
}

TEST_CASE("trace: with one hop's cause lost the chain does not reach the request") {
  trace_events all = {event(1, {}, "m", "", 10), event(2, {}, "m", "", 20),
                      event(3, {2}, "m", "Pod/default/p", 30)};
  auto chain = causal_chain(all, "pod/p");
  CHECK(chain.size() == 2);
}

TEST_CASE("trace: a cause that left the ring ends the chain without harm") {
  CHECK(causal_chain({event(3, {77}, "m", "Pod/default/p", 30)}, "pod/p").size() == 1);
}

TEST_CASE("trace: OTLP has a resource per process and links to every cause") {
  auto tree = as_otlp({event(1, {}, "m1", "", 1), event(2, {1}, "m2", "", 2)});
  CHECK(tree["resourceSpans"].size() == 2);
  CHECK(tree["resourceSpans"][1]["scopeSpans"][0]["spans"][0]["links"].size() == 1);
}

TEST_CASE("trace: what a request led to is in its caller's trace, if that is well named") {
  const std::string theirs = "4bf92f3577b34da6a3ce929d0e0e4736";
  auto spans = [](const std::string& traceparent) {
    auto asked = event(2, {}, "m", "", 2);
    asked["asked_by"] = {{"traceparent", traceparent}};
    auto tree = as_otlp(
      {event(1, {}, "m", "", 1), asked, event(3, {1, 2}, "m", "", 3), event(4, {3}, "m", "", 4)});
    return tree["resourceSpans"][0]["scopeSpans"][0]["spans"];
  };
  auto all = spans("00-" + theirs + "-00f067aa0ba902b7-01");
  CHECK(all[0]["traceId"] != theirs);
  CHECK(all[1]["parentSpanId"] == "00f067aa0ba902b7");
  CHECK(all[2]["parentSpanId"] == all[1]["spanId"]);
  CHECK(all[3]["traceId"] == theirs);
  for (const auto& wrong : {theirs, "00-" + theirs + "-0000000000000000-01",
                            "ff-" + theirs + "-00f067aa0ba902b7-01"}) {
    all = spans(wrong);
    CHECK(all[3]["traceId"] == all[0]["traceId"]);
    CHECK_FALSE(all[1].contains("parentSpanId"));
  }
}

TEST_CASE("trace: Jaeger gets one trace, whose first cause is the parent") {
  auto tree = as_jaeger({event(1, {}, "m1", "", 1), event(2, {1, 7}, "m2", "", 2)});
  REQUIRE(tree["data"].size() == 1);
  const auto& one = tree["data"][0];
  CHECK(one["processes"].size() == 2);
  const auto& references = one["spans"][1]["references"];
  REQUIRE(references.size() == 2);
  CHECK(references[0]["refType"] == "CHILD_OF");
  CHECK(references[0]["spanID"] == one["spans"][0]["spanID"]);
}

TEST_CASE("trace: options choose among the messages of a chain") {
  auto slow = event(1, {}, "m", "", 1);
  slow["ended"] = 5'000'000;
  auto failed = event(2, {}, "m", "", 2);
  failed["outcome"] = "error";
  auto asked = event(3, {}, "m", "", 3);
  asked["asked_by"] = {{"user", "jane"}};
  auto left = [&](const message_filter& which) {
    trace_events all{slow, failed, asked};
    keep(all, which);
    std::vector<std::uint64_t> ids;
    for (const auto& e : all)
      ids.push_back(e["id"]);
    return ids;
  };
  using ids = std::vector<std::uint64_t>;
  CHECK(left({}) == ids{1, 2, 3});
  CHECK(left({.longer = 1ms}) == ids{1});
  CHECK(left({.outcome = "error"}) == ids{2});
  CHECK(left({.user = "jane"}) == ids{3});
  CHECK(left({.actor = "a"}) == ids{1, 2, 3});
  CHECK(left({.actor = "aa"}).empty());
  CHECK(left({.type = "u"}).empty());
}

TEST_CASE("trace: a moment is long ago, a time of day, or exact") {
  auto now = *read_moment("--since", "2026-11-22T16:41:34Z", {});
  auto seen = [&](const std::string& text) {
    auto t = read_moment("--since", text, now);
    return t ? time_text(t->time_since_epoch().count()) : t.error().message;
  };
  CHECK(seen("10m") == "2026-11-22T16:31:34Z");
  CHECK(seen("16:05") == "2026-11-22T16:05:00Z");
  CHECK(seen("18:05:30") == "2026-11-21T18:05:30Z"); // yesterday's
  CHECK(seen("25:00").find("--since 25:00: give a moment") == 0);
  CHECK(seen("soon").find("--since soon: give a moment") == 0);
}

TEST_CASE("trace: a search goes from process to process, and asks for each cause once") {
  // A request on m1 became a pod's message on n1 by way of m2.
  std::map<std::string, std::vector<json>> known = {
    {"m1", {event(1 << 4, {}, "m1", "", 10)}},
    {"m2", {event((2ULL << 40) + 1, {1 << 4}, "m2", "", 20)}},
    {"n1", {event((3ULL << 40) + 1, {(2ULL << 40) + 1, 5}, "n1", "pods/default/web", 30)}}};
  int asked = 0;
  auto ask = [&](const std::string& process, const std::string& target) -> result<json> {
    ++asked;
    if (process == "n2")
      return failure{.reason = reason::unavailable, .message = "gone"};
    json events = json::array();
    for (const auto& e : known[process])
      if (target.find("object=") != std::string::npos
            ? e["object"] == "pods/default/web"
            : target.find(std::to_string(e["id"].get<std::uint64_t>())) != std::string::npos)
        events.push_back(e);
    return json{{"events", events}, {"since", process == "m2" ? 7 : 9}, {"lost", 1}};
  };
  auto found =
    search_trace({"m1", "m2", "n1", "n2"}, {.query = "object=pod/web", .causes = true}, ask);
  REQUIRE(found.events.size() == 3);
  CHECK(found.events.front()["process"] == "m1");
  CHECK(found.since == 7);
  CHECK(found.lost == 3);
  REQUIRE(found.missing.size() == 1);
  CHECK(found.missing[0].message == "n2: gone");
  CHECK(asked <= 4 + 3 + 3);
}

TEST_CASE("trace: however many processes answer, a search keeps the newest 60,000 messages") {
  auto ask = [](const std::string& process, const std::string&) -> result<json> {
    json page{{"events", json::array()}};
    for (std::uint64_t i = 0; i < 10'000; ++i)
      page["events"].push_back({{"id", std::stoull(process) * 10'000 + i}});
    return page;
  };
  auto found = search_trace({"1", "2", "3", "4", "5", "6", "7"}, {}, ask);
  CHECK(found.more);
  REQUIRE(found.events.size() == 60'000);
  CHECK(found.events.front()["id"] == 20'000);
}

} // namespace
} // namespace troupe::program
