// The cluster that `troupe chaos` is to break, and its user's consent.
#pragma once

#include "actors/chaos/remote/remote.hpp"
#include "actors/main/commands/options.hpp"

namespace troupe::program {

struct chaos_wishes {
  std::string kubeconfig;
  std::string context;
  bool yes = false;
  bool majority = false;

  /// --kubeconfig and --context.
  void add_access(options& line);
  /// Those, --yes and --majority.
  void add_all(options& line);
};

struct chaos_target {
  chaos::remote_settings reach;
  std::string server;        // its URL
  std::string ns;            // of the kubeconfig's context
  bool started_here = false; // by `troupe up` in the data directory
};

/// Reads the kubeconfig; asks nobody.
result<chaos_target> find_target(const common_options& common, const chaos_wishes& wishes);

/// Asks on the terminal, unless --yes was given or the cluster is one of `troupe up`. Fails with
/// bad_request where nobody can be asked, and with forbidden when the answer is not yes.
result<void> confirm(const chaos_target& on, const chaos_wishes& wishes, const chaos::picture& now,
                     const std::string& deed);

} // namespace troupe::program
