#include "actors/client/informer.hpp"
#include "actors/client/kept_views.hpp"
#include "actors/client/snapshot.hpp"
#include "config/base/effort.hpp"
#include "config/base/random.hpp"
#include "tests/support/deterministic.hpp"

#include <doctest/doctest.h>

#include <deque>

namespace troupe::client {
namespace {

/// An API server by hand: notes what it was asked, answers what the test put in.
struct scripted_api {
  std::vector<api::request> opened;
  std::deque<events> next; // handed out one by one
  std::optional<kernel::promise<events>> waiting;
  std::optional<failure> refuse_open;

  void push(events e) {
    if (waiting) {
      auto to = std::exchange(waiting, std::nullopt);
      to->answer(std::move(e));
    } else {
      next.push_back(std::move(e));
    }
  }
};
using scripted = std::shared_ptr<scripted_api>;

api_actor spawn_scripted(const kernel::place& at, const scripted& of) {
  using self_ptr = kernel::self_ptr<api_actor, kernel::stateless>;
  return kernel::spawn<api_actor, kernel::stateless>(at, [of](self_ptr self) {
    return api_actor::behavior_type{
      [](const call&) -> kernel::reply<called> {
        return kernel::to_error({.reason = reason::unavailable, .message = "no calls here"});
      },
      [of](const open_watch& m) -> kernel::reply<watch_opened> {
        of->opened.push_back(m.what);
        if (of->refuse_open)
          return kernel::to_error(*std::exchange(of->refuse_open, std::nullopt));
        return watch_opened{of->opened.size()};
      },
      [of, self](const next_events&) -> kernel::reply<events> {
        if (!of->next.empty()) {
          auto e = std::move(of->next.front());
          of->next.pop_front();
          return e;
        }
        of->waiting = self->promise<events>();
        return *of->waiting;
      },
      [](const close_watch&) {}};
  });
}

api::event event(api::event::kind what, const std::string& name, std::uint64_t version) {
  auto o = std::make_shared<api::object>();
  o->body = share("{}");
  o->meta.name = name;
  o->meta.version = revision{version};
  return {.what = what, .of = o, .why = {}};
}
using kind = api::event::kind;

struct setting {
  deterministic time;
  scripted first = std::make_shared<scripted_api>();
  scripted second = std::make_shared<scripted_api>();
  informer_actor informer = spawn_informer(
    time.at("informer"),
    {.what = {.version = "v1", .resource = "pods"},
     .servers = {spawn_scripted(time.at("a"), first), spawn_scripted(time.at("b"), second)}});
  std::pair<informed_actor, std::shared_ptr<std::vector<informed>>> hear(const std::string& name) {
    auto out = time.listener<informed_actor, informed>(name);
    time.tell(informer, inform{out.first, {}});
    return out;
  }
  void start() {
    first->push({.list = {event(kind::added, "a", 3), event(kind::added, "b", 5),
                          event(kind::bookmark, "", 7)}});
    time.settle();
  }
};

TEST_CASE("informer: tells the whole state, then each change, then how far it is") {
  setting s;
  auto [who, heard] = s.hear("one");
  s.start();
  REQUIRE(heard->size() == 1);
  CHECK((*heard)[0].what->whole);
  CHECK((*heard)[0].what->events.size() == 2);
  CHECK((*heard)[0].what->upto == revision{7});
  s.first->push({.list = {event(kind::deleted, "a", 9)}});
  s.first->push({.list = {event(kind::bookmark, "", 12)}});
  s.time.settle();
  REQUIRE(heard->size() == 3);
  CHECK_FALSE((*heard)[1].what->whole);
  CHECK((*heard)[1].what->upto == revision{9});
  CHECK((*heard)[2].what->events.empty());
  CHECK((*heard)[2].what->upto == revision{12});
  auto [late, news] = s.hear("two");
  s.time.settle();
  REQUIRE(news->size() == 1);
  CHECK((*news)[0].what->events.size() == 1);
}

TEST_CASE("informer: goes on at the next server from the version it saw") {
  setting s;
  auto [who, heard] = s.hear("one");
  s.start();
  s.first->push({.list = {}, .ended = true});
  s.time.advance(1s);
  REQUIRE(s.second->opened.size() == 1);
  CHECK(s.second->opened[0].options.version == revision{7});
  s.second->push({.list = {event(kind::added, "c", 8)}});
  s.time.settle();
  REQUIRE(heard->size() == 2);
  CHECK_FALSE(heard->back().what->whole);
}

TEST_CASE("informer: starts over when its version is gone, and says all there is") {
  setting s;
  auto [who, heard] = s.hear("one");
  s.start();
  s.second->refuse_open = failure{.reason = reason::expired, .message = "too old"};
  s.first->push({.list = {}, .ended = true});
  s.time.advance(1s);
  REQUIRE(s.first->opened.size() == 2);
  CHECK_FALSE(s.first->opened[1].options.version);
  s.first->push({.list = {event(kind::added, "c", 20), event(kind::bookmark, "", 21)}});
  s.time.settle();
  CHECK(heard->back().what->whole);
  CHECK(heard->back().what->events.size() == 1);
}

TEST_CASE("informer: who repeats itself is told nothing twice, who restarted is told all") {
  setting s;
  auto [who, heard] = s.hear("one");
  s.start();
  s.time.tell(s.informer, inform{who, revision{7}});
  s.time.settle();
  CHECK(heard->size() == 1);
  s.time.tell(s.informer, inform{who, {}});
  s.time.settle();
  REQUIRE(heard->size() == 2);
  CHECK(heard->back().what->whole);
}

TEST_CASE("informer: a subscriber that fell silent is forgotten") {
  setting s;
  auto [dead, lost] = s.hear("dead");
  auto [alive, heard] = s.hear("alive");
  s.start();
  for (int i = 0; i < 6; ++i) {
    s.time.advance(inform_every);
    s.time.tell(s.informer, inform{alive, revision{7}});
  }
  s.time.settle();
  auto before = lost->size();
  s.first->push({.list = {event(kind::added, "c", 8)}});
  s.second->push({.list = {event(kind::added, "c", 8)}});
  s.time.settle();
  CHECK(lost->size() == before);
  CHECK(heard->size() == 2);
}

struct counted_view {
  static inline int reads = 0;
  static result<counted_view> from(const api::object&) {
    ++reads;
    return counted_view{};
  }
};

TEST_CASE("informer: its snapshots never change, and a version is read once for all who have it") {
  setting s;
  auto [plain, first] = s.hear("plain");
  s.start();
  CHECK_FALSE(first->back().what->step); // nobody has asked
  auto [who, heard] = s.time.listener<informed_actor, informed>("controller");
  s.time.tell(s.informer, inform{who, {}, true});
  s.time.settle();
  s.first->push({.list = {event(kind::modified, "a", 8), event(kind::deleted, "b", 9)}});
  s.time.settle();
  REQUIRE(heard->size() == 2);
  const auto& before = *(*heard)[0].what->step;
  const auto& after = *(*heard)[1].what->step;
  CHECK(after.serial == before.serial + 1);
  CHECK(before.after.owned("", "").size() == 2);
  CHECK(after.after.owned("", "").size() == 1);
  REQUIRE(after.changes.size() == 2);
  CHECK(after.changes[0].before == before.after.get("", "a"));
  CHECK(after.changes[1].now == nullptr);
  for (const auto& o : {after.after.get("", "a"), first->back().what->events[0].of})
    CHECK(view_of(o, read_as<counted_view>).view != nullptr);
  CHECK(counted_view::reads == 1);
}

TEST_CASE("informer: indexes a large state in slices while it changes, and hands it over as it is") {
  constexpr auto count = 3 * snapshot::slice + 1;
  setting s;
  auto [plain, first] = s.hear("plain");
  events all;
  for (std::size_t i = 0; i < count; ++i)
    all.list.push_back(event(kind::added, "p" + std::to_string(i), 1));
  all.list.push_back(event(kind::bookmark, "", 7));
  s.first->push(std::move(all));
  s.time.settle();
  CHECK(first->back().what->events.size() == count);

  auto [who, heard] = s.time.listener<informed_actor, informed>("controller");
  const auto visited = effort::spent.visited;
  s.time.tell(s.informer, inform{who, {}, true});
  s.time.tell(s.informer, inform{who, {}, true});
  s.time.settle();
  CHECK(effort::spent.visited - visited == snapshot::slice);
  // On both sides of where the indexes end.
  s.first->push({.list = {event(kind::deleted, "p0", 8), event(kind::deleted, "p999", 9),
                          event(kind::added, "a", 10), event(kind::added, "z", 11),
                          event(kind::modified, "p998", 12)}});
  s.time.settle();
  CHECK(first->size() == 2);
  CHECK(heard->empty());
  s.time.advance(1s);
  REQUIRE(heard->size() == 1);
  const auto& news = *heard->back().what;
  CHECK((news.whole && news.events.empty() && news.upto == revision{12}));
  CHECK(news.step->after.size() == count);
  CHECK(news.step->after.owned("", "") == news.step->after.all());
}

TEST_CASE("snapshot: the slices of a comparison tell each difference once") {
  random_source random{1};
  snapshot old;
  for (std::size_t i = 0; i < 3 * snapshot::slice; i += 2)
    old.put(event(kind::added, std::to_string(i), 1).of);
  auto fresh = old;
  std::map<std::string, std::pair<bool, bool>> expected; // is there, was there
  for (std::size_t i = 0; i < 3 * snapshot::slice; ++i) {
    auto name = std::to_string(i);
    const bool was = i % 2 == 0;
    if (auto how = random() % 4; how == 0) {
      fresh.put(event(kind::added, name, 2).of);
      expected[name] = {true, was};
    } else if (how == 1 && was) {
      fresh.erase("", name);
      expected[name] = {false, true};
    } else if (how == 2 && was) {
      fresh.put(event(kind::added, name, 1).of); // listed again
    }
  }
  decltype(expected) told;
  auto tell = [&](const api::object_ptr& now, const api::object_ptr& before) {
    REQUIRE(told.try_emplace((now ? now : before)->meta.name, now != nullptr, before != nullptr)
              .second);
  };
  for (std::optional<std::string> from = ""; from;) {
    const auto visited = effort::spent.visited;
    from = fresh.compare_slice(old, *from, tell);
    CHECK(effort::spent.visited - visited <= snapshot::slice);
  }
  CHECK(told == expected);
}

TEST_CASE("snapshot: each index finds what a scan finds") {
  random_source random{1};
  auto any = [&](const char* prefix, int of) { return prefix + std::to_string(random() % of); };
  snapshot pods;
  for (int round = 0; round < 1500; ++round) {
    auto o = std::make_shared<api::object>();
    o->meta = {.name = any("p", 30), .ns = any("ns", 2), .labels = {{any("k", 2), any("v", 3)}}};
    o->meta.labels.emplace("app", any("v", 2));
    if (random() % 3 != 0)
      o->meta.owners.push_back({.uid = any("u", 3), .controller = true});
    o->body = share(R"({"spec":{"nodeName":")" + any("n", 4) + R"("}})");
    random() % 4 == 0 ? pods.erase(o->meta.ns, o->meta.name) : pods.put(o);
    if (round < 50)
      continue;
    pods.index(true);
    auto scan = [&](const auto& meant) {
      auto all = pods.all();
      std::erase_if(all, [&](const auto& one) { return !meant(*one); });
      return all;
    };
    auto uid = any("u", 3);
    auto node = any("n", 4);
    auto by = api::parse_label_selector(any("k", 2) + (round % 2 == 0 ? " in (v0,v1)" : "")
                                        + (round % 3 == 0 ? ",app=v0" : ""))
                .value();
    REQUIRE(pods.owned("ns0", uid) == scan([&](const api::object& p) {
              return p.meta.ns == "ns0" && !p.meta.owners.empty() && p.meta.owners[0].uid == uid;
            }));
    REQUIRE(pods.on_node(node) == scan([&](const api::object& p) {
              return p.body->find('"' + node + '"') != std::string::npos;
            }));
    for (const bool orphans : {false, true})
      REQUIRE(pods.selected("ns1", by, orphans) == scan([&](const api::object& p) {
                return p.meta.ns == "ns1" && by.matches(p.meta.labels)
                       && (!orphans || p.meta.owners.empty());
              }));
  }
}

} // namespace
} // namespace troupe::client
