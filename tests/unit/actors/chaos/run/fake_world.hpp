// A cluster of a few values in virtual time, for the conductor.
#pragma once

#include "actors/chaos/model/world.hpp"
#include "actors/chaos/run/read.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <map>

namespace troupe::chaos::testing {

inline scenario parsed(const std::string& text) {
  auto read = read_scenario(text, "test.yaml");
  REQUIRE_MESSAGE(read, (read ? "" : read.error().message));
  return *read;
}

inline bool has(std::string_view text, std::string_view part) {
  return text.find(part) != std::string_view::npos;
}

/// master-1 leads.
inline picture cluster_of(int masters, int nodes) {
  picture out{.leader = "master-1", .term = 1, .processes = {}};
  for (int i = 1; i <= masters; ++i)
    out.processes.push_back({.name = "master-" + std::to_string(i),
                             .master = true,
                             .actors = {{.path = "", .kill_only = true, .vital = true},
                                        {.path = "replica", .kill_only = true, .vital = true},
                                        {.path = "hub", .kill_only = true},
                                        {.path = "scheduler"},
                                        {.path = "leader/deployment"}}});
  for (int i = 1; i <= nodes; ++i)
    out.processes.push_back(
      {.name = "node-" + std::to_string(i), .actors = {{.path = "kubelet/engine"}}});
  return out;
}

inline nlohmann::json running_pod(const std::string& name, const std::string& replica_set) {
  auto out = R"({"metadata": {"namespace": "shop", "labels": {"pod-template-hash": "abc"},
                              "ownerReferences": [{"kind": "ReplicaSet"}]},
                 "spec": {"nodeName": "node-1", "containers": [{"name": "main"}]},
                 "status": {"phase": "Running",
                            "containerStatuses": [{"name": "main", "state": {"running": {}}}]}})"_json;
  out["metadata"]["name"] = name;
  out["metadata"]["ownerReferences"][0]["name"] = replica_set;
  return out;
}

class fake_world final : public world {
public:
  struct struck {
    instant at;
    fault what;
  };

  picture cluster = cluster_of(3, 2); // its faults are never shown, as in a picture that is late
  std::map<std::string, nlohmann::json> namespaces; // their metadata
  std::vector<struck> strikes;
  std::vector<std::string> requests; // "METHOD TARGET"
  int heals = 0;
  bool dead = false; // nothing is answered any more
  bool may_strike = true;
  bool deletes = true;
  std::function<result<void>(const fault&)> on_strike;

  void run_until(const std::function<bool()>& over) {
    const auto limit = now_ + 2h;
    while (!over() && !due_.empty() && now_ < limit) {
      auto next = due_.extract(due_.begin());
      now_ = std::max(now_, next.key());
      next.mapped()();
    }
    REQUIRE(over());
  }

  instant now() override { return now_ += 1ns; }
  void after(duration delay, std::function<void()> work) override {
    due_.emplace(now_ + delay, std::move(work));
  }
  std::vector<std::string> masters() const override { return {}; }
  void ask(call what, then<answer> done) override {
    requests.push_back(what.method + " " + what.target);
    reply<answer>(done, [this, what] { return serve(what); });
  }
  std::shared_ptr<void> watch(call, std::function<void(std::string_view)>, then<void>) override {
    return {};
  }
  void survey(bool, then<picture> done) override {
    reply<picture>(done, [this] { return cluster; });
  }
  void strike(const fault& what, then<void> done) override {
    CHECK(check(what));
    reply<void>(done, [this, what] {
      auto out = on_strike ? on_strike(what) : result<void>{};
      if (out)
        strikes.push_back({now_, what});
      return out;
    });
  }
  void heal(then<void> done) override {
    ++heals;
    reply<void>(done, [] { return result<void>{}; });
  }
  void probe(const std::string&, duration, then<int>) override {}

private:
  template <class T> void reply(then<T> done, std::function<result<T>()> make) {
    after(dead ? 1000ms : 2ms, [=, this] {
      done(dead ? failure{.reason = reason::unavailable, .message = "refused"} : make());
    });
  }

  answer serve(const call& what) {
    using nlohmann::json;
    if (has(what.target, "accessreviews"))
      return {201, json{{"status", {{"allowed", may_strike}}}}.dump()};
    if (has(what.target, "/serviceaccounts/") || has(what.target, "/pods/"))
      return {200, "{}"};
    if (has(what.target, "/pods?"))
      return {200, json{{"items", json::array({running_pod("web-abc-1", "web-abc")})}}.dump()};
    if (what.method == "POST") {
      const auto meta = json::parse(what.body)["metadata"];
      return {namespaces.emplace(meta["name"], meta).second ? 201 : 409, "{}"};
    }
    if (has(what.target, "?labelSelector=")) {
      auto items = json::array();
      for (const auto& [name, meta] : namespaces)
        items.push_back({{"metadata", meta}});
      return {200, json{{"items", items}}.dump()};
    }
    const auto found = namespaces.find(what.target.substr(what.target.rfind('/') + 1));
    if (found == namespaces.end())
      return {404, "{}"};
    if (what.method == "PATCH")
      found->second.merge_patch(json::parse(what.body)["metadata"]);
    if (what.method == "DELETE" && deletes)
      namespaces.erase(found);
    return {200, "{}"};
  }

  instant now_{1'800'000'000s};
  std::multimap<instant, std::function<void()>> due_;
};

} // namespace troupe::chaos::testing
