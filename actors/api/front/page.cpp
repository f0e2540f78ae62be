#include "actors/api/front/page.hpp"

#include <algorithm>

namespace troupe::front {
namespace {

constexpr std::string_view own_pages = "/troupe/";

/// Whether the rule allows the request by a URL that spells out `start`.
bool allows_by_name(authz::rule r, const authz::attributes& asked, std::string_view start) {
  std::erase_if(r.urls, [&](const std::string& url) { return !url.starts_with(start); });
  return r.allows(asked);
}

} // namespace

const page_entry* page_of(const std::vector<page_entry>& pages, std::string_view target) {
  auto path = target.substr(0, target.find('?'));
  const page_entry* out = nullptr;
  for (const auto& p : pages)
    if (path.starts_with(p.prefix) && (out == nullptr || p.prefix.size() > out->prefix.size()))
      out = &p;
  return out;
}

result<void> check_page_rights(const page_entry& wanted, const authz::attributes& asked,
                               const authz::rules& held) {
  if (wanted.rights == page_rights::anybody || wanted.rights == page_rights::by_path)
    return {};
  auto reads = wanted.rights == page_rights::reads_all;
  auto worth = authz::asks(asked.who, reads ? "list" : "*", "*", "*", "", "");
  for (const auto& r : held) {
    // `get` on /troupe/* is a viewer's rule; every verb on it is an operator's.
    auto views = reads && std::ranges::find(r.verbs, "*") == r.verbs.end();
    if (r.allows(worth) || allows_by_name(r, asked, views ? wanted.prefix : own_pages))
      return {};
  }
  return authz::refused(
    asked, std::string{reads ? "it shows every object, Secrets too" : "it controls the cluster"}
             + ", so a wildcard is not enough: it takes a rule that names " + asked.path
             + " in nonResourceURLs, or "
             + (reads ? "the right to list all resources" : "the role cluster-admin"));
}

} // namespace troupe::front
