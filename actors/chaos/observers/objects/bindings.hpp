// "bound-once": a pod keeps its node, and no node gets more than it can hold. Pure.
#pragma once

#include "actors/chaos/observers/objects/breach.hpp"

namespace troupe::chaos::objects {

class binding_judge {
public:
  void take(const step& s, remarks& to);
  std::int64_t bindings() const { return bindings_; }

private:
  using load = std::array<std::int64_t, 3>; // pods, cpu, memory

  struct tenant {
    std::string node;
    load least{};           // it ever asked for: a resize is not the scheduler's doing
    bool scheduled = false; // the scheduler knew of it
    bool running = false;
  };
  struct house {
    std::optional<load> room; // the most that the node ever offered
    load scheduled{};
    load running{};
  };

  void take_pod(const step& s, const change& c, remarks& to);
  void count(const tenant& t, std::int64_t times);

  std::map<std::string, tenant> tenants_; // active pods with a node, by uid
  std::map<std::string, house> houses_;   // by name
  std::int64_t bindings_ = 0;
};

} // namespace troupe::chaos::objects
