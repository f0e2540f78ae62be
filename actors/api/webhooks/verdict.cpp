#include "actors/api/webhooks/verdict.hpp"

#include "actors/api/rules/checks.hpp"
#include "actors/api/rules/names.hpp"
#include "config/codec/base64.hpp"
#include "config/codec/json.hpp"
#include "config/schema/walk.hpp"

#include <algorithm>

namespace troupe::webhooks {
namespace {

using rules::member;
using rules::text_of;

constexpr std::size_t most_warning_bytes = 4096;
constexpr std::size_t most_warnings = 50;

failure broken(const std::string& why) {
  return {.message = "received invalid webhook response: " + why};
}

api::response refusal_of(const hook& by, const json& status) {
  auto code = rules::number_of(status, "code").value_or(0);
  auto why = text_of(status, "message");
  auto kind = text_of(status, "reason");
  if (why.empty())
    why = kind;
  api::response out{.code = code >= 400 && code < 600 ? static_cast<int>(code) : 400};
  json body;
  body["metadata"] = json::object();
  body["status"] = "Failure";
  body["code"] = out.code;
  body["message"] = "admission webhook \"" + by.name + "\" denied the request"
                    + (why.empty() ? " without explanation" : ": " + why);
  if (!kind.empty())
    body["reason"] = kind;
  const auto* type =
    schema::built_in()->definition("io.k8s.apimachinery.pkg.apis.meta.v1.StatusDetails");
  if (auto details = member(status, "details");
      type && details.is_object() && schema::check_types(*type, details, 1).empty()) {
    schema::prune(*type, details);
    schema::normalize(*type, details);
    body["details"] = std::move(details);
  }
  out.body = share(R"({"kind":"Status","apiVersion":"v1",)" + body.dump().substr(1));
  return out;
}

result<json> patch_of(const hook& by, const json& response) {
  const auto& given = member(response, "patch");
  if (given.is_null() || given == json(""))
    return json();
  auto strict = by.review_version == "v1";
  if (!by.mutates && strict)
    return broken("validating webhook may not return response.patch");
  if (!by.mutates)
    return json();
  if (strict && member(response, "patchType") != "JSONPatch")
    return broken("webhook returned response.patch but not response.patchType JSONPatch");
  auto patch = codec::read_json(codec::from_base64(text_of(response, "patch")).value_or(""));
  if (!patch || !(patch->is_array() || patch->is_null()))
    return broken("response.patch is no JSON patch in base64");
  return patch;
}

std::vector<std::string> warnings_in(const json& list) {
  std::vector<std::string> out;
  std::size_t bytes = 0;
  for (const auto& one : list) {
    auto text = one.is_string() ? one.get<std::string>() : std::string{};
    if (text.empty() || bytes + text.size() > most_warning_bytes || out.size() == most_warnings)
      continue;
    bytes += text.size();
    std::ranges::replace_if(
      text, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
    out.push_back(std::move(text));
  }
  return out;
}

} // namespace

result<verdict> read_verdict(const hook& of, const json& response) {
  const auto& allowed = member(response, "allowed");
  if (!allowed.is_boolean() && !allowed.is_null())
    return broken("response.allowed is neither true nor false");
  verdict out;
  out.warnings = warnings_in(member(response, "warnings"));
  for (const auto& note : member(response, "auditAnnotations").items())
    if (auto key = of.name + "/" + note.key();
        note.value().is_string() && rules::qualified_name(key).empty())
      out.notes.emplace_back(std::move(key), note.value().get<std::string>());
  if (allowed != true) {
    out.refusal = refusal_of(of, member(response, "status"));
    return out;
  }
  OR_RETURN(out.patch, patch_of(of, response));
  return out;
}

} // namespace troupe::webhooks
