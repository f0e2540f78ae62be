// The built-in applications: their objects, and the next change of each. Pure.
#pragma once

#include "actors/chaos/model/scenario.hpp"
#include "actors/chaos/model/world.hpp"
#include "actors/chaos/observers/objects/seen.hpp"
#include "config/base/random.hpp"

namespace troupe::chaos::objects {

/// One write. Repeating it does no harm, and neither does a copy of it that is applied late.
struct order {
  enum class verb : std::uint8_t { create, change, remove };
  verb does = verb::create;
  objects::kind kind = kind::deployment;
  std::string name;
  std::int64_t step = 0;     // the object's step_label afterwards
  std::int64_t replicas = 0; // afterwards; 0: it has none, or they stay
  call request{};
  std::string text{}; // for the time line: "deployment/chaos-web is scaled to 5"
};

/// One application as the API has acknowledged it.
class application_plan {
public:
  application_plan(application which, const workload& with, std::string ns, std::uint64_t seed);

  /// What it begins with.
  std::vector<order> first();
  /// Orders that may be sent at once, when all earlier ones are answered. A workload that is not at
  /// rest is mostly left alone, since its rollouts can be judged best from a rest.
  std::vector<order> next(const store& now);
  /// `uid`: of the object that was created.
  void acknowledged(const order& o, const std::string& uid);
  /// Empty: the objects are as last acknowledged.
  std::string unrest(const store& now) const;

private:
  struct made {
    objects::kind kind;
    std::string name;
    std::string uid;
    std::int64_t step = 0;
    std::int64_t replicas = 0;
  };

  order create(kind k, const std::string& name, std::int64_t replicas) const;
  order alter(const made& m, random_source& random) const;
  order remove(const made& m, random_source& random) const;
  std::vector<order> come_or_go(random_source& random);

  application which_;
  std::int64_t replicas_;
  std::string image_;
  std::string ns_;
  random_source random_;
  std::vector<made> standing_; // the workload first
  std::vector<made> passing_;  // oldest first
  std::vector<made> removed_;  // until they are seen to be gone
  std::int64_t numbered_ = 0;
};

} // namespace troupe::chaos::objects
