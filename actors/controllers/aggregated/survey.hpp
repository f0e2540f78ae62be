// Finds out which kinds the servers of APIServices keep. Pure: the caller says how to ask.
#pragma once

#include "actors/controllers/action.hpp"

namespace troupe::aggregated {

/// One whose objects can be listed and deleted.
struct kind {
  control::resource of;
  std::string name; // "Flunder"
  bool namespaced = false;
  bool watched = false;     // it has the verb watch
  bool all_at_once = false; // and deletecollection
  bool operator==(const kind&) const = default;
};

struct findings {
  std::vector<kind> kinds;                   // each once, in its best version that answered
  std::map<std::string, std::string> silent; // why they did not answer, by APIService
};

using hearer = std::function<void(const result<shared_bytes>&)>;
/// Calls the hearer once: with the body of a good answer, or with a failure.
using asker = std::function<void(api::request, hearer)>;

/// Asks all servers at once and calls `then` once; with a failure when the APIServices cannot be
/// listed. Those of metrics keep no objects and are not asked.
void survey(const asker& ask, const std::function<void(const result<findings>&)>& then);

} // namespace troupe::aggregated
