#include "actors/why/pods.hpp"

#include <algorithm>
#include <map>

namespace troupe::why {
namespace {

void add_containers(const json& pod, bool init, std::vector<container_view>& to) {
  static const json none;
  std::map<std::string, const json*> statuses;
  for (const auto& s : list(pod, {"status", init ? "initContainerStatuses" : "containerStatuses"}))
    statuses.emplace(text(s, {"name"}), &s);
  for (const auto& c : list(pod, {"spec", init ? "initContainers" : "containers"})) {
    auto status = statuses.find(text(c, {"name"}));
    to.push_back({text(c, {"name"}), init && text(c, {"restartPolicy"}) != "Always", c,
                  status == statuses.end() ? none : *status->second});
  }
}

/// What can be seen of a pod's trouble without reading more.
std::string sign_of(const json& pod) {
  auto out = text(pod, {"status", "phase"}) + "/" + text(pod, {"status", "reason"})
             + (text(pod, {"spec", "nodeName"}).empty() ? "/no node" : "")
             + (is_deleted(pod) ? "/deleted" : "") + (holds(pod, "Ready") ? "/ready" : "");
  for (const auto& c : containers_of(pod))
    out += "/" + c.waiting() + text(c.last_end(), {"exitCode"});
  return out;
}

} // namespace

const json& container_view::last_end() const {
  const auto& now = at(status, {"state", "terminated"});
  return now.is_null() ? at(status, {"lastState", "terminated"}) : now;
}

std::vector<container_view> containers_of(const json& pod) {
  std::vector<container_view> out;
  add_containers(pod, true, out);
  add_containers(pod, false, out);
  return out;
}

bool lives_on_node(const json& pod) {
  auto phase = text(pod, {"status", "phase"});
  return !text(pod, {"spec", "nodeName"}).empty() && !is_deleted(pod) && phase != "Failed"
         && phase != "Succeeded";
}

std::string end_text(const facts& f, const json& terminated) {
  auto started = time(terminated, {"startedAt"});
  auto finished = time(terminated, {"finishedAt"});
  auto message = text(terminated, {"message"});
  auto out = "exit code " + std::to_string(number(terminated, {"exitCode"})) + " ("
             + text(terminated, {"reason"}) + ")";
  if (finished)
    out += ", " + ago(f, finished);
  if (started && finished)
    out +=
      ", after " + span({.now = *finished, .about = {}, .replies = {}, .records = {}}, started);
  return message.empty() ? out : out + ": " + cut(message, 200);
}

std::string meaning_of_exit(std::int64_t code) {
  switch (code) {
  case 126: return "its command cannot be executed";
  case 127: return "its command is not found";
  case 134: return "it aborted itself (SIGABRT)";
  case 137: return "it was killed (SIGKILL)";
  case 139: return "it accessed memory that is not its own (SIGSEGV)";
  case 143: return "it was asked to end (SIGTERM)";
  default: return {};
  }
}

std::string logs_command(const json& pod, const container_view& c, bool previous) {
  return "kubectl logs " + name_of(pod) + " -n " + namespace_of(pod) + " -c " + c.name
         + (previous ? " --previous" : "");
}

const json* node_of(const facts& f, const json& pod) {
  auto name = text(pod, {"spec", "nodeName"});
  return name.empty() ? nullptr : find(f, "nodes", "", name);
}

bool is_ready_node(const json& node) { return holds(node, "Ready"); }

std::string pod_group::named() const {
  return "pod " + name_of(*pods.front())
         + (pods.size() == 1 ? "" : " (and " + std::to_string(pods.size() - 1) + " more)");
}

std::vector<pod_group> troubles_of(const facts& f, const std::vector<const json*>& pods) {
  std::map<std::string, std::vector<const json*>> alike;
  for (const auto* pod : pods)
    alike[sign_of(*pod)].push_back(pod);
  std::vector<pod_group> out;
  for (auto& [sign, group] : alike)
    if (auto why = first_cause(f, subject::pod, *group.front()))
      out.push_back({std::move(*why), std::move(group)});
  std::stable_sort(out.begin(), out.end(), [](const pod_group& a, const pod_group& b) {
    return a.pods.size() > b.pods.size();
  });
  return out;
}

std::vector<const json*> samples_of(const std::vector<const json*>& pods, std::size_t most) {
  std::vector<const json*> out;
  std::vector<std::string> signs;
  for (const auto* pod : pods) {
    auto sign = sign_of(*pod);
    if (out.size() == most || std::find(signs.begin(), signs.end(), sign) != signs.end())
      continue;
    signs.push_back(sign);
    out.push_back(pod);
  }
  return out;
}

void add_troubles(const std::vector<pod_group>& groups, finding& out) {
  for (const auto& g : groups) {
    if (&g != &groups.front())
      out.evidence.push_back(g.named() + " " + g.why.what.says);
    for (const auto& line : g.why.what.evidence)
      out.evidence.push_back(name_of(*g.pods.front()) + ": " + line);
    for (const auto& line : g.why.what.change)
      if (std::find(out.change.begin(), out.change.end(), line) == out.change.end())
        out.change.push_back(line);
  }
}

} // namespace troupe::why
