// The Node object as a pure function of what the machine and the runtime say.
#pragma once

#include "actors/kubelet/node/limits.hpp"
#include "actors/kubelet/pod/view.hpp"
#include "config/base/board.hpp"
#include "runtime/host/machine.hpp"

#include <nlohmann/json_fwd.hpp>

#include <map>
#include <set>
#include <string>
#include <vector>

namespace troupe::kubelet {

struct node_settings {
  std::string name;
  std::string address;
  std::uint16_t port = 10250;
  std::uint32_t max_pods = 110;
  std::map<std::string, std::string> labels;
  std::vector<std::string> taints; // KEY=VALUE:EFFECT
  amounts reserved;                // for the system and the kubelet
  thresholds least;                // with less available the node is under pressure
  std::string version = "v1.36.0+troupe.1"; // other nodes take troupe.0 for one without overlays
  std::string provider_id;
  std::map<scarce, soft_threshold> soft{};
  duration soft_pod_grace{};  // evictionMaxPodGracePeriod
  duration transition = 5min; // a condition of pressure outlasts its cause so long
  bool holds_pods = true;     // enforceNodeAllocatable
  std::string second_address{}; // dual stack: of the other family
  bool operator==(const node_settings&) const = default;
};

/// The Node's conditions of that name.
struct pressure {
  bool memory = false;
  bool disk = false;
  bool pids = false;
  std::set<scarce> overdue{}; // below the soft threshold for longer than its grace period
  bool operator==(const pressure&) const = default;
};

/// By resource; the healthy ones are available.
using device_counts = std::map<std::string, runtime::stock>;

/// What the checks of the machine say: the condition MachineProblem.
struct machine_verdict {
  bool known = false; // not before their first round: until then the Node stays as it is
  bool wrong = false;
  bool unfit = false; // the first line of the message is why the node is not Ready
  std::string reason{};
  std::string message{};
};

/// What the kubelet's parts know of the node, each written by one of them.
struct node_boards {
  board<amounts> allocatable; // huge pages may be set aside at any time
  board<pressure> pressed;
  board<bool> shuts_down;
  board<bool> cordoned; // the Node, when it was last seen
  board<device_counts> devices;
  board<std::optional<machine_verdict>> checked; // nothing: nobody checks this node
  /// The uids of the pods that may be using devices; nothing: they are not all known yet.
  board<std::optional<std::set<std::string>>> device_users;
};

struct node_reading {
  runtime::machine_facts machine;
  runtime::about runtime;
  runtime::health health;
  std::string problem; // why the runtime cannot be asked; empty: it answered
  std::string network; // what of the pod network and Services cannot be set up
  std::vector<runtime::image> images;
  pressure pressed;
  bool shuts_down = false;
  device_counts devices;
  std::optional<machine_verdict> checked{};
};

amounts capacity_of(const runtime::machine_facts& machine);
amounts allocatable_of(const node_settings& settings, const runtime::machine_facts& machine);
/// What the control group of all pods is held to, without its path: all but what is reserved.
runtime::group_to_limit limits_of_all(const node_settings& settings,
                                      const runtime::machine_facts& machine);

/// The Node that the kubelet registers: metadata and spec.
nlohmann::json new_node(const node_settings& settings, const runtime::machine_facts& machine);

/// NodeStatus, as a merge patch. `before`: the one in the API, or null; conditions that did not
/// turn keep their times, those of others are kept.
nlohmann::json node_status(const node_settings& settings, const node_reading& reading,
                           const nlohmann::json& before, instant now);

/// Whether a NodeStatus has the condition Ready=True.
bool says_ready(const nlohmann::json& status);

/// Whether the patch `b` changes more of the status `a` than heartbeats.
bool differs(const nlohmann::json& a, const nlohmann::json& b);

/// The Lease of this node, renewed at `now`; spec.leaseDurationSeconds is `lasts`.
nlohmann::json new_lease(const node_settings& settings, const std::string& node_uid, duration lasts,
                         instant now);

/// What a pod asks for: its containers' sum, or an init container's more; sidecars count with both.
amounts requests_of(const pod& p);

} // namespace troupe::kubelet
