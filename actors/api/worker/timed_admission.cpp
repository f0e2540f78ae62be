#include "actors/api/worker/timed_admission.hpp"

#include <chrono>

namespace troupe::api_worker {
namespace {

const char* name_of(pipeline::admission::operation what) {
  switch (what) {
  case pipeline::admission::operation::create: return "CREATE";
  case pipeline::admission::operation::update: return "UPDATE";
  case pipeline::admission::operation::connect: return "CONNECT";
  case pipeline::admission::operation::remove: break;
  }
  return "DELETE";
}

using counter = std::shared_ptr<meters::access>;

/// `plugin` is empty of a whole step.
result<void> timed(pipeline::admission& a, const pipeline::admission_act& act,
                   const std::string& plugin, const char* type, const counter& to) {
  auto began = std::chrono::steady_clock::now();
  auto out = act(a);
  to->admitted(plugin, name_of(a.what), type, !out, std::chrono::steady_clock::now() - began);
  return out;
}

pipeline::admission_act timed(pipeline::admission_act act, const std::string& plugin,
                              const char* type, const counter& to) {
  return
    [=, act = std::move(act)](pipeline::admission& a) { return timed(a, act, plugin, type, to); };
}

pipeline::around_step step_timer(const char* type, const counter& to) {
  return [=](pipeline::admission& a, const pipeline::admission_act& step) {
    return timed(a, step, {}, type, to);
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
