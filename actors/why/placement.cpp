#include "actors/why/placement.hpp"

#include "actors/scheduler/framework/explain.hpp"
#include "actors/scheduler/framework/plugins.hpp"

#include <algorithm>
#include <functional>
#include <set>

namespace troupe::why {
namespace {

using namespace scheduler; // NOLINT: its plugins are the subject of this file
using ground = scheduler::reason;

/// One reason on some nodes, and all that may be said of it.
struct group {
  const ground* against = nullptr;
  std::string detail; // the resource, the taint
  std::vector<node_id> on;
};

struct scene {
  const facts& f;
  const json& pod;
  const picture& all;
  const views::pod_demand& asks;

  std::string name(node_id n) const { return all.text(all.rest(n).name); }
};

result<api::object> as_object(const json& tree) {
  return api::parse_object(share(api::encode(tree)), revision{});
}

template <class View, class F> void put_all(const facts& f, std::string_view plural, F put) {
  for (const auto* o : all(f, plural, ""))
    if (auto object = as_object(*o))
      if (auto view = View::from(*object))
        put(*view);
}

// -- resources ----------------------------------------------------------------

using amount_list = std::vector<std::pair<name_id, std::int64_t>>;

std::int64_t amount_in(const picture& p, const amount_list& all, const std::string& name) {
  const auto* id = p.names().find(name);
  auto found = std::find_if(all.begin(), all.end(),
                            [&](const auto& one) { return id != nullptr && one.first == *id; });
  return found == all.end() ? 0 : found->second;
}

struct stock {
  std::int64_t total = 0;
  std::int64_t free = 0;
};

stock stock_of(const picture& p, node_id n, const std::string& resource) {
  const auto& c = p.columns();
  if (resource == "cpu")
    return {c.cpu[n], c.cpu[n] - c.cpu_used[n]};
  if (resource == "memory")
    return {c.memory[n], c.memory[n] - c.memory_used[n]};
  if (resource == "ephemeral-storage")
    return {c.storage[n], c.storage[n] - c.storage_used[n]};
  auto has = amount_in(p, p.rest(n).extended, resource);
  return {has, has - amount_in(p, p.rest(n).extended_used, resource)};
}

std::string amount_text(const std::string& resource, std::int64_t n) {
  bool bytes =
    resource == "memory" || resource == "ephemeral-storage" || resource.starts_with("hugepages-");
  return resource == "cpu" ? cpu_text(n) : bytes ? bytes_text(n) : std::to_string(n);
}

objection lacking(const scene& s, const group& g) {
  auto asked = s.asks.requests.find(g.detail);
  auto asks = asked == s.asks.requests.end() ? 0 : asked->second;
  auto most = [&](std::int64_t stock::*which) {
    return *std::max_element(g.on.begin(), g.on.end(), [&](node_id a, node_id b) {
      return stock_of(s.all, a, g.detail).*which < stock_of(s.all, b, g.detail).*which;
    });
  };
  auto largest = most(&stock::total);
  auto total = stock_of(s.all, largest, g.detail).total;
  auto words = [&](std::int64_t n) { return amount_text(g.detail, n); };
  objection out{.brief = "not enough " + g.detail, .full = {}, .change = {}, .nodes = {}};
  if (total < asks) {
    out.full =
      out.brief + ": it asks for " + words(asks)
      + (total == 0 ? ", and there is none"
                    : ", the largest, " + s.name(largest) + ", has " + words(total) + " in all");
    out.change = (total == 0 ? "do not ask for " + g.detail
                             : "ask for at most " + words(total) + " " + g.detail)
                 + " (resources.requests), or add a node with " + words(asks);
    return out;
  }
  auto freest = most(&stock::free);
  auto free = std::max<std::int64_t>(stock_of(s.all, freest, g.detail).free, 0);
  out.full = out.brief + ": it asks for " + words(asks) + ", the most free is " + words(free)
             + " on " + s.name(freest);
  out.change = "free " + words(asks - free) + " " + g.detail + " on " + s.name(freest)
               + ", or ask for less (resources.requests." + g.detail + ")";
  return out;
}

objection full_of_pods(const scene& s, const group& g) {
  auto n = g.on.front();
  return {.brief = "too many pods",
          .full =
            "too many pods: " + s.name(n) + " may have " + std::to_string(s.all.columns().pods[n]),
          .change = "delete pods there, or add a node",
          .nodes = {}};
}

// -- taints, labels -----------------------------------------------------------

objection cordoned(const scene& s, const group& g) {
  return {.brief = "cordoned",
          .full = "cordoned: it takes no new pods",
          .change = "kubectl uncordon " + s.name(g.on.front()),
          .nodes = {}};
}

objection tainted(const scene& s, const group& g) {
  auto key = g.detail;
  auto node = s.name(g.on.front());
  if (key.starts_with("node.kubernetes.io/")) {
    auto problem = key.substr(19, key.find(':') - 19);
    return {.brief = problem,
            .full = "the node itself has a problem: " + problem,
            .change = "troupe why node/" + node,
            .nodes = {}};
  }
  return {.brief = "taint " + key + " is not tolerated",
          .full = "its taint " + key + " is not tolerated by the pod",
          .change = "tolerate " + key
                    + " (spec.tolerations), or take the taint off: kubectl taint node " + node + " "
                    + key.substr(0, key.find_first_of("=:")) + "-",
          .nodes = {}};
}

objection not_selected(const scene& s, const group& g) {
  const auto& selector = at(s.pod, {"spec", "nodeSelector"});
  bool terms = !at(s.pod, {"spec", "affinity", "nodeAffinity",
                           "requiredDuringSchedulingIgnoredDuringExecution"})
                  .is_null();
  auto wanted = labels_text(selector);
  if (wanted.empty() || terms)
    return {.brief = "not what its node affinity asks for",
            .full = "not what its node affinity asks for (spec.affinity.nodeAffinity"
                    + (wanted.empty() ? ")" : ", and nodeSelector " + wanted + ")"),
            .change = "change the pod's node affinity, or the labels of a node",
            .nodes = {}};
  return {.brief = "no label " + wanted,
          .full = "without the labels that its nodeSelector asks for: " + wanted,
          .change = "kubectl label node " + s.name(g.on.front()) + " " +
                    [&] {
                      auto spaced = wanted;
                      std::replace(spaced.begin(), spaced.end(), ',', ' ');
                      return spaced;
                    }()
                    + ", or change spec.nodeSelector",
          .nodes = {}};
}

// -- other pods ---------------------------------------------------------------

/// Who has a host port that the pod wants.
std::string holder_of_port(const scene& s, const group& g) {
  std::set<std::string> nodes;
  for (auto n : g.on)
    nodes.insert(s.name(n));
  std::set<std::int64_t> wanted;
  for (const auto& one : s.asks.host_ports)
    wanted.insert(one.port);
  for (const auto* other : all(s.f, "pods", ""))
    if (nodes.contains(text(*other, {"spec", "nodeName"})))
      for (const auto& c : list(*other, {"spec", "containers"}))
        for (const auto& port : list(c, {"ports"}))
          if (auto taken = number(port, {"hostPort"}); wanted.contains(taken))
            return "port " + std::to_string(taken) + " is taken by pod " + namespace_of(*other)
                   + "/" + name_of(*other);
  return "its host port is taken";
}

objection port_taken(const scene& s, const group& g) {
  auto who = holder_of_port(s, g);
  return {.brief = "host port taken",
          .full = who,
          .change =
            "delete the pod that has the port, or do without hostPort: a Service needs none",
          .nodes = {}};
}

struct words {
  const ground* of;
  std::function<objection(const scene&, const group&)> say;
};

auto always(std::string brief, std::string full, std::string change) {
  return [=](const scene&, const group&) {
    return objection{.brief = brief, .full = brief + ": " + full, .change = change, .nodes = {}};
  };
}

const std::vector<words>& vocabulary() {
  static const std::vector<words> all{
    {&resources::lacking, lacking},
    {&resources::pods, full_of_pods},
    {&unschedulable::cordoned, cordoned},
    {&taints::untolerated, tainted},
    {&node_affinity::not_wanted, not_selected},
    {&ports::taken, port_taken},
    {&spread::label_missing,
     always("no topology label", "its topologySpreadConstraints need a label that the node lacks",
            "label the node with the constraint's topologyKey")},
    {&spread::uneven,
     always(
       "would be uneven", "its topologySpreadConstraints allow no more pods there",
       "add nodes to the other domains, raise maxSkew, or use whenUnsatisfiable: ScheduleAnyway")},
    {&pod_affinity::lonely,
     always("no pod to be beside", "its required pod affinity matches no pod there",
            "start the pods that it wants to be beside, or make the affinity a preference")},
    {&pod_affinity::shunned,
     always("a pod it must not be beside", "its required pod anti-affinity matches a pod there",
            "add a node, or make the anti-affinity a preference")},
    {&pod_affinity::not_borne, always("a pod there does not bear it",
                                      "a pod there has a required anti-affinity against this one",
                                      "add a node, or make that pod's anti-affinity a preference")},
    {&volumes::elsewhere,
     always("cannot reach its volume", "the PersistentVolume is for other nodes",
            "make room on a node that the volume's nodeAffinity names")},
    {&volumes::none_to_bind,
     always("no volume for its claim", "no free PersistentVolume is there, and none can be made",
            "create a PersistentVolume of the claim's class, or use a class with a provisioner")},
    {&volumes::no_room,
     always("too little storage", "no CSIStorageCapacity of the node is as large as the claim",
            "ask for less, or give the driver more room")},
    {&volumes::too_many,
     always("too many volumes", "its CSINode allows the driver no more", "add a node")},
    {&volumes::other_zone,
     always("in another zone than its volume", "the PersistentVolume's zone label differs",
            "make room in the volume's zone")},
  };
  return all;
}

objection say(const scene& s, const group& g) {
  objection out;
  auto row = std::find_if(vocabulary().begin(), vocabulary().end(),
                          [&](const words& w) { return w.of == g.against; });
  if (row == vocabulary().end())
    out.brief = out.full = g.detail;
  else
    out = row->say(s, g);
  for (auto n : g.on)
    out.nodes.push_back(s.name(n));
  return out;
}

std::string detail_of(const picture& p, node_id n, const verdict& v) {
  if (v.against == &taints::untolerated) {
    const auto& t = p.rest(n).taints[v.detail];
    return p.text(t.key) + (t.value == 0 ? "" : "=" + p.text(t.value))
           + (t.effect == effect::no_execute ? ":NoExecute" : ":NoSchedule");
  }
  return v.against == &resources::lacking ? resources::name_of(p, n, v.detail) : text_of(p, n, v);
}

placement judge(const scene& s, const shape& of) {
  placement out{.nodes = s.all.nodes(), .fits = {}, .objections = {}, .refused = {}};
  auto with = make_context(s.all, of, find_eligible(s.all, of));
  if (!with.refused) {
    out.refused = text_of(s.all, no_node, with.refused);
    return out;
  }
  std::vector<group> groups;
  for (const auto& row : reasons_by_node(with)) {
    if (row.why.empty())
      out.fits.push_back(s.name(row.node));
    for (const auto& v : row.why) {
      s.f.limit.keep();
      auto detail = detail_of(s.all, row.node, v);
      auto known = std::find_if(groups.begin(), groups.end(), [&](const group& g) {
        return g.against == v.against && g.detail == detail;
      });
      if (known == groups.end())
        known = groups.insert(groups.end(), group{v.against, detail, {}});
      known->on.push_back(row.node);
    }
  }
  std::stable_sort(groups.begin(), groups.end(),
                   [](const group& a, const group& b) { return a.on.size() > b.on.size(); });
  for (const auto& g : groups)
    out.objections.push_back(say(s, g));
  return out;
}

const read every_node{.plural = "nodes"};
const read every_pod{.plural = "pods", .fields = "status.phase!=Succeeded,status.phase!=Failed"};

} // namespace

std::vector<read> reads_for_placement(const json& pod) {
  std::vector<read> out{every_node, every_pod};
  if (!at(pod, {"spec", "affinity"}).is_null())
    out.push_back({.plural = "namespaces"});
  for (const auto& v : list(pod, {"spec", "volumes"}))
    if (v.contains("persistentVolumeClaim") || v.contains("ephemeral")) {
      out.push_back({.plural = "persistentvolumeclaims", .ns = namespace_of(pod)});
      out.push_back({.plural = "persistentvolumes"});
      for (const char* of : {"storageclasses", "csidrivers", "csinodes", "csistoragecapacities"})
        out.push_back({.group = "storage.k8s.io", .plural = of});
      break;
    }
  return out;
}

bool can_place(const facts& f, const json& pod) {
  auto needed = reads_for_placement(pod);
  return std::all_of(needed.begin(), needed.end(), [&](const read& r) {
    auto answered = f.replies.find(r);
    return answered != f.replies.end() && !answered->second.refused;
  });
}

std::optional<placement> place(const facts& f, const json& pod) {
  if (!can_place(f, pod))
    return std::nullopt;
  picture p;
  put_all<views::node_supply>(f, "nodes", [&](const auto& v) { p.put_node(v); });
  for (const auto* ns : all(f, "namespaces", ""))
    p.put_namespace(name_of(*ns), at(*ns, {"metadata", "labels"}).is_object()
                                    ? at(*ns, {"metadata", "labels"}).get<api::string_map>()
                                    : api::string_map{});
  put_all<views::claim>(f, "persistentvolumeclaims", [&](const auto& v) { p.storage().put(v); });
  put_all<views::volume>(f, "persistentvolumes", [&](const auto& v) { p.put_storage(v); });
  put_all<views::storage_class>(f, "storageclasses", [&](const auto& v) { p.put_storage(v); });
  put_all<views::csi_driver>(f, "csidrivers", [&](const auto& v) { p.put_storage(v); });
  put_all<views::csi_node>(f, "csinodes", [&](const auto& v) { p.put_storage(v); });
  put_all<views::storage_capacity>(f, "csistoragecapacities",
                                   [&](const auto& v) { p.put_storage(v); });
  auto uid = text(pod, {"metadata", "uid"});
  put_all<views::pod_demand>(f, "pods", [&](const views::pod_demand& d) {
    if (!d.node.empty() && !d.ended && d.meta.uid != uid)
      p.place(p.put_pod(d), d.node);
  });
  auto object = as_object(pod);
  auto asks = object ? views::pod_demand::from(*object) : std::move(object).error();
  if (!asks)
    return std::nullopt;
  auto id = p.put_pod(*asks);
  return judge({f, pod, p, *asks}, p.shape_of(p.pod(id).shape));
}

} // namespace troupe::why
