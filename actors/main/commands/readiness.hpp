// What `troupe up` waits for.
#pragma once

#include "actors/main/commands/cluster.hpp"
#include "actors/main/up/layout.hpp"

namespace troupe::program {

class readiness {
public:
  /// Before the masters start: it notes whether they will found the cluster. Starts no thread, and
  /// keeps both references.
  readiness(const common_options& common, const up::layout& of);

  /// Asks the cluster what is not ready yet; empty: all is. Hollow nodes are then allowed, and come
  /// by themselves.
  std::string missing();
  /// Between two questions: 5 ms at first, 20 ms in the end.
  void pause();

private:
  result<void> check_master(const up::process_state& master);
  result<void> check_nodes();
  result<void> allow_hollow_nodes();
  result<void> check_all();

  const common_options& common_;
  const up::layout& layout_;
  bool founds_;
  int pauses_ = 0;
  std::optional<cluster_client> cluster_; // kept for its connections
};

} // namespace troupe::program
