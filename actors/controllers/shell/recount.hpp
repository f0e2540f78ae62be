// Whether a cache can be trusted to count: it is compared with a list that was just read from the
// API. An informer may lag behind what an earlier leader or incarnation has written.
#pragma once

#include "actors/controllers/shell/registration.hpp"

namespace troupe::control {

/// Whether a plan depends on counting right: it creates, or it ties a status to what it has seen.
bool relies_on_count(const actions& plan);

/// The revision from which on the cache shows every listed object as new as the list does. Nullopt:
/// it lacks one, or still has one that is gone; compare again later.
std::optional<revision> trusted_from(const cache& known, const registration::count_again& which,
                                     const api::response& listed);

} // namespace troupe::control
