#include "actors/api/front/page.hpp"

#include "actors/api/auth/pages.hpp"

namespace troupe::front {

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
  return authz::check_guarded_page({wanted.prefix, wanted.rights == page_rights::reads_all}, asked,
                                   held);
}

} // namespace troupe::front
