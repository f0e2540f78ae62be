#include "actors/api/rules/defaults.hpp"

#include "actors/api/rules/checks.hpp"
#include "config/api/quantity.hpp"
#include "config/codec/base64.hpp"

#include <array>

namespace troupe::rules {
namespace {

void set_absent(json& tree, const char* key, json value) {
  if (!tree.contains(key))
    tree[key] = std::move(value);
}

json& spec_of(json& tree) {
  auto& spec = tree["spec"];
  if (!spec.is_object())
    spec = json::object();
  return spec;
}

/// Packets for a load balancer's address end on the nodes, unless it says otherwise.
void default_balancers(json& service) {
  auto list = json::json_pointer{"/status/loadBalancer/ingress"};
  if (service.contains(list) && service[list].is_array())
    for (auto& one : service[list])
      if (!text_of(one, "ip").empty())
        set_absent(one, "ipMode", "VIP");
}

/// What one direction of an autoscaler's behaviour says, completed.
json scaling_rules(json given, const json& all) {
  if (!given.is_object())
    given = json::object();
  for (const auto& [key, value] : all.items())
    if (!given.contains(key))
      given[key] = value;
  return given;
}

void default_device_count(json& request) {
  if (text_of(request, "allocationMode") == "ExactCount"
      && number_of(request, "count").value_or(0) == 0)
    request["count"] = 1;
}

void default_device_requests(json& spec) {
  auto requests = json::json_pointer{"/devices/requests"};
  if (!spec.is_object() || !spec.contains(requests) || !spec[requests].is_array())
    return;
  for (auto& request : spec[requests]) {
    if (request.contains("exactly"))
      default_device_count(request["exactly"]);
    if (request.contains("firstAvailable"))
      for (auto& one : request["firstAvailable"])
        default_device_count(one);
  }
}

/// Labels that the job controller finds its pods by; the selector is made of the first.
void select_own_pods(json& tree) {
  auto& spec = spec_of(tree);
  auto uid = text_of(member(tree, "metadata"), "uid");
  if (member(spec, "manualSelector") == json(true) || spec.contains("selector") || uid.empty())
    return;
  auto& labels = spec["template"]["metadata"]["labels"];
  auto name = text_of(member(tree, "metadata"), "name");
  labels["controller-uid"] = uid;
  labels["batch.kubernetes.io/controller-uid"] = uid;
  labels["job-name"] = name;
  labels["batch.kubernetes.io/job-name"] = name;
  spec["selector"] = {{"matchLabels", {{"batch.kubernetes.io/controller-uid", uid}}}};
}

void default_job_spec(json& spec) {
  if (!spec.contains("completions") && !spec.contains("parallelism"))
    spec["completions"] = 1;
  set_absent(spec, "parallelism", 1);
  set_absent(spec, "backoffLimit", spec.contains("backoffLimitPerIndex") ? 2147483647 : 6);
  set_absent(spec, "podReplacementPolicy",
             spec.contains("podFailurePolicy") ? "Failed" : "TerminatingOrFailed");
  if (spec.contains("template"))
    default_pod_spec(spec_of(spec["template"]));
}

} // namespace

void default_namespace(json& tree) {
  auto name = text_of(tree["metadata"], "name");
  if (!name.empty())
    tree["metadata"]["labels"]["kubernetes.io/metadata.name"] = name;
}

void default_node(json& tree) {
  const auto cidrs = member(member(tree, "spec"), "podCIDRs");
  if (const auto first = text_of(member(tree, "spec"), "podCIDR"); first.empty() && !cidrs.empty())
    tree["spec"]["podCIDR"] = cidrs[0];
  else if (!first.empty() && (cidrs.empty() || cidrs[0] != first))
    tree["spec"]["podCIDRs"] = json::array({first});
  const auto capacity = member(member(tree, "status"), "capacity");
  if (capacity.is_object() && !tree["status"].contains("allocatable"))
    tree["status"]["allocatable"] = capacity;
}

void default_pod_template(json& tree) {
  if (tree.contains("template"))
    default_pod_spec(spec_of(tree["template"]));
}

void default_templated(json& tree) {
  auto& spec = spec_of(tree);
  if (spec.contains("template"))
    default_pod_spec(spec_of(spec["template"]));
}

void default_replication_controller(json& tree) {
  default_templated(tree);
  const auto labels = member(member(member(tree["spec"], "template"), "metadata"), "labels");
  if (!labels.is_object() || labels.empty())
    return;
  if (member(tree["spec"], "selector").empty())
    tree["spec"]["selector"] = labels;
  if (member(tree["metadata"], "labels").empty())
    tree["metadata"]["labels"] = labels;
}

/// stringData is only written: it goes into data.
void default_secret(json& tree) {
  auto plain = tree.find("stringData");
  if (plain == tree.end())
    return;
  if (plain->is_object())
    for (const auto& [key, value] : plain->items())
      if (value.is_string())
        tree["data"][key] = codec::to_base64(value.get_ref<const std::string&>());
  tree.erase("stringData");
}

void default_service(json& tree) {
  auto& spec = spec_of(tree);
  auto type = text_of(spec, "type");
  if (spec.contains("ports"))
    for (auto& port : spec["ports"])
      if (const auto& target = member(port, "targetPort");
          target.is_null() || target == "" || target == 0)
        port["targetPort"] = member(port, "port");
  if (text_of(spec, "sessionAffinity") == "ClientIP"
      && !member(member(spec, "sessionAffinityConfig"), "clientIP").contains("timeoutSeconds"))
    spec["sessionAffinityConfig"]["clientIP"]["timeoutSeconds"] = 10800;
  if (text_of(spec, "sessionAffinity") == "None")
    spec.erase("sessionAffinityConfig");
  auto reachable = type == "NodePort" || type == "LoadBalancer"
                   || (type == "ClusterIP" && !member(spec, "externalIPs").empty());
  if (reachable && text_of(spec, "externalTrafficPolicy").empty())
    spec["externalTrafficPolicy"] = "Cluster";
  if (type == "LoadBalancer") {
    set_absent(spec, "allocateLoadBalancerNodePorts", true);
    default_balancers(tree);
  }
  if (type == "ExternalName") {
    spec.erase("internalTrafficPolicy");
    return;
  }
  if (!spec.contains("clusterIP") && member(spec, "clusterIPs").size() > 0)
    spec["clusterIP"] = spec["clusterIPs"][0];
}

void default_deployment(json& tree) {
  default_templated(tree);
  auto& strategy = tree["spec"]["strategy"];
  if (text_of(strategy, "type") != "RollingUpdate")
    return;
  auto& rolling = strategy["rollingUpdate"];
  if (!rolling.is_object())
    rolling = json::object();
  set_absent(rolling, "maxUnavailable", "25%");
  set_absent(rolling, "maxSurge", "25%");
}

void default_daemon_set(json& tree) {
  default_templated(tree);
  auto& strategy = tree["spec"]["updateStrategy"];
  if (text_of(strategy, "type") != "RollingUpdate")
    return;
  auto& rolling = strategy["rollingUpdate"];
  if (!rolling.is_object())
    rolling = json::object();
  set_absent(rolling, "maxUnavailable", 1);
  set_absent(rolling, "maxSurge", 0);
}

void default_stateful_set(json& tree) {
  default_templated(tree);
  auto& spec = tree["spec"];
  auto& strategy = spec["updateStrategy"];
  if (text_of(strategy, "type") == "RollingUpdate") {
    auto& rolling = strategy["rollingUpdate"];
    if (!rolling.is_object())
      rolling = json::object();
    set_absent(rolling, "partition", 0);
  }
  if (spec.contains("volumeClaimTemplates"))
    for (auto& claim : spec["volumeClaimTemplates"]) {
      set_absent(claim, "apiVersion", "v1");
      set_absent(claim, "kind", "PersistentVolumeClaim");
    }
}

void default_job(json& tree) {
  default_job_spec(spec_of(tree));
  set_absent(tree["spec"], "manualSelector", false);
  select_own_pods(tree);
  const auto labels = member(member(member(tree["spec"], "template"), "metadata"), "labels");
  if (member(tree["metadata"], "labels").empty() && labels.is_object() && !labels.empty())
    tree["metadata"]["labels"] = labels;
}

void default_cron_job(json& tree) {
  auto& spec = spec_of(tree);
  auto& job = spec["jobTemplate"]["spec"];
  if (!job.is_object())
    job = json::object();
  if (job.contains("template"))
    default_pod_spec(spec_of(job["template"]));
}

void default_autoscaler(json& tree) {
  auto& spec = spec_of(tree);
  if (tree.value("apiVersion", "") != "autoscaling/v2")
    return;
  if (member(spec, "metrics").empty())
    spec["metrics"] = json::array(
      {{{"type", "Resource"},
        {"resource",
         {{"name", "cpu"}, {"target", {{"type", "Utilization"}, {"averageUtilization", 80}}}}}}});
  if (!spec.contains("behavior"))
    return;
  const json all{{"type", "Percent"}, {"value", 100}, {"periodSeconds", 15}};
  const json four{{"type", "Pods"}, {"value", 4}, {"periodSeconds", 15}};
  auto& behavior = spec["behavior"];
  behavior["scaleUp"] =
    scaling_rules(member(behavior, "scaleUp"), {{"stabilizationWindowSeconds", 0},
                                                {"selectPolicy", "Max"},
                                                {"policies", json::array({four, all})}});
  behavior["scaleDown"] = scaling_rules(
    member(behavior, "scaleDown"), {{"selectPolicy", "Max"}, {"policies", json::array({all})}});
}

/// One source under two names: what is set in one is set in both. A source in another namespace has
/// the longer name only.
void default_volume_claim(json& tree) {
  auto& spec = spec_of(tree);
  if (spec.contains("dataSource") && !spec.contains("dataSourceRef"))
    spec["dataSourceRef"] = spec["dataSource"];
  else if (spec.contains("dataSourceRef") && !spec.contains("dataSource")
           && text_of(spec["dataSourceRef"], "namespace").empty()) {
    spec["dataSource"] = spec["dataSourceRef"];
    spec["dataSource"].erase("namespace");
  }
}

void default_resource_claim(json& tree) { default_device_requests(spec_of(tree)); }

void default_resource_claim_template(json& tree) {
  if (auto& spec = spec_of(tree); spec.contains("spec"))
    default_device_requests(spec["spec"]);
}

void default_network_policy(json& tree) {
  auto& spec = spec_of(tree);
  if (!member(spec, "policyTypes").empty())
    return;
  spec["policyTypes"] = json::array({"Ingress"});
  if (!member(spec, "egress").empty())
    spec["policyTypes"].push_back("Egress");
}

void default_role_binding(json& tree) {
  constexpr auto group = "rbac.authorization.k8s.io";
  if (tree.contains("roleRef") && text_of(tree["roleRef"], "apiGroup").empty())
    tree["roleRef"]["apiGroup"] = group;
  if (tree.contains("subjects"))
    for (auto& subject : tree["subjects"])
      if (auto kind = text_of(subject, "kind");
          (kind == "User" || kind == "Group") && text_of(subject, "apiGroup").empty())
        subject["apiGroup"] = group;
}

namespace {

/// Resources are counted in thousandths: what is finer is rounded up.
void round_to_thousandths(json& amount) {
  if (!amount.is_string())
    return;
  auto q = api::quantity::parse(amount.get_ref<const std::string&>());
  if (!q)
    return;
  constexpr api::quantity::wide thousandth = 1'000'000;
  if (q->nano() % thousandth != 0)
    *q = api::quantity::of_milli(q->milli(), q->how());
  if (auto text = q->text(); text != amount.get_ref<const std::string&>())
    amount = std::move(text);
}

/// Most texts show by their first byte that they are no quantity.
bool may_hold_quantities(const json& value) {
  const auto* text = value.get_ptr<const std::string*>();
  if (text == nullptr)
    return value.is_structured();
  auto first = text->empty() ? ' ' : text->front();
  return (first >= '0' && first <= '9') || first == '+' || first == '-' || first == '.';
}

} // namespace

void canonical_quantities(const schema::type& of, json& tree) {
  using schema::shape;
  auto* members = tree.get_ptr<json::object_t*>();
  if (of.what == shape::quantity && tree.is_string()) {
    if (auto q = api::quantity::parse(tree.get_ref<const std::string&>()))
      if (auto text = q->text(); text != tree.get_ref<const std::string&>())
        tree = std::move(text);
  } else if (of.what == shape::object && members) {
    for (auto& [key, value] : *members)
      if (may_hold_quantities(value))
        if (const auto* f = of.find(key); f && f->of)
          canonical_quantities(*f->of, value);
  } else if (of.what == shape::map && of.element->what == shape::quantity && members) {
    for (auto& [name, amount] : *members)
      round_to_thousandths(amount);
  } else if (of.element && tree.is_structured()) {
    if (auto what = of.element->what; what != shape::quantity && what != shape::object
                                      && what != shape::map && what != shape::array)
      return;
    if (members)
      for (auto& [key, value] : *members)
        canonical_quantities(*of.element, value);
    else
      for (auto& value : *tree.get_ptr<json::array_t*>())
        canonical_quantities(*of.element, value);
  }
}

} // namespace troupe::rules
