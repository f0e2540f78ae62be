// The pages for which a wildcard in nonResourceURLs is not enough (docs/adr/0034). The gate before
// the pages and the access reviews both ask here.
#pragma once

#include "actors/api/auth/rule.hpp"
#include "config/base/result.hpp"

namespace troupe::authz {

struct guarded_page {
  std::string_view prefix; // of the path
  bool only_reads = false; // it shows every object; else it controls the cluster
};

/// That of a master's pages which has this path; null: a matching rule is enough there.
const guarded_page* guarded_page_at(std::string_view path);

/// For a request whose path some rule allows: whether `held`, the caller's cluster-wide rules, are
/// enough. Fails with forbidden, saying which rule would do.
result<void> check_guarded_page(const guarded_page& page, const attributes& asked,
                                const rules& held);

} // namespace troupe::authz
