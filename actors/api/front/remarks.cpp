#include "actors/api/front/remarks.hpp"

#include "actors/kernel/trace/parent.hpp"
#include "actors/kernel/trace/remark.hpp"

#include <nlohmann/json.hpp>

namespace troupe::requests {
struct refused {};
struct slow {};
struct sampled {};
} // namespace troupe::requests

namespace troupe::front {
namespace {

constexpr duration slow_from = 1s; // Kubernetes' own bar

/// What may be kept of a refusal. Messages about a body quote its values: of those only the fields
/// are named. Where the body holds credentials nothing is kept, since a webhook may quote anything.
std::string reason_to_keep(const api::request& what, const request_end& end) {
  auto confidential =
    what.resource == "secrets" || what.resource == "tokenreviews" || what.subresource == "token";
  if (confidential || end.code <= 401 || !end.answer || !end.answer->body)
    return {};
  auto status = nlohmann::json::parse(*end.answer->body, nullptr, false);
  if (!status.is_object())
    return {};
  if (end.code != 422)
    return status["message"].is_string() ? status["message"].get<std::string>() : "";
  std::string fields;
  if (status["details"].is_object())
    for (auto& cause : status["details"]["causes"])
      if (cause.is_object() && cause["field"].is_string())
        fields += (fields.empty() ? "invalid: " : ", ") + cause["field"].get<std::string>();
  return fields;
}

} // namespace

void remark_request(const api::request& what, const request_end& end) {
  auto only_looked = end.code == 404 && what.verb == api::verb::get; // as every apply does
  auto refused = end.code >= 400 && !only_looked;
  auto slow = end.answer && end.took >= slow_from;
  if (!refused && !slow && end.asker.ends_with("\n\n")) // no traceparent: nearly all
    return;
  kernel::trace::happening it{.object = "requests//" + std::string{end.id},
                              .by = kernel::trace::asker::read(end.asker),
                              .lasted = end.took,
                              .begun_with = end.arrival};
  it.by.note = std::to_string(end.code) + " " + reason_to_keep(what, end);
  if (refused || slow)
    remark(refused ? typeid(requests::refused) : typeid(requests::slow), it);
  if (auto parent = kernel::trace::read_parent(it.by.parent);
      parent && parent->sampled && end.answer)
    remark(typeid(requests::sampled), it);
}

} // namespace troupe::front
