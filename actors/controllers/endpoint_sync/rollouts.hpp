// Holds back the step of a rollout that takes ready pods away, until the nodes have the pods that
// became ready before it. Pure; gate.hpp puts it before a controller.
#pragma once

#include "actors/controllers/endpoint_sync/question.hpp"
#include "actors/controllers/shell/cache.hpp"

namespace troupe::endpoint_sync {

struct workload_kind {
  const char* controller; // the name of its registration
  const char* kind;
  control::resource of;
  const char* updated; // it is being rolled out while this field of its status is below the next
  const char* present;
};
/// Null: that controller rolls nothing out.
const workload_kind* workload_of(const std::string& controller);

/// A workload's pods are read once, at the first step of a rollout; later only those that changed.
/// The rest of a plan is not held back. Where more pods have become ready during a wait, the step
/// goes as far as it was planned before them, so a large rollout never waits for a quiet moment.
class rollouts {
public:
  rollouts(workload_kind kind, duration limit) : kind_(std::move(kind)), limit_(limit) {}

  /// Of every change of a pod.
  void note(const control::cache& c, const api::metadata& pod, bool gone);

  struct verdict {
    control::actions plan;          // to perform in the place of the controller's
    std::optional<await_rules> ask; // then `answered` must follow
    std::uint64_t round = 0;
  };
  /// Of every plan. `now`: steady.
  [[nodiscard]] verdict judge(const control::cache& c, const std::string& key,
                              control::actions plan, instant now);
  /// A failure counts as an answer that is not done.
  void answered(const std::string& key, std::uint64_t round, const rules_progress& said);

private:
  using takes = std::map<std::string, control::actions>; // by object: the write, and its Events
  struct hold {
    instant since{};
    std::string missing{};
    bool announced = false;
    bool confirmed = false;
  };
  struct rollout {
    std::string uid;
    std::set<std::string> changed{}; // pods, by name
    std::set<std::string> asked{};   // likewise, of the open question
    std::uint64_t round = 0;         // of that
    takes wished{};                  // by the plan at its time
    std::optional<hold> held{};
  };

  [[nodiscard]] std::set<std::string> pods_of(const control::cache& c,
                                              const api::metadata& owner) const;
  [[nodiscard]] control::emit event(const api::metadata& owner, const char* reason,
                                    std::string message) const;
  /// Answers the Event that is due, if any.
  [[nodiscard]] control::actions end_hold(const api::metadata& owner, rollout& r) const;

  workload_kind kind_;
  duration limit_;
  std::map<std::string, rollout> all_; // by key
  std::uint64_t rounds_ = 0;
};

} // namespace troupe::endpoint_sync
