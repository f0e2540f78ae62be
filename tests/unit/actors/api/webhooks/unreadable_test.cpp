// A stored object that configures the API and cannot be read opens nothing, and can be got rid of.
#include "actors/api/auth/policy.hpp"
#include "actors/api/pipeline/keys.hpp"
#include "config/codec/yaml.hpp"
#include "tests/support/api_world.hpp"

#include <doctest/doctest.h>

namespace troupe::support {
namespace {

constexpr auto admission_group = "admissionregistration.k8s.io";

struct sample {
  const char* group;
  const char* plural;
  const char* text;
};
const sample sound_hook{admission_group, "validatingwebhookconfigurations", R"({webhooks: [{
  name: a.b.c, clientConfig: {url: "https://a.b.c"}, sideEffects: None, admissionReviewVersions: [v1],
  rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [configmaps]}]}]})"};
const sample sound_policy{admission_group, "validatingadmissionpolicies", R"({spec: {
  validations: [{expression: "true"}], matchConstraints: {resourceRules: [
    {operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [configmaps]}]}}})"};
const sample sound_binding{admission_group, "validatingadmissionpolicybindings",
                           "{spec: {policyName: odd, validationActions: [Deny]}}"};

struct damaged_world : api_world {
  /// Stores it under the name "odd", then changes the stored bytes: "{JSON POINTER: VALUE, ...}".
  json add(const sample& what, const std::string& damage = "{}") {
    auto tree = codec::read_yaml(what.text).value();
    tree["metadata"]["name"] = "odd";
    auto made = post(what.group, "v1", what.plural, "", tree);
    REQUIRE_MESSAGE(made.code == 201, made.text);
    auto stored = made.body;
    const auto changes = codec::read_yaml(damage).value();
    for (const auto& one : changes.items())
      stored[json::json_pointer{one.key()}] = one.value();
    overwrite(what, api::encode(stored));
    return tree;
  }
  void overwrite(const sample& what, std::string bytes) {
    store.apply({.then = {{.what = store::operation::kind::put,
                           .key = pipeline::key_of({what.group, what.plural, "", "odd"}),
                           .value = std::move(bytes)}}});
  }
  answer create(const char* plural) {
    return post("", "v1", plural, "default", json{{"metadata", {{"generateName", "a"}}}});
  }
};

TEST_CASE("unreadable: a webhook refuses what it may apply to, as its failurePolicy says") {
  struct row {
    const char* damage;
    int of_config_map;
    int of_secret;
  };
  for (const auto& r : std::vector<row>{
         {"{/webhooks/0/rules/0/operations: CREATE}", 500, 201},
         {"{/webhooks/0/rules/0/resources: [7]}", 500, 500},
         {"{/webhooks/0/rules: 7}", 500, 500},
         {"{/webhooks: 7}", 500, 500},
         {"{/webhooks/0/objectSelector: {matchLabels: {a: 7}}}", 500, 201},
         {"{/webhooks/0/rules: 7, /webhooks/0/namespaceSelector: {matchLabels: {a: b}}}", 201, 201},
         {"{/webhooks/0/failurePolicy: 7}", 500, 201},
         {"{/webhooks/0/rules: 7, /webhooks/0/failurePolicy: Ignore}", 201, 201}}) {
    for (const auto* plural :
         {"validatingwebhookconfigurations", "mutatingwebhookconfigurations"}) {
      INFO(plural, std::string{r.damage});
      damaged_world w;
      auto sound = w.add({admission_group, plural, sound_hook.text}, r.damage);
      auto got = w.create("configmaps");
      CHECK(got.code == r.of_config_map);
      CHECK((got.message().find(std::string{plural} + "/odd is set aside") != std::string::npos)
            == (got.code == 500));
      CHECK(w.create("secrets").code == r.of_secret);
      sound["metadata"] = w.get(admission_group, "v1", plural, "", "odd").body["metadata"];
      CHECK(w.put(admission_group, "v1", plural, sound).code == 200);
      CHECK(w.create("secrets").code == 201);
    }
  }
}

TEST_CASE("unreadable: so does a policy or its binding, unless it would only have warned") {
  struct row {
    const char* of_policy;
    const char* of_binding;
    int code;
  };
  for (const auto& r :
       std::vector<row>{{"{}", "{}", 201},
                        {"{/spec/validations: 7}", "{}", 500},
                        {"{/spec/validations: 7, /spec/failurePolicy: Ignore}", "{}", 201},
                        {"{/spec/validations: 7}", "{/spec/validationActions: [Warn]}", 201},
                        {"{/spec/validations: 7}", "{/spec/policyName: other}", 201},
                        {"{}", "{/spec/validationActions: 7}", 500},
                        {"{}", "{/spec/policyName: 7}", 500},
                        {"{/spec/failurePolicy: Ignore}", "{/spec/matchResources: 7}", 201}}) {
    INFO(std::string{r.of_policy}, std::string{r.of_binding});
    damaged_world w;
    w.add(sound_policy, r.of_policy);
    w.add(sound_binding, r.of_binding);
    auto got = w.create("configmaps");
    CHECK(got.code == r.code);
    CHECK((got.message().find("/odd is set aside") != std::string::npos) == (got.code == 500));
    CHECK(w.create("secrets").code == 201);
    for (const auto& each : {sound_policy, sound_binding})
      CHECK(w.remove(admission_group, "v1", each.plural, "", "odd").code == 200);
    CHECK(w.create("configmaps").code == 201);
  }
}

TEST_CASE(
  "unreadable: bytes that are no object refuse all but the master's Events, until deleted") {
  damaged_world w;
  w.overwrite(sound_hook, "{\"webh");
  CHECK(w.create("secrets").code == 500);
  auto r = api_world::request(api::verb::create, "", "v1", "events", "default");
  r.body = R"({"metadata":{"name":"e"},"involvedObject":{"kind":"Node","name":"odd"}})";
  CHECK(w.run(r).code == 500);
  r.fence = term_id{1};
  auto e = w.env();
  e.leader_scope = true;
  CHECK(std::holds_alternative<pipeline::write>(pipeline::prepare(r, *w.store.view(), e)));
  CHECK(w.remove(admission_group, "v1", sound_hook.plural, "", "odd").code == 200);
  CHECK(w.create("secrets").code == 201);
}

TEST_CASE("unreadable: a role grants nothing, and not more than it did") {
  const sample role{"rbac.authorization.k8s.io", "clusterroles", R"({rules: [
    {verbs: [get], apiGroups: [""], resources: [secrets], resourceNames: [one]}]})"};
  for (const bool damaged : {false, true}) {
    damaged_world w;
    w.add(role, damaged ? "{/rules/0/resourceNames: one}" : "{}");
    auto rules = authz::policy::of(*w.store.view())->role("ClusterRole", "", "odd");
    CHECK(rules.value().empty() == damaged);
    CHECK(w.remove(role.group, "v1", role.plural, "", "odd").code == 200);
  }
}

} // namespace
} // namespace troupe::support
