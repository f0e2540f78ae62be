// What the workers of a master counted, for Prometheus. Thread-safe.
#pragma once

#include "actors/api/fairness/dispatcher.hpp"

#include <mutex>

namespace troupe::fairness {

class board {
public:
  /// `nominal`: its seats are a share of the configured ones.
  void set(const std::string& worker, const dispatcher& now, bool nominal = true);
  /// apiserver_flowcontrol_*, of all workers together.
  std::string text() const;

private:
  struct told {
    std::vector<level_counts> levels;
    std::map<std::pair<std::string, std::string>, flow_counts> counts;
  };
  mutable std::mutex lock_;
  std::map<std::string, told> workers_;
};

} // namespace troupe::fairness
