// Pods get their ConfigMaps, Secrets and Services by difference, and cost nothing while idle.
#include "actors/kubelet/pod/services.hpp"
#include "config/base/effort.hpp"
#include "tests/unit/actors/kubelet/whole_node.hpp"

#include <doctest/doctest.h>

namespace troupe::kubelet::testing::referring {
namespace {

const std::string mounts_both =
  plain
  + R"(,"volumes":[{"name":"c","configMap":{"name":"c"}},)"
    R"({"name":"s","secret":{"secretName":"s","optional":true}},)"
    R"({"name":"t","projected":{"sources":[{"serviceAccountToken":{"path":"k"}},)"
    R"({"configMap":{"name":"kube-root-ca.crt"}}]}}])";

void put(node& n, const std::string& name, const std::string& value, bool immutable = false) {
  n.api->put(name == "s" ? "secrets" : "configmaps",
             {{"apiVersion", "v1"},
              {"kind", name == "s" ? "Secret" : "ConfigMap"},
              {"metadata", {{"name", name}, {"namespace", "default"}}},
              {"immutable", immutable},
              {"data", {{name == "kube-root-ca.crt" ? "ca.crt" : "k", value}}}});
}

std::string file(node& n, const std::string& volume, const std::string& pod = "p") {
  return n.machine->at("/nowhere/pods/uid-" + pod + "/volumes/" + volume + "/k");
}

void start(node& n, const std::string& pod = "p") {
  if (n.api->find("configmaps/default/kube-root-ca.crt") == nullptr)
    put(n, "kube-root-ca.crt", "ca");
  n.create(pod, mounts_both);
  REQUIRE(n.until([&] { return n.phase(pod) == "Running"; }, 2s));
}

bool follows(node& n, const std::string& value, duration within = 100ms) {
  put(n, "c", value);
  return n.until([&] { return file(n, "c") == value; }, within);
}

/// The requests since the last call, without those about the Node.
std::map<std::string, int> take_requests(node& n) {
  auto out = std::exchange(n.api->requests, {});
  std::erase_if(out, [](const auto& one) {
    return one.first.find("nodes") != std::string::npos || one.first.ends_with("leases");
  });
  return out;
}

TEST_CASE("references: 100 idle pods share their watches, and ask, parse and write nothing") {
  node n;
  put(n, "c", "1");
  put(n, "s", "MQ==");
  for (int i = 0; i < 100; ++i)
    start(n, "p" + std::to_string(i));
  n.world.advance(2min); // the runtime's next list names each of them once more
  CHECK(n.api->watches.size() == 3);
  take_requests(n);
  n.machine->shown.clear();
  auto parsed = effort::spent.parsed;
  n.world.advance(10min);
  CHECK(take_requests(n).empty());
  CHECK(n.machine->shown.empty());
  auto with_pods = effort::spent.parsed - parsed;

  put(n, "c", "2");
  n.world.advance(100ms);
  for (int i = 0; i < 100; ++i)
    CHECK(file(n, "c", "p" + std::to_string(i)) == "2");
  CHECK(take_requests(n).empty());

  for (int i = 0; i < 100; ++i)
    n.api->remove_pod("p" + std::to_string(i), 1, n.world.now());
  CHECK(n.until([&] { return n.api->watches.empty(); }, 10s));
  n.world.advance(2min);
  parsed = effort::spent.parsed;
  n.world.advance(10min);
  CHECK(with_pods <= (effort::spent.parsed - parsed) * 3 / 2);
}

TEST_CASE("references: what one more pod asks, from its binding to its removal") {
  node n;
  put(n, "c", "1");
  start(n);
  n.world.advance(1s);
  take_requests(n);
  start(n, "q");
  n.world.advance(5min);
  n.api->remove_pod("q", 1, n.world.now());
  n.world.advance(5min);
  const std::map<std::string, int> expected{
    {"create events", 4}, {"create serviceaccounts/token", 1},
    {"delete pods", 1},   {"get configmaps", 1},
    {"get secrets", 1},   {"patch pods/status", 2}};
  CHECK(json(take_requests(n)).dump() == json(expected).dump());
}

TEST_CASE("references: objects come and go") {
  node n;
  put(n, "kube-root-ca.crt", "ca");
  n.create("p", mounts_both);
  REQUIRE(n.until([&] { return n.told("FailedMount"); }));
  put(n, "c", "1");
  REQUIRE(n.until([&] { return n.phase("p") == "Running"; }, 1s));
  n.api->erase("configmaps/default/c");
  put(n, "s", "MQ==");
  CHECK(n.until([&] { return file(n, "s") == "1"; }, 100ms));
  auto token = file(n, "t");
  n.world.advance(50min);
  CHECK(file(n, "t") != token); // the missing ConfigMap holds up no other volume
  CHECK(file(n, "c") == "1");
  CHECK(follows(n, "2"));
}

TEST_CASE("references: a deletion while no watch is open is noticed") {
  node n;
  put(n, "c", "1");
  start(n);
  n.api->before = [&](const api::request& r) { // after the read
    if (r.verb == api::verb::watch && r.options.field_selector == "metadata.name=c")
      n.api->erase("configmaps/default/c");
  };
  n.api->watches.clear();
  CHECK(n.until([&] { return n.told("FailedMount"); }, 5s));
}

TEST_CASE("references: an immutable object is not watched, and a new pod gets its successor") {
  node n;
  put(n, "c", "1");
  start(n);
  put(n, "c", "2", true);
  n.world.advance(100ms);
  CHECK(file(n, "c") == "2");
  CHECK(n.api->watches.size() == 2);
  n.api->erase("configmaps/default/c");
  put(n, "c", "3", true);
  start(n, "q");
  CHECK(file(n, "c", "q") == "3");
  CHECK(n.api->requests["watch configmaps"] == 2);
}

TEST_CASE("references: a container gets the newest value though the watch lags") {
  node n;
  put(n, "c", "1");
  start(n);
  n.api->watches_lag = true;
  put(n, "c", "2");
  put(n, "c", "3");
  start(n, "q");
  CHECK(file(n, "c", "q") == "3");
  n.api->watches_lag = false;
  CHECK_FALSE(n.until([&] { return file(n, "c", "q") != "3"; }, 10s));
  CHECK(file(n, "c") == "3");
}

TEST_CASE("references: the authorizer sees the pod late") {
  node n;
  put(n, "c", "1");
  n.api->forbids = [&, until = n.world.now() + 300ms](const api::request& r) {
    return (r.resource == "configmaps" || r.resource == "secrets") && n.world.now() < until;
  };
  start(n);
  CHECK_FALSE(n.told("Failed"));
  CHECK(follows(n, "2"));
}

TEST_CASE("references: what cannot be watched is polled, and watched as soon as it can be") {
  node n;
  n.api->forbids = [](const api::request& r) { return r.verb == api::verb::watch; };
  put(n, "c", "1");
  start(n);
  n.world.advance(1min);
  take_requests(n);
  n.world.advance(1min);
  CHECK(take_requests(n)["get secrets"] == 6);
  CHECK(follows(n, "2", 10s));
  n.api->forbids = nullptr;
  n.world.advance(10s);
  CHECK(follows(n, "3"));
}

TEST_CASE("references: files follow after a restart") {
  for (const std::string actor : {"kubelet/references", "kubelet/work/manager",
                                  "kubelet/work/pods/default.p.uid-p", "the master"}) {
    CAPTURE(actor);
    node n;
    put(n, "c", "1");
    start(n);
    if (actor == "the master")
      n.api->watches.clear();
    else
      REQUIRE(n.world.process->kill(actor));
    CHECK(follows(n, "2", 5s));
    n.world.advance(5s);
    CHECK(follows(n, "3"));
    n.api->remove_pod("p", 1, n.world.now());
    CHECK(n.until([&] { return n.api->watches.empty(); }, 2min));
  }
}

TEST_CASE("references: the downward API follows the pod") {
  node n;
  n.create("p", plain
                  + R"(,"volumes":[{"name":"d","downwardAPI":{"items":[{"path":"k",)"
                    R"("fieldRef":{"fieldPath":"metadata.labels"}}]}}])");
  REQUIRE(n.until([&] { return n.phase("p") == "Running"; }));
  auto changed = *n.api->find("pods/default/p");
  changed["metadata"]["labels"] = {{"a", "b"}};
  n.api->put("pods", changed);
  CHECK(n.until([&] { return file(n, "d") == "a=\"b\""; }, 100ms));
}

TEST_CASE("references: however reads and events interleave, no read is undercut") {
  using referenced::last_known;
  for (std::uint64_t seed = 0; seed < 500; ++seed) {
    CAPTURE(seed);
    random_source random{seed};
    std::vector<referenced::content_ptr> history{nullptr}; // by revision
    std::size_t watched = 0;
    last_known is;
    auto write = [&] {
      auto text = R"({"data":{"k":")" + std::to_string(history.size()) + "\"}}";
      history.push_back(history.back() && random.chance(1, 3)
                          ? nullptr
                          : referenced::read_content(false, text, revision{history.size()}));
    };
    auto deliver = [&] {
      if (watched + 1 < history.size() && ++watched > 0)
        is.take_event(history[watched], revision{watched});
    };
    auto meanwhile = [&] {
      for (auto steps = random.below(4); steps > 0; --steps)
        random.chance(1, 2) ? write() : deliver();
    };
    for (int round = 0; round < 10; ++round) {
      meanwhile();
      auto asked_at = std::ssize(history) - 1;
      is.begin_read();
      meanwhile();
      auto found = history.back();
      meanwhile();
      if (is.end_read(found) != last_known::verdict::unsure)
        REQUIRE(std::count(history.begin() + asked_at, history.end(), is.value()) > 0);
    }
    while (watched + 1 < history.size())
      deliver();
    REQUIRE(is.value() == history.back());
  }
}

TEST_CASE("services: a pod's variables cost its namespace's Services, and a change costs one") {
  auto event = [](const std::string& ns, const std::string& name) {
    const json tree{{"apiVersion", "v1"},
                    {"kind", "Service"},
                    {"metadata", {{"name", name}, {"namespace", ns}}},
                    {"spec", {{"clusterIP", "10.96.0.1"}, {"ports", {{{"port", 80}}}}}}};
    auto read = api::parse_object(share(api::encode(tree)), revision{1});
    return api::event{.of = std::make_shared<const api::object>(std::move(read).value())};
  };
  std::vector<api::event> all{event("default", "kubernetes"), event("default", "web"),
                              event("a", "x"), event("a-b", "y"), event("z", "x")};
  for (int i = 0; i < 1000; ++i)
    all.push_back(event("other", "s" + std::to_string(i)));
  known_services known;
  known.apply(all, true);
  auto names = [](const known_services& of, const std::string& ns, bool links = true) {
    pod p;
    p.meta.ns = ns;
    p.service_links = links;
    std::string out;
    for (const auto& one : of.of(p))
      out += one.name + ' ';
    return out;
  };
  auto visited = effort::spent.visited;
  CHECK(names(known, "a") == "x kubernetes ");
  CHECK(names(known, "z") == "kubernetes x ");
  CHECK(names(known, "default") == "kubernetes web ");
  CHECK(names(known, "default", false) == "kubernetes ");
  const auto before = known;
  auto gone = event("a", "x");
  gone.what = api::event::kind::deleted;
  known.apply({gone}, false);
  CHECK(names(known, "a") == "kubernetes ");
  CHECK(names(before, "a") == "x kubernetes ");
  CHECK(effort::spent.visited - visited < 20);
}

} // namespace
} // namespace troupe::kubelet::testing::referring
