#include "actors/api/pipeline/conversion.hpp"

#include "actors/api/pipeline/calls.hpp"
#include "actors/api/pipeline/definitions.hpp"
#include "actors/api/rules/checks.hpp"
#include "config/versions/versions.hpp"

#include <algorithm>

namespace troupe::pipeline {
namespace {

constexpr std::size_t review_bytes = 256U << 10; // a review is closed once it has so many
constexpr duration conversion_within = 30s;

/// Objects that travel in one review.
struct parcel {
  std::vector<json*> trees;
  std::string text; // with commas between them
};

std::vector<parcel> parcels_of(std::span<json> trees, const schema::resource& to) {
  std::vector<parcel> out;
  for (auto& tree : trees) {
    if (rules::member(tree, "apiVersion") == to.api_version())
      continue;
    bring_up_to_date(to, tree);
    if (out.empty() || out.back().text.size() >= review_bytes)
      out.emplace_back();
    out.back().text.append(out.back().trees.empty() ? "" : ",").append(api::encode(tree));
    out.back().trees.push_back(&tree);
  }
  return out;
}

/// Why `made` cannot stand for `sent`; empty: it can.
std::string fault_of_converted(const json& made, const json& sent, const schema::resource& to) {
  if (rules::member(made, "apiVersion") != to.api_version())
    return "must have the apiVersion " + to.api_version();
  if (rules::member(made, "kind") != rules::member(sent, "kind"))
    return "must have the same kind";
  const auto& meta = rules::member(made, "metadata");
  for (const char* key : {"name", "namespace", "uid"})
    if (rules::text_of(meta, key) != rules::text_of(rules::member(sent, "metadata"), key))
      return std::string{"must have the same "} + key;
  for (const char* key : {"labels", "annotations"}) {
    const auto& map = rules::member(meta, key);
    auto texts = std::all_of(map.begin(), map.end(), [](const json& v) { return v.is_string(); });
    if (!map.is_null() && !(map.is_object() && texts))
      return std::string{"metadata."} + key + " must be a map of strings";
  }
  rules::field_errors errors;
  const rules::field_path at{"metadata"};
  const auto& was = rules::member(sent, "metadata"); // its faults are not the webhook's
  if (const auto& now = rules::member(meta, "labels"); now != rules::member(was, "labels"))
    rules::check_labels(now, at / "labels", errors);
  if (const auto& now = rules::member(meta, "annotations");
      now != rules::member(was, "annotations"))
    rules::check_annotations(now, at / "annotations", errors);
  return errors.empty() ? "" : errors.causes()[0].field + ": " + errors.causes()[0].message;
}

std::string fault_of_answer(const result<json>& said, const parcel& sent,
                            const schema::resource& to) {
  if (!said)
    return said.error().message;
  if (const auto& how = rules::member(*said, "result"); rules::member(how, "status") != "Success") {
    auto why = rules::text_of(how, "message");
    return why.empty() ? "response.result.status is not Success" : why;
  }
  const auto& made = rules::member(*said, "convertedObjects");
  if (auto count = made.is_array() ? made.size() : 0; count != sent.trees.size())
    return "returned " + std::to_string(count) + " objects, expected "
           + std::to_string(sent.trees.size());
  for (std::size_t i = 0; i < made.size(); ++i)
    if (auto why = fault_of_converted(made[i], *sent.trees[i], to); !why.empty())
      return "returned invalid object at index " + std::to_string(i) + ": " + why;
  return {};
}

/// Of metadata, a webhook may change labels and annotations.
void take_converted(json& tree, const json& made, const schema::resource& to) {
  auto meta = tree.value("metadata", json::object());
  for (const char* key : {"labels", "annotations"}) {
    meta.erase(key);
    if (const auto& map = rules::member(rules::member(made, "metadata"), key); !map.empty())
      meta[key] = map;
  }
  tree = made;
  tree["metadata"] = std::move(meta);
  bring_up_to_date(to, tree);
}

} // namespace

result<void> convert_trees(outcalls& calls, std::span<json> trees, const schema::resource& to) {
  const auto& by = *schema::conversion_of(to);
  auto parcels = parcels_of(trees, to);
  std::vector<question> questions;
  questions.reserve(parcels.size());
  for (const auto& one : parcels)
    questions.push_back({.whom = std::string{to.custom->definition},
                         .server = by.server,
                         .within = conversion_within,
                         .api_version = "apiextensions.k8s.io/" + by.review_version,
                         .kind = "ConversionReview",
                         .request = R"({"desiredAPIVersion":")" + to.api_version()
                                    + R"(","objects":[)" + one.text + "]}"});
  auto answers = calls.ask(std::move(questions));
  if (answers.size() != parcels.size())
    return unanswered();
  for (std::size_t i = 0; i < parcels.size(); ++i)
    if (auto why = fault_of_answer(answers[i]->said(), parcels[i], to); !why.empty())
      return failure{.message = "conversion webhook for "
                                + rules::text_of(*parcels[i].trees[0], "apiVersion")
                                + ", Kind=" + std::string{to.kind} + " failed: " + why};
  for (std::size_t i = 0; i < parcels.size(); ++i)
    for (std::size_t k = 0; k < parcels[i].trees.size(); ++k)
      take_converted(*parcels[i].trees[k], answers[i]->said()->at("convertedObjects")[k], to);
  return {};
}

result<void> convert_bodies(outcalls& calls, const std::vector<shared_bytes*>& bodies,
                            const schema::resource& to) {
  std::vector<shared_bytes*> others;
  std::vector<json> trees;
  for (auto* body : bodies)
    if (!versions::speaks(**body, to)) {
      others.push_back(body);
      trees.push_back(read_tree(api::without(**body, api::managed_fields(**body))));
    }
  CHECK_RETURN(convert_trees(calls, trees, to));
  for (std::size_t i = 0; i < others.size(); ++i)
    *others[i] = share(api::encode(trees[i], api::managed_fields(**others[i])));
  return {};
}

void convert(const context& c, json& tree, const schema::resource& to) {
  if (schema::conversion_of(to))
    if (auto done = convert_trees(*c.env.calls, {&tree, 1}, to); !done)
      c.env.calls->fail(done.error());
  versions::convert(tree, to);
}

} // namespace troupe::pipeline
