// Whatever the API holds, one question ends, within its limits, and says when it met one.
#include "actors/why/inquire.hpp"
#include "actors/why/intake.hpp"

#include <doctest/doctest.h>

namespace troupe::why {
namespace {

constexpr limits narrow{.read_bytes = 40'000, .held_bytes = 100'000, .requests = 20, .time = 10s};

/// Has the Service `web`, and answers for pods as it is told.
struct endless_api {
  json pods = {{"kind", "PodList"}, {"items", json::array()}};
  json service = {{"kind", "Service"},
                  {"metadata", {{"name", "web"}, {"namespace", "default"}}},
                  {"spec", {{"selector", {{"app", "web"}}}}}};
  duration per_look{}; // at the clock
  std::size_t requests = 0;
  instant clock{};

  answer ask(const limits& within = narrow) {
    auto get = [&](const std::string& target, std::string_view, std::size_t) -> result<fetched> {
      ++requests;
      if (target.ends_with("/services/web"))
        return fetched{.body = share(service.dump())};
      auto of_pods = target.find("/pods?") != std::string::npos;
      return fetched{.body = share(of_pods ? pods.dump() : R"({"items":[]})")};
    };
    auto now = [&] { return clock += per_look; };
    return inquire({.object = "service/default/web"}, {.get = get, .now = now}, within).value();
  }
};

} // namespace

TEST_CASE("why: a list that is too much is given up, and the answer says so") {
  endless_api api;
  CHECK_FALSE(api.ask().cut_short);
  SUBCASE("too many bytes") { api.pods["items"].push_back({{"x", std::string(35'000, 'x')}}); }
  SUBCASE("few bytes that take much memory") {
    api.pods["items"] = std::vector<json>(2000, json::object());
  }
  SUBCASE("pages without an end") { api.pods["metadata"]["continue"] = "on"; }
  api.requests = 0;
  auto a = api.ask();
  CHECK(a.cut_short);
  CHECK(a.situation != "service-selects-nothing"); // that would be a guess
  CHECK(as_text(a).find("pods: ") != std::string::npos);
  CHECK(as_text(a).find("cut short") != std::string::npos);
  CHECK(api.requests <= narrow.requests);
}

TEST_CASE("why: the time ends a question while it is being explained") {
  endless_api api;
  for (int i = 0; i < 300; ++i) {
    auto name = std::to_string(i);
    api.service["spec"]["selector"][name] = "x";
    api.pods["items"].push_back({{"metadata", {{"name", name}, {"namespace", "default"}}}});
  }
  api.per_look = 20ms; // the reads are done long before the 500th
  auto a = api.ask(on_master);
  CHECK(api.requests == 4);
  CHECK(a.cut_short);
  CHECK_FALSE(a.known);
  CHECK(a.says.find("time") != std::string::npos);
}

TEST_CASE("why: an answer has a bounded size, and no line in it can pass for two") {
  answer a{.about = "pod a/b", .says = "ended: \x1b[2J\nforged" + std::string(9000, 'x')};
  a.evidence.assign(5000, "one\ntwo");
  a = shortened(a);
  CHECK(a.cut_short);
  CHECK(a.says.size() < longest_line + 10);
  CHECK(a.evidence.size() == most_lines);
  CHECK(a.evidence.back() == "and 4901 more");
  CHECK(as_text(a).starts_with(R"(pod a/b ended: \u001b[2J\nforged)"));
  CHECK(as_text(a).find("\ntwo") == std::string::npos);
}

TEST_CASE("why: a tree is what was sent, but for the managed fields of a list's items") {
  auto one = json::parse(R"({"metadata": {"managedFields": [{"a": {"b": [1]}}], "name": "x"},
    "spec": {"a": [{"managedFields": [null, true, -1, 1.5, "t", [], {}]}]}})");
  CHECK(parse_within(one.dump(), 10'000)->tree == one);
  json all{{"items", {one, one}}};
  auto read = parse_within(all.dump(), 10'000)->tree;
  for (auto& item : all["items"])
    item["metadata"].erase("managedFields");
  CHECK(read == all);
  CHECK(parse_within(one.dump(), 100).error().reason == reason::too_large);
  CHECK(parse_within("{", 100).error().reason == reason::internal);
}

} // namespace troupe::why
