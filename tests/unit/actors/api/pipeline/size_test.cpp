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

TEST_CASE("size: resource names are limited over all maps, but what is stored may stay") {
  auto pod_with = [](const char* name, int count) {
    auto pod = pod_named(name);
    auto& requests = pod["spec"]["volumes"][0]["ephemeral"]["volumeClaimTemplate"]["spec"];
    pod["spec"]["volumes"][0]["name"] = "v";
    requests["accessModes"] = {"ReadWriteOnce"};
    requests["volumeMode"] = "Filesystem"; // the default, which a stored object has
    requests["resources"]["requests"]["storage"] = "1";
    for (int i = 1; i < count; ++i)
      requests["resources"][i % 2 == 0 ? "requests" : "limits"]["a/" + std::to_string(i)] = "1";
    return pod;
  };
  api_world w;
  auto made = w.post("", "v1", "pods", "default", pod_with("a", 20'000));
  REQUIRE_MESSAGE(made.code == 201, made.message());
  auto refused = w.post("", "v1", "pods", "default", pod_with("b", 20'001));
  CHECK(refused.code == 413);
  CHECK(refused.message().find("20001 resource names") != std::string::npos);
  made.body["spec"]["volumes"][0] = pod_with("a", 30'000)["spec"]["volumes"][0];
  w.store.apply({.then = {{.what = store::operation::kind::put,
                           .key = "/registry/core/pods/default/a",
                           .value = api::encode(made.body)}}});
  auto stored = w.get("", "v1", "pods", "default", "a").body;
  stored["metadata"]["labels"]["a"] = "b";
  auto changed = w.put("", "v1", "pods", stored);
  CHECK_MESSAGE(changed.code == 200, changed.message());
}

} // namespace
} // namespace troupe::support
