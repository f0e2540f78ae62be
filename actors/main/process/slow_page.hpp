// Pages that wait for files or for other processes: they run on threads of their own, and one
// caller's requests never hold up another's.
#pragma once

#include "actors/api/front/page.hpp"

#include <cstddef>
#include <functional>
#include <string>

namespace troupe::program {

/// May block and may throw. The request comes without its body.
using slow_answer = std::function<http::response(const http::request& what, const api::user& who)>;

/// Each caller has one request answered at a time, and callers take turns on the `threads`. The
/// service accounts of a namespace count as one caller, since a tenant can make any number of them.
/// A caller's 33rd waiting request gets 429. `name`, at most 15 bytes, is the threads' and is said
/// in errors.
front::page slow_page(const std::string& name, std::size_t threads, slow_answer answer);

} // namespace troupe::program
