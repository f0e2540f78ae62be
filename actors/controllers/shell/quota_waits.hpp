// The keys whose creations a quota has refused. Their pause grows up to a minute, but a change of a
// quota in their namespace ends it. Pure.
#pragma once

#include "actors/client/informer.hpp"
#include "actors/controllers/action.hpp"

#include <map>

namespace troupe::control {

inline const resource resource_quotas{"", "v1", "resourcequotas"};

class quota_waits {
public:
  /// A write for the key has failed. True: a quota refused it, and no key was waiting before.
  bool note(const std::string& key, const action& write, const failure& why, instant now);
  /// The key waits no more, if it did.
  void end(const std::string& key);
  bool any() const { return !waits_in_.empty(); }

  /// When which keys are to be tried after these news of quotas: at most once a second each, since
  /// every creation in a namespace changes its quotas.
  std::vector<std::pair<std::string, instant>> woken_by(const client::informed::news& news,
                                                        instant now) const;

private:
  std::map<std::string, std::string> waits_in_;                        // by key: the namespace
  std::map<std::string, std::map<std::string, instant>> last_refused_; // by namespace and key
};

} // namespace troupe::control
