// Services: why they have no endpoints, or no address.
#include "actors/why/pods.hpp"

#include <algorithm>
#include <set>

namespace troupe::why {
namespace {

std::vector<const json*> selected(const facts& f, const json& service) {
  const auto& selector = at(service, {"spec", "selector"});
  auto out = all(f, "pods", namespace_of(service));
  std::erase_if(out, [&](const json* p) {
    return !has_labels(at(*p, {"metadata", "labels"}), selector);
  });
  return out;
}

bool has_selector(const json& service) {
  const auto& selector = at(service, {"spec", "selector"});
  return selector.is_object() && !selector.empty();
}

bool is_external(const json& service) { return text(service, {"spec", "type"}) == "ExternalName"; }

struct endpoint_count {
  std::size_t ready = 0;
  std::size_t unready = 0;
};

endpoint_count count_endpoints(const facts& f, const json& service) {
  endpoint_count out;
  std::set<std::string> pods; // one that has two addresses stands in two slices
  for (const auto* slice : all(f, "endpointslices", namespace_of(service)))
    if (text(*slice, {"metadata", "labels", "kubernetes.io/service-name"}) == name_of(service))
      for (const auto& e : list(*slice, {"endpoints"}))
        if (auto uid = text(e, {"targetRef", "uid"}); uid.empty() || pods.insert(uid).second)
          ++(at(e, {"conditions", "ready"}).is_null() || flag(e, {"conditions", "ready"})
               ? out.ready
               : out.unready);
  return out;
}

/// The pod that comes nearest to the selector, and what it lacks.
std::string near_miss(const facts& f, const json& service) {
  const auto& selector = at(service, {"spec", "selector"});
  std::string out;
  std::size_t fewest = selector.size();
  for (const auto* pod : all(f, "pods", namespace_of(service))) {
    const auto& labels = at(*pod, {"metadata", "labels"});
    std::vector<std::string> wrong;
    for (const auto& [key, value] : selector.items()) {
      f.limit.keep();
      if (text(labels, {key}) != text(selector, {key}))
        wrong.push_back(key + "=" + (text(labels, {key}).empty() ? "(none)" : text(labels, {key})));
    }
    if (wrong.size() < fewest) {
      fewest = wrong.size();
      out = "pod " + name_of(*pod) + " comes nearest: it has " + listed(wrong);
    }
  }
  return out;
}

std::vector<std::string> label_values(const facts& f, const json& service) {
  std::set<std::string> out;
  for (const auto* pod : all(f, "pods", namespace_of(service)))
    for (const auto& [key, value] : at(service, {"spec", "selector"}).items()) {
      f.limit.keep();
      if (auto has = text(*pod, {"metadata", "labels", key}); !has.empty())
        out.insert(key + "=" + has);
    }
  return {out.begin(), out.end()};
}

} // namespace

std::optional<finding> service_external(const facts&, const json& o) {
  if (!is_external(o))
    return std::nullopt;
  return finding{.says = "has no endpoints because it is only another name for "
                         + text(o, {"spec", "externalName"}),
                 .evidence = {"spec.type: ExternalName; cluster DNS would answer with that name"},
                 .change = {"for pods of this cluster: a type ClusterIP and a selector"}};
}

std::optional<finding> service_by_hand(const facts& f, const json& o) {
  if (is_external(o) || has_selector(o) || count_endpoints(f, o).ready > 0)
    return std::nullopt;
  return finding{
    .says = "has no endpoints: it selects no pods, and nobody has made endpoints by hand",
    .evidence = {"spec.selector is empty"},
    .change = {"give it a selector (spec.selector), or create an EndpointSlice with the label "
               "kubernetes.io/service-name: "
               + name_of(o)}};
}

std::optional<finding> service_selects_nothing(const facts& f, const json& o) {
  if (is_external(o) || !has_selector(o) || !knows_all(f, "pods", namespace_of(o))
      || !selected(f, o).empty())
    return std::nullopt;
  auto wanted = labels_text(at(o, {"spec", "selector"}));
  finding out{.says = "has no endpoints: no pod in namespace " + namespace_of(o)
                      + " has the labels " + wanted,
              .evidence = {"spec.selector: " + wanted},
              .change = {}};
  if (auto near = near_miss(f, o); !near.empty())
    out.evidence.push_back(near);
  else if (auto values = label_values(f, o); !values.empty())
    out.evidence.push_back("pods there have " + listed(values, 5));
  else
    out.evidence.push_back("there "
                           + std::string{all(f, "pods", namespace_of(o)).empty()
                                           ? "are no pods at all"
                                           : "is no pod with such a label"});
  out.change = {"make selector and labels agree: kubectl set selector service " + name_of(o)
                  + " ..., or label the pods",
                "start the pods, or look in the right namespace"};
  return out;
}

std::optional<finding> service_port_name(const facts& f, const json& o) {
  if (is_external(o))
    return std::nullopt;
  auto pods = selected(f, o);
  std::set<std::string> names;
  for (const auto* pod : pods)
    for (const auto& c : containers_of(*pod))
      for (const auto& p : list(c.spec, {"ports"}))
        names.insert(text(p, {"name"}));
  names.erase("");
  for (const auto& port : list(o, {"spec", "ports"})) {
    const auto& target = at(port, {"targetPort"});
    if (!target.is_string() || pods.empty())
      continue;
    if (names.contains(target.get<std::string>()))
      continue;
    return finding{
      .says = "leads nowhere on port " + text(port, {"port"})
              + ": none of its pods has a port named \"" + target.get<std::string>() + "\"",
      .evidence = {"targetPort: " + target.get<std::string>(),
                   names.empty()
                     ? "the containers name no ports"
                     : "the containers name " + listed({names.begin(), names.end()}, 5)},
      .change = {"name the port in the container (ports[].name), or use its number as targetPort"}};
  }
  return std::nullopt;
}

std::optional<finding> service_pods_unready(const facts& f, const json& o) {
  if (is_external(o) || !has_selector(o) || count_endpoints(f, o).ready > 0)
    return std::nullopt;
  auto pods = selected(f, o);
  if (pods.empty() || std::any_of(pods.begin(), pods.end(), [](const json* p) {
        return holds(*p, "Ready") && !is_deleted(*p);
      }))
    return std::nullopt;
  auto groups = troubles_of(f, pods);
  finding out{.says = "has no endpoints: it selects " + counted(pods.size(), "pod")
                      + ", and none is ready",
              .evidence = {},
              .change = {}};
  if (!groups.empty())
    out.says += ": " + groups.front().named() + " " + groups.front().why.what.says;
  add_troubles(groups, out);
  return out;
}

std::optional<finding> service_late(const facts& f, const json& o) {
  auto pods = selected(f, o);
  std::erase_if(pods, [](const json* p) { return !holds(*p, "Ready") || is_deleted(*p); });
  if (is_external(o) || pods.empty() || count_endpoints(f, o).ready > 0)
    return std::nullopt;
  const auto& families = list(o, {"spec", "ipFamilies"});
  auto fits = [&](const json* p) {
    const auto& ips = list(*p, {"status", "podIPs"});
    return ips.empty() || std::any_of(ips.begin(), ips.end(), [&](const json& one) {
             return (text(one, {"ip"}).find(':') != std::string::npos) == (families[0] == "IPv6");
           });
  };
  if (families.size() == 1 && std::ranges::none_of(pods, fits))
    return finding{
      .says = "has no endpoints: its ready pods have no address of its IP family",
      .evidence = {"spec.ipFamilies: " + families.dump(),
                   name_of(*pods.front()) + " has " + text(*pods.front(), {"status", "podIP"})},
      .change = {"replace pods that are older than the cluster's second range",
                 "their nodes need both ranges in clusterCIDR"}};
  if (const auto node = text(*pods.front(), {"spec", "nodeName"});
      !node.empty() && count_endpoints(f, o).unready > 0)
    return finding{
      .says = "has ready pods, but their endpoints are not ready",
      .evidence = {"ready: " + name_of(*pods.front()) + ", on " + node,
                   "a node gets no traffic while it is lost, or its pods are cut off"},
      .change = {"see `troupe why node/" + node + "`",
                 "see with `troupe status` that a master leads: it runs the controllers"}};
  return finding{
    .says = "has ready pods, and no endpoints have been made of them yet",
    .evidence = {"ready: " + name_of(*pods.front()) + ", for "
                 + span(f, time(*condition(*pods.front(), "Ready"), {"lastTransitionTime"}))},
    .change = {"see with `troupe status` that a master leads: it runs the controllers",
               "the setting `controllers` may have switched endpointslice off"}};
}

std::optional<finding> service_awaits_address(const facts&, const json& o) {
  if (text(o, {"spec", "type"}) != "LoadBalancer"
      || !list(o, {"status", "loadBalancer", "ingress"}).empty())
    return std::nullopt;
  finding out{
    .says = "has no external address: nobody has given it one",
    .evidence = {"status.loadBalancer is empty; Troupe hands out no addresses of load balancers"},
    .change = {"run a controller that does, or write the address into the Service's status",
               "or use a node port"}};
  const char* where = text(o, {"spec", "externalTrafficPolicy"}) == "Local"
                        ? " of the nodes that run one of its pods"
                        : " of every node";
  for (const auto& port : list(o, {"spec", "ports"}))
    if (auto node_port = text(port, {"nodePort"}); !node_port.empty())
      out.evidence.push_back("it answers on port " + node_port + where);
  return out;
}

std::optional<finding> service_port_closed(const facts& f, const json& o) {
  std::set<std::string> open;
  for (const auto* pod : selected(f, o))
    for (const auto& c : containers_of(*pod))
      for (const auto& p : list(c.spec, {"ports"}))
        open.insert(text(p, {"containerPort"}));
  if (!has_selector(o) || open.empty())
    return std::nullopt;
  std::string target;
  for (const auto& port : list(o, {"spec", "ports"})) {
    target = text(port, {"targetPort"}).empty() ? text(port, {"port"}) : text(port, {"targetPort"});
    if (at(port, {"targetPort"}).is_string() || open.contains(target))
      return std::nullopt; // pods need not declare their other ports
  }
  if (target.empty())
    return std::nullopt;
  return finding{.says = "has endpoints, but sends to port " + target
                         + ", and its pods say that they listen on "
                         + listed({open.begin(), open.end()}),
                 .evidence = {"spec.ports[].targetPort: " + target,
                              "containerPort: " + listed({open.begin(), open.end()})},
                 .change = {"set targetPort to the port that the program listens on"}};
}

std::optional<finding> service_serves(const facts& f, const json& o) {
  auto n = count_endpoints(f, o);
  if (n.ready == 0)
    return std::nullopt;
  finding out{
    .says = "has " + counted(n.ready, "endpoint")
            + (n.unready > 0 ? ", and " + std::to_string(n.unready) + " that are not ready" : ""),
    .evidence = {},
    .change = {}};
  std::vector<std::string> pods;
  for (const auto* p : selected(f, o))
    if (holds(*p, "Ready"))
      pods.push_back(name_of(*p));
  if (!pods.empty())
    out.evidence.push_back("ready: " + listed(pods, 5));
  for (const auto* which : {"externalTrafficPolicy", "internalTrafficPolicy"})
    if (text(o, {"spec", which}) == "Local")
      out.evidence.push_back("spec." + std::string{which}
                             + ": Local: nodes without such a pod do not answer");
  return out;
}

} // namespace troupe::why
