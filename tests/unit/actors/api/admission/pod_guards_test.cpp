// Pods and templates that must not get in, and what holds of those that an earlier version stored.
#include "actors/api/admission/amounts.hpp"
#include "objects.hpp"

namespace troupe::admission {
namespace {

using support::api_world;
using support::json;

/// Changes a stored object past all rules.
void rewrite_stored(api_world& w, const std::string& key, const json& patch) {
  auto tree = json::parse(w.store.view()->get(key)->value);
  tree.merge_patch(patch);
  w.store.apply(
    {.then = {{.what = store::operation::kind::put, .key = key, .value = api::encode(tree)}}});
}

support::answer patch_pod_p(api_world& w, const char* patch, const char* part = "") {
  return w.patch("", "v1", "pods", "default", "p", api::patch_type::strategic, json::parse(patch),
                 part);
}

/// The 201 or 422 of a pod with this spec, which every kind with a template must agree with.
int code_in_every_kind(const json& spec) {
  const json labels{{"app", "a"}};
  const json always{{"metadata", {{"labels", labels}}}, {"spec", spec}};
  auto once = always;
  once["spec"]["restartPolicy"] = "Never";
  const json kept{{"selector", {{"matchLabels", labels}}}, {"template", always}};
  const json nightly{{"schedule", "@daily"}, {"jobTemplate", {{"spec", {{"template", once}}}}}};
  api_world w;
  auto code = make(w, json{{"kind", "Pod"}, {"spec", spec}}.dump()).code;
  for (const auto& one :
       {json{{"kind", "PodTemplate"}, {"template", always}},
        json{{"kind", "ReplicationController"}, {"spec", {{"template", always}}}},
        json{{"kind", "ReplicaSet"}, {"spec", kept}}, json{{"kind", "Deployment"}, {"spec", kept}},
        json{{"kind", "StatefulSet"}, {"spec", kept}}, json{{"kind", "DaemonSet"}, {"spec", kept}},
        json{{"kind", "Job"}, {"spec", {{"template", once}}}},
        json{{"kind", "CronJob"}, {"spec", nightly}}}) {
    auto made = make(w, one.dump());
    CHECK_MESSAGE(made.code == code, made.text);
  }
  return code;
}

TEST_CASE("pod paths: none leads out, in a pod or in any template") {
  struct field {
    const char* at;
    const char* value;  // % stands for the path
    int absolute = 422; // the answer to /a
    int dotted = 422;   // to ..a
  };
  constexpr const char* volume = "/volumes/0";
  const std::vector<field> fields{
    {volume, R"({"configMap":{"name":"a","items":[{"key":"k","path":"%"}]}})"},
    {volume, R"({"secret":{"secretName":"a","items":[{"key":"k","path":"%"}]}})"},
    {volume, R"({"downwardAPI":{"items":[{"path":"%","fieldRef":{"fieldPath":"metadata.uid"}}]}})"},
    {volume, R"({"projected":{"sources":[{"configMap":{"name":"a",
                 "items":[{"key":"k","path":"%"}]}}]}})"},
    {volume, R"({"projected":{"sources":[{"secret":{"name":"a",
                 "items":[{"key":"k","path":"%"}]}}]}})"},
    {volume, R"({"projected":{"sources":[{"downwardAPI":{
                 "items":[{"path":"%","fieldRef":{"fieldPath":"metadata.uid"}}]}}]}})"},
    {volume, R"({"projected":{"sources":[{"serviceAccountToken":{"path":"%"}}]}})"},
    {volume, R"({"projected":{"sources":[{"clusterTrustBundle":{"name":"a","path":"%"}}]}})"},
    {volume, R"({"projected":{"sources":[{"podCertificate":{"signerName":"a.b/c",
                 "keyType":"ED25519","credentialBundlePath":"%"}}]}})"},
    {volume, R"({"gitRepo":{"repository":"r","directory":"%"}})", 422, 201},
    {volume, R"({"hostPath":{"path":"%"}})", 201, 201},
    {"/securityContext", R"({"seccompProfile":{"type":"Localhost","localhostProfile":"%"}})", 422,
     201},
    {"/initContainers/0/securityContext",
     R"({"seccompProfile":{"type":"Localhost","localhostProfile":"%"}})", 422, 201},
    {"/containers/0/volumeMounts/0", R"({"name":"v","mountPath":"/m","subPath":"%"})", 422, 201},
    {"/containers/0/volumeMounts/0", R"({"name":"v","mountPath":"/m","subPathExpr":"%"})", 422,
     201},
    {"/containers/0/volumeDevices/0", R"({"name":"v","devicePath":"%"})", 201, 201},
    {"/containers/0/env/0",
     R"({"name":"A","valueFrom":{"fileKeyRef":{"volumeName":"v","key":"k","path":"%"}}})", 201,
     201}};
  for (const auto& f : fields)
    for (const auto& [path, code] :
         {std::pair{"a/b..c", 201}, {"a/../..", 422}, {"/a", f.absolute}, {"..a", f.dotted}}) {
      std::string value = f.value;
      value.replace(value.find('%'), 1, path);
      auto spec = json::parse(R"({"containers":[{"name":"a","image":"i"}],
        "initContainers":[{"name":"b","image":"i"}],"volumes":[{"emptyDir":{}}]})");
      spec[json::json_pointer{f.at}] = json::parse(value);
      spec["volumes"][0]["name"] = "v";
      INFO(value);
      CHECK(code_in_every_kind(spec) == code);
    }
}

TEST_CASE("pod paths: nor does the profile of a seccomp annotation") {
  api_world w;
  auto tree = json::parse(pod());
  tree["metadata"]["annotations"]["seccomp.security.alpha.kubernetes.io/pod"] = "localhost/../a";
  CHECK(make(w, tree.dump()).code == 422);
}

TEST_CASE("procMount: Unmasked needs a user namespace") {
  auto spec = json::parse(pod({}, R"(,"securityContext":{"procMount":"Unmasked"})"))["spec"];
  CHECK(code_in_every_kind(spec) == 422);
  spec["hostUsers"] = false;
  CHECK(code_in_every_kind(spec) == 201);
}

TEST_CASE("stored pods: one that breaks newer rules can be updated, but not made worse") {
  api_world w;
  REQUIRE(make(w, pod()).code == 201);
  rewrite_stored(w, "/registry/core/pods/default/p", json::parse(R"({
    "metadata":{"finalizers":["example.com/keep"]},
    "spec":{"overhead":{"cpu":"-1"},
            "securityContext":{"seccompProfile":{"type":"Localhost","localhostProfile":"../a"}}}})"));
  CHECK(patch_pod_p(w, R"({"spec":{"containers":[{"name":"a","image":"j"}]}})").code == 200);
  CHECK(patch_pod_p(w, R"({"spec":{"ephemeralContainers":[{"name":"e","image":"i"}]}})",
                    "ephemeralcontainers")
          .code
        == 200);
  CHECK(patch_pod_p(w, R"({"spec":{"ephemeralContainers":[{"name":"f","image":"i",
                           "securityContext":{"procMount":"Unmasked"}}]}})",
                    "ephemeralcontainers")
          .code
        == 422);
  CHECK(w.remove("", "v1", "pods", "default", "p").code == 200);
  CHECK(patch_pod_p(w, R"({"metadata":{"finalizers":null}})").code == 200);
  CHECK(w.get("", "v1", "pods", "default", "p").code == 404);
}

TEST_CASE("stored pods: a negative amount gives no quota back") {
  auto spec = json::parse(asking(R"("cpu":"2")"))["spec"];
  spec["overhead"]["cpu"] = "-1000";
  CHECK(pod_amounts(spec, "requests").at("cpu").text() == "2");
}

const std::string with_image_volume =
  pod(R"(,"volumes":[{"name":"v","image":{"reference":"i:1","pullPolicy":"Never"}}])",
      R"(,"imagePullPolicy":"Never")");

TEST_CASE("AlwaysPullImages: image volumes and ephemeral containers are pulled too") {
  api_world w;
  w.admission = *make_chain({"AlwaysPullImages"}, {});
  CHECK(make(w, with_image_volume).body["spec"]["volumes"][0]["image"]["pullPolicy"] == "Always");
  auto debugged = patch_pod_p(
    w, R"({"spec":{"ephemeralContainers":[{"name":"e","image":"i","imagePullPolicy":"Never"}]}})",
    "ephemeralcontainers");
  CHECK(debugged.body["spec"]["ephemeralContainers"][0]["imagePullPolicy"] == "Always");
}

TEST_CASE("AlwaysPullImages: a pod from before can be updated, but gets no other cached image") {
  api_world w;
  REQUIRE(make(w, with_image_volume).code == 201);
  w.admission = *make_chain({"AlwaysPullImages"}, {});
  CHECK(patch_pod_p(w, R"({"metadata":{"labels":{"a":"b"}}})").code == 200);
  CHECK(patch_pod_p(w, R"({"spec":{"containers":[{"name":"a","image":"j"}]}})").code == 422);
}

} // namespace
} // namespace troupe::admission
