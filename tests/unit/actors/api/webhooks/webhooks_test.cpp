// The pipeline with webhooks that are functions: who is asked, how often, and where they would be.
#include "actors/api/outbound/route.hpp"
#include "actors/api/pipeline/calls.hpp"
#include "config/codec/base64.hpp"
#include "config/codec/yaml.hpp"
#include "tests/support/api_world.hpp"

#include <doctest/doctest.h>

#include <sstream>

namespace troupe::support {
namespace {

json yaml(const std::string& text) { return codec::read_yaml(text).value(); }

class hooked_world : public api_world {
public:
  std::vector<json> asked;
  json changes = json::array();   // what every webhook answers
  bool down = false;              // none answers
  json responses = json::array(); // instead of `changes`: to the first question, the second, ...

  void hook(const std::string& name, const json& more, const std::string& kind = "mutating") {
    auto all = yaml(R"({webhooks: [{name: a.b.c, clientConfig: {service: {namespace: a, name: b}},
      sideEffects: None, admissionReviewVersions: [v1],
      rules: [{operations: ["*"], apiGroups: ["*"], apiVersions: ["*"], resources: ["*"]}]}]})");
    all["metadata"]["name"] = name;
    for (const auto& one : more.items())
      all["webhooks"][0][json::json_pointer{"/" + one.key()}] = one.value();
    auto made = post("admissionregistration.k8s.io", "v1", kind + "webhookconfigurations", "", all);
    REQUIRE_MESSAGE(made.code == 201, made.text);
  }

  /// Creates a Deployment as a worker does. `conflicts` times the write is prepared in vain.
  answer create(int conflicts = 0) {
    auto r = request(api::verb::create, "apps", "v1", "deployments", "default");
    auto body = deployment_named("d", 1);
    body["metadata"] = yaml("{generateName: d-, labels: {app: d}}");
    body["spec"]["template"]["spec"]["containers"][0]["args"].push_back("x");
    r.body = body.dump();
    return send(r, conflicts);
  }

  answer send(const api::request& r, int conflicts = 0) {
    pipeline::outcalls calls;
    auto e = env();
    e.calls = &calls;
    for (const auto first = random;; random = first) {
      auto step = pipeline::prepare(r, *store.view(), e);
      for (const auto& call : calls.take_open())
        reply(*call);
      if (auto* done = std::get_if<pipeline::finished>(&step))
        return read(done->response);
      if (auto* w = std::get_if<pipeline::write>(&step); w && conflicts-- == 0)
        return read(w->answer(store.apply(w->what)).value_or(api::response{}));
    }
  }

private:
  void reply(pipeline::call& to) {
    if (down)
      return to.hear(failure{.reason = reason::unavailable, .message = "down"});
    auto review = json::parse(to.review("u"));
    asked.push_back(review["request"]);
    review["response"] = yaml("{uid: u, allowed: true, patchType: JSONPatch}");
    review["response"]["patch"] = codec::to_base64(changes.dump());
    if (!responses.empty())
      review["response"] = responses.at(asked.size() - 1);
    to.hear(std::string_view{review.dump()});
  }
};

TEST_CASE("webhooks: are told of a dry run in a body, and can begin one but not end it") {
  hooked_world w;
  w.post("", "v1", "pods", "default", pod_named("p"));
  w.hook("all", yaml("{rules/0/resources: ['*/*']}"));
  const auto before = w.store.at();
  auto r = api_world::request(api::verb::remove, "", "v1", "pods", "default", "p");
  r.body = R"({"dryRun":["All"],"gracePeriodSeconds":7})";
  CHECK(w.send(r).code == 200);
  CHECK(w.asked.at(0)["dryRun"] == true);
  CHECK(w.asked.at(0)["options"]["gracePeriodSeconds"] == 7);

  r.verb = api::verb::create;
  r.subresource = "eviction";
  r.body = R"({"metadata":{"name":"p"},"deleteOptions":{"dryRun":["All"]}})";
  w.changes = yaml("[{op: remove, path: /deleteOptions}]");
  CHECK(w.send(r).code == 201);
  CHECK(w.asked.back()["dryRun"] == true);
  r.body = R"({"metadata":{"name":"p"}})";
  w.changes = yaml("[{op: add, path: /deleteOptions, value: {dryRun: [All]}}]");
  CHECK(w.send(r).code == 201);
  CHECK(w.store.at() == before);
}

TEST_CASE("webhooks: rules and selectors say who is asked about a new Deployment") {
  const std::vector<std::pair<std::string, bool>> rows{
    {"{}", true},
    {"{rules: []}", false},
    {"{rules/0/resources: ['*/*']}", true},
    {"{rules/0/resources: ['deployments/*']}", true},
    {"{rules/0/resources: [pods, deployments/scale, '*/status']}", false},
    {"{rules/0/operations: [UPDATE, DELETE]}", false},
    {"{rules/0/apiGroups: ['']}", false},
    {"{rules/0/apiVersions: [v7]}", false},
    {"{rules/0/scope: Namespaced}", true},
    {"{rules/0/scope: Cluster}", false},
    {"{objectSelector/matchLabels: {app: d}}", true},
    {"{objectSelector/matchLabels: {app: e}}", false},
    {"{namespaceSelector/matchLabels: {kubernetes.io/metadata.name: default}}", true},
    {"{namespaceSelector/matchLabels: {app: d}}", false}};
  for (const auto& row : rows) {
    INFO(row.first);
    hooked_world w;
    w.hook("h", yaml(row.first));
    CHECK(w.create().code == 201);
    CHECK(w.asked.size() == (row.second ? 1U : 0U));
  }
}

TEST_CASE("webhooks: each has its turns once, however often the write is prepared") {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    INFO(seed);
    random_source chance{seed};
    hooked_world w;
    w.changes = yaml("[{op: add, path: /spec/template/spec/containers/0/args/-, value: x}]");
    auto count = chance.between(1, 5);
    std::size_t second_turns = 0;
    for (std::uint64_t i = 0; i < count; ++i) {
      auto again = chance.chance(1, 2);
      w.hook("h" + std::to_string(i), {{"reinvocationPolicy", again ? "IfNeeded" : "Never"}});
      if (again && (i + 1 < count || second_turns > 0))
        ++second_turns;
    }
    auto made = w.create(static_cast<int>(chance.below(4)));
    REQUIRE_MESSAGE(made.code == 201, made.text);
    CHECK(w.asked.size() == count + second_turns);
    CHECK(made.body["spec"]["template"]["spec"]["containers"][0]["args"].size()
          == 1 + w.asked.size());
    CHECK(w.asked.front()["name"] == made.name());
  }
}

TEST_CASE(
  "webhooks: a write is prepared once if all that validate just allow it, else they are obeyed") {
  const auto rows =
    yaml(R"([[{uid: u, allowed: true}, 201], [{uid: u, allowed: true, status: {code: 200}}, 201],
    [{uid: u, allowed: true, warnings: [w]}, 201], [{uid: u, allowed: false}, 400], [{uid: u}, 400],
    [{uid: other, allowed: true}, 500], [{uid: u, allowed: true, patch: W10=}, 500]])");
  for (const auto& first : rows)
    for (const auto& second : rows) {
      hooked_world w;
      for (const char* name : {"a", "b"})
        w.hook(name, json::object(), "validating");
      int runs = 0;
      w.admission.plugins.push_back({.name = "Count", .mutate = [&runs](pipeline::admission&) {
                                       ++runs;
                                       return result<void>{};
                                     }});
      w.responses = json::array({first[0], second[0]});
      auto made = w.create();
      INFO(w.responses.dump(), made.text);
      auto warned = first[0].contains("warnings") || second[0].contains("warnings");
      CHECK(made.code == (first[1] == 201 ? second : first)[1].get<int>());
      CHECK(runs == (made.code == 201 && !warned ? 1 : 2));
      CHECK((made.code != 201 || made.warnings.empty() != warned));
      CHECK(w.list("apps", "v1", "deployments", "default").body["items"].empty()
            == (made.code != 201));
    }
}

TEST_CASE("webhooks: a patch of any part ends in a valid object or in a refusal") {
  hooked_world w;
  w.hook("h", json::object());
  auto plain = w.create().body;
  plain["metadata"].erase("managedFields");
  const auto leaves = plain.flatten();
  const auto values = yaml("[null, 7, '', a/b, [], [null], {}, {a: 1}, true]");
  random_source chance{1};
  for (int i = 0; i < 200; ++i) {
    json::json_pointer at{
      std::next(leaves.begin(), static_cast<int>(chance.below(leaves.size()))).key()};
    while (chance.chance(1, 3))
      at = at.parent_pointer();
    w.changes[0] = {
      {"op", "add"}, {"path", at.to_string()}, {"value", values[chance.below(values.size())]}};
    auto made = w.create();
    INFO(w.changes.dump(), made.text);
    if (made.code == 201)
      CHECK(w.get("apps", "v1", "deployments", "default", made.name()).body["metadata"]["uid"]
            == w.asked.back()["object"]["metadata"]["uid"]);
    else
      CHECK((made.code == 422 || made.message().find("cannot be applied") != std::string::npos));
  }
}

TEST_CASE("webhooks: one that is down lets pass what mends its server, and nothing else") {
  hooked_world w;
  auto server = deployment_named("server", 1);
  server["spec"]["template"]["spec"].update(yaml(R"({serviceAccountName: own,
    volumes: [{name: a, secret: {secretName: tls}}, {name: b, configMap: {name: rules}}]})"));
  w.post("apps", "v1", "deployments", "default", server);
  w.post("", "v1", "services", "default",
         yaml("{metadata: {name: b}, spec: {selector: {app: server}, ports: [{port: 443}]}}"));
  w.post("rbac.authorization.k8s.io", "v1", "clusterroles", "", yaml(R"({metadata: {name: all},
    rules: [{apiGroups: [""], resources: ["*"], verbs: [create]}]})"));
  w.post("rbac.authorization.k8s.io", "v1", "clusterrolebindings", "",
         yaml(R"({metadata: {name: all},
    roleRef: {kind: ClusterRole, name: all}, subjects: [{kind: Group, name: users}]})"));
  w.hook("h", yaml("{clientConfig/service/namespace: default}"));
  w.down = true;
  for (const std::string row :
       {"201 ann users default secrets tls", "201 ann users default configmaps rules",
        "201 ann users default serviceaccounts own", "201 ann users default pods server",
        "201 system:serviceaccount:default:own users default secrets ca",
        "201 admin system:masters default configmaps next", "500 ann users default configmaps tls",
        "500 ann users default serviceaccounts other", "500 ann users kube-system secrets tls",
        "500 system:serviceaccount:kube-system:own users default secrets other",
        "500 system:serviceaccount:default:own users default pods other",
        "500 system:troupe:controllers system:masters default secrets other",
        "500 admin system:masters default pods other",
        "500 admin system:masters default limitranges other",
        "500 admin system:masters kube-system configmaps next"}) {
    auto r = api_world::request(api::verb::create, "", "v1", "");
    int code = 0;
    std::string name;
    std::istringstream{row} >> code >> r.from.name >> r.from.groups[0] >> r.ns >> r.resource
      >> name;
    auto body = pod_named(name, {{"app", name}});
    r.body = (r.resource == "pods" ? body : json{{"metadata", body["metadata"]}}).dump();
    auto got = w.send(r);
    INFO(row, ": ", got.text);
    CHECK(got.code == code);
    CHECK((code == 201 ? got.warnings.size() == 1 : got.message().ends_with(": down")));
  }
}

TEST_CASE("routes: doubled slashes in a URL's path count as one") {
  api_world w;
  auto found = outbound::locate(yaml("{url: 'https://a//b///cc/'}"), *w.store.view());
  CHECK(found.value().at(0).path == "/b/cc/");
}

TEST_CASE("routes: a Service leads to its ready endpoints, and to pods through their node") {
  api_world w;
  auto find = [&](const std::string& port) {
    return outbound::locate(yaml("{service: {namespace: default, name: s, port: " + port + "}}"),
                            *w.store.view());
  };
  CHECK(find("443").error().reason == reason::not_found);
  w.post("", "v1", "services", "default",
         yaml("{metadata: {name: s}, spec: {ports: [{name: tls, port: 443}]}}"));
  CHECK(find("80").error().reason == reason::invalid);
  CHECK(find("443").error().reason == reason::unavailable);
  w.post(
    "", "v1", "nodes", "",
    yaml("{metadata: {name: a}, status: {addresses: [{type: InternalIP, address: 192.0.2.9}]}}"));
  w.post("discovery.k8s.io", "v1", "endpointslices", "default", yaml(R"({addressType: IPv4,
    metadata: {name: s, labels: {kubernetes.io/service-name: s}},
    ports: [{name: other, port: 1}, {name: tls, port: 8443}],
    endpoints: [{addresses: [192.0.2.1], nodeName: a, targetRef: {kind: Pod}},
                {addresses: [192.0.2.2], nodeName: gone, targetRef: {kind: Pod}},
                {addresses: [192.0.2.3], conditions: {ready: false}}, {addresses: [192.0.2.4]}]})"));
  std::string found;
  for (const auto& r : find("443").value_or({}))
    found += r.server_name + " " + r.kubelet + ">" + r.host + ":" + std::to_string(r.port) + "\n";
  CHECK(found == "s.default.svc 192.0.2.9>192.0.2.1:8443\ns.default.svc >192.0.2.4:8443\n");
}

} // namespace
} // namespace troupe::support
