#include "actors/chaos/record/format.hpp"
#include "actors/chaos/record/record.hpp"
#include "config/base/random.hpp"

#include <doctest/doctest.h>

#include <map>

namespace troupe::chaos {
namespace {

using nlohmann::json;

/// ConfigMaps in virtual time. Of `losses` in 100 requests, the asker gets no answer; those are
/// never done, or up to 8 s later.
class map_world final : public world {
public:
  explicit map_world(std::uint64_t seed) : random_(seed) {}

  std::map<std::string, json> maps;
  std::uint64_t losses = 0;
  bool forbidden = false;
  std::size_t bytes_sent = 0;

  void pass(duration span) {
    const auto end = now_ + span;
    while (!due_.empty() && due_.begin()->first <= end) {
      auto next = due_.extract(due_.begin());
      now_ = next.key();
      next.mapped()();
    }
    now_ = end;
  }
  void forget_timers() { due_.clear(); }

  instant now() override { return now_; }
  void after(duration delay, std::function<void()> work) override {
    due_.emplace(now_ + delay, std::move(work));
  }
  void ask(call what, then<answer> done) override {
    bytes_sent += what.body.size();
    if (!random_.chance(losses, 100))
      return after(1ms, [=, this] { done(serve(what)); });
    if (random_.chance(2, 3))
      after(1ms * random_.below(8000), [=, this] { serve(what); });
    after(100ms, [=] { done(failure{.reason = reason::timeout, .message = "no answer"}); });
  }
  std::vector<std::string> masters() const override { return {}; }
  std::shared_ptr<void> watch(call, std::function<void(std::string_view)>, then<void>) override {
    return {};
  }
  void survey(bool, then<picture>) override {}
  void strike(const fault&, then<void>) override {}
  void heal(then<void>) override {}
  void probe(const std::string&, duration, then<int>) override {}

  answer put(const std::string& name, const json& changes) {
    maps[name].merge_patch(changes);
    maps[name]["metadata"]["resourceVersion"] = std::to_string(++version_);
    return {200, maps[name].dump()};
  }

private:
  answer serve(const call& what) {
    if (forbidden)
      return {403, R"({"message": "ada may not"})"};
    if (what.target == "/api/v1/namespaces")
      return {std::exchange(has_namespace_, true) ? 409 : 201, "{}"};
    const auto body = json::parse(what.body, nullptr, false);
    if (what.method == "POST") {
      const auto name = record::text_at(body, "/metadata/name");
      return !has_namespace_       ? answer{404, "{}"}
             : maps.contains(name) ? answer{409, "{}"}
                                   : put(name, body);
    }
    if (what.target.find('?') != std::string::npos)
      return select(what);
    const auto name = what.target.substr(what.target.rfind('/') + 1);
    if (!maps.contains(name))
      return {404, "{}"};
    if (what.method == "DELETE")
      return {200, maps.extract(name).mapped().dump()};
    if (what.method == "GET")
      return {200, maps[name].dump()};
    const auto* at = "/metadata/resourceVersion";
    const auto wanted = record::text_at(body, at);
    return wanted.empty() || wanted == record::text_at(maps[name], at) ? put(name, body)
                                                                       : answer{409, "{}"};
  }

  answer select(const call& what) {
    auto items = json::array();
    std::erase_if(maps, [&](const auto& one) {
      const bool is_head = one.second["data"].contains("summary");
      if (is_head)
        items.push_back(one.second);
      return !is_head && what.target == record::parts_path(record::read_head(one.second).id);
    });
    return {200, json{{"items", items}}.dump()};
  }

  random_source random_;
  instant now_{1'800'000'000s};
  std::multimap<instant, std::function<void()>> due_;
  std::uint64_t version_ = 0;
  bool has_namespace_ = false;
};

struct published_run {
  published_run(map_world& in, const std::string& id) : on(in) {
    log.so_far = {.id = id, .scenario = "s", .began = on.now()};
  }

  void go_on(int seconds, int events_each, std::size_t text_size = 40) {
    for (int i = 0; i < seconds; ++i, on.pass(1s)) {
      for (int n = 0; n < events_each; ++n)
        log.note({.lane = lane::restart,
                  .at = on.now(),
                  .text = std::to_string(log.so_far.events.size()) + std::string(text_size, '.')});
      log.count("writes", on.now(), true);
      log.count("writes", on.now() - 5s, false);
    }
  }

  void finish() {
    log.so_far.verdict = verdict::held;
    log.so_far.ended = on.now();
    int calls = 0;
    it->finish([&] { ++calls; });
    on.pass(30s);
    CHECK(calls == 1);
    on.forget_timers();
  }

  json summary() const { return in_map("", "/data/summary"); }

  /// As the console joins it: the texts of the events, and the failures by second.
  std::pair<std::vector<std::string>, std::vector<std::uint32_t>> read_back() const {
    std::vector<std::string> texts;
    std::vector<std::uint32_t> failed;
    const auto parts = summary()["parts"].get<int>();
    for (int n = 0; n <= parts; ++n) {
      auto piece =
        n < parts ? in_map("-" + std::to_string(n), "/data/piece") : in_map("", "/data/tail");
      for (const auto& e : piece["events"])
        texts.push_back(e["text"]);
      for (const auto& s : piece["requests"]) {
        failed.resize(s["from"].get<std::size_t>());
        for (const auto& count : s["failed"])
          failed.push_back(count);
      }
    }
    return {texts, failed};
  }

  json in_map(const std::string& suffix, const char* pointer) const {
    return json::parse(record::text_at(on.maps.at("run-" + log.so_far.id + suffix), pointer));
  }

  map_world& on;
  journal log;
  scenario what;
  int stops = 0;
  stage parts_of_run{on, log, what, 1, "ns", [this] { ++stops; }};
  std::unique_ptr<observer> it = make_publisher(parts_of_run);
};

TEST_CASE("a record has all of its run once, whichever requests are lost or late") {
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    CAPTURE(seed);
    map_world world{seed};
    published_run run{world, "a"};
    world.losses = 30;
    run.go_on(160, static_cast<int>(seed - 1));
    world.losses = 100; // a long outage
    run.go_on(40, 30);
    world.losses = 30;
    run.finish();
    CHECK(run.summary()["verdict"] == "held");
    const auto [texts, failed] = run.read_back();
    CHECK(std::ranges::equal(texts, run.log.so_far.events, {}, {}, &event::text));
    CHECK(failed == run.log.so_far.requests.at(0).failed);
  }
}

TEST_CASE("a record is bounded, a second costs no more later on, and a break still gets in") {
  map_world world{1};
  published_run run{world, "a"};
  run.go_on(100, 100, 1000);
  world.bytes_sent = 0;
  run.go_on(10, 1);
  CHECK(world.bytes_sent < 10 * 10'000);
  run.log.broke("settles", world.now(), "No.");
  run.finish();
  CHECK(json(world.maps).dump().size() < record::most_bytes);
  const auto texts = run.read_back().first;
  CHECK(texts.back() == "settles is broken");
  CHECK(run.summary()["leftOut"] > 0);
  CHECK(run.summary()["leftOut"] == run.log.so_far.events.size() - texts.size());
}

TEST_CASE("the mark stops a run once, and a record that is deleted comes back") {
  map_world world{1};
  published_run run{world, "a"};
  run.go_on(3, 1);
  world.maps.clear();
  run.go_on(3, 1);
  CHECK(run.summary()["verdict"] == "running");
  CHECK(run.stops == 0);
  world.put("run-a", {{"metadata", {{"annotations", {{record::stop_mark, "true"}}}}}});
  run.go_on(3, 1);
  CHECK(run.stops == 1);
  run.finish();

  published_run same_id{world, "a"};
  same_id.go_on(3, 0);
  CHECK(same_id.stops == 0);
  CHECK(same_id.read_back().first.empty());
}

TEST_CASE("the newest ten runs are kept, each with its parts") {
  map_world world{1};
  for (char id = 'z'; id > 'z' - 13; --id) {
    published_run run{world, {id}};
    run.go_on(1, 150);
    run.finish();
  }
  CHECK(world.maps.size() == 2 * record::runs_kept);
  CHECK(world.maps.rbegin()->first == "run-w-0");
}

TEST_CASE("a run that cannot publish says so once, and ends") {
  for (const bool forbidden : {true, false}) {
    map_world world{1};
    world.forbidden = forbidden;
    world.losses = forbidden ? 0 : 100;
    published_run run{world, "a"};
    run.go_on(60, 0);
    run.finish();
    REQUIRE(run.log.so_far.events.size() == 1);
    CHECK(run.log.so_far.events[0].text.ends_with(forbidden ? "ada may not" : "no answer"));
  }
}

} // namespace
} // namespace troupe::chaos
