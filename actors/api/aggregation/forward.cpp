#include "actors/api/aggregation/forward.hpp"

#include "actors/api/http/mapping.hpp"

#include <algorithm>

namespace troupe::aggregation {

result<void> speak_for(http::fields& to, const api::user& who, const http::proxy_headers& by) {
  bool fit = true;
  auto add = [&](const std::vector<std::string>& names, const std::string& suffix,
                 const std::string& value) {
    fit = fit && !value.starts_with(' ') && !value.ends_with(' ')
          && std::ranges::none_of(value, [](unsigned char c) { return c < ' ' || c == 0x7f; });
    if (fit && !names.empty())
      to.add(names.front() + suffix, value);
  };
  add(by.user, "", who.name);
  if (!who.uid.empty())
    add({"X-Remote-Uid"}, "", who.uid);
  for (const auto& group : who.groups)
    add(by.groups, "", group);
  for (const auto& one : who.extra)
    for (const auto& value : one.second)
      add(by.extra, http::percent_encoded(one.first), value);
  if (fit)
    return {};
  return failure{.reason = reason::bad_request,
                 .message = "the user cannot be named to an aggregated API: its name or a group "
                            "has control characters, or blanks at an end"};
}

result<http::request> read_for(const api::user& who, std::string target,
                               const http::proxy_headers& by) {
  if (std::ranges::any_of(target, [](unsigned char c) { return c <= ' '; }))
    return failure{.reason = reason::bad_request, .message = "the path is not percent-encoded"};
  http::request out{.target = std::move(target), .fields = {{"Accept", "application/json"}}};
  CHECK_RETURN(speak_for(out.fields, who, by));
  return out;
}

std::string target_of(const api::request& what) {
  if (!what.path.empty())
    return what.path;
  auto out = "/apis/" + what.group + "/" + what.version + (what.ns.empty() ? "" : "/namespaces");
  for (const auto* part : {&what.ns, &what.resource, &what.name, &what.subresource})
    if (!part->empty())
      out += "/" + http::percent_encoded(*part);
  if (!what.options.label_selector.empty())
    out += "?labelSelector=" + http::percent_encoded(what.options.label_selector);
  return out;
}

failure not_available(const group_version& of, const std::string& why) {
  return {.reason = reason::unavailable,
          .message = "the server is currently unable to handle the request: APIService "
                     + of.version + "." + of.group + " is not available: " + why};
}

} // namespace troupe::aggregation
