// Pods that have a node and do not run there yet.
#include "actors/why/pods.hpp"

#include <algorithm>
#include <set>

namespace troupe::why {
namespace {

bool is_one_of(std::initializer_list<std::string_view> all, const std::string& text) {
  return std::find(all.begin(), all.end(), text) != all.end();
}

bool is_image_trouble(const std::string& waiting) {
  return is_one_of({"ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName",
                    "ImageInspectError"},
                   waiting);
}

/// "hello" of "docker.io/library/hello:1"
std::string repository_of(std::string image) {
  image = image.substr(0, image.find('@'));
  auto slash = image.rfind('/');
  auto last = slash == std::string::npos ? image : image.substr(slash + 1);
  return last.substr(0, last.find(':'));
}

/// Images of the same name that the pod's node has already.
std::vector<std::string> like_named(const json* node, const std::string& image) {
  std::set<std::string> out;
  if (node != nullptr)
    for (const auto& i : list(*node, {"status", "images"}))
      for (const auto& name : list(i, {"names"}))
        if (auto text = name.is_string() ? name.get<std::string>() : std::string{};
            text.find('@') == std::string::npos && repository_of(text) == repository_of(image))
          out.insert(text);
  return {out.begin(), out.end()};
}

/// Names of ConfigMaps or Secrets that the pod refers to and that are known to be missing.
std::vector<std::string> missing_sources(const facts& f, const json& pod) {
  std::set<std::string> out;
  auto look = [&](const json& ref, std::string_view plural, std::string_view kind,
                  const char* key) {
    auto name = text(ref, {key});
    if (!name.empty() && !flag(ref, {"optional"}) && is_missing(f, plural, namespace_of(pod), name))
      out.insert(std::string{kind} + " " + name);
  };
  for (const auto& c : containers_of(pod)) {
    for (const auto& e : list(c.spec, {"env"})) {
      look(at(e, {"valueFrom", "configMapKeyRef"}), "configmaps", "ConfigMap", "name");
      look(at(e, {"valueFrom", "secretKeyRef"}), "secrets", "Secret", "name");
    }
    for (const auto& e : list(c.spec, {"envFrom"})) {
      look(at(e, {"configMapRef"}), "configmaps", "ConfigMap", "name");
      look(at(e, {"secretRef"}), "secrets", "Secret", "name");
    }
  }
  for (const auto& v : list(pod, {"spec", "volumes"})) {
    look(at(v, {"configMap"}), "configmaps", "ConfigMap", "name");
    look(at(v, {"secret"}), "secrets", "Secret", "secretName");
  }
  return {out.begin(), out.end()};
}

void add_create_missing(const json& pod, const std::vector<std::string>& missing, finding& out) {
  for (const auto& m : missing)
    out.change.push_back("create the " + m + " in namespace " + namespace_of(pod)
                         + ": the pod goes on by itself");
}

} // namespace

std::optional<finding> pod_node_missing(const facts& f, const json& pod) {
  auto name = text(pod, {"spec", "nodeName"});
  if (!lives_on_node(pod) || !is_missing(f, "nodes", "", name))
    return std::nullopt;
  return finding{
    .says = "is bound to node " + name + ", which does not exist",
    .evidence = {"spec.nodeName: " + name + "; there is no such node"},
    .change = {"delete the pod: a new one without spec.nodeName goes where there is room",
               "let a node of that name join"}};
}

std::optional<finding> pod_node_silent(const facts& f, const json& pod) {
  const auto* node = node_of(f, pod);
  if (!lives_on_node(pod) || node == nullptr || is_ready_node(*node))
    return std::nullopt;
  const auto* ready = condition(*node, "Ready");
  finding out{.says = "is on " + name_of(*node) + ", which is not ready",
              .evidence = {},
              .change = {"troupe why node/" + name_of(*node)}};
  if (ready != nullptr)
    out.evidence.push_back("node " + name_of(*node) + ": " + said(f, *ready));
  for (const auto& t : list(pod, {"spec", "tolerations"}))
    if (text(t, {"key"}) == "node.kubernetes.io/unreachable" && t.contains("tolerationSeconds"))
      out.evidence.push_back("it tolerates that for " + text(t, {"tolerationSeconds"})
                             + " s, then it is deleted");
  add_machine_problems(*node, out);
  return out;
}

std::optional<finding> pod_image(const facts& f, const json& pod) {
  if (!lives_on_node(pod))
    return std::nullopt;
  for (const auto& c : containers_of(pod)) {
    if (!is_image_trouble(c.waiting()))
      continue;
    auto image = text(c.spec, {"image"});
    for (const auto& v : list(pod, {"spec", "volumes"}))
      if (auto other = text(v, {"image", "reference"});
          !other.empty() && c.waits_because().find(other + '"') != std::string::npos)
        image = other;
    auto node = text(pod, {"spec", "nodeName"});
    finding out{.says = "cannot get the image \"" + image + "\" of container " + c.name,
                .evidence = {"container " + c.name + " waits: " + c.waiting() + ": "
                             + cut(c.waits_because())},
                .change = {}};
    if (c.waiting() == "InvalidImageName")
      out.says = "names an image that cannot be: \"" + image + "\" of container " + c.name;
    if (c.waiting() == "ErrImageNeverPull")
      out.says = "may not pull the image \"" + image + "\" of container " + c.name + ", and " + node
                 + " does not have it";
    if (const auto* e = event_of(f, pod, {"Failed"});
        e != nullptr && text(*e, {"message"}).find(c.waits_because()) == std::string::npos)
      out.evidence.push_back(told(f, *e));
    if (auto others = like_named(node_of(f, pod), image); !others.empty()) {
      out.evidence.push_back(node + " has " + listed(others, 5));
      out.change.push_back("name an image that is there: " + listed(others, 5));
    }
    out.change.push_back(
      "correct the image's name and tag, or push it to its registry; a private one "
      "needs spec.imagePullSecrets");
    out.change.push_back("put it on every node without a registry: troupe image FILE");
    return out;
  }
  return std::nullopt;
}

std::optional<finding> pod_config(const facts& f, const json& pod) {
  if (!lives_on_node(pod))
    return std::nullopt;
  for (const auto& c : containers_of(pod)) {
    if (c.waiting() != "CreateContainerConfigError")
      continue;
    auto missing = missing_sources(f, pod);
    finding out{
      .says = "cannot make the environment of container " + c.name + ": "
              + (missing.empty() ? cut(c.waits_because(), 200) : "there is no " + listed(missing)),
      .evidence = {"container " + c.name + " waits: " + c.waiting() + ": "
                   + cut(c.waits_because())},
      .change = {}};
    add_create_missing(pod, missing, out);
    if (missing.empty())
      out.change.push_back(
        "correct what the container's env and envFrom refer to, or mark it optional: true");
    return out;
  }
  return std::nullopt;
}

std::optional<finding> pod_volume(const facts& f, const json& pod) {
  const auto* mount = event_of(f, pod, {"FailedMount", "FailedAttachVolume"});
  auto all = containers_of(pod);
  bool creating = std::any_of(all.begin(), all.end(), [](const auto& c) {
    return c.waiting() == "ContainerCreating" || c.waiting() == "PodInitializing";
  });
  if (!lives_on_node(pod) || !creating)
    return std::nullopt;
  auto missing = missing_sources(f, pod);
  if (mount == nullptr && missing.empty())
    return std::nullopt;
  finding out{.says = "waits for a volume: "
                      + (missing.empty() ? cut(text(*mount, {"message"}), 200)
                                         : "there is no " + listed(missing)),
              .evidence = {},
              .change = {}};
  if (mount != nullptr)
    out.evidence.push_back(told(f, *mount));
  add_create_missing(pod, missing, out);
  if (missing.empty())
    out.change.push_back(
      "correct spec.volumes; which kinds of volumes nodes mount is in docs/differences.md");
  return out;
}

std::optional<finding> pod_sandbox(const facts& f, const json& pod) {
  const auto* e = event_of(f, pod, {"FailedCreatePodSandBox"});
  if (!lives_on_node(pod) || e == nullptr || holds(pod, "PodReadyToStartContainers"))
    return std::nullopt;
  auto node = text(pod, {"spec", "nodeName"});
  finding out{
    .says = "has no sandbox on " + node + ": the runtime or the pod network fails there",
    .evidence = {told(f, *e)},
    .change = {"troupe why node/" + node, "delete the pod: the next one may go to another node"}};
  if (const auto* on = node_of(f, pod))
    add_machine_problems(*on, out);
  return out;
}

std::optional<finding> pod_command(const facts& f, const json& pod) {
  if (!lives_on_node(pod))
    return std::nullopt;
  for (const auto& c : containers_of(pod)) {
    const auto& end = c.last_end();
    bool refused = is_one_of({"RunContainerError", "CreateContainerError"}, c.waiting())
                   || is_one_of({"StartError", "ContainerCannotRun"}, text(end, {"reason"}));
    if (!refused)
      continue;
    auto why = c.waits_because().empty() || c.waiting() == "CrashLoopBackOff"
                 ? text(end, {"message"})
                 : c.waits_because();
    finding out{.says = "cannot start container " + c.name + ": the runtime refuses it",
                .evidence = {"container " + c.name + ": " + cut(why)},
                .change = {}};
    if (why.find("executable file not found") != std::string::npos
        || why.find("no such file or directory") != std::string::npos) {
      out.says = "cannot start container " + c.name + ": its command is not in the image";
      out.change.push_back("correct the container's command, or use an image that has it");
    } else {
      out.change.push_back(
        "correct what the runtime names: command, workingDir, mounts, securityContext");
    }
    if (const auto* e = event_of(f, pod, {"Failed"}))
      out.evidence.push_back(told(f, *e));
    return out;
  }
  return std::nullopt;
}

std::optional<finding> pod_init_runs(const facts& f, const json& pod) {
  if (!lives_on_node(pod))
    return std::nullopt;
  for (const auto& c : containers_of(pod))
    if (c.init && c.running())
      return finding{
        .says = "waits for its init container " + c.name + ", which runs for "
                + span(f, time(c.status, {"state", "running", "startedAt"})),
        .evidence = {"the containers start when every init container has ended with exit code 0"},
        .change = {"see what it waits for: " + logs_command(pod, c, false)}};
  return std::nullopt;
}

std::optional<finding> pod_pulls(const facts& f, const json& pod) {
  const auto* pulling = event_of(f, pod, {"Pulling", "Pulled", "Failed"});
  if (!lives_on_node(pod) || pulling == nullptr || text(*pulling, {"reason"}) != "Pulling"
      || text(pod, {"status", "phase"}) != "Pending")
    return std::nullopt;
  return finding{.says = "is still getting its image",
                 .evidence = {told(f, *pulling)},
                 .change = {"nothing: large images take time; a smaller one starts sooner"}};
}

std::optional<finding> pod_starts(const facts& f, const json& pod) {
  if (!lives_on_node(pod) || text(pod, {"status", "phase"}) != "Pending")
    return std::nullopt;
  auto all = containers_of(pod);
  if (std::any_of(all.begin(), all.end(), [](const auto& c) { return c.restarts() > 0; }))
    return std::nullopt;
  auto since = time(pod, {"status", "startTime"});
  auto node = text(pod, {"spec", "nodeName"});
  finding out{
    .says = since ? "is being started on " + node + " for " + span(f, since)
                  : "was given to " + node + ", whose kubelet has not said anything of it yet",
    .evidence = {},
    .change = {"nothing yet: look again in a moment, then ask `troupe why node/" + node + "`"}};
  if (auto events = events_of(f, pod); !events.empty())
    out.evidence.push_back(told(f, *events.front()));
  return out;
}

} // namespace troupe::why
