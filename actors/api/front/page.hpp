// Pages: the paths that a master or node serves outside Kubernetes' resource API ("/metrics",
// "/troupe/..."), and who may have each (docs/adr/0034).
#pragma once

#include "actors/api/auth/rule.hpp"
#include "actors/api/http/server.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

namespace troupe::front {

/// What a master asks of a caller. All but `anybody` need a nonResourceURLs rule that matches the
/// request. A wildcard such as "*" is given for metrics and health checks, so it does not open the
/// last two by itself. A node asks as a kubelet does, and keeps /troupe/ for system:masters.
enum class page_rights : std::uint8_t {
  anybody,    // public, or the page checks a secret of its own
  by_path,    // shows no object's content, or only what the caller may read through the API
  reads_all,  // the rule names this page, or the caller may list every resource
  administers // the rule names a path below /troupe/, or the caller may do everything
};

/// Whether each request, refused or not, goes to a master's audit log or a node's log.
enum class page_audit : std::uint8_t { none, recorded };

/// Answers later or at once. `who` has passed the page's rights: it is the user that the token or
/// the impersonation names, if there is one. Of a page for `anybody` it is the certificate's.
using page =
  std::function<void(const http::request& what, const api::user& who, http::responder to)>;

/// A page cannot be made without saying who may have it and whether that is recorded.
struct page_entry {
  page_entry(std::string start, page_rights needs, page_audit audited, page by)
      : prefix(std::move(start)), rights(needs), audit(audited), serve(std::move(by)) {}

  std::string prefix; // of the path
  page_rights rights;
  page_audit audit;
  page serve;
  /// What the request asks for, as the annotation troupe.io/order of its audit record. Called for
  /// whoever asks, before that is judged. May be null; empty: no annotation.
  std::function<std::string(const http::request& what)> describe{};
};

/// The page with the longest prefix that the target's path begins with; null: none.
const page_entry* page_of(const std::vector<page_entry>& pages, std::string_view target);

/// For a request whose path some rule allows: whether `held`, the caller's cluster-wide rules, are
/// enough for this page. Fails with forbidden, saying which rule would do. Pure.
result<void> check_page_rights(const page_entry& wanted, const authz::attributes& asked,
                               const authz::rules& held);

} // namespace troupe::front
