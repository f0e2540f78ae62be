// Hollow nodes: whole kubelets on the simulated runtime, each a process with links to all masters.
#pragma once

#include "actors/client/informer.hpp"
#include "actors/kubelet/engine/protocol.hpp"
#include "tests/simulation/cluster.hpp"
#include "tests/simulation/whole/node_runtime.hpp"

namespace troupe::kubelet {
struct assembled;
struct settings;
} // namespace troupe::kubelet

namespace troupe::sim {

/// One life of a node's program.
struct node_life {
  explicit node_life(const kernel::process_ptr& p);
  kernel::process_ptr process;
  std::unique_ptr<kernel::links> links;
  kernel::stable<client::api_actor> api;
  kernel::stable<client::informer_actor> pods;
  kernel::stable<client::informer_actor> services;
  engine::engine_actor engine;
  kernel::supervisor_actor root;
  bool doomed = false; // killed was what its process cannot go on without
};

/// Where a test changes each life of a node: what its kubelet is given, and actors beside it.
using node_rewiring =
  std::function<void(const kernel::process_ptr&, kubelet::settings&, kernel::tree& beside)>;
/// Adds actors that need the parts of the assembled kubelet.
using node_additions = std::function<void(const node_life&, const kubelet::settings&,
                                          const kubelet::assembled&, kernel::tree& beside)>;

class nodes {
public:
  nodes(cluster& c, std::size_t how_many, node_rewiring changes = {}, node_additions more = {});
  ~nodes();
  nodes(const nodes&) = delete;
  nodes& operator=(const nodes&) = delete;

  std::size_t size() const { return all_.size(); }
  const std::string& name(std::size_t at) const { return all_[at].name; }
  bool up(std::size_t at) const { return all_[at].now != nullptr; }
  /// Null: it is down.
  node_life* now(std::size_t at) const { return all_[at].now.get(); }
  std::uint64_t lives(std::size_t at) const { return all_[at].lives; }
  node_runtime& runtime(std::size_t at) const { return *all_[at].runtime; }
  void start(std::size_t at);
  /// Its program ends, and starts again after `down`. Its containers go on.
  void kill(std::size_t at, duration down);
  /// Likewise, but it comes back with an empty runtime.
  void crash(std::size_t at, duration down);
  bool kill_an_actor(std::size_t at);
  /// The runtime answers nothing, or again.
  void set_runtime_away(std::size_t at, bool away);
  /// The uids of the pods that have a sandbox there.
  std::vector<std::string> sandboxes(std::size_t at);
  /// No two pods of one name have a running container at this moment, on whichever nodes.
  void check_identities();

private:
  struct one {
    std::string name;
    std::shared_ptr<node_life> now; // null: down
    std::uint64_t lives = 0;
    std::shared_ptr<node_runtime> runtime{};
  };
  kernel::tree tree(std::size_t at, const std::shared_ptr<node_life>& l);

  cluster& c_;
  node_rewiring changes_;
  node_additions more_;
  std::vector<one> all_;
  std::vector<std::shared_ptr<node_life>> past_;
};

} // namespace troupe::sim
