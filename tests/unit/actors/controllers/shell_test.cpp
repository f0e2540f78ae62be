#include "actors/controllers/name_space/agenda.hpp"
#include "actors/controllers/shell/backlog.hpp"
#include "actors/controllers/shell/cache.hpp"
#include "actors/controllers/shell/requests.hpp"
#include "actors/controllers/shell/turns.hpp"
#include "actors/controllers/shell/work_queue.hpp"
#include "config/api/views/pod.hpp"
#include "config/base/effort.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

namespace troupe::control {
namespace {

using nlohmann::json;
constexpr auto at(int ms) { return instant{} + 1h + std::chrono::milliseconds{ms}; }

// -- work queue -------------------------------------------------------------------

TEST_CASE("work queue: a key is planned once however often it was named") {
  work_queue q;
  q.add("a");
  q.add("b");
  q.add("a");
  CHECK(q.next(at(0)) == "a");
  CHECK(q.next(at(0)) == "b");
  CHECK_FALSE(q.next(at(0)));
}

TEST_CASE("work queue: a key named while it is busy comes again when it is done") {
  work_queue q;
  q.add("a");
  q.next(at(0));
  q.add("a");
  CHECK_FALSE(q.next(at(0)));
  q.done("a");
  CHECK(q.next(at(0)) == "a");
  q.done("a");
  CHECK_FALSE(q.next(at(0)));
}

TEST_CASE("work queue: pauses after failures double, and success forgets them") {
  work_queue q;
  q.add("a");
  auto now = at(0);
  for (auto pause : {10ms, 20ms, 40ms}) {
    REQUIRE(q.next(now) == "a");
    q.failed("a", now);
    CHECK_FALSE(q.next(now + pause - 1ms));
    CHECK(q.next_at() == now + pause);
    now += pause;
  }
  q.next(now);
  q.done("a");
  q.add("a");
  q.next(now);
  q.failed("a", now);
  CHECK(q.next_at() == now + 10ms);
}

TEST_CASE("work queue: of several times the soonest counts; parked keys wait to be called") {
  work_queue q;
  q.add_at("a", at(50));
  q.add_at("a", at(20));
  q.add_at("a", at(90));
  CHECK_FALSE(q.next(at(19)));
  CHECK(q.next(at(20)) == "a");
  q.park("a");
  CHECK_FALSE(q.next(at(1000)));
  q.unpark();
  CHECK(q.next(at(1000)) == "a");
}

TEST_CASE("work queue: namespaces take turns, and none takes more than its places") {
  work_queue q{work_queue::limits{.lane_keys = 2, .lane_bytes = 100}};
  for (const auto* key : {"a/1", "a/2", "a/3", "b/1", "b/2"})
    q.add(key);
  CHECK(q.next(at(0)) == "a/1");
  CHECK(q.next(at(0)) == "b/1");
  q.holds("b/1", 100);
  CHECK(q.next(at(0)) == "a/2");
  CHECK_FALSE(q.next(at(0)));
  CHECK_FALSE(q.next_at());
  q.done("b/1");
  CHECK(q.next(at(0)) == "b/2");
  q.failed("a/1", at(0));
  CHECK(q.next(at(0)) == "a/3");
}

TEST_CASE("work queue: a key in a hurry waits for no other, and stays so until it is planned") {
  work_queue q{work_queue::limits{.lane_keys = 1, .usual_keys = 1}};
  for (const auto* key : {"a/1", "a/2", "b/1", "c/1"})
    q.add(key);
  CHECK(q.next(at(0)) == "a/1");
  CHECK_FALSE(q.next(at(0)));
  CHECK_FALSE(q.next_at());
  q.add("b/1", haste::changed);
  q.add("a/new", haste::created);
  CHECK(q.next(at(0)) == "a/new");
  CHECK(q.next(at(0)) == "b/1");
  q.postpone("a/new", at(5));
  CHECK(q.next(at(5)) == "a/new");
  q.park("a/new");
  q.unpark();
  CHECK(q.next(at(5)) == "a/new");
  CHECK(q.haste_of("a/new") == haste::created);
  q.add("a/new");
  q.done("a/new");
  CHECK_FALSE(q.next(at(5)));
  q.done("a/1");
  CHECK(q.next(at(5)) == "c/1");
}

TEST_CASE("work queue: property: whatever the haste, no key is lost and none is busy twice") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    random_source random{seed};
    work_queue q{work_queue::limits{.lane_keys = 2, .usual_keys = 3, .hurried_keys = 4}};
    std::set<std::string> due;
    std::vector<std::string> busy;
    for (int step = 0; step < 3000; ++step) {
      if (step < 2000 && random.chance(1, 2)) {
        auto key = std::to_string(random.below(5)) + "/" + std::to_string(random.below(5));
        q.add(*due.insert(key).first, static_cast<haste>(random.below(3)));
      } else if (auto key = random.chance(1, 2) ? q.next(at(step)) : std::nullopt) {
        REQUIRE(std::ranges::count(busy, *key) == 0);
        due.erase(busy.emplace_back(*key));
      } else if (!busy.empty()) {
        std::swap(busy[random.below(busy.size())], busy.back());
        random.chance(1, 4) ? q.postpone(*due.insert(busy.back()).first, at(step + 3))
                            : q.done(busy.back());
        busy.pop_back();
      }
      REQUIRE(busy.size() <= 3 + 4 + 4);
    }
    CHECK(due.empty());
  }
}

TEST_CASE("turns: lanes alternate, firsts overtake but starve nobody, a full lane is passed over") {
  turns<char> line;
  std::string full;
  auto drain = [&] {
    std::string out;
    while (auto next = line.pop([&](const std::string& lane) { return lane != full; }))
      out += *next;
    return out;
  };
  for (char item : {'a', 'b', 'c'})
    line.push("x", item);
  line.push("y", 'd');
  for (char item : {'1', '2', '3', '4'})
    line.push("x", item, true);
  CHECK(drain() == "123a4dbc");
  full = "x";
  line.push("x", 'e');
  line.push("y", 'f');
  CHECK(drain() == "f");
  full.clear();
  line.resume("x");
  CHECK(drain() == "e");
  CHECK(line.size() == 0);
}

TEST_CASE("agenda: few rounds at once, and no namespace is begun while many pods end") {
  name_space::agenda due;
  for (int i = 0; i < 20; ++i)
    due.add(std::to_string(i), false);
  std::size_t rounds = 0;
  while (due.next(at(0)))
    ++rounds;
  CHECK(rounds == name_space::agenda::rounds_at_once);
  due.done("0", 5000, true, at(0));
  CHECK_FALSE(due.next(at(0)));
  due.add("0", true);
  CHECK(due.next(at(1000)) == "0");
  due.done("0", 4000, false, at(1000));
  CHECK_FALSE(due.next(at(1000)));
  CHECK(due.next(at(5000)) == "8"); // pods that never end hold up nobody
}

// -- plans -------------------------------------------------------------------------

TEST_CASE("actions: a plan keeps only its beginning, and no Event of a write that it dropped") {
  for (std::size_t size : {10U, 100'000U, 5'000'000U}) {
    actions plan;
    for (std::size_t i = 0; i < std::min<std::size_t>(3000, 50'000'000 / size); ++i) {
      plan.push_back(create{of::pods, "d", std::to_string(i), std::string(size, 'x')});
      plan.push_back(emit{{}, "v1", "Pod", emit::kind::normal, "Made", std::string(2000, 'm')});
      plan.push_back(again{std::chrono::seconds{i + 1}});
    }
    CHECK(plan.full());
    CHECK(plan.writes() == std::min(actions::most_writes, actions::most_bytes / size + 1));
    CHECK(plan.size() == plan.writes() + std::min(plan.writes(), actions::most_events) + 1);
    CHECK(std::get<emit>(plan[1]).message.size() == actions::longest_message);
    CHECK(std::get<again>(plan[2]).after == 1s);
  }
}

// -- cache -------------------------------------------------------------------------

api::object_ptr pod(const std::string& name, std::uint64_t version, const std::string& owner = "",
                    const std::string& ns = "d") {
  json tree{{"apiVersion", "v1"},
            {"kind", "Pod"},
            {"metadata", {{"name", name}, {"namespace", ns}, {"uid", "u-" + name}}}};
  if (!owner.empty())
    tree["metadata"]["ownerReferences"] = json::array(
      {{{"apiVersion", "v1"}, {"kind", "X"}, {"name", "x"}, {"uid", owner}, {"controller", true}}});
  return std::make_shared<const api::object>(
    api::parse_object(share(api::encode(tree)), revision{version}).value());
}

std::string names(const std::vector<api::object_ptr>& all) {
  std::string out;
  for (const auto& o : all)
    out += o->meta.name + " ";
  return out;
}

TEST_CASE("cache: finds objects by name, namespace, owner and lack of one") {
  cache c{{of::pods}};
  std::string told;
  auto tell = [&](const resource&, const api::object_ptr& now, const api::object_ptr& before) {
    told += (now ? "+" + now->meta.name : "") + (before ? "-" + before->meta.name : "") + " ";
  };
  CHECK_FALSE(c.complete());
  c.whole(of::pods, {pod("a", 1), pod("b", 2, "o"), pod("c", 3, "o", "e")}, tell);
  CHECK(c.complete());
  CHECK(told == "+a +b +c ");
  CHECK(names(c.in(of::pods, "d")) == "a b ");
  CHECK(names(c.owned(of::pods, "d", "o")) == "b ");
  CHECK(names(c.orphans(of::pods, "d")) == "a ");
  told.clear();
  c.put(of::pods, pod("a", 4, "o"), tell); // adopted
  c.put(of::pods, pod("a", 4, "o"), tell); // told again
  c.put(of::pods, pod("a", 1), tell);      // an old version
  CHECK(told == "+a-a ");
  CHECK(names(c.orphans(of::pods, "d")) == "");
  told.clear();
  c.whole(of::pods, {pod("b", 2, "o")}, tell);
  CHECK(told == "-a -c ");
  CHECK(names(c.owned(of::pods, "d", "o")) == "b ");
  c.gone(of::pods, "d", "b", tell);
  CHECK(c.get(of::pods, "d", "b") == nullptr);
  CHECK(c.owned(of::pods, "d", "o").empty());
}

TEST_CASE("backlog: looks at the pods of one owner, once, and follows their changes") {
  constexpr auto most = backlog::most_bytes / backlog::least_bytes;
  cache c{{of::pods}};
  backlog pending;
  auto tell = [&](const resource& kind, const api::object_ptr& now, const api::object_ptr& before) {
    pending.note(kind, now, before);
  };
  for (std::size_t i = 0; i < most; ++i)
    c.put(of::pods, pod("p" + std::to_string(i), 1, "large"), tell);
  c.put(of::pods, pod("q", 1, "small"), tell);
  auto has_room = [&](const std::string& owner, std::size_t visits) {
    actions plan{create{.of = of::pods, .ns = "d", .name = "n", .body = "{}"}};
    const auto visited = effort::spent.visited;
    auto refused = pending.trim(plan, c, owner);
    CHECK(effort::spent.visited - visited == visits);
    return !refused;
  };
  CHECK(has_room("small", 1));
  CHECK_FALSE(has_room("large", most));
  c.gone(of::pods, "d", "p0", tell);
  CHECK(has_room("large", 0));
  c.put(of::pods, pod("q", 2, "large"), tell);
  CHECK_FALSE(has_room("large", 0));
}

struct name_view {
  std::string name;
  static result<name_view> from(const api::object& o) {
    invariant(o.meta.name != "bad", "names are good");
    return name_view{o.meta.name};
  }
};

TEST_CASE("cache: an object may be read as two types, and a view that throws is a fault") {
  cache c{{of::pods}};
  c.whole(of::pods, {pod("a", 1), pod("bad", 2)}, [](const auto&...) {});
  auto a = c.get(of::pods, "d", "a");
  CHECK(c.shared_view<name_view>(of::pods, a)->name == "a");
  CHECK(c.shared_view<views::pod>(of::pods, a)->phase == "Pending");
  for (std::size_t faults : {1U, 0U}) {
    CHECK(c.views<name_view>(of::pods, c.all(of::pods)).size() == 1);
    CHECK(c.take_faults().size() == faults);
  }
}

TEST_CASE("cache: finds the pods of a node, whenever it is first asked") {
  cache c{{of::pods}};
  auto ignore = [](const resource&, const api::object_ptr&, const api::object_ptr&) {};
  std::uint64_t version = 0;
  auto put = [&](const char* name, const char* node) {
    json tree{{"apiVersion", "v1"},
              {"kind", "Pod"},
              {"metadata", {{"name", name}, {"namespace", "d"}}},
              {"spec", {{"nodeName", node}}}};
    auto read = api::parse_object(share(api::encode(tree)), revision{++version});
    c.put(of::pods, std::make_shared<const api::object>(read.value()), ignore);
  };
  put("a", "n1");
  put("b", "");
  put("c", "n2");
  CHECK(names(c.pods_on("n1")) == "a ");
  put("b", "n1"); // bound
  put("a", "n1"); // changed
  CHECK(names(c.pods_on("n1")) == "a b ");
  CHECK(c.pods_on("n1").front()->meta.version == revision{version});
  put("a", "n2"); // another of that name, after a gap in the watch
  CHECK(names(c.pods_on("n1")) == "b ");
  CHECK(names(c.pods_on("n2")) == "a c ");
  c.gone(of::pods, "d", "c", ignore);
  CHECK(names(c.pods_on("n2")) == "a ");
  c.whole(of::pods, {}, ignore);
  CHECK(c.pods_on("n1").empty());
  CHECK(cache{{of::nodes}}.pods_on("n1").empty());
}

TEST_CASE("cache: a view belongs to the version it was read from") {
  cache c{{of::pods}};
  auto ignore = [](const resource&, const api::object_ptr&, const api::object_ptr&) {};
  c.put(of::pods, pod("a", 1), ignore);
  CHECK(c.view<views::pod>(of::pods, c.get(of::pods, "d", "a"))->meta.version == revision{1});
  auto old = c.get(of::pods, "d", "a");
  c.put(of::pods, pod("a", 2), ignore);
  CHECK(c.view<views::pod>(of::pods, c.get(of::pods, "d", "a"))->meta.version == revision{2});
  CHECK(c.view<views::pod>(of::pods, old)->meta.version == revision{1});
}

// -- requests -----------------------------------------------------------------------

TEST_CASE("requests: preconditions go into the body of a patch and the options of a delete") {
  target t{.of = of::pods, .ns = "d", .name = "p", .uid = "u", .version = revision{9}};
  auto merge = request_of(patch{.at = t, .body = R"({"metadata":{"labels":{"a":"b"}}})"});
  CHECK(merge->verb == api::verb::patch);
  CHECK(json::parse(merge->body)
        == json::parse(R"({"metadata":{"labels":{"a":"b"},"uid":"u","resourceVersion":"9"}})"));
  auto ops = request_of(
    patch{.at = t, .body = R"([{"op":"remove","path":"/x"}])", .how = api::patch_type::json});
  CHECK(json::parse(ops->body).size() == 3);
  CHECK(json::parse(ops->body)[2]["op"] == "remove");
  auto gone = request_of(remove{.at = t, .grace = 0});
  CHECK(gone->options.precondition_uid == "u");
  CHECK(gone->options.precondition_version == revision{9});
  CHECK(gone->options.grace == 0);
  CHECK_FALSE(request_of(again{1s}));
}

TEST_CASE("requests: only a subresource's create names its object in the path") {
  CHECK(request_of(create{of::pods, "d", "p", "{}"})->name == "");
  CHECK(request_of(create{of::pods, "d", "p", "{}", "binding"})->name == "p");
}

TEST_CASE("requests: a Status is read as the failure that it tells") {
  api::response r;
  r.code = 409;
  r.body = share(R"({"kind":"Status","reason":"AlreadyExists","message":"pods p already exists"})");
  CHECK(failure_of(r)->reason == reason::already_exists);
  CHECK(failure_of(r)->message == "pods p already exists");
  r.code = 201;
  CHECK_FALSE(failure_of(r));
}

TEST_CASE("events: what is said again counts up") {
  event_book book{2, 10min};
  random_source random{1};
  auto about = [](std::string name) {
    return emit{
      .about = {.of = of::pods, .ns = "d", .name = std::move(name)}, .reason = "R", .message = "m"};
  };
  auto first = book.note(about("a"), at(0), random);
  CHECK(first.count == 1);
  CHECK(first.name.starts_with("a."));
  CHECK(first.name.size() == 18);
  auto second = book.note(about("a"), at(1000), random);
  CHECK(second.count == 2);
  CHECK(second.name == first.name);
  CHECK(book.note(about("a"), at(1000) + 11min, random).count == 1);
  book.note(about("b"), at(1000) + 12min, random);
  book.note(about("c"), at(1000) + 13min, random); // forgets the oldest
  CHECK(book.note(about("b"), at(1000) + 13min, random).count == 2);
}

} // namespace
} // namespace troupe::control
