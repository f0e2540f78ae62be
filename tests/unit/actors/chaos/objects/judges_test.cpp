#include "actors/chaos/observers/objects/addresses.hpp"
#include "actors/chaos/observers/objects/bindings.hpp"
#include "actors/chaos/observers/objects/identities.hpp"
#include "actors/chaos/observers/objects/rollouts.hpp"
#include "actors/chaos/observers/objects/runs.hpp"
#include "tests/unit/actors/chaos/objects/samples.hpp"

#include <doctest/doctest.h>

namespace troupe::chaos::objects::samples {
namespace {

using by = excuse::faults;

/// Tells one judge a story, a change at a time.
template <class Judge> struct story {
  Judge judge;
  remarks said{};
  std::map<std::string, seen_ptr> now{};
  bool exact = true;
  bool first = false;

  void tell(const std::string& uid, const seen_ptr& after) {
    judge.take({{{std::exchange(now[uid], after), after}}, start, exact, first}, said);
  }
  void put(const seen& o) { tell(o.meta.uid, std::make_shared<const seen>(o)); }
  void drop(const std::string& uid) { tell(uid, nullptr); }
  void before_the_run(const std::vector<seen>& all) {
    exact = !(first = true);
    for (const auto& o : all)
      put(o);
    exact = !(first = false);
  }
  /// The sentences so far.
  std::string verdict() const {
    std::string out;
    for (const auto& b : said.breaches)
      out += b.invariant + ": " + b.sentence;
    return out;
  }
  by excused_by() const { return said.breaches.at(0).unless.by; }
};

TEST_CASE("bindings: a pod keeps its node") {
  story<binding_judge> s;
  s.put(pending("a"));
  s.put(pending("a", "n1"));
  s.put(running("a", "n1"));
  CHECK(s.verdict() == "");
  CHECK(s.judge.bindings() == 1);
  s.put(running("a", "n2"));
  CHECK(says(s.verdict(), "bound-once: The pod a was bound to n1 and then to n2"));
}

TEST_CASE("bindings: a node gets no more than it can hold") {
  story<binding_judge> s;
  s.before_the_run({machine("n1", "", 2), running("a"), running("b")});
  s.put(pending("c"));
  SUBCASE("a pod that leaves makes room") {
    s.put(deleted(running("a")));
    s.put(pending("c", "n1"));
    s.put(running("c"));
    CHECK(s.verdict() == "");
  }
  SUBCASE("one that is made with its node is not the scheduler's") {
    s.put(pending("d", "n1"));
    CHECK(s.verdict() == "");
  }
  SUBCASE("a lost answer explains the binding, and nothing that the node starts it") {
    s.put(pending("c", "n1"));
    CHECK(says(s.verdict(), "which then had 3 pods of the 2 that it offers"));
    CHECK(s.excused_by() == by::any);
    s.put(running("c"));
    CHECK(s.said.breaches.at(1).unless.by == by::none);
  }
}

TEST_CASE("addresses: what two hold at once") {
  auto subnet = [](const char* name) {
    return with<node_facts>(machine(name), [](auto& n) { n.subnet = "10.1.0.0/24"; });
  };
  auto port = [](const char* name, const char* node) {
    return with<pod_facts>(running(name, node), [](auto& p) { p.host_ports = {{.port = 80}}; });
  };
  const std::vector<std::tuple<seen, seen, std::string>> rows{
    {service("a", "10.0.0.1"), service("b", "10.0.0.1"), "cluster IP 10.0.0.1"},
    {service("a", "10.0.0.1", 30001), service("b", "10.0.0.2", 30001), "node port 30001/TCP"},
    {service("a", ""), service("b", ""), ""},
    {subnet("a"), subnet("b"), "pod subnet 10.1.0.0/24"},
    {running("a", "n1", "10.1.0.5"), running("b", "n2", "10.1.0.5"), "pod address 10.1.0.5"},
    {deleted(running("a", "n1", "10.1.0.5")), running("b", "n1", "10.1.0.5"), ""},
    {ended(running("a", "n1", "10.1.0.5")), running("b", "n1", "10.1.0.5"), ""},
    {running("a", "n1", "10.88.0.1", "simulated://1"),
     running("b", "n2", "10.88.0.1", "simulated://1"), ""},
    {port("a", "n1"), port("b", "n1"), "host port 80/TCP of n1"},
    {port("a", "n1"), port("b", "n2"), ""},
  };
  for (const auto& [a, b, claim] : rows) {
    story<address_judge> s;
    s.put(a);
    s.put(b);
    CHECK(s.said.breaches.size() == (claim.empty() ? 0 : 1));
    CHECK(says(s.verdict(), claim));
    CHECK(s.judge.doubled().size() == s.said.breaches.size());
    s.drop("a");
    CHECK(s.judge.doubled().empty());

    story<address_judge> earlier;
    earlier.before_the_run({a, b});
    earlier.put(b);
    CHECK(earlier.verdict() == "");
    CHECK(earlier.judge.doubled().empty());
  }
}

TEST_CASE("addresses: one that changed hands in a gap was not held twice") {
  story<address_judge> s;
  s.put(service("b", "10.0.0.1"));
  const auto heir = std::make_shared<const seen>(service("a", "10.0.0.1"));
  s.judge.take({{{nullptr, heir}, {s.now["b"], nullptr}}, start, false}, s.said);
  CHECK(s.verdict() == "");
}

seen member(seen pod, const char* uid = nullptr) {
  pod.meta.uid = uid == nullptr ? pod.meta.uid : uid;
  return owned(std::move(pod), kind::stateful_set, "db");
}

TEST_CASE("identities: a successor comes after its predecessor has ended") {
  story<identity_judge> s{identity_judge{{"ns"}}};
  s.before_the_run({machine("n1"), set_of(kind::stateful_set, "db", 1), member(running("db-0"))});
  s.put(member(deleted(running("db-0"))));
  bool sound = true;
  SUBCASE("its node said so") { s.put(member(deleted(ended(running("db-0"))))); }
  SUBCASE("its node is gone") { s.drop("n1"); }
  SUBCASE("its end fell into a gap") { s.exact = false; }
  SUBCASE("nobody knows") { sound = false; }
  s.drop("db-0");
  s.exact = true;
  s.put(member(pending("db-0"), "second"));
  CHECK(says(s.verdict(), "while its predecessor may still run on n1") == !sound);
  CHECK(s.said.breaches.size() == (sound ? 0 : 1));
}

TEST_CASE("identities: ordinals come in order") {
  story<identity_judge> s{identity_judge{{"ns"}}};
  auto set = set_of(kind::stateful_set, "db", 2);
  SUBCASE("also when the controller has not heard that the first is no longer ready") {
    s.put(set);
    s.put(member(running("db-0")));
    s.put(member(unready(running("db-0"))));
    s.put(member(pending("db-1")));
    CHECK(s.verdict() == "");
  }
  SUBCASE("too early") {
    s.put(set);
    s.put(member(pending("db-0")));
    s.put(member(pending("db-1")));
    CHECK(says(s.verdict(), "db-1 was made before db-0 was ready"));
    CHECK(s.excused_by() == by::none);
  }
  SUBCASE("unless it is parallel") {
    s.put(with<workload_facts>(set, [](auto& w) { w.ordered = false; }));
    s.put(member(pending("db-1")));
    CHECK(s.verdict() == "");
  }
}

TEST_CASE("runs: what may start again") {
  story<run_judge> s{run_judge{{"ns"}}};
  const auto again = running("a", "n1", "", "containerd://2");
  auto once = [](const seen& o) { return with<pod_facts>(o, [](auto& p) { p.once = true; }); };
  SUBCASE("a user's container, as an event") {
    s.put(running("a"));
    s.put(again);
    CHECK(s.verdict() == "");
    CHECK(s.said.events.at(0).text == "container main of the pod a on n1 restarted");
  }
  SUBCASE("an idle one, after a fault") {
    s.put(labelled(running("a"), idle_label, "true"));
    s.put(labelled(again, idle_label, "true"));
    CHECK(says(s.verdict(), "containers-stay"));
    const auto unless = s.said.breaches.at(0).unless;
    CHECK(explains({.kind = fault_kind::power_off, .process = "n1"}, unless));
    CHECK(explains({.kind = fault_kind::kill_container, .process = "n1", .pod = "a"}, unless));
    CHECK(!explains({.kind = fault_kind::kill_container, .process = "n1", .pod = "b"}, unless));
    CHECK(!explains({.kind = fault_kind::power_off, .process = "n2"}, unless));
    CHECK(!explains({.kind = fault_kind::kill_actor, .process = "n1", .actor = "kubelet"}, unless));
  }
  SUBCASE("not with restartPolicy Never, whatever was said in between") {
    s.put(once(running("a")));
    s.put(once(pending("a", "n1")));
    s.put(once(again));
    CHECK(says(s.verdict(), "ran a second time"));
  }
  SUBCASE("not a pod that has ended") {
    s.put(ended(running("a")));
    s.put(running("a"));
    CHECK(says(s.verdict(), "had ended as Failed and is Running again"));
  }
}

/// A Deployment of 3 at rest, which may have 4 pods and must keep 2, gets a new template.
struct rolling : story<rollout_judge> {
  rolling() : story{rollout_judge{{"ns"}}} {
    before_the_run({set_of(kind::deployment, "web", 3), set("old", 3), pod("old", running("a")),
                    pod("old", running("b")), pod("old", running("c"))});
    spec(3);
    put(set("new", 1));
    put(pod("new", pending("d")));
  }
  void spec(std::int64_t replicas) {
    put(with<workload_facts>(set_of(kind::deployment, "web", replicas), [](auto& w) {
      w.template_hash = 2;
      w.updated = 0;
    }));
  }
  static seen set(const char* name, std::int64_t size) {
    return owned(set_of(kind::replica_set, name, size), kind::deployment, "web");
  }
  static seen pod(const char* of, const seen& o) { return owned(o, kind::replica_set, of); }
};

TEST_CASE("rollouts: a Deployment stays within its surge") {
  rolling s;
  bool sound = true;
  SUBCASE("a pod that is being deleted does not count") {
    s.put(s.set("old", 2));
    s.put(s.pod("old", deleted(running("a"))));
  }
  SUBCASE("scaled in the middle, it is not judged") { s.spec(2); }
  SUBCASE("nor after a gap") {
    s.exact = false;
    s.put(machine("n1"));
    s.exact = true;
  }
  SUBCASE("one too many") { sound = false; }
  s.put(s.pod("new", pending("e")));
  CHECK(s.said.breaches.empty() == sound);
  CHECK(says(s.verdict(), "deployment/web had 5 pods, though its replicas and surge allow 4")
        == !sound);
}

TEST_CASE("rollouts: a Deployment keeps its ready pods") {
  rolling s;
  s.put(s.set("old", 2));
  CHECK(s.verdict() == "");
  bool sound = true;
  SUBCASE("a new pod is ready") { s.put(s.pod("new", running("d"))); }
  SUBCASE("something else took pods") {
    s.put(s.pod("old", unready(running("a"))));
    s.put(s.pod("old", unready(running("b"))));
    s.put(s.pod("old", running("b")));
  }
  SUBCASE("too early") { sound = false; }
  s.put(s.set("old", 1));
  CHECK(s.said.breaches.empty() == sound);
  CHECK(says(s.verdict(), "left it 1 ready pod, though its maxUnavailable promises 2") == !sound);
}

TEST_CASE("rollouts: a StatefulSet that shrinks replaces a low pod before it removes the last") {
  story<rollout_judge> s{rollout_judge{{"ns"}}};
  s.before_the_run(
    {set_of(kind::stateful_set, "db", 2), member(running("db-0")), member(running("db-1"))});
  s.drop("db-0");
  s.put(set_of(kind::stateful_set, "db", 1));
  s.put(member(running("db-0"), "second"));
  CHECK(s.verdict() == "");
  s.drop("db-1");
  s.put(member(running("db-1"), "third"));
  CHECK(says(s.verdict(), "statefulset/db had 2 pods"));
}

TEST_CASE("rollouts: a StatefulSet replaces one pod at a time") {
  story<rollout_judge> s{rollout_judge{{"ns"}}};
  const auto set = set_of(kind::stateful_set, "db", 2);
  s.before_the_run({set, member(running("db-0")), member(running("db-1"))});
  s.put(with<workload_facts>(set, [](auto& w) { w.template_hash = ++w.updated; }));
  s.put(member(deleted(running("db-1"))));
  SUBCASE("the next after its successor is ready") {
    s.drop("db-1");
    s.put(member(running("db-1"), "second"));
    s.put(member(deleted(running("db-0"))));
    CHECK(s.verdict() == "");
    CHECK(s.judge.removals() == 2);
  }
  SUBCASE("two at once, unless a fault deleted one") {
    s.put(member(deleted(running("db-0"))));
    CHECK(says(s.verdict(), "statefulset/db left it 0 ready pods"));
    CHECK(explains({.kind = fault_kind::delete_pod, .pod = "db-0"}, s.said.breaches.at(0).unless));
  }
}

} // namespace
} // namespace troupe::chaos::objects::samples
