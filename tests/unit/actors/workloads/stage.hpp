// The workloads' controllers as they are registered, on the real API pipeline, in one thread and on
// a clock that the test moves. A key is planned only when a change or its own timer makes it due.
#pragma once

#include "actors/controllers/shell/registration.hpp"
#include "actors/controllers/workload/parent.hpp"
#include "tests/support/api_world.hpp"

namespace troupe::workload {

class stage {
public:
  /// `crashes`: after each write that changes something, the controller starts from nothing.
  explicit stage(bool crashes);

  /// Until no key is due; fails the test if that never happens.
  void settle();
  /// Moves the clock from timer to timer.
  void wait(duration span);
  /// A write of somebody else, which has to succeed.
  void must(const control::action& write);
  /// By name.
  std::vector<api::object_ptr> all(const control::resource& of);

  support::api_world world;
  std::string events;   // "Reason: message", one a line
  /// Controllers see the second text where the API has stored the first: what another master admitted.
  std::map<std::string, std::string> seen_as;
  std::string refusals; // what the API said to writes of the controllers

private:
  struct controller {
    control::registration what;
    control::cache known;
    control::keys due{};
    std::map<std::string, instant> timers{};
    std::map<std::string, failure> trouble{};
  };
  controller start(std::size_t which);
  static control::cache::change listener(controller& of);
  support::answer send(const control::action& write);
  void inform();
  void perform(std::size_t which, const std::string& key);

  bool crashes_;
  std::vector<controller> controllers_;
  std::map<std::string, std::map<std::string, api::object_ptr>> objects_; // by plural and name
  std::size_t told_ = 0;                                                  // of the store's changes
};

} // namespace troupe::workload
