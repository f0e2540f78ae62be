// From a question as a user writes it to the answer: gathers the facts by whatever reaches the API.
#pragma once

#include "actors/why/answer.hpp"
#include "actors/why/facts.hpp"

#include <functional>

namespace troupe::why {

struct inquiry {
  std::string object;   // KIND/NAME, KIND/NAMESPACE/NAME, request[/AUDIT-ID], election[/TERM]
  std::string field;    // empty: the whole object
  std::string ns;       // as -n says, or empty
  std::string usual_ns; // the context's, or empty
};

/// One GET. A failure is of the connection; what the API refuses is in the reply.
using getter = std::function<result<reply>(const std::string& target, std::string_view accept)>;
reply read_reply(int http_code, std::string_view body);

/// Fails as `get` does, with bad_request for what is no question, not_found for an unknown kind.
result<answer> inquire(const inquiry& asked, const getter& get, instant now);

} // namespace troupe::why
