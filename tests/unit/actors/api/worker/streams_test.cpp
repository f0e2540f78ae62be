// Watches of the same keys: what they share must not show.
#include "actors/api/worker/feed.hpp"
#include "config/base/effort.hpp"
#include "versions_world.hpp"

using namespace troupe;
using namespace troupe::api_worker;

namespace {

const std::string configmaps = "/api/v1/namespaces/default/configmaps";

void change(support::api_world& world, const std::string& name, std::size_t value) {
  support::json body{{"data", {{"n", std::to_string(value)}}}};
  REQUIRE(world.patch("", "v1", "configmaps", "default", name, api::patch_type::merge, body).code
          == 200);
}

std::vector<std::uint64_t> versions_of(const std::vector<api::event>& all) {
  std::vector<std::uint64_t> out;
  for (const auto& e : all)
    out.push_back(e.what == api::event::kind::modified ? raw(e.of->meta.version) : 0);
  return out;
}

void make_map(support::api_world& world, const std::string& name) {
  REQUIRE(world.post("", "v1", "configmaps", "default", {{"metadata", {{"name", name}}}}).code
          == 201);
}

std::string watch_of(const std::string& name, revision from) {
  return configmaps + "?watch=true&allowWatchBookmarks=true&fieldSelector=metadata.name%3D" + name
         + "&resourceVersion=" + to_string(from);
}

/// The next answer.
client::events next_of(lagging_master& m, std::uint64_t stream) {
  auto news = m.actors.ask<client::events>(m.api, client::next_events{stream}, 20s);
  REQUIRE(news);
  return *news;
}

} // namespace

TEST_CASE("api watches: one that reads slowly gets each change once, however far it is behind") {
  lagging_master m;
  for (const char* name : {"a", "b"})
    REQUIRE(m.world.post("", "v1", "configmaps", "default", {{"metadata", {{"name", name}}}}).code
            == 201);
  m.arrive();
  auto from = "&resourceVersion=" + to_string(m.world.store.at());
  auto quick = m.open_watch(configmaps + "?watch=true" + from);
  auto slow = m.open_watch(configmaps + "?watch=true" + from);
  auto named = m.open_watch(configmaps + "?watch=true&fieldSelector=metadata.name%3Da" + from);
  REQUIRE((quick && slow && named));
  std::vector<std::uint64_t> written;
  std::vector<std::uint64_t> written_a;
  std::vector<std::uint64_t> seen;
  constexpr std::size_t at_once = 300;
  while (written.size() <= most_kept + at_once) {
    for (std::size_t i = 0; i < at_once; ++i) {
      change(m.world, i % 3 == 0 ? "a" : "b", written.size());
      written.push_back(raw(m.world.store.at()));
      if (i % 3 == 0)
        written_a.push_back(written.back());
    }
    m.arrive();
    for (auto v : versions_of(m.events(*quick, m.actors.now() + 1s)))
      seen.push_back(v);
  }
  CHECK(seen == written);
  CHECK(versions_of(m.events(*slow, m.actors.now() + 1s)) == written);
  CHECK(versions_of(m.events(*named, m.actors.now() + 1s)) == written_a);
}

TEST_CASE("api watches: a bookmark comes before the end, also when nothing happened") {
  lagging_master m;
  auto brief = m.open_watch(configmaps + "?watch=true&timeoutSeconds=1&allowWatchBookmarks=true");
  REQUIRE(brief);
  auto all = m.events(*brief, m.actors.now() + 60s);
  REQUIRE(all.size() == 1);
  CHECK(all[0].what == api::event::kind::bookmark);
  CHECK(all[0].of->meta.version == m.world.store.at());
}

TEST_CASE("api watches: each ends when its own time is over") {
  lagging_master m;
  auto brief = m.open_watch(configmaps + "?watch=true&timeoutSeconds=2");
  auto longer = m.open_watch(configmaps + "?watch=true&timeoutSeconds=30");
  REQUIRE((brief && longer));
  auto began = m.actors.now();
  CHECK(m.events(*brief, began + 60s).empty());
  CHECK(m.actors.now() - began < 4s);
  CHECK(m.events(*longer, began + 60s).empty());
  CHECK(m.actors.now() - began > 29s);
  CHECK(m.actors.now() - began < 32s);
}

TEST_CASE("api watches: who waits for events hears at once that the worker has died") {
  lagging_master m;
  auto quiet = m.open_watch(configmaps + "?watch=true");
  REQUIRE(quiet);
  m.actors.world.after(100ms, [&] { REQUIRE(m.actors.process->kill("api")); });
  auto began = m.actors.now();
  CHECK_FALSE(m.actors.ask<client::events>(m.api, client::next_events{*quiet}));
  CHECK(m.actors.now() - began < 1s);
}

TEST_CASE("api watches: one that no change concerns keeps up, and resumes from its bookmark") {
  lagging_master m;
  make_map(m.world, "quiet");
  make_map(m.world, "busy");
  m.arrive();
  auto quiet = m.open_watch(watch_of("quiet", m.world.store.at()));
  auto busy = m.open_watch(watch_of("busy", m.world.store.at()));
  REQUIRE((quiet && busy));
  for (std::size_t i = 0; i < most_kept + 100; ++i) { // it is not even pulled meanwhile
    change(m.world, "busy", i);
    if (i % 100 == 0) {
      m.arrive();
      next_of(m, *busy);
    }
  }
  m.arrive();
  auto marks = m.events(*quiet, m.actors.now() + 6s);
  REQUIRE(!marks.empty());
  for (const auto& e : marks)
    REQUIRE(e.what == api::event::kind::bookmark);
  CHECK(marks.back().of->meta.version == m.world.store.at());
  change(m.world, "quiet", 1);
  m.arrive();
  auto resumed = m.open_watch(watch_of("quiet", marks.back().of->meta.version));
  REQUIRE(resumed);
  for (auto stream : {*quiet, *resumed})
    CHECK(versions_of(next_of(m, stream).list).at(0) == raw(m.world.store.at()));
}

TEST_CASE(
  "api watches: a quiet one hears from the worker once in a heartbeat, however busy it is") {
  lagging_master m;
  make_map(m.world, "busy");
  m.arrive();
  auto quiet = m.open_watch(watch_of("quiet", m.world.store.at()));
  auto whole = m.open_watch("/api/v1/secrets?watch=true&allowWatchBookmarks=true");
  REQUIRE((quiet && whole));
  for (std::size_t i = 1; i <= 100; ++i)
    m.actors.world.after(i * 100ms, [&m, i] {
      change(m.world, "busy", i);
      m.arrive();
    });
  auto began = m.actors.now();
  CHECK(next_of(m, *quiet).list.size() == 1);
  CHECK(m.actors.now() - began > 4s);
  CHECK(m.actors.now() - began <= client::heartbeat);
  CHECK(m.events(*whole, m.actors.now() + 4s).size() >= 3); // an informer knows every second
  m.actors.advance(10s);
}

TEST_CASE("api watches: those that come back together read the past together") {
  auto cost_of = [](std::size_t watches) {
    lagging_master m;
    make_map(m.world, "busy");
    std::vector<revision> starts;
    for (std::size_t i = 0; i < 400; ++i) {
      change(m.world, "busy", i);
      starts.push_back(m.world.store.at());
    }
    support::json labels{{"metadata", {{"labels", {{"w", "0"}}}}}};
    m.world.patch("", "v1", "configmaps", "default", "busy", api::patch_type::merge, labels);
    m.arrive();
    auto target = [&](std::size_t i) { // each is further back than the one before
      return configmaps + "?watch=true&labelSelector=w%3D" + std::to_string(i)
             + "&resourceVersion=" + to_string(starts.at(watches - i));
    };
    auto before = effort::spent.visited;
    for (std::size_t i = 1; i < watches; ++i)
      m.actors.tell(m.api, client::open_watch{*m.request(target(i))});
    auto first = m.open_watch(target(0));
    REQUIRE(first);
    CHECK(next_of(m, *first).list.at(0).what == api::event::kind::added);
    m.actors.advance(1s);
    return effort::spent.visited - before;
  };
  CHECK(cost_of(100) < 3 * cost_of(10));
}

TEST_CASE("api watches: after a replaced state all list again") {
  lagging_master m;
  auto quiet = m.open_watch(configmaps + "?watch=true");
  REQUIRE(quiet);
  m.actors.tell(m.hub.feed, storage::replaced{m.state.shown, m.state.compacted});
  auto news = next_of(m, *quiet);
  REQUIRE(news.list.size() == 1);
  CHECK(news.list[0].why.reason == reason::expired);
  CHECK(news.ended);
}

TEST_CASE("api watches: one goes on when the hub has dropped the subscription of its kind") {
  lagging_master m;
  auto first = m.open_watch(configmaps + "?watch=true");
  REQUIRE(first);
  for (int i = 0; i < 3; ++i) { // others keep the feed, but nobody waits in it
    m.actors.advance(40s);
    first = m.open_watch(configmaps + "?watch=true");
  }
  make_map(m.world, "a");
  m.arrive();
  CHECK(next_of(m, *first).list.at(0).what == api::event::kind::added);
}
