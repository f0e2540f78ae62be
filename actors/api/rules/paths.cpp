#include "actors/api/rules/paths.hpp"

namespace troupe::rules {

void check_path(const std::string& path, path_rule rule, const field_path& at, field_errors& out) {
  if (rule == path_rule::volume_file && path.empty())
    out.required(at);
  else if (rule != path_rule::no_backstep && path.starts_with('/'))
    out.invalid(at, path, "must be a relative path");
  else if (("/" + path + "/").find("/../") != std::string::npos)
    out.invalid(at, path, "must not contain '..'");
  else if (rule == path_rule::volume_file && path.starts_with(".."))
    out.invalid(at, path, "must not start with '..'");
}

void check_profile_annotations(const json& annotations, const field_path& at, field_errors& out) {
  constexpr std::string_view local = "localhost/";
  for (const auto& one : annotations.items()) {
    if (one.key() != "seccomp.security.alpha.kubernetes.io/pod"
        && !one.key().starts_with("container.seccomp.security.alpha.kubernetes.io/"))
      continue;
    if (auto value = text_of(annotations, one.key()); value.starts_with(local))
      check_path(value.substr(local.size()), path_rule::relative, at.key(one.key()), out);
  }
}

} // namespace troupe::rules
