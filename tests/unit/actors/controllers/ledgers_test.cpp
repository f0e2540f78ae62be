// Controllers that plan from sums, against the plans of all children: seeded changes, some of them
// the controller's own writes, of which some fail.
#include "actors/controllers/daemon_set/plan.hpp"
#include "actors/controllers/disruption/plan.hpp"
#include "actors/controllers/endpoints/plan.hpp"
#include "actors/controllers/node_ipam/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/replica_set/plan.hpp"
#include "actors/controllers/workload/observe.hpp"
#include "config/base/effort.hpp"
#include "config/base/random.hpp"
#include "config/settings/master.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

namespace troupe::control {
namespace {

using nlohmann::json;

/// One controller, and objects that reach it in an informer's steps. All are in the namespace "d",
/// and the controller's key is "d/web".
class bench {
public:
  bench(registration (*make)(const dependencies&), std::uint64_t seed)
      : random_(seed)
      , runs_(make({.settings = std::make_shared<const settings::master>(), .suspects = suspects}))
      , known_(runs_.reads) {
    for (const auto& r : runs_.reads) {
      steps_[r].after.index(r == of::pods);
      known_.adopt(r, steps_[r], true, {});
    }
  }

  std::size_t draw(std::size_t below) { return random_() % below; }
  bool one_in(std::size_t n) { return draw(n) == 0; }
  std::string any_node(std::size_t of) { return "n" + std::to_string(draw(of)); }

  void put(const resource& of, json tree) {
    auto& meta = tree["metadata"];
    meta.emplace("uid", "u" + std::to_string(++version_));
    if (of != of::nodes)
      meta["namespace"] = "d";
    tree["apiVersion"] = "v1";
    tree["kind"] = "Any";
    auto o = client::with_views(std::make_shared<const api::object>(
      api::parse_object(share(api::encode(tree)), revision{++version_}).value()));
    steps_[of].changes.push_back({o, steps_[of].after.put(o)});
  }
  void erase(const resource& of, const std::string& name) {
    if (auto was = steps_[of].after.erase(of == of::nodes ? "" : "d", name))
      steps_[of].changes.push_back({nullptr, was});
  }
  void merge(const resource& of, const std::string& name, const json& changes) {
    if (auto o = steps_[of].after.get(of == of::nodes ? "" : "d", name)) {
      auto tree = json::parse(*o->body);
      tree.merge_patch(changes);
      put(of, tree);
    }
  }
  /// The name of any object of that kind; empty: there is none.
  std::string any(const resource& of) {
    auto all = steps_[of].after.all();
    return all.empty() ? "" : all[draw(all.size())]->meta.name;
  }

  json pod(const std::string& name, const std::string& owner_kind, const std::string& node) {
    json out{{"metadata",
              {{"name", name},
               {"labels", {{"app", "web"}}},
               {"creationTimestamp", api::format_time(now)}}},
             {"spec", {{"nodeName", node}}},
             {"status", status(true)}};
    if (!owner_kind.empty())
      out["metadata"]["ownerReferences"] = {{{"apiVersion", "apps/v1"},
                                             {"kind", owner_kind},
                                             {"name", "web"},
                                             {"uid", "owner"},
                                             {"controller", true}}};
    return out;
  }
  json status(bool ready) {
    json out{{"phase", "Running"},
             {"podIP", "10." + std::to_string(version_ >> 16) + "."
                         + std::to_string((version_ >> 8) & 255) + "."
                         + std::to_string(version_ & 255)},
             {"conditions",
              {{{"type", "Ready"},
                {"status", ready ? "True" : "False"},
                {"lastTransitionTime", api::format_time(now)}}}}};
    if (const auto four = out["podIP"].get<std::string>(); dual_stack) { // some are older
      out["podIPs"] = json::array({{{"ip", four}}});
      if (!one_in(10))
        out["podIPs"].push_back({{"ip", "fd00::" + four}});
    }
    return out;
  }
  /// Something that kubelets and users do to pods.
  void disturb_a_pod() {
    auto name = any(of::pods);
    switch (draw(12)) {
    case 0: return erase(of::pods, name);
    case 1: return merge(of::pods, name, {{"status", {{"phase", "Failed"}}}});
    case 2: return merge(of::pods, name, {{"metadata", {{"labels", {{"app", "other"}}}}}});
    case 3: return merge(of::pods, name, {{"metadata", {{"labels", {{"app", "web"}}}}}});
    case 4: return merge(of::pods, name, {{"metadata", {{"ownerReferences", nullptr}}}});
    case 5: return mark_deleted(name);
    default: return merge(of::pods, name, {{"status", status(!one_in(4))}});
    }
  }

  /// Tells the controller of all changes; now and then a message is lost before.
  actions plan(bool lossy = true) {
    keys due;
    for (auto& [of, step] : steps_) {
      step.serial += lossy && one_in(50) ? 2 : 1;
      known_.adopt(of, step, false, [&](const auto& r, const auto& is, const auto& was) {
        runs_.concerns(known_, r, is, was, due);
      });
      step.changes.clear();
    }
    if (runs_.tick)
      runs_.tick(known_, now, due);
    return runs_.plan(known_, "d/web", {.now = now, .steady = now, .seed = seed(), .trouble = {}});
  }
  /// Up to the first write that fails, which one in `fails_one_in` does; 0: none.
  void perform(const actions& plan, std::size_t fails_one_in) {
    for (const auto& a : plan) {
      if (fails_one_in != 0 && one_in(fails_one_in))
        break;
      if (const auto* made = std::get_if<create>(&a)) {
        auto tree = json::parse(made->body);
        tree["metadata"]["creationTimestamp"] = api::format_time(now);
        put(made->of, tree);
      } else if (const auto* changed = std::get_if<patch>(&a)) {
        merge(changed->at.of, changed->at.name, json::parse(changed->body));
      } else if (const auto* gone = std::get_if<remove>(&a)) {
        gone->at.of == of::pods&& one_in(3) ? mark_deleted(gone->at.name)
                                            : erase(gone->at.of, gone->at.name);
      }
    }
    ++plans_;
  }

  template <class View> View owner(const resource& of) const {
    return known_.view<View>(of, known_.get(of, "d", "web")).value();
  }
  const cache& known() const { return known_; }
  std::uint64_t seed() const { return plans_; }

  instant now = instant{} + 1h;
  bool dual_stack = false;
  suspects_ptr suspects = std::make_shared<suspects_board>();

private:
  void mark_deleted(const std::string& pod) {
    merge(of::pods, pod, {{"metadata", {{"deletionTimestamp", api::format_time(now)}}}});
  }

  random_source random_;
  registration runs_;
  cache known_;
  std::map<resource, client::snapshot_step> steps_;
  std::uint64_t version_ = 0;
  std::uint64_t plans_ = 0;
};

json workload_with(json spec) {
  spec["selector"] = {{"matchLabels", {{"app", "web"}}}};
  spec["template"] = {{"metadata", {{"labels", {{"app", "web"}, {"tier", "a"}}}}},
                      {"spec", json::object()}};
  return {{"metadata", {{"name", "web"}, {"uid", "owner"}, {"generation", 1}}}, {"spec", spec}};
}

actions whole_replica_set_plan(const bench& b) {
  auto set = b.owner<views::replica_set>(of::replica_sets);
  auto pods = b.known().owned_views<views::pod>(of::pods, "d", "owner");
  for (auto& orphan : workload::orphans_for<views::pod>(b.known(), workload::pods, set))
    pods.push_back(std::move(orphan));
  return replica_set::plan({.now = b.now, .seed = b.seed(), .set = set, .pods = pods});
}

TEST_CASE("ledgers: a ReplicaSet is planned as if all its pods were looked at") {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    CAPTURE(seed);
    bench b{replica_set_controller, seed};
    b.put(of::replica_sets, workload_with({{"replicas", 20}}));
    for (int round = 0; round < 150; ++round) {
      CAPTURE(round);
      for (auto n = b.draw(6); n > 0; --n)
        b.disturb_a_pod();
      if (b.one_in(10))
        b.merge(of::replica_sets, "web",
                {{"spec", {{"replicas", b.draw(30)}, {"minReadySeconds", b.draw(4)}}}});
      if (b.one_in(30))
        b.merge(
          of::replica_sets, "web",
          {{"spec", {{"template", {{"metadata", {{"labels", {{"tier", b.any_node(2)}}}}}}}}}});
      b.now += 1s * b.draw(2);
      auto plan = b.plan();
      REQUIRE(plan == whole_replica_set_plan(b));
      b.perform(plan, 30);
    }
  }
}

TEST_CASE("ledgers: a large set shrinks evenly, its unready pods first, at a constant cost") {
  constexpr int pods = 1000;
  bench b{replica_set_controller, 1};
  b.put(of::replica_sets, workload_with({{"replicas", pods}}));
  for (int i = 0; i < pods; ++i)
    b.put(of::pods, b.pod("p" + std::to_string(i), "ReplicaSet", "n" + std::to_string(i % 4)));
  b.perform(b.plan(false), 0);
  std::uint64_t visited = 0;
  for (int left = pods - 1; left >= pods / 2; --left) {
    auto unready = left % 50 == 0 ? b.any(of::pods) : "";
    b.merge(of::pods, unready, {{"status", b.status(false)}});
    b.merge(of::replica_sets, "web", {{"spec", {{"replicas", left}}}});
    auto before = effort::spent.visited;
    auto plan = b.plan(false);
    visited += effort::spent.visited - before;
    REQUIRE(plan.writes() <= 2);
    const auto& victim = std::get<remove>(plan.at(plan.size() - 2)).at.name;
    REQUIRE((unready.empty() || victim == unready));
    b.erase(of::pods, victim);
  }
  CHECK(visited < 40 * pods / 2);
  (void)b.plan(false);
  for (const auto* node : {"n0", "n1", "n2", "n3"})
    CHECK(std::abs(std::ssize(b.known().pods_on(node)) - pods / 8) <= 3);
}

TEST_CASE("ledgers: a budget is planned as if all its pods were looked at") {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    CAPTURE(seed);
    bench b{disruption_controller, seed};
    b.put(of::replica_sets, workload_with({{"replicas", 20}}));
    b.put(of::disruption_budgets,
          workload_with({{seed % 2 == 0 ? "minAvailable" : "maxUnavailable", 3}}));
    for (int round = 0; round < 150; ++round) {
      CAPTURE(round);
      b.put(of::pods, b.pod("p" + std::to_string(b.draw(30)), "ReplicaSet", "n0"));
      b.disturb_a_pod();
      if (b.one_in(5))
        b.merge(of::disruption_budgets, "web",
                {{"status", {{"disruptedPods", {{b.any(of::pods), api::format_time(b.now)}}}}}});
      if (b.one_in(20))
        b.merge(
          of::disruption_budgets, "web",
          {{"spec", {{"selector", {{"matchLabels", {{"app", b.one_in(2) ? "web" : "other"}}}}}}}});
      b.now += 1s * b.draw(20);
      auto plan = b.plan();
      disruption::observed o{.now = b.now,
                             .budget = b.owner<views::disruption_budget>(of::disruption_budgets),
                             .pods = b.known().views<views::pod>(of::pods, b.known().all(of::pods)),
                             .keepers = {{"owner", {.uid = "owner", .scale = 20}}}};
      std::erase_if(o.pods,
                    [&](const auto& p) { return !o.budget.selector.matches(p.meta.labels); });
      REQUIRE(plan == disruption::plan(o));
      b.perform(plan, 10);
    }
  }
}

actions whole_daemon_set_plan(const bench& b) {
  const auto& c = b.known();
  auto set = b.owner<daemon_set::view>(workload::daemon_sets.of);
  return daemon_set::plan(
    {.now = b.now,
     .seed = b.seed(),
     .set = set,
     .pods = workload::children_of<daemon_set::daemon>(c, workload::pods, set),
     .nodes = workload::views_of<views::node>(c, of::nodes, c.all(of::nodes)),
     .revisions = workload::history_of(c, set),
     .ended = {}});
}

void disturb_a_daemon_set(bench& b) {
  static const std::vector<json> strategies{
    {{"type", "RollingUpdate"}, {"rollingUpdate", {{"maxUnavailable", 1}, {"maxSurge", 0}}}},
    {{"type", "RollingUpdate"}, {"rollingUpdate", {{"maxUnavailable", "40%"}, {"maxSurge", 0}}}},
    {{"type", "RollingUpdate"}, {"rollingUpdate", {{"maxUnavailable", 0}, {"maxSurge", 3}}}},
    {{"type", "OnDelete"}}};
  json spec{{"updateStrategy", strategies[b.draw(strategies.size())]},
            {"minReadySeconds", b.draw(3)},
            {"revisionHistoryLimit", 0}};
  spec["template"]["metadata"]["labels"]["tier"] = b.any_node(3);
  b.merge(workload::daemon_sets.of, "web", {{"spec", spec}});
}

TEST_CASE("ledgers: a DaemonSet is planned as if all nodes and pods were looked at") {
  for (std::uint64_t seed = 1; seed <= 8; ++seed) {
    CAPTURE(seed);
    bench b{daemon_set_controller, seed};
    b.put(workload::daemon_sets.of, workload_with({}));
    for (int round = 0; round < 200; ++round) {
      CAPTURE(round);
      json node{{"metadata", {{"name", b.any_node(25)}}}};
      if (b.one_in(6))
        node["spec"]["taints"] = {
          {{"key", "k"}, {"effect", b.one_in(2) ? "NoSchedule" : "NoExecute"}}};
      b.one_in(8) ? b.erase(of::nodes, b.any_node(25)) : b.put(of::nodes, node);
      if (b.one_in(3))
        b.disturb_a_pod();
      for (const auto& pod : b.known().all(of::pods)) // kubelets
        if (pod->meta.deleted && b.one_in(2))
          b.erase(of::pods, pod->meta.name);
        else if (pod->body->find(R"("True")") == std::string::npos && b.one_in(2))
          b.merge(of::pods, pod->meta.name, {{"status", b.status(true)}});
      if (b.one_in(25))
        disturb_a_daemon_set(b);
      b.now += 1s * b.draw(2);
      auto plan = b.plan();
      // Only the controller remembers on which nodes pods have ended before.
      auto failed = [](const auto& o) { return o->body->find("Failed") != std::string::npos; };
      if (std::ranges::none_of(b.known().owned(of::pods, "d", "owner"), failed))
        REQUIRE(plan == whole_daemon_set_plan(b));
      b.perform(plan, 30);
    }
  }
}

endpoints::observed all_endpoints(const bench& b) {
  const auto& c = b.known();
  endpoints::observed o{
    .service = b.owner<views::service>(of::services),
    .pods = c.views<views::pod>(of::pods, c.all(of::pods)),
    .slices = c.views<views::endpoint_slice>(of::endpoint_slices, c.all(of::endpoint_slices)),
    .legacy = c.view<views::endpoints>(of::endpoints, c.get(of::endpoints, "d", "web")),
    .suspects = b.suspects->get().nodes};
  std::erase_if(o.pods, [](const auto& p) { return p.meta.labels.at("app") != "web"; });
  for (const auto& node : c.all(of::nodes))
    o.zones.emplace(node->meta.name, node->meta.labels.begin()->second);
  return o;
}

void add_endpoint(bench& b, const std::string& name) {
  auto pod = b.pod(name, "", b.any_node(40));
  if (!b.one_in(20))
    pod["spec"]["containers"] = {
      {{"ports", {{{"name", "http"}, {"containerPort", b.one_in(10) ? 81 : 80}}}}}};
  b.put(of::pods, pod);
}

void disturb_endpoints(bench& b, const resource& written, std::size_t pods) {
  for (auto n = b.draw(4); n > 0; --n)
    b.one_in(3) ? add_endpoint(b, "p" + std::to_string(b.draw(pods))) : b.disturb_a_pod();
  if (b.one_in(10))
    b.suspects->set({.nodes = {b.any_node(80)}});
  if (b.one_in(10))
    b.put(of::nodes, {{"metadata",
                       {{"name", b.any_node(40)},
                        {"labels", {{"topology.kubernetes.io/zone", b.any_node(2)}}}}}});
  if (b.one_in(20))
    b.erase(of::nodes, b.any(of::nodes));
  if (b.one_in(20))
    b.erase(written, b.any(written));
  if (b.one_in(20))
    b.merge(written, b.any(written), {{"endpoints", nullptr}, {"subsets", nullptr}});
  if (auto twin = b.known().get(of::endpoint_slices, "d", b.any(written)); twin && b.one_in(20)) {
    auto tree = json::parse(*twin->body);
    tree["metadata"]["name"] = "twin-" + b.any_node(1000);
    b.put(written, tree);
  }
}

TEST_CASE("ledgers: after any changes, a look at all pods finds slices and Endpoints right") {
  struct row {
    bool slices;
    std::size_t pods;
    int rounds;
  };
  for (auto [slices, pods, rounds] :
       {row{true, 3, 300}, row{true, 330, 100}, row{false, 5, 200}, row{false, 1100, 15}}) {
    CAPTURE(pods);
    bench b{slices ? endpoint_slice_controller : endpoints_controller, pods};
    b.put(of::services, {{"metadata", {{"name", "web"}}},
                         {"spec",
                          {{"selector", {{"app", "web"}}},
                           {"ports", {{{"port", 80}, {"targetPort", "http"}}}}}}});
    for (std::size_t i = 0; i < pods; ++i)
      add_endpoint(b, "p" + std::to_string(i));
    for (int round = 0; round < rounds; ++round) {
      CAPTURE(round);
      for (int cut = 0; cut < 2; ++cut) {
        disturb_endpoints(b, slices ? of::endpoint_slices : of::endpoints, pods);
        b.perform(b.plan(), 3);
      }
      b.perform(b.plan(), 0);
      b.perform(b.plan(), 0);
      REQUIRE(b.plan().empty());
      auto o = all_endpoints(b);
      REQUIRE((slices ? endpoints::plan_slices(o) : endpoints::plan_endpoints(o)).empty());
    }
  }
}

TEST_CASE("ledgers: each family of a Service has its slices, also while families come and go") {
  bench b{endpoint_slice_controller, 7};
  b.dual_stack = true;
  b.put(of::services, {{"metadata", {{"name", "web"}}},
                       {"spec", {{"selector", {{"app", "web"}}}, {"ports", {{{"port", 80}}}}}}});
  for (int i = 0; i < 130; ++i)
    add_endpoint(b, "p" + std::to_string(i));
  const std::vector<std::vector<std::string>> orders{
    {"IPv4"}, {"IPv6"}, {"IPv4", "IPv6"}, {"IPv6", "IPv4"}};
  std::vector<std::string> families{"IPv4"};
  for (int round = 0; round < 80; ++round) {
    CAPTURE(round);
    if (b.one_in(4))
      b.merge(of::services, "web", {{"spec", {{"ipFamilies", families = orders[b.draw(4)]}}}});
    disturb_endpoints(b, of::endpoint_slices, 130);
    for (const std::size_t failing : {3, 0, 0})
      b.perform(b.plan(), failing);
    REQUIRE(b.plan().empty());
    const auto o = all_endpoints(b);
    std::multiset<std::string> wanted;
    std::multiset<std::string> found;
    for (const auto& p : o.pods)
      for (const auto& address : {p.ip, p.second_ip})
        if (const std::string type{name_of(family_of(address))};
            !address.empty() && !p.ended() && std::ranges::count(families, type) > 0)
          wanted.insert(type + address);
    for (const auto& s : o.slices) {
      REQUIRE(std::ranges::count(families, s.address_type) == 1);
      for (const auto& e : s.endpoints)
        found.insert(s.address_type + e.address);
    }
    REQUIRE(found == wanted);
  }
}

TEST_CASE("ledgers: a headless Service that names IPv6 in an IPv4 cluster keeps its endpoints") {
  bench b{endpoint_slice_controller, 7};
  b.put(of::services, json::parse(R"({"metadata":{"name":"web"},"spec":{"selector":{"app":"web"},
                                      "clusterIP":"None","ipFamilies":["IPv6"]}})"));
  b.put(of::pods, b.pod("p", "", "n1"));
  b.perform(b.plan(), 0);
  REQUIRE(b.plan().empty());
  const auto slices = all_endpoints(b).slices;
  REQUIRE(slices.size() == 1);
  CHECK(slices[0].address_type == "IPv4");
  CHECK(slices[0].endpoints.size() == 1);
}

TEST_CASE("subnets: the first free one is the one that trying each finds") {
  for (const auto& [text, mask] : {std::pair{"10.0.0.0/18", 24}, std::pair{"fd00::/58", 64},
                                   std::pair{"255.255.255.0/24", 30}}) {
    random_source random{1};
    const auto range = *ip_range::parse(text);
    node_ipam::subnets all;
    all.note(range.family == ip_family::v4 ? "::/0" : "0.0.0.0/0", true);
    std::array<bool, 64> taken{};
    for (int round = 0; round < 2000; ++round) {
      auto i = random() % taken.size();
      if (const bool now = random() % 30 != 0; std::exchange(taken.at(i), now) != now)
        all.note(range.part(i, mask)->cidr(), now);
      auto first = static_cast<std::uint64_t>(std::ranges::find(taken, false) - taken.begin());
      REQUIRE(all.first_free(range, mask) == range.part(first, mask));
    }
  }
}

TEST_CASE("subnets: a node gets one of each range that it lacks, while there are any") {
  node_ipam::observed o{.nodes = {{.pod_cidr = "10.244.0.0/24", .second_pod_cidr = "fd00::/64"},
                                  {.pod_cidr = "fd77::/64"},
                                  {.pod_cidr = "10.244.2.0/24"},
                                  {}},
                        .ranges = {{"10.244.0.0/16", 24}, {"fd00::/63", 64}}};
  std::vector<std::string> said;
  for (const auto& a : node_ipam::plan(o))
    said.push_back(std::holds_alternative<patch>(a)
                     ? json::parse(std::get<patch>(a).body)["spec"]["podCIDRs"].dump()
                     : std::get<emit>(a).message);
  CHECK(said
        == std::vector<std::string>{R"(["10.244.2.0/24","fd00:0:0:1::/64"])",
                                    "no subnet of fd00::/63 is free", R"(["10.244.1.0/24"])"});
}

} // namespace
} // namespace troupe::control
