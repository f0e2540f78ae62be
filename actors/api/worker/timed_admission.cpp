#include "actors/api/worker/timed_admission.hpp"

#include <chrono>
#include <utility>

namespace troupe::api_worker {
namespace {

using counted_as = meters::admission_meter::operation;
using admission_clock = std::chrono::steady_clock;

counted_as counted(pipeline::admission::operation what) {
  switch (what) {
  case pipeline::admission::operation::create: return counted_as::create;
  case pipeline::admission::operation::update: return counted_as::update;
  case pipeline::admission::operation::connect: return counted_as::connect;
  case pipeline::admission::operation::remove: break;
  }
  return counted_as::remove;
}

/// While a step runs, each plugin begins when the one before it ended: that halves the readings of
/// the clock, which cost more than most plugins do.
class running_step {
public:
  running_step() : outer_(std::exchange(current, this)) {}
  running_step(const running_step&) = delete;
  running_step& operator=(const running_step&) = delete;
  ~running_step() { current = outer_; }

  static inline thread_local running_step* current = nullptr; // null: a plugin runs by itself
  const admission_clock::time_point began = admission_clock::now();
  admission_clock::time_point last = began;

private:
  running_step* outer_;
};

using counter = std::shared_ptr<meters::access>;

/// It keeps `all` alive.
std::shared_ptr<meters::admission_meter> meter_in(const counter& all, const std::string& plugin,
                                                  const char* type) {
  return {all, &all->admission(plugin, type)};
}

pipeline::admission_act timed(pipeline::admission_act act, const std::string& plugin,
                              const char* type, const counter& all) {
  return [to = meter_in(all, plugin, type), act = std::move(act)](pipeline::admission& a) {
    auto* step = running_step::current;
    auto began = step != nullptr ? step->last : admission_clock::now();
    auto out = act(a);
    auto ended = admission_clock::now();
    if (step != nullptr)
      step->last = ended;
    to->add(counted(a.what), !out, ended - began);
    return out;
  };
}

pipeline::around_step step_timer(const char* type, const counter& all) {
  auto to = meter_in(all, {}, type);
  return [to](pipeline::admission& a, const pipeline::admission_act& act) {
    running_step step; // NOLINT(misc-const-correctness): its plugins change it
    auto out = act(a);
    to->add(counted(a.what), !out, step.last - step.began);
    return out;
  };
}

} // namespace

pipeline::admission_chain timed(pipeline::admission_chain chain,
                                const std::shared_ptr<meters::access>& to) {
  for (auto& p : chain.plugins) {
    if (p.mutate)
      p.mutate = timed(std::move(p.mutate), p.name, "admit", to);
    if (p.validate)
      p.validate = timed(std::move(p.validate), p.name, "validate", to);
  }
  chain.around_mutate = step_timer("admit", to);
  chain.around_validate = step_timer("validate", to);
  return chain;
}

} // namespace troupe::api_worker
