#include "store/seal/resources.hpp"

#include "config/schema/schema.hpp"

#include <algorithm>
#include <string_view>

namespace troupe::seal {
namespace {

constexpr std::string_view name_letters = "abcdefghijklmnopqrstuvwxyz0123456789-.";

failure no_resource(const std::string& resource, const std::string& fix) {
  return {.reason = reason::invalid, .message = "'" + resource + "' is no resource; " + fix};
}

/// Whether somebody who writes this plural and group probably means `kind`.
bool is_meant(const schema::resource& kind, const std::string& plural, const std::string& group) {
  auto with_version = std::string{kind.version} + (kind.group.empty() ? "" : ".");
  auto of_group = group.empty() || group == kind.group || group == with_version.append(kind.group);
  return of_group
         && (plural == kind.plural || plural == kind.singular
             || std::ranges::count(kind.short_names, plural) != 0);
}

result<void> check_exists(const std::string& resource, const std::string& plural,
                          const std::string& group) {
  auto catalog = schema::built_in();
  auto all = catalog->resources();
  if (std::ranges::any_of(all, [&](const schema::resource* kind) {
        return kind->group == group && (plural == "*" || kind->plural == plural);
      }))
    return {};
  for (const auto* kind : all)
    if (is_meant(*kind, plural, group))
      return no_resource(resource, "write " + kind->qualified());
  if (group.find('.') != std::string::npos) // as the group of every custom resource has
    return {};
  return no_resource(resource, "`kubectl api-resources -o name` lists them");
}

} // namespace

result<std::string> prefix_of_resource(const std::string& resource) {
  if (resource == "*.*")
    return std::string{"/registry/"};
  if (resource == "*")
    return no_resource(resource, "write *. for the core group or *.* for all");
  auto dot = resource.find('.');
  auto plural = resource.substr(0, dot);
  auto group = dot == std::string::npos ? std::string{} : resource.substr(dot + 1);
  if (group == "core")
    group.clear();
  auto letters = plural == "*" ? group : plural + group;
  if (plural.empty() || group.ends_with('.')
      || letters.find_first_not_of(name_letters) != std::string::npos)
    return no_resource(resource, "write it in lower case, like secrets, deployments.apps, *.apps "
                                 "or *.*");
  if (group == "events.k8s.io")
    return no_resource(resource, "events of both groups are stored as `events`: write that");
  CHECK_RETURN(check_exists(resource, plural, group));
  auto out = "/registry/" + (group.empty() ? std::string{"core"} : group) + "/";
  return plural == "*" ? out : out + plural + "/";
}

} // namespace troupe::seal
