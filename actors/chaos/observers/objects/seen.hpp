// What the observers keep of an API object.
#pragma once

#include "config/api/views/endpoint_slice.hpp"
#include "config/api/views/scheduling.hpp"
#include "config/api/views/service.hpp"

#include <array>
#include <span>
#include <variant>

namespace troupe::chaos::objects {

enum class kind : std::uint8_t {
  node,
  pod,
  service,
  endpoint_slice,
  deployment,
  replica_set,
  stateful_set,
  daemon_set,
  job,
  revision,
};

struct kind_row {
  objects::kind kind;
  std::string_view name;    // "StatefulSet"
  std::string_view version; // "apps/v1"
  std::string_view plural;  // "statefulsets"

  std::string_view singular() const { return plural.substr(0, plural.size() - 1); }
};
inline constexpr std::size_t kind_count = 10;
std::span<const kind_row, kind_count> kind_rows();
const kind_row& row_of(kind k);
/// "/api/v1" or "/apis/apps/v1"
std::string root_of(std::string_view version);
/// Of the collection; an empty `ns` stands for all.
std::string path_of(kind k, std::string_view ns);

struct container_facts {
  std::string name;
  std::string id{}; // of its newest run; empty: there is none
  std::int64_t restarts = 0;
  bool running = false;
  bool ended = false;
  instant started{};      // if it runs; to the second, by its node's clock
  std::string waits{};    // why, if it does
  std::string last_end{}; // of the run before: "Error, exit code 137"
};

struct pod_facts {
  std::string node{};
  std::string phase = "Pending";
  std::string ip{}; // empty on the host's network, too
  bool ready = false;
  bool stays = true;      // its containers always start again
  bool once = false;      // none of its containers may start again
  bool disrupted = false; // evicted or preempted
  bool probed = false;    // a readiness probe, startup probe or readiness gate holds it back
  bool lingers = false;   // it has a preStop hook
  bool own_scheduler = false;
  views::amounts requests{};
  std::vector<views::host_port> host_ports{};
  std::vector<container_facts> containers{};

  bool ended() const { return phase == "Succeeded" || phase == "Failed"; }
  /// By its last status.
  bool runs() const;
  /// Its containers are those of the simulated runtime.
  bool simulated() const;
};

struct node_facts {
  bool ready = false;
  bool simulated = false;
  std::string address{};
  std::string subnet{};
  std::vector<views::taint> taints{};
  views::amounts allocatable{};

  bool has_taint(std::string_view key) const;
};

struct service_facts {
  std::string cluster_ip{}; // empty: it has none
  api::string_map selector{};
  std::vector<views::service_port> ports{};
  bool lists_unready = false; // publishNotReadyAddresses
  bool local = false;         // externalTrafficPolicy
};

/// Of a Deployment, ReplicaSet, StatefulSet, DaemonSet or Job.
struct workload_facts {
  std::int64_t replicas = 0;    // of a DaemonSet: the nodes that want a pod
  std::int64_t surge = 0;       // in pods
  std::int64_t unavailable = 0; // in pods; `replicas` where nothing is promised
  std::size_t template_hash = 0;
  bool updates = true;  // all pods get the newest template by themselves
  bool ordered = false; // a StatefulSet with OrderedReady
  std::int64_t first_ordinal = 0;
  // What its status says.
  std::int64_t observed_generation = 0;
  std::int64_t pods = 0;
  std::int64_t updated = 0;
  std::int64_t ready = 0;
  bool finished = false; // a Job
};

struct seen {
  objects::kind kind = kind::pod;
  api::metadata meta{}; // without annotations
  std::variant<std::monostate, pod_facts, node_facts, service_facts, workload_facts,
               std::vector<views::endpoint>>
    facts{};

  /// Each requires its kind.
  const pod_facts& pod() const { return std::get<pod_facts>(facts); }
  const node_facts& node() const { return std::get<node_facts>(facts); }
  const service_facts& service() const { return std::get<service_facts>(facts); }
  const workload_facts& workload() const { return std::get<workload_facts>(facts); }
  const auto& endpoints() const { return std::get<std::vector<views::endpoint>>(facts); }

  /// A pod that has neither ended nor is being deleted.
  bool active() const { return !pod().ended() && !meta.deleted; }
  bool serves() const { return active() && pod().ready; }
  /// Empty: it has no such label.
  std::string_view label(std::string_view key) const;
  /// Its controller's uid, if that is of this kind; else empty.
  std::string_view owner(objects::kind of) const;
  /// "pod/web-0", for sentences.
  std::string title() const;
  /// "pod/NAMESPACE/web-0", as in event::object.
  std::string address() const;
};
using seen_ptr = std::shared_ptr<const seen>;

/// One item of a list or of a watch event. Fails when it is no JSON object with a name.
result<seen> read_seen(kind k, std::string_view json);

/// The newest state of all objects that are watched.
class store {
public:
  using shelf = std::map<std::pair<std::string, std::string>, seen_ptr>; // by namespace and name

  shelf& of(kind k) { return shelves_[static_cast<std::size_t>(k)]; }
  const shelf& of(kind k) const { return shelves_[static_cast<std::size_t>(k)]; }
  /// Null: there is none.
  const seen* find(kind k, const std::string& ns, const std::string& name) const;
  /// By name.
  std::vector<const seen*> in(kind k, const std::string& ns) const;

private:
  std::array<shelf, kind_count> shelves_;
};

/// "1 pod", "2 pods"
std::string counted(std::int64_t n, std::string_view noun);

} // namespace troupe::chaos::objects
