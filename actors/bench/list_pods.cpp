#include "actors/bench/list_pods.hpp"

#include "actors/bench/phrase_counter.hpp"
#include "actors/bench/usage.hpp"
#include "config/base/random.hpp"

#include <algorithm>

namespace troupe::bench {
namespace {

const std::string pods_of_bench = "/api/v1/namespaces/bench-pods/pods"; // as in api_bench.cpp
constexpr std::size_t others = 16;   // clients beside the list
constexpr std::size_t answering = 0; // the master that is asked
constexpr duration list_within = 60s;
constexpr duration list_settle = 5s; // after the pods are made

std::string name_of(std::uint64_t n) { return "pod-" + std::to_string(n); }

/// 2 to 4 KB as stored, as pods in the wild.
std::string pod_of(std::uint64_t n) {
  std::string variables;
  for (std::uint64_t i = 0; i <= n * 7 % 10; ++i)
    variables += std::string{i == 0 ? "" : ","} + R"({"name":"SETTING_)" + std::to_string(i)
                 + R"(","value":")" + incompressible(70, 31 * n + i) + "\"}";
  return R"({"apiVersion":"v1","kind":"Pod","metadata":{"namespace":"bench-pods","name":")"
         + name_of(n) + R"(","labels":{"listed":"by-the-bench","shard":")" + std::to_string(n % 100)
         + R"("}},"spec":{"schedulerName":"none","containers":[{"name":"main",)"
           R"("image":"registry.example/bench:1","command":["run"],"env":[)"
         + variables
         + R"(],"ports":[{"containerPort":8080}],"resources":{"requests":{"cpu":"100m",)"
           R"("memory":"64Mi"}}}]}})";
}

double mebibytes(std::uint64_t bytes) { return static_cast<double>(bytes) / (1 << 20); }

struct listed {
  int code = 0;
  phrase_counter pods{R"("labels":{"listed":"by-the-bench")"};
  duration took{};
  std::atomic<bool> done{false}; // the rest is as it stays
};

/// Takes the list without keeping it, as a client does that works on items as they come.
std::shared_ptr<listed> list(http::client& by, finish then) {
  auto got = std::make_shared<listed>();
  auto from = std::chrono::steady_clock::now();
  by.open(request_of("/api/v1/pods"), list_within,
          {.on_head = [got](int code, const http::fields&) { got->code = code; },
           .on_data =
             [got](std::string_view piece) {
               got->pods.take(piece);
               return true;
             },
           .on_end =
             [got, from, then = std::move(then)](const result<void>& how) {
               got->took = std::chrono::steady_clock::now() - from;
               got->done = true;
               then(how && got->code == 200);
             }});
  return got;
}

struct pod_listing {
  session& all;
  const options& with;
  patience& waiting;
  http::client& by; // with a connection and a thread of its own
  std::uint64_t pods = 0;

  pid_t answers() const { return all.troupe_servers().processes.at(answering).pid(); }
  result<void> fill_up_to(std::uint64_t count);
  result<row> lists();
  result<double> list_once(histogram& took, row& into);
  result<row> gets(const std::string& name, bool beside);
};

result<void> pod_listing::fill_up_to(std::uint64_t count) {
  auto first = std::exchange(pods, count);
  all.say("making " + std::to_string(count - first) + " pods");
  CHECK_RETURN(all.fill(count - first, [&](std::size_t client, std::uint64_t n, finish to) {
    all.api().send(client + n, request_of(pods_of_bench, pod_of(first + n)), 201, std::move(to));
  }));
  return waiting.rest(list_settle);
}

/// The memory that the master took for it, in MiB.
result<double> pod_listing::list_once(histogram& took, row& into) {
  OR_RETURN(auto before, memory_of(answers()));
  CHECK_RETURN(forget_peak(answers()));
  auto got = list(by, [](bool) {});
  CHECK_RETURN(waiting.until([&] { return got->done.load(); }, list_within, "list the pods"));
  if (got->code != 200 || got->pods.found() != pods)
    return failure{.message = "list the pods: got " + std::to_string(got->pods.found()) + " of "
                              + std::to_string(pods) + ", HTTP code " + std::to_string(got->code)};
  OR_RETURN(auto peak, peak_of(answers()));
  took.add(got->took);
  into.seconds += std::chrono::duration<double>(got->took).count();
  into.more.front().second = mebibytes(got->pods.bytes());
  return mebibytes(peak - std::min(peak, before.rss_bytes));
}

result<row> pod_listing::lists() {
  row out{.bench = "api", .name = list_pods_case, .clients = 1, .system = "troupe"};
  out.more = {{"list_mib", 0}, {"extra_mib", 0}};
  histogram took;
  for (std::uint32_t run = 0; run < with.runs; ++run) {
    OR_RETURN(auto extra, list_once(took, out));
    out.more.back().second = std::max(out.more.back().second, extra);
    CHECK_RETURN(waiting.rest(1s)); // what it left behind goes
  }
  out.ops_per_s = with.runs / out.seconds;
  out.p50_ms = milliseconds(took.quantile(0.5));
  out.p99_ms = milliseconds(took.quantile(0.99));
  out.max_ms = milliseconds(took.max());
  CHECK_RETURN(all.note_memory(out, all.troupe_servers()));
  return out;
}

/// Of single pods, by others of the same master, while lists follow each other or while none does.
result<row> pod_listing::gets(const std::string& name, bool beside) {
  auto get = [this](std::size_t client, std::uint64_t n, finish to) {
    auto which = random_source{client * 0x9e3779b97f4a7c15U + n}.below(pods);
    all.api().send(answering, request_of(pods_of_bench + "/" + name_of(which)), 200,
                   std::move(to));
  };
  std::vector<load> loads{{.clients = others, .what = get}};
  if (beside)
    loads.push_back({.clients = 1, .what = [this](std::size_t, std::uint64_t, finish to) {
                       list(by, std::move(to));
                     }});
  OR_RETURN(auto got, run_side_by_side(all.loop_of_window(0), loads, waiting));
  row out{.bench = "api", .name = name, .clients = others, .system = "troupe"};
  note_loop(out, got.front());
  for (const auto& l : got)
    out.errors = std::max(out.errors, l.errors);
  out.more = {{"lists_per_s", beside ? got.back().ops_per_s() : 0}};
  CHECK_RETURN(all.note_memory(out, all.troupe_servers()));
  out.members.clear();
  return out;
}

} // namespace

result<void> measure_list_pods(session& all, const options& with, patience& waiting,
                               std::vector<row>& into) {
  OR_RETURN(auto tls, tls_to(all.troupe_servers(), all.admin()));
  http::client by{{.host = "127.0.0.1", .port = all.troupe_servers().all.at(answering).client_port},
                  tls};
  CHECK_RETURN(all.create_namespace("bench-pods"));
  pod_listing bench{.all = all, .with = with, .waiting = waiting, .by = by};
  for (auto count : with.keys) {
    if (count <= bench.pods)
      return failure{.reason = reason::bad_request,
                     .message = "measure list_pods: the numbers of pods must ascend"};
    CHECK_RETURN(bench.fill_up_to(count));
    OR_RETURN(auto lists, bench.lists());
    all.take_medians({lists}, {}, into);
    for (bool beside : {false, true}) {
      std::vector<row> runs;
      for (std::uint32_t run = 0; run < with.runs; ++run) {
        OR_RETURN(auto one, bench.gets(beside ? "get_beside_list" : "get_alone", beside));
        runs.push_back(std::move(one));
      }
      all.take_medians(runs, {}, into);
    }
  }
  return {};
}

} // namespace troupe::bench
