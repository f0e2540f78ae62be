// From a question as a user writes it to the answer: gathers the facts by whatever reaches the API.
#pragma once

#include "actors/why/answer.hpp"
#include "actors/why/reader.hpp"

namespace troupe::why {

struct inquiry {
  std::string object;   // KIND/NAME, KIND/NAMESPACE/NAME, request[/AUDIT-ID], election[/TERM]
  std::string field;    // empty: the whole object
  std::string ns;       // as -n says, or empty
  std::string usual_ns; // the context's, or empty
};

/// Fails as the source does, with bad_request for what is no question, not_found for an unknown
/// kind. A limit that is met is no failure: the answer says that it was cut short.
result<answer> inquire(const inquiry& asked, const source& from, const limits& within);

} // namespace troupe::why
