// Stories of one workload named "w", each told twice: calmly, and with a crash after every write.
// The clock starts at 2027-01-15T08:00:00Z. Steps stand one a line or between semicolons:
//
// | step | meaning |
// |---|---|
// | `spec YAML`, `image TAG` | the workload is changed |
// | `put KIND/NAME YAML`, `drop KIND/NAME` | any object is made or patched; deleted |
// | `ready P`, `unready P`, `exit P CODE` | what a kubelet reports |
// | `report P YAML` | any status of a pod |
// | `delete P`, `gone` | pods are deleted; all deleted ones have stopped |
// | `wait SECONDS`, `jump SECONDS` | time passes, with controllers or without |
// | `pods ...` | exactly these have not ended |
// | `status YAML`, `has KIND/NAME YAML` | these fields are so; null: absent |
// | `count KIND N`, `event TEXT` | so many exist; this was said |
//
// A pod is written as its ordinal, index or node (else `p`), `:TAG` unless its image's tag is 1,
// and `-` once it is deleted. P is the first pod written so, or `*`.
#include "actors/controllers/config_roll/plan.hpp"
#include "actors/controllers/daemon_set/observed.hpp"
#include "actors/controllers/job/observed.hpp"
#include "config/batch/words.hpp"
#include "config/codec/yaml.hpp"
#include "tests/support/table.hpp"
#include "tests/unit/actors/workloads/stage.hpp"

#include <sstream>

namespace troupe::workload {
namespace {

using nlohmann::json;

json yaml(const std::string& text) {
  auto tree = codec::read_yaml(text);
  REQUIRE_MESSAGE(tree.has_value(), text);
  return *tree;
}

const kind& kind_called(const std::string& name) {
  static const std::map<std::string, kind> all{
    {"pod", pods},
    {"claim", claims},
    {"sts", stateful_sets},
    {"ds", daemon_sets},
    {"deploy", deployments},
    {"revision", revisions},
    {"job", jobs},
    {"cron", cron_jobs},
    {"node", {control::of::nodes, "Node"}},
    {"cm", config_roll::config_maps},
    {"secret", config_roll::secrets},
    {"account", {control::of::service_accounts, "ServiceAccount"}}};
  return all.at(name);
}

/// Each element of a list of `part` has to be somewhere in the tree's.
bool includes(const json& tree, const json& part) {
  if (!part.is_structured() || tree.type() != part.type())
    return tree == part;
  for (auto wanted = part.begin(); wanted != part.end(); ++wanted) {
    auto fits = [&](const json& given) { return includes(given, *wanted); };
    if (part.is_array() ? std::none_of(tree.begin(), tree.end(), fits)
                        : !fits(tree.value(wanted.key(), json{})))
      return false;
  }
  return true;
}

std::string written(const api::object& pod) {
  auto out = std::string{entry(pod.meta.labels, job::index_key)}
             + std::string{entry(pod.meta.labels, "apps.kubernetes.io/pod-index")};
  if (auto node = daemon_set::daemon::from(pod)->target; out.empty())
    out = node == "any" ? "p" : node;
  auto image = api::to_tree(pod)["spec"]["containers"][0].value("image", "");
  return out + (image == "a:1" ? "" : image.substr(1)) + (pod.meta.deleted ? "-" : "");
}

class story {
public:
  story(const json& row, bool crashes)
      : stage_(crashes), crashes_(crashes), self_(row.value("of", "") + "/w") {
    static const auto starts = support::yaml_of("actors/workloads/objects.yaml");
    stage_.seen_as = row.value("seen_as", stage_.seen_as);
    for (const auto& node : row.value("nodes", json::array()))
      put("node/" + node.get<std::string>(), json::object());
    auto spec = starts.at(row.value("of", ""));
    spec.merge_patch(row.value("spec", json::object()));
    put(self_, {{"spec", spec}});
    auto steps = row.value("steps", "");
    std::string so_far;
    for (auto step : batch::pieces(steps, ";\n")) {
      so_far.append(step).append(";");
      CAPTURE(so_far);
      settle();
      REQUIRE_MESSAGE((row.contains("refused") || stage_.refusals.empty()), stage_.refusals);
      take(std::string{step});
    }
  }

private:
  void settle() {
    stage_.settle();
    for (const auto& o : stage_.all(pods.of))
      if (auto pod = daemon_set::daemon::from(*o).value(); pod.node.empty() && pod.active()) {
        json body{{"metadata", {{"name", o->meta.name}}},
                  {"target", {{"name", pod.target.empty() ? "any" : pod.target}}}};
        stage_.must(control::create{pods.of, "default", o->meta.name, body.dump(), "binding"});
      }
    stage_.settle();
  }

  void take(const std::string& step) {
    std::istringstream in{step};
    std::string verb, first, rest;
    std::getline(in >> verb >> first, rest);
    if (!verb.empty() && !change(verb, first, rest) && !act_as_kubelet(verb, first, rest))
      check(verb, first, rest);
  }

  bool change(const std::string& verb, const std::string& first, const std::string& rest) {
    if (verb == "spec")
      put(self_, {{"spec", yaml(first + rest)}});
    else if (verb == "image")
      put(self_,
          yaml("spec: {template: {spec: {containers: [{name: main, image: 'a:" + first + "'}]}}}"));
    else if (verb == "put")
      put(first, yaml(rest));
    else if (verb == "drop" || verb == "delete")
      for (const auto& at : some(verb == "drop" ? first : "pod/" + first))
        stage_.must(control::remove{at});
    else if (verb == "wait")
      stage_.wait(std::stoi(first) * 1s);
    else if (verb == "jump")
      stage_.world.now += std::stoi(first) * 1s;
    else
      return false;
    return true;
  }

  bool act_as_kubelet(const std::string& verb, const std::string& first, const std::string& rest) {
    auto now = '"' + api::format_time(stage_.world.now) + '"';
    if (verb == "ready" || verb == "unready") {
      report(first, "{phase: Running, conditions: [{type: Ready, lastTransitionTime: " + now
                      + ", status: '" + (verb == "ready" ? "True" : "False") + "'}]}");
    } else if (verb == "exit") {
      report(first, "{containerStatuses: [{name: main, state: {terminated: {finishedAt: " + now
                      + ", exitCode:" + rest
                      + "}}}], phase: " + (rest == " 0" ? "Succeeded}" : "Failed}"));
    } else if (verb == "report") {
      report(first, rest);
    } else if (verb == "gone") {
      for (const auto& pod : stage_.all(pods.of))
        if (pod->meta.deleted)
          stage_.must(control::remove{.at = control::at(pods.of, pod->meta), .grace = 0});
    } else {
      return false;
    }
    return true;
  }

  void check(const std::string& verb, const std::string& first, const std::string& rest) {
    if (verb == "pods")
      REQUIRE(living() == first + rest);
    else if (verb == "status")
      check_fields(self_, {{"status", yaml(first + rest)}});
    else if (verb == "has")
      check_fields(first, yaml(rest));
    else if (verb == "count")
      REQUIRE(stage_.all(kind_called(first).of).size() == std::stoul(rest));
    else if (verb == "event")
      REQUIRE_MESSAGE((crashes_ || stage_.events.find(first + rest) != std::string::npos),
                      stage_.events);
    else
      FAIL("no such step: ", verb);
  }

  void check_fields(const std::string& which, const json& part) {
    for (const auto& at : some(which)) {
      auto tree = stage_.world.get(at.of.group, "v1", at.of.plural, at.ns, at.name).body;
      tree["metadata"].erase("managedFields");
      REQUIRE_MESSAGE(includes(tree, part), tree.dump());
    }
  }

  std::string living() {
    std::multiset<std::string> names;
    for (const auto& pod : stage_.all(pods.of))
      if (!views::pod::from(*pod)->ended())
        names.insert(written(*pod));
    std::string out;
    for (const auto& name : names)
      out += (out.empty() ? "" : " ") + name;
    return out;
  }

  std::vector<control::target> find(const std::string& which) {
    auto [called, name] = control::parts_of(which);
    const auto& of = kind_called(called).of;
    std::vector<control::target> out;
    for (const auto& o : stage_.all(of)) {
      if (of == pods.of && views::pod::from(*o)->ended())
        continue;
      if (name == "*" || (out.empty() && name == (of == pods.of ? written(*o) : o->meta.name)))
        out.push_back(control::at(of, o->meta));
    }
    return out;
  }

  std::vector<control::target> some(const std::string& which) {
    auto out = find(which);
    REQUIRE_MESSAGE(!out.empty(), "there is no ", which, "; pods: ", living());
    return out;
  }

  void put(const std::string& which, json body) {
    if (auto known = find(which); !known.empty())
      return stage_.must(control::patch{known.front(), body.dump()});
    auto [called, name] = control::parts_of(which);
    body["metadata"]["name"] = name;
    stage_.must(control::create{kind_called(called).of, called == "node" ? "" : "default", name,
                                body.dump()});
    if (called == "node") // admission has tainted it as not ready
      put(which, yaml("spec: {taints: null}"));
  }

  void report(const std::string& pod, const std::string& status) {
    for (const auto& at : some("pod/" + pod))
      stage_.must(control::patch{at, json{{"status", yaml(status)}}.dump(), "status"});
  }

  stage stage_;
  bool crashes_;
  std::string self_;
};

TEST_CASE("workloads: every story, calmly and with a crash after each write") {
  for (std::string file : {"stateful_sets", "daemon_sets", "jobs", "cron_jobs", "config_rolls"})
    for (const auto& row : support::yaml_of("actors/workloads/" + file + ".yaml"))
      SUBCASE(row.value("rule", "").c_str()) {
        story calm{row, false};
        INFO("with crashes");
        if (!row.contains("remembers")) // pauses that a crash may shorten
          story rough{row, true};
      }
}

} // namespace
} // namespace troupe::workload
