// Writes of objects that wait for initializers: a create is answered when they are done, and an
// object whose initializer has failed is deleted.
#pragma once

#include "actors/api/worker/job.hpp"

namespace troupe::api_worker {

inline constexpr duration most_held = 30s;

/// `what` has stored `put`, an uninitialized object, and came to `answer`. Calls `then` once, with
/// what the client is to get.
void after_uninitialized(pointer self, const api::request& what, const store::operation& put,
                         api::response answer, std::function<void(api::response)> then);

} // namespace troupe::api_worker
