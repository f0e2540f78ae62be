// bench: measures the store, the API, watches or a whole cluster, beside a peer if wanted.
#include "actors/bench/bench.hpp"

#include "actors/bench/race.hpp"
#include "actors/main/program.hpp"
#include "runtime/host/open_files.hpp"

#include <algorithm>
#include <filesystem>
#include <iostream>
#include <sstream>
#include <unistd.h>

namespace troupe::program {
namespace {

struct bench_options {
  std::string what;                 // store, api, watch, cluster
  std::string only;                 // one case, of cluster several with commas; empty: all
  std::vector<std::size_t> clients; // empty: 1, 16, 64, 256; of watch: 1000, of one_object 10,000
  std::string peer;                 // etcd, kubernetes; empty: Troupe alone
  double seconds = 3;               // of one measurement
  std::uint32_t runs = 3;
  std::uint32_t config_maps = 20'000;
  std::vector<std::uint64_t> keys; // empty: 10,000 and 100,000; of list_pods 50,000
  double rate = 1000;              // writes per second of watch
  double scale = 1;                // of cluster
  double limit = 30;               // of cluster, in seconds
  std::string format;              // json; empty: text
};

result<void> check_case(const std::string& only, const std::vector<std::string>& known) {
  if (only.empty() || std::find(known.begin(), known.end(), only) != known.end())
    return {};
  std::string all;
  for (const auto& k : known)
    all += (all.empty() ? "" : ", ") + k;
  return failure{.reason = reason::bad_request,
                 .message = "bench: there is no case '" + only + "'; the cases are " + all};
}

std::vector<std::string> cases_of(const bench_options& o) {
  if (o.what == "cluster")
    return bench::cluster_cases();
  if (o.what == "watch")
    return bench::watch_cases();
  return o.what == "store" ? bench::store_cases(o.config_maps) : bench::api_cases(o.config_maps);
}

result<void> check_cases(const bench_options& o) {
  if (o.what != "cluster")
    return check_case(o.only, cases_of(o));
  std::istringstream names{o.only};
  for (std::string name; std::getline(names, name, ',');) {
    CHECK_RETURN(check_case(name.empty() ? o.only : name, cases_of(o)));
  }
  return {};
}

result<void> check_cluster_options(const bench_options& o) {
  auto wrong = [](const std::string& why) {
    return failure{.reason = reason::bad_request, .message = "bench: " + why};
  };
  const std::string peer = o.what == "cluster" ? "kubernetes" : "etcd";
  if (!o.peer.empty() && o.peer != peer)
    return wrong(o.peer + " is no peer of '" + o.what + "'; use --peer " + peer);
  if (!(o.scale > 0 && o.scale <= 10))
    return wrong("--scale must be more than 0 and at most 10");
  if (!(o.limit > 0 && o.limit <= 3600))
    return wrong("--limit must be more than 0 and at most 3600 seconds");
  if (o.what == "cluster" && !(o.clients.empty() && o.keys.empty()))
    return wrong("the cases of 'cluster' take neither --clients nor --keys; use --scale");
  return {};
}

result<std::vector<bench::row>> run(const std::string& what, const bench::options& with) {
  if (what == "cluster")
    return bench::run_cluster(with);
  if (what == "watch")
    return bench::run_watch(with);
  return what == "store" ? bench::run_store(with) : bench::run_api(with);
}

result<int> run_bench(const common_options& common, const bench_options& o) {
  if (o.seconds <= 0 || o.runs == 0 || o.rate <= 0)
    return failure{.reason = reason::bad_request,
                   .message = "bench: --seconds, --runs and --rate must be more than 0"};
  if (std::find(o.clients.begin(), o.clients.end(), 0U) != o.clients.end())
    return failure{.reason = reason::bad_request, .message = "bench: --clients must be at least 1"};
  CHECK_RETURN(check_cluster_options(o));
  bench::options with{
    .program = std::filesystem::read_symlink("/proc/self/exe"),
    .directory = common.data_dir + "/bench-" + std::to_string(getpid()),
    .only = o.only,
    .rate = o.rate,
    .etcd = o.peer == "etcd",
    .window = std::chrono::duration_cast<duration>(std::chrono::duration<double>(o.seconds)),
    .runs = o.runs,
    .config_maps = o.config_maps,
    .kubernetes = o.peer == "kubernetes",
    .scale = o.scale,
    .limit = std::chrono::duration_cast<duration>(std::chrono::duration<double>(o.limit)),
    .now = [] { return instant{std::chrono::system_clock::now()}; },
    .say = [](const std::string& what) { std::cerr << what << std::endl; }};
  if (o.what == "watch")
    with.clients = {o.only == "one_object" ? 10'000U : 1000U};
  if (o.only == "list_pods")
    with.keys = {50'000};
  if (!o.clients.empty())
    with.clients = o.clients;
  if (!o.keys.empty())
    with.keys = o.keys;
  runtime::allow_many_open_files(); // for its clients, and for what it starts
  CHECK_RETURN(check_cases(o));
  OR_RETURN(auto rows, run(o.what, with));
  auto text_of = o.what == "cluster" ? bench::race_text : bench::to_text;
  std::cout << (o.format == "json" ? bench::to_json(rows) + "\n" : text_of(rows)) << std::flush;
  return 0;
}

} // namespace

command bench_command(options& line) {
  auto o = std::make_shared<bench_options>();
  line.add("what", o->what, "store, api, watch or cluster")
    .required()
    .one_of({"store", "api", "watch", "cluster"});
  line.add("--case", o->only, "one case only; of cluster also several, with commas");
  line
    .add("--clients", o->clients,
         "how many clients (default 1,16,64,256; watch: 1000, its case one_object: 10000)")
    .split_at_commas();
  line.add("--peer", o->peer, "measured beside it, in turn; kubernetes is the peer of cluster")
    .one_of({"etcd", "kubernetes"});
  line.add("--seconds", o->seconds, "of one measurement (default 3)");
  line.add("--runs", o->runs, "of each, the medians are told (default 3)");
  line.add("--configmaps", o->config_maps, "of the memory case (default 20000)");
  line
    .add("--keys", o->keys,
         "of the store's case scale (default 10000,100000); pods of the API's case list_pods "
         "(default 50000)")
    .split_at_commas();
  line.add("--rate", o->rate, "of watch: writes per second (default 1000)");
  line.add("--scale", o->scale, "of cluster: factor for the numbers of nodes and pods (default 1)");
  line.add("--limit", o->limit, "of cluster: seconds after which a case is cut off (default 30)");
  line.add("-o,--output", o->format, "json").one_of({"json"});
  return [o](const common_options& common) { return run_bench(common, *o); };
}

} // namespace troupe::program
