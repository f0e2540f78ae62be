// Files of cases: a JSON array of rows with `name`, `expr`, perhaps `bindings` and `unchecked`, and
// either `value` or `error: true`. A value is one tagged member: {"int": "1"}, {"list": [...]}.
#pragma once

#include "config/base/result.hpp"

namespace troupe::cel {

struct case_tally {
  std::size_t passed = 0;
  std::vector<std::string> failed; // "NAME: EXPRESSION: gave ..., expected ..."
};

/// Fails with invalid when the file cannot be read, or is no such array.
result<case_tally> run_case_file(const std::string& path);

} // namespace troupe::cel
