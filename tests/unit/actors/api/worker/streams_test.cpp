// Watches of the same keys: what they share must not show.
#include "actors/api/worker/feed.hpp"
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
