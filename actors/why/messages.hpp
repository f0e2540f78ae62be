// What is explained from the trace, not from objects: requests and elections.
#pragma once

#include "actors/why/answer.hpp"
#include "actors/why/facts.hpp"

namespace troupe::why {

/// The record of the request that ended last; null: there is none.
const record* newest_request(const facts& f);
answer explain_request(const facts& f);
answer explain_election(const facts& f);

} // namespace troupe::why
