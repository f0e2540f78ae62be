// The count of a quota follows the store by difference. A scan of all pods is the oracle.
#include "actors/api/admission/quota.hpp"
#include "tests/support/api_world.hpp"
#include "tests/support/indexed_store.hpp"

#include <doctest/doctest.h>

namespace troupe::admission {
namespace {

using namespace support;

const std::string pods = "/registry/core/pods/default/";

amounts scanned_use(const store::view& view, const json& quota, instant now) {
  amounts out;
  for (const auto& [name, bound] : amounts_of(quota["spec"]["hard"]))
    out[name] = api::quantity::of(0, bound.how());
  view.scan({.prefix = pods, .from = {}, .limit = 0}, [&](const store::record_ptr& record) {
    if (auto tree = json::parse(record->value); in_scope(quota, {"", "pods"}, tree))
      for (const auto& [name, amount] : usage_of({"", "pods"}, tree, now))
        if (out.contains(name))
          out[name] += amount;
    return true;
  });
  return out;
}

TEST_CASE("quota count: it is that of a scan for any view, time and scope") {
  const instant start{1'800'000'000s};
  const json hard{{"pods", "9"}, {"count/pods", "9"}, {"cpu", "1"}, {"limits.memory", "1G"}};
  const std::vector<json> quotas{json{{"spec", {{"hard", hard}}}},
                                 json{{"spec", {{"hard", {{"requests.cpu", "1"}}}}}},
                                 json{{"spec", {{"hard", hard}, {"scopes", {"Terminating"}}}}},
                                 json{{"spec", {{"hard", hard}, {"scopes", {"BestEffort"}}}}}};
  for (std::uint64_t seed = 1; seed <= 3; ++seed) {
    random_source random{seed};
    indexed_store s;
    std::vector<store::view_ptr> views;
    auto number = [&](std::uint64_t of) { return std::to_string(random.below(of)); };
    auto moment = [&] { return start + std::chrono::seconds{random.below(20)}; };
    for (int round = 0; round < 120; ++round) {
      for (auto n = random.below(8); n > 0; --n) {
        auto pod = pod_named("p");
        if (random.chance(2, 3))
          pod["spec"]["containers"][0]["resources"] = {{"requests", {{"cpu", number(900) + "m"}}},
                                                       {"limits", {{"memory", number(9) + "Mi"}}}};
        if (random.chance(1, 3))
          pod["spec"]["activeDeadlineSeconds"] = 5;
        if (random.chance(1, 5))
          pod["status"]["phase"] = "Succeeded";
        if (random.chance(1, 3))
          pod["metadata"].update({{"deletionTimestamp", api::format_time(moment())},
                                  {"deletionGracePeriodSeconds", random.below(3)}});
        random.chance(1, 4) ? s.erase(pods + number(90))
                            : s.put(pods + number(90), api::encode(pod));
      }
      views.push_back(s.view());
      auto view = random.chance(2, 3) ? views.back() : views[random.below(views.size())];
      const auto& quota = quotas[random.below(quotas.size())];
      auto now = moment();
      CAPTURE(seed);
      CAPTURE(round);
      REQUIRE(described(used_in(*view, "default", quota, now))
              == described(scanned_use(*view, quota, now)));
    }
  }
}

TEST_CASE("quota count: creating pods under a quota that is counted all the time is linear") {
  auto cost_of = [](int n) {
    api_world w;
    indexed_store s;
    json quota{{"metadata", {{"name", "q"}}}, {"spec", {{"hard", {{"pods", std::to_string(n)}}}}}};
    REQUIRE(w.post("", "v1", "resourcequotas", "default", quota).code == 201);
    auto recount = api_world::request(api::verb::patch, "", "v1", "resourcequotas", "default", "q");
    recount.subresource = "status";
    recount.patch = api::patch_type::merge;
    recount.body = "{}";
    return effort_of([&] {
      for (int i = 0; i < n; ++i) {
        s.follow(w.store);
        auto counted = std::get<pipeline::write>(w.step_of(recount, s.view()));
        for (const auto& put : counted.what.then)
          CHECK(json::parse(put.value)["status"]["used"]["pods"] == std::to_string(i));
        REQUIRE(w.post("", "v1", "pods", "default", pod_named("p" + std::to_string(i))).code
                == 201);
      }
      CHECK(w.post("", "v1", "pods", "default", pod_named("one-more")).code == 403);
    });
  };
  CHECK(cost_of(600) <= 12 * cost_of(60));
}

} // namespace
} // namespace troupe::admission
