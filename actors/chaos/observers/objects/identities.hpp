// "one-identity", of StatefulSets: a pod gets no successor while it may still run, and with
// OrderedReady none is made before the one below it was ready. Pure.
#pragma once

#include "actors/chaos/observers/objects/breach.hpp"

namespace troupe::chaos::objects {

class identity_judge {
public:
  explicit identity_judge(namespaces of) : of_(std::move(of)) {}

  void take(const step& s, remarks& to);
  /// Pods that StatefulSets made.
  std::int64_t made() const { return made_; }

private:
  struct ordinal {
    bool ever_ready = false;
    bool was_ready = false;            // its newest pod, at some time
    std::optional<std::string> left{}; // the node where its last pod ran when it left the API
  };
  struct lineage {
    seen_ptr set;
    std::map<std::int64_t, ordinal> ordinals;
  };

  void take_pod(const step& s, const change& c, remarks& to);
  void born(const step& s, const seen& pod, std::int64_t number, lineage& of, remarks& to);

  namespaces of_;
  std::map<std::string, lineage, std::less<>> sets_; // by uid
  std::set<std::string> in_service_; // nodes that exist and are not declared out of service
  std::int64_t made_ = 0;
};

} // namespace troupe::chaos::objects
