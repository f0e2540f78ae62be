#include "actors/api/auth/pages.hpp"

#include <algorithm>
#include <array>

namespace troupe::authz {
namespace {

constexpr std::string_view own_pages = "/troupe/";
constexpr auto guarded_pages = std::to_array<guarded_page>({{"/troupe/snapshot", true},
                                                            {"/troupe/debug/"},
                                                            {"/troupe/chaos/strike"},
                                                            {"/troupe/chaos/heal"},
                                                            {"/troupe/chaos/runs"},
                                                            {"/troupe/kill"},
                                                            {"/troupe/record"},
                                                            {"/troupe/member/remove"}});

/// Whether the rule allows the request by a URL that spells out `start`.
bool allows_by_name(rule r, const attributes& asked, std::string_view start) {
  std::erase_if(r.urls, [&](const std::string& url) { return !url.starts_with(start); });
  return r.allows(asked);
}

} // namespace

const guarded_page* guarded_page_at(std::string_view path) {
  const auto* found = std::ranges::find_if(
    guarded_pages, [&](const guarded_page& page) { return path.starts_with(page.prefix); });
  return found == guarded_pages.end() ? nullptr : found;
}

result<void> check_guarded_page(const guarded_page& page, const attributes& asked,
                                const rules& held) {
  auto reads = page.only_reads;
  auto worth = asks(asked.who, reads ? "list" : "*", "*", "*", "", "");
  for (const auto& r : held) {
    // `get` on /troupe/* is a viewer's rule; every verb on it is an operator's.
    auto views = reads && std::ranges::find(r.verbs, "*") == r.verbs.end();
    if (r.allows(worth) || allows_by_name(r, asked, views ? page.prefix : own_pages))
      return {};
  }
  return refused(
    asked, std::string{reads ? "it shows every object, Secrets too" : "it controls the cluster"}
             + ", so a wildcard is not enough: it takes a rule that names " + asked.path
             + " in nonResourceURLs, or "
             + (reads ? "the right to list all resources" : "the role cluster-admin"));
}

} // namespace troupe::authz
