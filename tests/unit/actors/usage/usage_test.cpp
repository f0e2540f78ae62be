#include "actors/usage/pages.hpp"
#include "actors/usage/resources.hpp"
#include "config/base/random.hpp"
#include "tests/unit/store/kv/temporary.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>

namespace troupe::usage {
namespace {

/// Of an old pod whose container has used `cpu` by `steady`.
reading reading_at(duration steady, duration cpu, const char* container = "c1") {
  reading out{.at = instant{1h + steady}, .steady = steady};
  auto& p = out.pods.emplace_back(pod_reading{{.name = "web", .id = "uid"}, "ns"});
  counters used{.cpu = static_cast<std::uint64_t>(cpu.count()), .working_set = 2 << 20};
  p.containers.push_back({{.name = "main", .id = container, .used = used}, "a\"b"});
  return out;
}

bool has(std::string_view text, const char* part) { return text.find(part) != std::string::npos; }

TEST_CASE("usage: both versions of control groups say the same") {
  temporary_directory made;
  auto root = made.path();
  auto put = [&](const std::string& folder, const std::map<std::string, std::string>& files) {
    std::filesystem::create_directories(root + folder);
    for (const auto& [name, text] : files)
      std::ofstream{root + folder + '/' + name} << text << '\n';
  };
  put("/2", {{"cgroup.controllers", "cpu memory"}});
  put("/2/pod/cri-containerd-abc.scope",
      {{"cpu.stat", "usage_usec 7\nnr_periods 9\nnr_throttled 3\nthrottled_usec 2"},
       {"cpu.max", "5000 100000"},
       {"memory.current", "1000"},
       {"memory.max", "max"},
       {"memory.stat", "anon 600\nfile_mapped 1\nfile 400\ninactive_file 300"}});
  put("/1/cpuacct/pod/abc", {{"cpuacct.usage", "7000"}});
  put("/1/cpu/pod/abc", {{"cpu.stat", "nr_periods 9\nnr_throttled 3\nthrottled_time 2000"},
                         {"cpu.cfs_quota_us", "5000"},
                         {"cpu.cfs_period_us", "100000"}});
  put(
    "/1/memory/pod/abc",
    {{"memory.usage_in_bytes", "1000"},
     {"memory.limit_in_bytes", "9223372036854771712"},
     {"memory.stat", "inactive_file 1\ntotal_cache 400\ntotal_rss 600\ntotal_inactive_file 300"}});
  for (const char* version : {"/1", "/2"}) {
    kernel_files from{root + version};
    auto c = from.of_group(from.container_group("/pod", "abc"), detail::all).value();
    CHECK(std::vector{c.cpu, c.working_set, c.rss, c.cache, c.memory_limit, c.quota, c.period,
                      c.throttled_periods, c.throttled}
          == std::vector<std::uint64_t>{7000, 700, 600, 400, 0, 5000, 100000, 3, 2000});
    CHECK(from.container_group("/pod", "..").empty());
    CHECK(!from.of_group("/gone", detail::all));
  }
}

TEST_CASE("usage: which sockets are clients of a pod's servers") {
  temporary_directory made;
  const auto root = made.path();
  std::filesystem::create_directories(root + "/cpuacct/pod");
  std::filesystem::create_directories(root + "/7/net");
  std::ofstream{root + "/cpuacct/pod/cgroup.procs"} << "7\n8\n";
  const kernel_files from{root, root};
  CHECK_FALSE(from.has_clients("/pod"));
  const std::string head = "  sl  local_address rem_address   st tx_queue rx_queue\n";
  const std::string any(32, '0');
  std::ofstream{root + "/7/net/tcp6"} << head << " 0: " << any << ":1F90 " << any
                                      << ":0000 0A 0:0\n";
  for (const auto& [socket, counts] : std::map<std::string, bool>{
         {"0201F40A:1F90 0301F40A:C001 01", true},  // established
         {"0201F40A:1F90 0301F40A:C001 03", true},  // in its handshake
         {"0201F40A:1F90 0301F40A:C001 08", true},  // the client has said all
         {"0201F40A:1F90 0301F40A:C001 06", false}, // TIME_WAIT
         {"0201F40A:C001 0301F40A:1F90 01", false}, // the pod is the client
         {"0100007F:1F90 0100007F:C001 01", false},
         {"broken", false}}) {
    std::ofstream{root + "/7/net/tcp"} << head << " 0: " << socket << " 0:0\n";
    CHECK_MESSAGE(from.has_clients("/pod") == counts, socket);
  }
}

TEST_CASE("usage: however often it is read, a steady load has its rate over 10 to 20 s") {
  random_source chance{18};
  rates past;
  duration now{};
  for (; now < 20min; now += std::chrono::milliseconds{chance.between(1, 10'000)}) {
    auto r = reading_at(now, 5s + now / 4);
    past.apply(r);
    const auto& c = r.pods[0].containers[0];
    if (now >= 10s) {
      REQUIRE(c.nanocores == doctest::Approx(250e6));
      REQUIRE((c.window >= 10s && c.window < 20s));
    }
  }
  auto restarted = reading_at(now, 1s, "c2");
  restarted.pods[0].containers[0].started = restarted.at - 2s;
  past.apply(restarted);
  CHECK(restarted.pods[0].containers[0].nanocores == 500'000'000);
}

TEST_CASE("usage: from a reading to pages and PodMetrics") {
  rates past;
  auto report_of = [&](reading r) {
    past.apply(r);
    return std::make_shared<const report>(*read_report(write_report(r)));
  };
  api::request get{.resource = "pods", .ns = "ns", .name = "web"};
  std::vector<subject> web{{"ns", "web", "uid", "n1", {}}};
  CHECK(answer_of(get, web, {{"n1", report_of(reading_at(0s, 0s))}}, {}).code
        == 404); // no rate yet
  auto r = reading_at(10s, 1050ms);
  auto second = report_of(r);
  CHECK(has(*answer_of(get, web, {{"n1", second}}, {}).body, R"({"cpu":"105m","memory":"2Mi"})"));
  CHECK(answer_of(get, web, {{"n1", nullptr}, {"n2", second}}, {}).code == 404);
  CHECK(has(resource_page(r), "container_cpu_usage_seconds_total{container=\"main\",namespace="
                              "\"ns\",pod=\"web\"} 1.050000000 3610000\n"));
  CHECK(has(cadvisor_page(r), R"(image="a\"b")"));
  CHECK(!read_report("{"));
  CHECK(
    read_report(R"({"figures":{"a":{"parts":[{"cpu":-1}]},"b":7}})")->by_id["a"].parts[0].nanocores
    == 0);
}

} // namespace
} // namespace troupe::usage
