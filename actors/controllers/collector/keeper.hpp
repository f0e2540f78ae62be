// The actor that runs the garbage collector for the kinds there are. Definitions of custom kinds
// come and go: each has an informer of its own for as long as it is established. So has each
// kind of an aggregated API.
#pragma once

#include "actors/client/informer.hpp"
#include "actors/controllers/action.hpp"
#include "config/schema/schema.hpp"

#include <map>

namespace troupe::collector {

struct settle {
  using local_only = void;
};
struct repeat {
  using local_only = void;
};
using keeper_actor = caf::typed_actor< //
  proto::tell<client::informed>,       // definitions or APIServices have changed
  proto::tell<settle>,                 // it has been quiet for a while
  proto::tell<repeat>>;                // say again who listens

struct keeper_settings {
  std::map<control::resource, client::informer_actor> informers; // of the built-in kinds
  schema::catalog_ptr catalog;                                   // of those
  client::api_actor api;
  api::user user;
};

keeper_actor spawn_keeper(const kernel::place& at, keeper_settings with);

} // namespace troupe::collector
