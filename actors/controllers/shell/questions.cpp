#include "actors/controllers/shell/questions.hpp"

#include <nlohmann/json.hpp>

namespace troupe::control {

api::request request_for(const registration::question& q) {
  api::request r;
  r.group = q.of.group;
  r.version = q.of.version;
  r.resource = q.of.plural;
  r.ns = q.ns;
  if (q.review.empty()) {
    r.name = q.name;
    if (q.scale)
      r.subresource = "scale";
    else
      r.answer.transform = api::wanted::transform::partial_metadata;
  } else {
    r.verb = api::verb::create;
    r.body = q.review;
  }
  return r;
}

registration::reply reply_of(const registration::question& q, const api::response& answer) {
  if (!answer.body)
    return {};
  auto tree = nlohmann::json::parse(*answer.body, nullptr, false);
  if (!tree.is_object())
    return {};
  if (!q.review.empty())
    return {.yes = tree["status"].value("allowed", false)};
  return {.yes = tree["metadata"].value("uid", "") == q.uid,
          .replicas = tree.value("/spec/replicas"_json_pointer, std::int64_t{0})};
}

api::request request_for(const registration::count_again& which) {
  api::request r;
  r.verb = api::verb::list;
  r.group = which.of.group;
  r.version = which.of.version;
  r.resource = which.of.plural;
  r.ns = which.ns;
  r.options.label_selector = which.selector;
  r.answer.transform = api::wanted::transform::partial_metadata_list;
  return r;
}

} // namespace troupe::control
