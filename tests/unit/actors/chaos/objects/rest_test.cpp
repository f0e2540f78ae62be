#include "actors/chaos/observers/objects/changes.hpp"
#include "actors/chaos/observers/objects/rest.hpp"
#include "tests/unit/actors/chaos/objects/samples.hpp"

#include <doctest/doctest.h>

namespace troupe::chaos::objects::samples {
namespace {

TEST_CASE("rest: what is said of a namespace") {
  const auto web = set_of(kind::deployment, "web", 1);
  const auto set = owned(set_of(kind::replica_set, "web-1", 1), kind::deployment, "web");
  const auto pod =
    labelled(owned(running("a", "n1", "10.1.0.2"), kind::replica_set, "web-1"), "app", "web");
  const auto moved = with<pod_facts>(pod, [](auto& p) { p.ip = "10.1.0.3"; });
  const auto front = service("web", "10.0.0.1");
  auto foreign = deleted(service("x", ""));
  foreign.meta.finalizers = {"example.com/mine"};
  const std::vector<std::pair<std::vector<seen>, std::string>> rows{
    {{web, set, pod, front, slice("web", {pod})}, ""},
    {{web, set, unready(pod)}, "deployment/web has 0 of 1 pod ready; pod/a on n1 is not ready"},
    {{with<workload_facts>(web, [](auto& w) { w.updated = 0; }), set, pod}, "0 updated"},
    {{web, set, pod, front}, "service/web does not lead to pod/a"},
    {{web, set, moved, front, slice("web", {pod})}, "service/web does not lead to pod/a"},
    {{front, slice("web", {pod})}, "service/web leads to pod/a, which is not ready"},
    {{set, pod}, "replicaset/web-1 is still there, though its owner, the Deployment web, is gone"},
    {{slice("web", {})}, "endpointslice/web-s is still there"},
    {{deleted(running("b"))}, "pod/b was deleted and is still there"},
    {{foreign, ended(running("b"))}, ""},
  };
  for (const auto& [objects, words] : rows) {
    const auto all = store_of(objects);
    const census here{all, "ns"};
    std::string said;
    for (const auto& list : {here.restless(), here.leftovers(start)})
      for (const auto& t : list)
        said += t.text;
    INFO(said);
    CHECK(said.empty() == words.empty());
    CHECK(says(said, words));
  }
}

TEST_CASE("applications: the seed fixes the changes, and they stay within their bounds") {
  auto told = [](application which, std::uint64_t seed) {
    application_plan plan{which, {.replicas = 4}, "ns", seed};
    std::map<std::pair<kind, std::string>, seen> there;
    std::vector<seen> all;
    std::string texts;
    for (int round = 0; round < 40; ++round) {
      for (const auto& o : round == 0 ? plan.first() : plan.next(store_of(all))) {
        texts += o.text + '\n';
        CHECK((o.replicas == 0 || (o.replicas >= 2 && o.replicas <= 6)));
        CHECK(there.contains({o.kind, o.name}) == (o.does != order::verb::create));
        plan.acknowledged(o, o.name);
        CHECK(plan.unrest(store_of(all)) != "");
        auto& now = there[{o.kind, o.name}];
        const auto size =
          o.replicas > 0 || now.meta.name.empty() ? o.replicas : now.workload().replicas;
        now = labelled(set_of(o.kind, o.name, size), step_label, std::to_string(o.step));
        if (o.does == order::verb::remove)
          there.erase({o.kind, o.name});
        all.clear();
        for (const auto& entry : there)
          all.push_back(entry.second);
        CHECK(plan.unrest(store_of(all)) == "");
      }
      CHECK(there.size() <= 9);
    }
    return texts;
  };
  for (auto which : {application::deployment, application::stateful_set, application::jobs,
                     application::services}) {
    const auto texts = told(which, 1);
    CHECK(texts == told(which, 1));
    CHECK(texts != told(which, 2));
    CHECK(says(texts, "is deleted"));
  }
  CHECK(says(told(application::daemon_set, 1), "rolls to version 39"));
}

} // namespace
} // namespace troupe::chaos::objects::samples
