// The judge of "writes-go-on": the spans between acknowledged writes. Pure.
#pragma once

#include "config/base/clock.hpp"

#include <deque>
#include <optional>
#include <vector>

namespace troupe::chaos::data {

class pauses {
public:
  struct pause {
    instant from{};
    duration lasts{};
  };
  /// A fault takes effect within this time of its order.
  static constexpr duration onset = 500ms;

  explicit pauses(instant began) : acknowledged_{began} {}

  /// Gives the pause that it ends.
  pause acknowledged(instant now);
  /// The pause that has not ended yet.
  pause open(instant now) const { return {acknowledged_.back(), now - acknowledged_.back()}; }
  pause longest() const { return longest_; }

  /// A fault on a master; it may be told some seconds late. Its cost is the longest pause that
  /// reaches into its onset.
  void struck(instant at);
  /// Of the faults after whose onset a write was acknowledged, ascending.
  std::vector<duration> costs() const;

private:
  std::optional<duration> cost_of(instant fault) const;

  std::deque<instant> acknowledged_; // the latest; never empty
  pause longest_;
  std::deque<instant> faults_; // whose cost is not known yet
  std::vector<duration> costs_;
};

} // namespace troupe::chaos::data
