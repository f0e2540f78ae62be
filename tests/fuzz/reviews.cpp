// What webhooks and aggregated APIs answer, and the URLs that name them.
#include "actors/api/aggregation/described.hpp"
#include "actors/api/aggregation/merge.hpp"
#include "actors/api/rules/webhooks.hpp"
#include "actors/api/webhooks/verdict.hpp"
#include "actors/controllers/aggregated/mirror.hpp"
#include "tests/fuzz/surfaces.hpp"

namespace troupe::fuzz {
namespace {

bool is_one_line(const std::string& text) {
  return text.find_first_of("\r\n") == std::string::npos;
}

void read_as_review(std::string_view bytes) {
  pipeline::call call{{.api_version = "admission.k8s.io/v1beta1"}};
  call.hear(bytes);
  if (!call.said())
    return;
  auto v = webhooks::read_verdict({.name = "a.b.c", .mutates = true}, *call.said());
  if (!v)
    return;
  const auto& refusal = v->refusal;
  expect(refusal || call.said()->at("allowed") == true, "only a yes allows");
  expect(!refusal || refusal->code >= 400, "a refusal is an error");
  expect(std::ranges::all_of(v->warnings, is_one_line), "a warning is one header");
}

void read_as_openapi(std::string_view bytes) {
  auto part = aggregation::described_part(bytes, "a.b", "v1");
  if (!part)
    return;
  auto one = std::make_shared<const aggregation::group_version>(
    aggregation::group_version{.described = share(*part)});
  auto whole = aggregation::with_described(R"({"definitions":{"a":{}},"paths":{}})", {one});
  expect(!whole || nlohmann::json::accept(*whole), "OpenAPI stays JSON");
  expect(aggregation::with_described("\n", {one}).has_value() == whole.has_value(),
         "and has a form in protobuf");
}

void read_as_list_and_watch(std::string_view bytes) {
  aggregated::mirror copy{{}};
  for (auto said :
       {bytes, std::string_view{R"({"items":[],"metadata":{"resourceVersion":"1"}})"}, bytes})
    for (const auto& e : copy.hear(share(std::string{said})).events)
      expect(!e.of->meta.name.empty() && nlohmann::json::accept(*e.of->body),
             "an object is JSON, with a name");
}

} // namespace

void run_reviews(std::string_view bytes) {
  read_as_review(bytes);
  read_as_openapi(bytes);
  read_as_list_and_watch(bytes);
  if (auto url = rules::parse_https_url(bytes))
    expect(!url->host.empty() && is_one_line(url->host + url->path), "a URL fits into a request");
  if (auto resources = aggregation::checked_resources(bytes)) {
    auto one = std::make_shared<const aggregation::group_version>(
      aggregation::group_version{"a.b", "v1", *resources});
    auto whole = aggregation::merged("/apis", R"({"kind":"K","items":[]})", {one});
    expect(whole && nlohmann::json::accept(*whole), "discovery stays JSON");
  }
}

} // namespace troupe::fuzz
