// A fresh control plane of either system, and what is done to it between measurements. All of it
// goes through the public API. It ends, and its data is removed, with its object.
#pragma once

#include "actors/bench/kubernetes.hpp"
#include "actors/bench/session.hpp"

#include <set>

namespace troupe::bench {

class cluster {
public:
  /// Kubernetes if there is a `peer`, else Troupe. Its API answers then, and its controllers work.
  static result<std::unique_ptr<cluster>> start(const options& with, patience& waiting,
                                                const std::optional<kubernetes_programs>& peer);

  const options& with() const { return with_; }
  patience& waiting() { return waiting_; }
  api_target& api() { return *api_; }
  members& servers() { return plane_->common; }
  /// "v1.34.3 on etcd 3.6.5"
  const std::string& version() const { return version_; }

  /// Waits for one answer; its code is 0 and its body the reason if none came within `deadline`.
  /// Fails when interrupted, and when a server has ended.
  struct answer {
    int code = 0;
    std::string body;
  };
  result<answer> ask(std::size_t turn, http::request what, duration deadline = 30s);
  /// POSTs without waiting. An object that exists is good too: a failed create is sent again.
  void create(std::size_t turn, const std::string& collection, std::string body, finish to);
  /// As run_all(). A failure names what the servers said; `timeout` means that `limit` has passed.
  result<void> run(std::uint64_t count, std::size_t clients, const operation& what, duration limit);

  /// With its default service account, unless it is there.
  result<void> have_namespace(const std::string& name);
  /// At least so many Node objects, all schedulable.
  result<void> have_nodes(std::uint64_t count);
  /// A new namespace. The Deployments and pods in that of the last call are deleted first.
  result<void> start_over_in(const std::string& name_space);
  /// All that a load may use, so that it does not measure TLS handshakes.
  result<void> open_connections();
  /// Waits until no request of a load that was cut off is under way.
  result<void> drain();
  /// Also waits until the servers have worked off what earlier loads left, at most the time limit.
  result<void> settle();

  /// The master that runs the controllers and the scheduler, from 0.
  result<std::size_t> leader();
  /// Kills (-9) all processes of a master, without waiting for their end.
  void kill(std::size_t master);

  /// By namespace, which of the pods that a load wants exist. Written by the clients' thread.
  std::map<std::string, std::vector<char>> pods;

private:
  cluster(const options& with, patience& waiting) : with_(with), waiting_(waiting) {}
  result<void> boot(const std::optional<kubernetes_programs>& peer);
  result<void> boot_controllers(const kubernetes_programs& peer);
  /// The body of a GET, once it is answered with 200 and `holds`.
  result<std::string> await(std::size_t turn, const std::string& target,
                            const std::function<bool(const std::string&)>& holds = {});
  result<void> empty_out(const std::string& collection);

  const options& with_;
  patience& waiting_;
  std::string version_;
  std::set<std::string> namespaces_;
  std::string used_; // of start_over_in()
  std::uint64_t nodes_ = 0;
  std::optional<scratch> directory_; // removed after the processes have ended
  std::optional<control_plane> plane_;
  std::vector<runtime::process> killed_;
  std::unique_ptr<api_target> api_; // first to go: it calls back
};

} // namespace troupe::bench
