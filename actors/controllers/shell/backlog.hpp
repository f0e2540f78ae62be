// What controllers have created and the cluster has not taken up: the Pending pods of each workload
// and the Pending claims of each namespace. Without a quota, nothing else keeps a workload of two
// billion replicas from filling the master's memory. Creation goes on as the backlog shrinks.
#pragma once

#include "actors/controllers/shell/cache.hpp"

namespace troupe::control {

class backlog {
public:
  /// Of one workload's pods, or one namespace's claims, in bytes.
  static constexpr std::size_t most_bytes = std::size_t{32} << 20;
  /// What the smallest Pending object counts for, in bytes.
  static constexpr std::size_t least_bytes = std::size_t{2} << 10;
  /// An object that is not Pending counts with what it has beyond this many bytes.
  static constexpr std::size_t usual_bytes = std::size_t{128} << 10;

  /// Follows a change of the cache.
  void note(const resource& of, const api::object_ptr& now, const api::object_ptr& before);

  /// Cuts the plan before the first creation for which there is no room, and answers why (reason
  /// forbidden); nothing: it is left whole. `owner`: the uid of the object that the plan is for.
  std::optional<failure> trim(actions& plan, const cache& known, const std::string& owner);

private:
  struct sum {
    std::size_t bytes = 0;
    std::size_t members = 0;
  };
  using sums = std::map<std::string, sum>; // by "namespace/owner's uid", or by namespace
  std::size_t held(const cache& known, const resource& of, const std::string& ns,
                   const std::string& owner);

  std::map<resource, sums> kinds_; // each group from the first question on, while it has members
};

} // namespace troupe::control
