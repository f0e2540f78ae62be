// What the pipeline costs without network and store: the requests that carry a cluster, and large
// lists.
//   bench_pipeline [pods in a list] [times]
// Instructions do not depend on the machine's load. This writes one profile for each line:
//   valgrind --tool=callgrind --toggle-collect='repeat*' --dump-after='report*' bench_pipeline 9 20
#include "tests/support/api_world.hpp"

#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <functional>

using namespace troupe;
using namespace troupe::support;

namespace {

json big_pod(const std::string& name) {
  auto pod = json::parse(
    R"({"apiVersion":"v1","kind":"Pod","metadata":{"name":"x","labels":{"app":"web","tier":"front",
    "pod-template-hash":"5d4f8c7b9"},"annotations":{"example.com/note":"a note of some length that says little"},
    "ownerReferences":[{"apiVersion":"apps/v1","kind":"ReplicaSet","name":"web-5d4f8c7b9",
      "uid":"d3b07384-d9a0-4c9b-8f5e-000000000000","controller":true,"blockOwnerDeletion":true}]},
    "spec":{"containers":[{"name":"main","image":"registry.example.com/team/web:1.2.3",
     "ports":[{"containerPort":8080,"name":"http"}],
      "env":[{"name":"A","value":"1"},{"name":"POD_IP","valueFrom":{"fieldRef":{"fieldPath":"status.podIP"}}}],
      "resources":{"requests":{"cpu":"100m","memory":"128Mi"},"limits":{"cpu":"1","memory":"256Mi"}},
      "volumeMounts":[{"name":"data","mountPath":"/data"}],
      "readinessProbe":{"httpGet":{"path":"/ready","port":8080}},"livenessProbe":{"httpGet":{"path":"/live",
     "port":8080}}}],
    "volumes":[{"name":"data","emptyDir":{}}],"nodeSelector":{"disk":"ssd"}}})");
  pod["metadata"]["name"] = name;
  return pod;
}

/// As a kubelet sends it.
json status_patch(bool ready) {
  const auto* at = "2027-01-15T08:00:00Z";
  auto status = json::parse(R"({"phase":"Running","podIP":"10.0.0.1","hostIP":"10.1.0.1",
    "podIPs":[{"$patch":"replace"},{"ip":"10.0.0.1"}],"reason":null,"message":null,
    "hostIPs":[{"$patch":"replace"},{"ip":"10.1.0.1"}],"initContainerStatuses":null,
    "containerStatuses":[{"name":"main","image":"registry.example.com/team/web:1.2.3",
      "imageID":"sha256:0123456789abcdef","containerID":"containerd://0123456789abcdef",
      "started":true,"restartCount":0,"lastState":{}}]})");
  status["startTime"] = at;
  status["containerStatuses"][0]["ready"] = ready;
  status["containerStatuses"][0]["state"]["running"]["startedAt"] = at;
  for (const std::string type :
       {"PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady"})
    status["conditions"].push_back(
      {{"type", type},
       {"status", ready || !type.ends_with("Ready") ? "True" : "False"},
       {"lastTransitionTime", at},
       {"reason", nullptr},
       {"message", nullptr}});
  return {{"status", std::move(status)}};
}

} // namespace

/// Microseconds of CPU for one. This and report() are what callgrind is told of.
[[gnu::noinline]] double repeat(int times, const std::function<void()>& work) {
  auto start = std::clock();
  for (int i = 0; i < times; ++i)
    work();
  return 1e6 * static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC / times;
}

[[gnu::noinline]] void report(const char* what, double microseconds) {
  std::printf("%-44s %10.1f us\n", what, microseconds);
}

namespace {

/// Prepares and answers it `times` over, then does it once.
answer measure(api_world& w, const char* what, int times, const api::request& r) {
  auto view = w.store.view();
  auto once = [&] {
    auto step = w.step_of(r, view);
    if (auto* write = std::get_if<pipeline::write>(&step))
      write->answer({.what = store::outcome::status::applied});
  };
  once();
  report(what, repeat(times, once));
  auto out = w.run(r);
  if (out.code >= 300) {
    std::fprintf(stderr, "%s: %s\n", what, out.text.c_str());
    std::exit(1);
  }
  return out;
}

/// The life of a pod; gives it as it was made.
json measure_pod(api_world& w, int times) {
  auto create = api_world::request(api::verb::create, "", "v1", "pods", "default");
  create.body = pod_named("small").dump();
  measure(w, "create a small pod", times, create);
  create.body = big_pod("own").dump();
  create.fence = term_id{1};
  measure(w, "create a pod, as a controller", times, create);
  create.body = big_pod("a").dump();
  create.fence.reset();
  auto made = measure(w, "create a pod", times, create).body;
  auto about = [](api::verb verb, const char* subresource, std::string body) {
    auto r = api_world::request(verb, "", "v1", "pods", "default", "a");
    r.subresource = subresource;
    r.patch = api::patch_type::strategic;
    r.body = std::move(body);
    return r;
  };
  measure(w, "get it", times, about(api::verb::get, "", {}));
  measure(w, "bind it", times,
          about(api::verb::create, "binding",
                R"({"metadata":{"name":"a"},"target":{"kind":"Node","name":"n1"}})"));
  auto status = about(api::verb::patch, "status", status_patch(false).dump());
  status.from = {.name = "system:node:n1", .groups = {"system:nodes"}, .uid = {}};
  measure(w, "patch its first status", times, status);
  status.body = status_patch(true).dump();
  measure(w, "patch its status to ready", times, status);
  measure(w, "delete it, with a grace period", times, about(api::verb::remove, "", {}));
  measure(w, "delete it at once", times,
          about(api::verb::remove, "", R"({"gracePeriodSeconds":0})"));
  return made;
}

void measure_event_and_lease(api_world& w, int times) {
  auto event = api_world::request(api::verb::create, "", "v1", "events", "default");
  event.body = R"({"metadata":{"name":"a.17f1"},"involvedObject":{"apiVersion":"v1","kind":"Pod",
    "namespace":"default","name":"a","uid":"d3b07384-d9a0-4c9b-8f5e-000000000000"},"count":1,
    "reason":"Started","message":"Started container main","type":"Normal",
    "source":{"component":"kubelet","host":"n1"},"firstTimestamp":"2027-01-15T08:00:00Z",
    "lastTimestamp":"2027-01-15T08:00:00Z"})";
  measure(w, "create an Event", times, event);
  auto lease =
    api_world::request(api::verb::create, "coordination.k8s.io", "v1", "leases", "kube-node-lease");
  lease.from = {.name = "system:node:n1", .groups = {"system:nodes"}, .uid = {}};
  lease.body = R"({"metadata":{"name":"n1","ownerReferences":[{"apiVersion":"v1","kind":"Node",
    "name":"n1","uid":"d3b07384-d9a0-4c9b-8f5e-000000000001"}]},"spec":{"holderIdentity":"n1",
    "leaseDurationSeconds":40,"renewTime":"2027-01-15T08:00:00.000000Z"}})";
  w.run(lease);
  lease.verb = api::verb::patch;
  lease.patch = api::patch_type::merge;
  lease.name = "n1";
  lease.body = R"({"spec":{"holderIdentity":"n1","leaseDurationSeconds":40,
    "renewTime":"2027-01-15T08:00:10.000000Z"}})";
  measure(w, "renew a Lease", times, lease);
}

} // namespace

int main(int argc, char** argv) {
  auto pods = argc > 1 ? std::atoi(argv[1]) : 50'000;
  auto times = argc > 2 ? std::max(std::atoi(argv[2]), 1) : 2'000;
  api_world w;
  auto tree = measure_pod(w, times);
  measure_event_and_lease(w, times);

  tree["metadata"].erase("resourceVersion");
  auto records = std::make_shared<record_map>();
  for (int i = 0; i < pods; ++i) {
    auto name = "web-" + std::to_string(i);
    tree["metadata"]["name"] = name;
    tree["metadata"]["labels"]["n"] = std::to_string(i % 10);
    auto key = "/registry/core/pods/default/" + name;
    (*records)[key] = store::make_record({.key = key,
                                          .value = api::encode(tree),
                                          .created = {},
                                          .modified = revision(1000 + i),
                                          .cause = {}});
  }
  auto view = std::make_shared<memory_view>(records, revision{100'000});
  auto list = api_world::request(api::verb::list, "", "v1", "pods");
  list.answer.pieces = true;
  auto all = [&](const char* what, const api::request& r) {
    auto took = repeat(1, [&] {
      auto step = w.step_of(r, view);
      auto& response = std::get<pipeline::finished>(step).response;
      std::string piece;
      std::size_t bytes = response.body->size();
      for (auto more = response.rest != nullptr; more; piece.clear()) {
        more = response.rest->next(piece);
        bytes += piece.size();
      }
      if (bytes == 0)
        std::abort();
    });
    report(what, took);
  };
  std::printf("%d pods\n", pods);
  all("list: all, as stored", list);
  list.options.label_selector = "n=3";
  all("list: by label", list);
  list.options.label_selector.clear();
  list.options.field_selector = "spec.nodeName=n1";
  all("list: by field", list);
  list.options.field_selector.clear();
  list.answer.transform = api::wanted::transform::table;
  list.options.limit = 500;
  all("list: 500 as a table", list);
}
