#include "actors/main/commands/readiness.hpp"

#include "actors/main/up/hollow_names.hpp"
#include "config/bootstrap/flow.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <filesystem>
#include <poll.h>
#include <set>

namespace troupe::program {

readiness::readiness(const common_options& common, const up::layout& of)
    : common_(common)
    , layout_(of)
    , founds_(!std::filesystem::exists(of.masters.front().data_dir + "/store/state")) {}

result<void> readiness::check_master(const up::process_state& master) {
  OR_RETURN(auto told, cluster_->get(master, "/troupe/status", 1s));
  if (told.value("leader", "").empty())
    return failure{.message = "it knows no leader"};
  if (!founds_)
    return {};
  // The last of a new cluster's objects: after the default roles, and after the namespaces.
  auto last_class = bootstrap::priority_classes().back().at("metadata").value("name", "");
  CHECK_RETURN(cluster_->get(master, "/apis/scheduling.k8s.io/v1/priorityclasses/" + last_class));
  CHECK_RETURN(cluster_->get(master, "/api/v1/namespaces/default/endpoints/kubernetes"));
  return {};
}

result<void> readiness::check_nodes() {
  using nlohmann::json;
  auto nodes = cluster_->api(std::string{"/api/v1/nodes?labelSelector=!"} + up::hollow_label, 1s);
  if (!nodes)
    return failure{.message = "the API: " + nodes.error().message};
  std::set<std::string> ready;
  for (const auto& n : nodes->value("items", json::array()))
    for (const auto& c : n.value(json::json_pointer("/status/conditions"), json::array()))
      if (c.value("type", "") == "Ready" && c.value("status", "") == "True")
        ready.insert(n.at("metadata").value("name", ""));
  for (const auto& n : layout_.nodes)
    if (!ready.contains(n.name))
      return failure{.message = n.name + " is not ready"};
  return {};
}

result<void> readiness::allow_hollow_nodes() {
  auto make = [this](const char* resource, std::string body) -> result<void> {
    auto made = cluster_->api_post(std::string{"/apis/rbac.authorization.k8s.io/v1/"} + resource,
                                   std::move(body), 10s);
    if (made || made.error().reason == reason_of(409)) // it is there
      return {};
    return failure{.message = "allow hollow nodes: " + made.error().message};
  };
  for (const auto& n : layout_.nodes)
    if (up::has_hollow_nodes(n)) {
      auto grant = up::grant_for(n);
      CHECK_RETURN(make("clusterroles", std::move(grant.cluster_role)));
      CHECK_RETURN(make("clusterrolebindings", std::move(grant.binding)));
    }
  return {};
}

result<void> readiness::check_all() {
  OR_RETURN(auto state, up::load_state(layout_.state_file()));
  if (!cluster_) {
    OR_RETURN(cluster_, cluster_client::open(common_));
  }
  for (const auto& m : layout_.masters) {
    auto running = std::ranges::find(state.processes, m.name, &up::process_state::name);
    if (running != state.processes.end() && running->removed)
      continue;
    if (running == state.processes.end() || running->pid == 0)
      return failure{.message = m.name + ": it is not started"};
    if (auto ready = check_master(*running); !ready)
      return failure{.message = m.name + ": " + ready.error().message};
  }
  CHECK_RETURN(check_nodes());
  return allow_hollow_nodes();
}

std::string readiness::missing() {
  auto ready = check_all();
  return ready ? std::string{} : ready.error().message;
}

void readiness::pause() { poll(nullptr, 0, std::clamp(++pauses_ / 8, 5, 20)); }

} // namespace troupe::program
