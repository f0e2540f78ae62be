// The runs of containers. "one-identity": what has ended, or may run only once, does not run again.
// "containers-stay": an idle container restarts only after a fault that ends containers. Pure.
#pragma once

#include "actors/chaos/observers/objects/breach.hpp"

namespace troupe::chaos::objects {

/// On pods whose containers have no reason of their own to end.
inline constexpr std::string_view idle_label = "chaos-idle";

class run_judge {
public:
  explicit run_judge(namespaces of) : of_(std::move(of)) {}

  /// Each restart is an event, too.
  void take(const step& s, remarks& to);
  /// Runs that began, in all and in idle pods.
  std::int64_t runs() const { return runs_; }
  std::int64_t idle_runs() const { return idle_runs_; }

private:
  struct life {
    instant since{};
    std::map<std::string, container_facts> started{}; // the last that was, by name
  };

  void restarted(const step& s, const seen& pod, const container_facts& old,
                 const container_facts& now, instant since, remarks& to);

  namespaces of_;
  std::map<std::string, life> lives_; // by uid
  std::int64_t runs_ = 0;
  std::int64_t idle_runs_ = 0;
};

} // namespace troupe::chaos::objects
