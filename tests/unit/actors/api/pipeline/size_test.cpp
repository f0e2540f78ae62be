// How large an object may become, and what holds for one that is larger already.
#include "actors/api/pipeline/keys.hpp"
#include "tests/support/api_world.hpp"

#include <doctest/doctest.h>

namespace troupe::support {
namespace {

constexpr std::size_t mebibyte = 1U << 20U;

/// A Service `s`, put into the store past the pipeline.
void store_service_of(api_world& w, std::size_t bytes) {
  auto tree = w.post("", "v1", "services", "default",
                     {{"metadata", {{"name", "s"}}},
                      {"spec", {{"type", "ExternalName"}, {"externalName", "a.example"}}}})
                .body;
  tree["status"]["conditions"] = {{{"type", "A"}, {"message", std::string(bytes, 'x')}}};
  store::transaction tx;
  tx.then.push_back({.what = store::operation::kind::put,
                     .key = pipeline::prefix_of("", "services", "default") + "s",
                     .value = api::encode(tree)});
  w.store.apply(tx);
}

int patch_service(api_world& w, const json& body, const std::string& sub = {}) {
  return w.patch("", "v1", "services", "default", "s", api::patch_type::merge, body, sub).code;
}

json annotation_of(std::size_t bytes) {
  return {{"metadata", {{"annotations", {{"a", std::string(bytes, 'x')}}}}}};
}

json host_name_of(std::size_t bytes) {
  return {{"status", {{"loadBalancer", {{"ingress", {{{"hostname", std::string(bytes, 'x')}}}}}}}}};
}

TEST_CASE("size: an object at the limit still has room for its status, but not without end") {
  api_world w;
  store_service_of(w, 3 * mebibyte - 10'000);
  CHECK(patch_service(w, annotation_of(20'000)) == 413);
  CHECK(patch_service(w, host_name_of(mebibyte), "status") == 413);
  CHECK(patch_service(w, host_name_of(20'000), "status") == 200);
  CHECK(patch_service(w, annotation_of(10)) == 200);
}

TEST_CASE("size: what an earlier release stored over the limit is changed and deleted") {
  api_world w;
  store_service_of(w, 4 * mebibyte);
  CHECK(patch_service(w, annotation_of(100'000)) == 413);
  CHECK(patch_service(w, {{"metadata", {{"finalizers", {"a.example/b"}}}}}) == 200);
  CHECK(patch_service(w, host_name_of(10), "status") == 200);
  CHECK(w.remove("", "v1", "services", "default", "s").code == 200);
  CHECK(patch_service(w, {{"metadata", {{"finalizers", nullptr}}}}) == 200);
  CHECK(w.get("", "v1", "services", "default", "s").code == 404);
}

} // namespace
} // namespace troupe::support
