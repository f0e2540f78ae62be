// One kubelet on the simulated runtime, before a small API, on virtual time.
#pragma once

#include "actors/kubelet/kubelet.hpp"
#include "runtime/fake/driver.hpp"
#include "tests/support/deterministic.hpp"
#include "tests/unit/actors/kubelet/small_api.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <mutex>

namespace troupe::kubelet::testing {

using json = nlohmann::json;

inline const std::string plain = R"("containers":[{"name":"a","image":"x:1"}])";

/// Keeps what volumes show, by path.
struct showing_host : runtime::host {
  explicit showing_host(runtime::machine_facts of) : facts_of(std::move(of)) {}
  runtime::machine_facts facts_of;
  std::mutex lock;
  std::map<std::string, std::string> shown; // file by path

  std::string at(const std::string& path) {
    std::lock_guard guard{lock};
    return shown[path];
  }
  std::function<result<void>(const runtime::net_check&)> answer; // of probes; unset: good

  result<void> check(const runtime::net_check& what) override {
    return answer ? answer(what) : result<void>();
  }
  result<void> prepare(const runtime::preparation& what) override {
    std::lock_guard guard{lock};
    for (const auto& c : what.contents)
      for (const auto& f : c.files)
        shown[c.path + "/" + f.path] = f.content;
    return what.groups.empty() ? result<void>() : limiting;
  }
  result<void> limiting; // what comes of giving limits to groups
  std::set<std::string> cleaned; // uids
  result<void> clean(const runtime::remains& what) override {
    cleaned.insert(what.logs.uid);
    return {};
  }
  result<runtime::machine_facts> facts() override { return facts_of; }
  std::string words; // of every container that has ended
  std::vector<std::string> removed_logs;
  std::map<std::string, std::string> links; // to logs

  result<std::vector<stream::rotated_log>> rotate_logs(const std::string&,
                                                       const std::vector<stream::writer>&,
                                                       const stream::log_limits&) override {
    return rotate ? rotate() : std::vector<stream::rotated_log>{};
  }
  std::function<std::vector<stream::rotated_log>()> rotate; // unset: no log is too long
  std::set<std::string> long_logs;                          // uids of pods, each told once
  std::set<std::string> on_disk;                            // likewise, of their directories
  int listings = 0;                                         // of those
  std::vector<std::string> pods_in(const std::string&) override {
    ++listings;
    auto all = std::exchange(on_disk, {});
    return {all.begin(), all.end()};
  }
  std::vector<stream::rotated_log> restored;
  result<void> restore_log(const stream::rotated_log& log) override {
    restored.push_back(log);
    return {};
  }
  result<void> link_log(const std::string&, const std::string& path,
                        const std::string& name) override {
    std::lock_guard guard{lock};
    links[name] = path;
    return {};
  }
  result<void> remove_log(const std::string&, const std::string& path,
                          const std::string& name) override {
    std::lock_guard guard{lock};
    removed_logs.push_back(path);
    links.erase(name);
    return {};
  }
  result<std::string> last_words(const std::string&, const std::string&) override { return words; }
};

struct node {
  explicit node(fake::options with = {}, engine::pulls pulls = engine::pulls::together,
                std::uint32_t starts = 0,
                const std::function<void(deterministic&, kubelet::settings&)>& adjust = {})
      : world(1)
      , api(std::make_shared<small_api>())
      , runtime(std::make_shared<std::shared_ptr<fake::driver>>()) {
    kubelet::settings s;
    s.node.name = "n1";
    s.node.address = "10.99.2.1";
    s.data_dir = "/nowhere";
    s.api = spawn_api(world.at("api"), api);
    s.pod_informer = testing::spawn_informer(world.at("pods"), api, "pods");
    s.service_informer = testing::spawn_informer(world.at("services"), api, "services");
    s.runtime_name = "simulated";
    s.driver = [with, at = runtime](const engine::actor_time& time) {
      *at = fake::make_driver({time.now, time.after}, with);
      return *at;
    };
    s.machine = {.hostname = "n1",
                 .cpus = 4,
                 .memory_bytes = 8ULL << 30,
                 .memory_available = 8ULL << 30,
                 .disk_bytes = 100ULL << 30,
                 .disk_available = 90ULL << 30,
                 .architecture = "amd64"};
    machine = std::make_shared<showing_host>(s.machine);
    s.host = machine;
    s.watch_logs = [of = machine](const std::string&, std::uint64_t) {
      return stream::log_watch{[of] { return std::exchange(of->long_logs, {}); }};
    };
    s.network = network;
    s.pulls = pulls;
    s.starts = engine::turns{starts};
    s.files = world.world.make_pool(world.process, 2);
    s.probes = world.world.make_pool(world.process, 4);
    if (adjust)
      adjust(world, s);
    auto parts = assemble(world.process, s);
    node_version = parts.node_version;
    root = kernel::spawn_supervisor(world.at("kubelet"), parts.tree);
  }

  node(const node&) = delete;
  node& operator=(const node&) = delete;
  ~node() { api->watches.clear(); } // their promises hold actors

  void create(const std::string& name, const std::string& spec) {
    api->put("pods",
             json::parse(R"({"apiVersion":"v1","kind":"Pod","metadata":{"name":")" + name
                         + R"(","namespace":"default"},"spec":{"nodeName":"n1",)" + spec + "}}"));
  }
  std::string phase(const std::string& pod) { return api->status(pod).value("phase", ""); }
  json container(const std::string& pod, std::size_t index = 0) {
    return api->status(pod).at("containerStatuses").at(index);
  }
  std::string condition(const std::string& pod, const std::string& type) {
    auto status = api->status(pod);
    for (const auto& c : status.value("conditions", json::array()))
      if (c["type"] == type)
        return c["status"];
    return "";
  }
  bool told(const std::string& reason) {
    auto all = api->events();
    return std::find(all.begin(), all.end(), reason) != all.end();
  }
  bool until(const std::function<bool()>& holds, duration within = 60s) {
    return world.world.run_until(holds, within);
  }
  runtime::inventory inventory() {
    runtime::inventory out;
    auto answered = false;
    (*runtime)->list([&](const result<runtime::inventory>& r) {
      out = *r;
      answered = true;
    });
    until([&] { return answered; });
    return out;
  }

  deterministic world;
  std::shared_ptr<small_api> api;
  std::shared_ptr<std::shared_ptr<fake::driver>> runtime;
  std::shared_ptr<showing_host> machine;
  std::shared_ptr<board<std::string>> network = std::make_shared<board<std::string>>();
  std::shared_ptr<board<revision>> node_version;
  kernel::supervisor_actor root;
};

} // namespace troupe::kubelet::testing
