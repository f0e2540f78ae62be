#include "tests/simulation/whole/tenants.hpp"

#include "tests/simulation/outside.hpp"

#include <nlohmann/json.hpp>

namespace troupe::sim {
namespace {

struct tenant {
  std::string group;
  std::string plural;
  std::string name;
  const char* spec; // but for selector and template
  const char* size; // the field that scales it; null: none
};

const std::vector<tenant> all_tenants{
  {"apps", "statefulsets", "db", R"({"replicas":2,
     "persistentVolumeClaimRetentionPolicy":{"whenDeleted":"Delete","whenScaled":"Delete"},
     "volumeClaimTemplates":[{"metadata":{"name":"data"},
       "spec":{"accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Mi"}}}}]})",
   "replicas"},
  {"apps", "statefulsets", "cache", R"({"replicas":2,"podManagementPolicy":"Parallel"})",
   "replicas"},
  {"apps", "daemonsets", "agent", "{}", nullptr},
  {"batch", "jobs", "sum", R"({"completions":6,"parallelism":2,"backoffLimit":2})", "parallelism"},
  {"batch", "jobs", "shards", R"({"completions":4,"parallelism":2,"completionMode":"Indexed",
     "backoffLimitPerIndex":1,"ttlSecondsAfterFinished":2})",
   "parallelism"},
  // Once, a minute after the world began.
  {"batch", "cronjobs", "once",
   R"({"schedule":"1 0 1 1 *","jobTemplate":{"spec":{"backoffLimit":0}}})", nullptr}};

/// The nodes let containers named "task" end by themselves.
std::string manifest_of(const tenant& t) {
  bool ends = t.group == "batch";
  auto spec = nlohmann::json::parse(t.spec);
  auto& pod = (t.plural == "cronjobs" ? spec["jobTemplate"]["spec"] : spec)["template"];
  pod["metadata"]["labels"]["app"] = t.name;
  pod["spec"] = {{"restartPolicy", ends ? "Never" : "Always"},
                 {"terminationGracePeriodSeconds", 2}};
  pod["spec"]["containers"].push_back(
    {{"name", ends ? "task" : "main"}, {"image", "example.com/main:1"}});
  if (!ends)
    spec["selector"]["matchLabels"]["app"] = t.name;
  return nlohmann::json{{"metadata", {{"name", t.name}}}, {"spec", spec}}.dump();
}

} // namespace

tenants::tenants(cluster& c) : c_(c), acts_(c, 1500ms, [this] { act(); }) {}

void tenants::stop() { acts_.stop(); }

void tenants::act() {
  auto& random = c_.world.random();
  const auto& t = all_tenants[turn_ % all_tenants.size()];
  auto dice = turn_++ < all_tenants.size() ? 0 : random.below(100);
  api::request what;
  what.group = t.group;
  what.version = "v1";
  what.resource = t.plural;
  what.ns = "default";
  what.from = {.name = "admin", .groups = {"system:masters"}, .uid = {}};
  if (dice < 40 || t.plural == "cronjobs") {
    what.verb = api::verb::create;
    what.body = manifest_of(t);
  } else if (dice < 85) {
    nlohmann::json change;
    if (t.group == "apps" && (dice < 60 || t.size == nullptr))
      change["spec"]["template"]["metadata"]["labels"]["roll"] = std::to_string(random.below(3));
    else
      change["spec"][t.size] = random.between(1, 3);
    what.verb = api::verb::patch;
    what.name = t.name;
    what.body = change.dump();
  } else {
    what.verb = api::verb::remove;
    what.name = t.name;
    what.options.propagate =
      dice < 90 ? api::propagation::foreground : api::propagation::background;
  }
  send(std::move(what));
  if (random.chance(1, 3)) // while it answers the request
    c_.world.after(acts_.span(5, 200), [this] { kill_a_controller(); });
}

void tenants::send(api::request what) {
  auto at = c_.world.random().below(c_.members.size());
  if (!c_.up(at))
    return;
  auto master = std::static_pointer_cast<whole_life>(c_.members[at].now);
  ask(c_.world, master->wires.workers().front(), client::call{std::move(what)}, 15s,
      [this, master](const result<client::called>& r) {
        if (r && r->answer.code == 422)
          c_.to.violation("a tenant's request is invalid: " + std::string{*r->answer.body});
      });
}

/// That of the tenant who acted last.
void tenants::kill_a_controller() {
  auto leader = c_.leader();
  if (!leader || acts_.over())
    return;
  auto name = '/' + all_tenants[(turn_ - 1) % all_tenants.size()].plural;
  name.pop_back();
  auto& process = *c_.members[*leader].now->process;
  for (const auto& actor : process.actors())
    if (actor.path.ends_with(name) && actor.messages > 0 && process.kill(actor.path))
      ++c_.to.count["workload controllers killed"];
}

} // namespace troupe::sim
