#include "actors/controllers/autoscaler/plan.hpp"
#include "config/base/random.hpp"
#include "tests/support/table.hpp"

namespace troupe::autoscaler {
namespace {

using nlohmann::json;
using std::chrono::seconds;

json patched(const char* standard, const json& holder, const char* patch) {
  auto out = json::parse(standard);
  out.merge_patch(holder.value(patch, json::object()));
  return out;
}

/// What the API answers in one round of rounds.yaml, by the end of the path.
json served_in(const json& round, std::int64_t replicas) {
  auto out = json::parse(R"({"/apis/apps": {"preferredVersion": {"version": "v1"}},
    "/apis/apps/v1": {"resources": [{"name": "deployments", "kind": "Deployment"},
                                    {"name": "deployments/status", "kind": "Deployment"}]},
    "/scale": {"metadata": {"namespace": "ns"}, "status": {"selector": "app=web"}}})");
  out["/scale"]["spec"]["replicas"] = out["/scale"]["status"]["replicas"] = replicas;
  out["queue?labelSelector="]["items"][0]["value"] = round.value("value", json{});
  auto& pods = out["/v1/namespaces/ns/pods?labelSelector=app%3Dweb"]["items"];
  auto& usage = out["/v1beta1/namespaces/ns/pods?labelSelector=app%3Dweb"]["items"];
  for (auto one : round.value("pods", json::array())) {
    if (!one.is_object())
      one = json{{"uses", one}};
    auto made = patched(R"({"metadata": {"labels": {"app": "web"}},
      "spec": {"containers": [{"name": "main", "resources": {"requests": {"cpu": "100m"}}}]},
      "status": {"phase": "Running", "startTime": "1970-01-01T00:00:00Z",
                 "conditions": [{"type": "Ready", "status": "True"}]}})",
                        one, "pod");
    auto figures =
      patched(R"({"timestamp": "1970-01-01T01:00:00Z", "window": "10.5s"})", one, "figures");
    made["metadata"]["name"] = figures["metadata"]["name"] = "p" + std::to_string(pods.size());
    figures["containers"][0]["usage"]["cpu"] = one["uses"];
    pods.push_back(made);
    usage.push_back(figures);
  }
  out.update(round.value("serves", json::object()));
  return out;
}

struct stage {
  json hpa{{"apiVersion", "autoscaling/v2"},
           {"kind", "HorizontalPodAutoscaler"},
           {"metadata", {{"name", "web"}, {"namespace", "ns"}}}};
  std::int64_t replicas;
  observed seen{.now = instant{1h}};

  explicit stage(const json& row)
      : replicas(row.value("replicas", row.value("pods", json{}).size())) {
    hpa["spec"] = patched(R"({"maxReplicas": 100,
      "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
      "metrics": [{"type": "Resource",
                   "resource": {"name": "cpu", "target": {"averageUtilization": 50}}}]})",
                          row, "spec");
    seen.down_window = seconds{row.value("window", 0)};
    if (row.contains("rival"))
      seen.others.emplace_back("rival", std::make_shared<api::label_selector>(
                                          *api::parse_label_selector(row.value("rival", ""))));
  }

  result<shared_bytes> answer(const json& served, const std::string& path, const api::request& r) {
    if (r.verb == api::verb::patch) {
      auto steps = json::parse(r.body);
      if (steps[0]["value"] != replicas)
        return failure{.reason = reason::invalid};
      replicas = steps[1]["value"];
    }
    for (const auto& [end, body] : served.items())
      if (path.ends_with(end))
        return share(body.dump());
    return failure{.reason = reason::not_found, .message = path};
  }

  /// All that was written.
  std::string play(const json& round) {
    seen.hpa = *view::from(*api::parse_object(share(api::encode(hpa)), revision{1}));
    seen.steady = instant{seconds{round.value("at", 0)}};
    auto served = served_in(round, replicas);
    sources from;
    auto made = plan(seen, from);
    for (; !from.wanted.empty(); made = plan(seen, from))
      for (const auto& [path, request] : std::exchange(from.wanted, {}))
        from.answers.emplace(path, answer(served, path, request));
    seen.past = made.past;
    std::string out;
    for (const auto& a : made.todo)
      if (const auto* p = std::get_if<control::patch>(&a)) {
        hpa.merge_patch(json::parse(p->body));
        out += p->body;
      } else {
        out += std::get<control::emit>(a).message + '\n';
      }
    return out;
  }
};

TEST_CASE("autoscaler: the table of rounds") {
  support::for_each_rule("actors/controllers/autoscaler/rounds.yaml", 34, [](const json& row) {
    stage s{row};
    auto rounds = row.value("then", json::array());
    rounds.insert(rounds.begin(), row);
    for (const auto& round : rounds) {
      auto said = s.play(round);
      INFO(said);
      CHECK(s.replicas == round.value("want", -1));
      for (const auto& part : round.value("says", json::array()))
        CHECK(said.find(part.get<std::string>()) != std::string::npos);
    }
  });
}

TEST_CASE("autoscaler: at rest it writes nothing") {
  auto round = json::parse(R"({"pods": ["50m"]})");
  stage s{round};
  CHECK(!s.play(round).empty());
  s.seen.now += 15s;
  CHECK(s.play(round).empty());
}

TEST_CASE("autoscaler: whatever is wanted, it moves towards it, within bounds, and gets there") {
  for (std::uint64_t seed = 0; seed < 200; ++seed) {
    CAPTURE(seed);
    random_source chance{seed};
    auto some = [&](int low, int high) {
      return static_cast<std::int64_t>(chance.between(low, high));
    };
    view hpa{.least = some(1, 5), .most = some(5, 30), .has_behavior = true};
    for (auto* d : {&hpa.up, &hpa.down})
      *d = {.window = seconds{some(0, 60)},
            .policies = {{chance.chance(1, 2), some(1, 50), seconds{some(1, 60)}}}};
    history past;
    auto current = hpa.least;
    auto wanted = current;
    for (int i = 0; i < 200; ++i) {
      wanted = i < 60 ? some(0, 40) : wanted;
      instant now{i * 15s};
      auto next = moderate(hpa, current, wanted, past, now, 0s).replicas;
      REQUIRE(next >= std::max(hpa.least, std::min(current, wanted)));
      REQUIRE(next <= std::min(hpa.most, std::max(current, wanted)));
      if (next != current)
        past.changed.push_back({now, next - current});
      current = next;
    }
    CHECK(current == std::clamp(wanted, hpa.least, hpa.most));
    CHECK(past.recommended.size() == 1);
  }
}

} // namespace
} // namespace troupe::autoscaler
