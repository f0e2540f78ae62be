// What a new worker makes of the status that its predecessor has stored.
#include "actors/kubelet/pod/recollection.hpp"
#include "actors/kubelet/pod/status.hpp"
#include "tests/unit/actors/kubelet/pods.hpp"

#include <doctest/doctest.h>

namespace troupe::kubelet::testing {
namespace {

TEST_CASE("a container that was told to have run has run, whatever a power cut left of that") {
  struct row {
    std::string state; // as it is stored
    std::string policy;
    std::string phase;
    bool runs_anew;
  };
  for (const auto& r : std::vector<row>{
         {R"({"running":{"startedAt":"2027-01-15T08:00:00Z"}})", "Never", "Failed", false},
         {R"({"running":{}})", "OnFailure", "Running", true},
         {R"({"running":{"startedAt":null}})", "Always", "Running", true},
         {R"({"terminated":{"exitCode":0,"reason":"Completed"}})", "OnFailure", "Succeeded", false},
         {R"({"waiting":{"reason":"ContainerCreating"}})", "Never", "Pending", true},
         {"{}", "Never", "Pending", true}}) {
    CAPTURE(r.state);
    auto p = one(R"(,"restartPolicy":")" + r.policy + '"');
    runtime::pod_state seen = picture{}.sandbox(0, false).running("a");
    seen.containers[0].state = runtime::container_state::created;
    restore_runs(seen, recollect(R"({"containerStatuses":[{"containerID":"containerd://)" + id("a")
                                   + R"(","state":)" + r.state + "}]}",
                                 epoch));
    CHECK(phase_of(p, seen, {}) == r.phase);
    CHECK(plan_pod(p, seen, {}, epoch).steps.size() == (r.runs_anew ? 1 : 0));
  }
}

TEST_CASE("what the runtime knows of a run goes before what was told") {
  const runtime::pod_state known = picture{}.sandbox().exited("a", 3);
  auto seen = known;
  restore_runs(seen, {.disruption = {}, .runs = {{id("a"), {}}}});
  CHECK(seen == known);
}

TEST_CASE("only an end that the node has begun is recollected") {
  auto of = [](const std::string& reason) {
    return recollect(R"({"reason":"Evicted","conditions":[{"type":"DisruptionTarget",)"
                     R"("status":"True","message":"no room","reason":")"
                       + reason + "\"}]}",
                     epoch)
      .disruption;
  };
  CHECK(of("TerminationByKubelet") == waiting{"Evicted", "no room"});
  CHECK_FALSE(of("PreemptionByScheduler"));
  for (const auto* nothing : {"", "null", "{}"})
    CHECK_FALSE(recollect(nothing, epoch).disruption);
}

} // namespace
} // namespace troupe::kubelet::testing
