// Requests that get a record of their own in the trace, as requests//AUDIT-ID: those that were
// refused, were slow, or whose caller traces them. `troupe why request` and the collector read it.
#pragma once

#include "config/api/request.hpp"
#include "config/base/ids.hpp"

#include <string>
#include <string_view>

namespace troupe::front {

struct request_end {
  std::string_view id;    // Audit-Id
  std::string_view asker; // as the trace has it
  cause_id arrival{};
  duration took{};
  int code = 0;
  const api::response* answer = nullptr; // null: a stream's, or there was none
};

void remark_request(const api::request& what, const request_end& end);

} // namespace troupe::front
