// Claims and volumes: when a pod that uses them is placed, where, and what it is told until then.
#include "tests/unit/actors/scheduler/fixtures.hpp"

#include <doctest/doctest.h>

namespace troupe::scheduler {
namespace {

views::claim claim_bound_to(const std::string& volume) {
  views::claim c;
  c.meta.ns = "default";
  c.meta.name = "data";
  c.volume = volume;
  c.bound = !volume.empty();
  return c;
}

views::volume volume(std::vector<views::node_term> nodes = {}, api::string_map labels = {}) {
  views::volume v;
  v.meta.name = "pv";
  v.meta.labels = std::move(labels);
  v.has_node_terms = !nodes.empty();
  v.node_terms = std::move(nodes);
  return v;
}

views::pod_demand user(bool made_for_pod = false) {
  auto p = pod("db");
  p.claims = {{.name = "data", .made_for_pod = made_for_pod}};
  return p;
}

views::node_term on(const std::string& name) {
  return {.labels = {in("kubernetes.io/hostname", {name})}, .fields = {}};
}

/// Two nodes, in the zones "a" and "b".
struct cluster {
  core c{{.seed = 1}};
  instant now = t0;
  cluster() {
    for (auto name : {"a", "b"}) {
      auto n = node(name);
      n.meta.labels["topology.kubernetes.io/zone"] = name;
      c.put_node(n, now);
    }
  }
  decision decide() {
    now += std::chrono::seconds{20};
    auto all = c.decide(1, now);
    return all.empty() ? decision{} : all.front();
  }
};

const std::string hopeless =
  " preemption: 0/2 nodes are available: 2 Preemption is not helpful for "
  "scheduling.";

TEST_CASE("storage: a pod waits until its claim is there and bound, and is told for what") {
  cluster s;
  s.c.put_pod(user(), s.now);
  CHECK(s.decide().message
        == "0/2 nodes are available: persistentvolumeclaim \"data\" not found." + hopeless);
  CHECK(s.decide().message.empty()); // nothing happened
  s.c.put_claim(claim_bound_to(""), s.now);
  CHECK(s.decide().message
        == "0/2 nodes are available: pod has unbound immediate PersistentVolumeClaims." + hopeless);
  s.c.put_claim(claim_bound_to("pv"), s.now);
  CHECK(s.decide().message
        == "0/2 nodes are available: 2 node(s) unavailable due to one or more pvc(s) bound to "
           "non-existent pv(s)."
             + hopeless);
  s.c.put_storage(volume(), s.now);
  CHECK(s.decide().node != "");
}

TEST_CASE("storage: claims that no pod may use") {
  struct row {
    const char* what;
    std::function<void(views::claim&)> change;
    const char* message;
  };
  const row rows[] = {
    {"deleted", [](auto& c) { c.meta.deleted = t0; },
     "persistentvolumeclaim \"data\" is being deleted"},
    {"lost", [](auto& c) { c.lost = true; },
     "persistentvolumeclaim \"data\" bound to non-existent persistentvolume \"pv\""},
  };
  for (const auto& r : rows) {
    CAPTURE(r.what);
    cluster s;
    s.c.put_storage(volume(), s.now);
    auto c = claim_bound_to("pv");
    r.change(c);
    s.c.put_claim(c, s.now);
    s.c.put_pod(user(), s.now);
    CHECK(s.decide().message
          == std::string{"0/2 nodes are available: "} + r.message + "." + hopeless);
  }
}

TEST_CASE("storage: an ephemeral volume's claim is still to be made") {
  cluster s;
  s.c.put_pod(user(true), s.now);
  CHECK(s.decide().message.find("waiting for ephemeral volume controller to create the "
                                "persistentvolumeclaim \"data\".")
        != std::string::npos);
}

TEST_CASE("storage: a class that waits for its first consumer needs a volume to bind") {
  cluster s;
  views::storage_class local{.meta = {}, .waits_for_consumer = true};
  local.meta.name = "local";
  s.c.put_storage(local, s.now);
  auto c = claim_bound_to("");
  c.storage_class = "local";
  s.c.put_claim(c, s.now);
  s.c.put_pod(user(), s.now);
  CHECK(s.decide().message.find("2 node(s) didn't find available persistent volumes to bind")
        != std::string::npos);
}

/// With a class that waits for its first consumer, whose provisioner serves the node "b".
struct late_cluster : cluster {
  explicit late_cluster(const char* provisioner = "d") {
    c.put_storage(views::storage_class{.meta = {.name = "late"},
                                       .waits_for_consumer = true,
                                       .provisioner = provisioner,
                                       .topologies = {on("b")}},
                  now);
  }
  /// A claim of 10 bytes, and its pod of the same name.
  views::claim ask(const std::string& name) {
    views::claim out{.meta = {.name = name, .ns = "default"}, .storage_class = "late", .bytes = 10};
    c.put_claim(out, now);
    auto p = pod(name);
    p.claims = {{.name = name}};
    c.put_pod(p, now);
    return out;
  }
  bool refuses(const char* why) { return decide().message.find(why) != std::string::npos; }
};

TEST_CASE("storage: a pod keeps its node while its volume is made, and is bound only then") {
  late_cluster s;
  auto claim = s.ask("data");
  auto first = s.decide();
  CHECK(first.node == "b");
  CHECK(first.volumes_first == std::vector<volume_order>{{claim.meta, nullptr}});
  claim.node = "b";
  s.c.put_claim(claim, s.now);
  CHECK(s.decide() == decision{});
  SUBCASE("the volume comes") {
    s.c.put_claim(claim_bound_to("pv"), s.now);
    CHECK(s.decide() == decision{});
    s.c.put_storage(volume({on("b")}), s.now);
    CHECK(s.decide() == decision{.pod = first.pod, .node = "b"});
  }
  SUBCASE("it comes on another node") {
    s.c.put_claim(claim_bound_to("pv"), s.now);
    s.c.put_storage(volume({on("a")}), s.now);
    CHECK(s.decide() == decision{});
    CHECK(s.decide() == decision{.pod = first.pod, .node = "a"});
  }
  SUBCASE("the provisioner gives the node up") {
    claim.node.clear();
    s.c.put_claim(claim, s.now);
    CHECK(s.decide() == decision{});
    CHECK(s.decide() == first);
  }
  SUBCASE("another leader goes on with what is written") {
    s.c.forget_assumed(s.now);
    first.volumes_first.emplace();
    CHECK(s.decide() == first);
  }
}

TEST_CASE("storage: a free volume is promised to one pod at a time") {
  late_cluster s{""};
  auto v = volume({on("a")});
  v.storage_class = "late";
  v.phase = "Available";
  v.bytes = 10;
  s.c.put_storage(v, s.now);
  s.ask("one");
  CHECK(s.decide().node == "a");
  s.ask("two");
  CHECK(s.refuses("2 node(s) didn't find available persistent volumes to bind"));
  s.c.drop_pod("uid-one", s.now);
  CHECK(*s.decide().volumes_first.value().at(0).volume == v);
}

TEST_CASE("storage: what a driver says of its capacity and of its volumes per node") {
  late_cluster s;
  s.c.put_storage(views::csi_driver{.name = "d", .tells_capacity = true}, s.now);
  s.c.put_storage(views::csi_node{"b", {{"d", 1}}}, s.now);
  s.c.put_storage(views::storage_capacity{"u", "late", {}, 9}, s.now);
  s.ask("one");
  CHECK(s.refuses("1 node(s) did not have enough free storage"));
  s.c.put_storage(views::storage_capacity{"u", "late", {}, 10}, s.now);
  CHECK(s.decide().node == "b");
  s.ask("two");
  CHECK(s.refuses("1 node(s) exceed max volume count"));
  s.c.drop_pod("uid-one", s.now);
  CHECK(s.decide().node == "b");
}

TEST_CASE("storage: a pod goes where its volume can be reached") {
  struct row {
    const char* what;
    views::volume volume;
    const char* node;
    const char* message;
  };
  const row rows[] = {
    {"local to a node", volume({on("b")}), "b", ""},
    {"one of its terms holds", volume({on("x"), on("b")}), "b", ""},
    {"local to a node that is not here", volume({on("x")}), "",
     "2 node(s) didn't match PersistentVolume's node affinity"},
    {"in a zone", volume({}, {{"topology.kubernetes.io/zone", "b"}}), "b", ""},
    {"in a zone, as it was called", volume({}, {{"failure-domain.beta.kubernetes.io/zone", "b"}}),
     "b", ""},
    {"in several zones", volume({}, {{"topology.kubernetes.io/zone", "x__b"}}), "b", ""},
    {"in another zone", volume({}, {{"topology.kubernetes.io/zone", "x"}}), "",
     "2 node(s) had no available volume zone"},
  };
  for (const auto& r : rows) {
    CAPTURE(r.what);
    cluster s;
    s.c.put_storage(r.volume, s.now);
    s.c.put_claim(claim_bound_to("pv"), s.now);
    s.c.put_pod(user(), s.now);
    auto decided = s.decide();
    CHECK(decided.node == r.node);
    CHECK(decided.message.find(r.message) != std::string::npos);
  }
}

TEST_CASE("storage: a claim of one pod (ReadWriteOncePod) is used by one at a time") {
  cluster s;
  s.c.put_storage(volume(), s.now);
  auto claim = claim_bound_to("pv");
  claim.one_pod = true;
  s.c.put_claim(claim, s.now);
  auto first = user();
  first.node = "a";
  s.c.put_pod(first, s.now);
  auto second = user();
  second.meta.name = "second";
  second.meta.uid = "uid-second";
  s.c.put_pod(second, s.now);
  CHECK(s.decide().message.find("0/2 nodes are available: 2 node has pod using "
                                "PersistentVolumeClaim with the same name and ReadWriteOncePod "
                                "access mode.")
        == 0);
  auto vip = user();
  vip.meta.name = "vip";
  vip.meta.uid = "uid-vip";
  vip.priority = 1000;
  s.c.put_pod(vip, s.now);
  auto preempted = s.decide();
  CHECK(preempted.nominated == "a");
  CHECK(preempted.victims.size() == 1);
  s.c.drop_pod("uid-db", s.now);
  auto placed = s.decide();
  CHECK(placed.pod.name == "vip");
  CHECK(placed.node == "a");
  CHECK(s.decide().node.empty()); // the second waits on
  s.c.drop_pod("uid-vip", s.now);
  CHECK(!s.decide().node.empty());
}

TEST_CASE("storage: nodes that know no zones take volumes of any") {
  core c{{.seed = 1}};
  c.put_node(node("n"), t0);
  c.put_storage(volume({}, {{"topology.kubernetes.io/zone", "x"}}), t0);
  c.put_claim(claim_bound_to("pv"), t0);
  c.put_pod(user(), t0);
  CHECK(c.decide(1, t0)[0].node == "n");
}

} // namespace
} // namespace troupe::scheduler
