#include "actors/bench/cluster_loads.hpp"

#include "actors/bench/bindings.hpp"
#include "actors/bench/phrase_counter.hpp"
#include "actors/bench/race.hpp"
#include "actors/bench/usage.hpp"
#include "config/base/random.hpp"

#include <cmath>
#include <unistd.h>

namespace troupe::bench::loads {
namespace {

constexpr std::size_t many_clients = 64;
/// Pods that are not bound yet. Without a bound, a run that is cut off would have spent its time on
/// creating pods that do not count.
constexpr std::size_t most_pending = 256;
constexpr std::uint64_t lists_per_run = 6;

struct pod_set {
  const char* name_space;
  std::uint64_t count;
};
constexpr pod_set few_pods{"few", 500};
constexpr pod_set many_pods{"many", 10'000};

constexpr auto unscheduled = R"("schedulerName":"none",)";
constexpr auto one_per_node =
  R"("affinity":{"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[{)"
  R"("labelSelector":{"matchLabels":{"app":"bench"}},"topologyKey":"kubernetes.io/hostname"}]}},)";

std::uint64_t scaled(const cluster& on, std::uint64_t count) {
  return static_cast<std::uint64_t>(
    std::max(1.0, std::round(static_cast<double>(count) * on.with().scale)));
}

std::string pods_in(const std::string& name_space) {
  return "/api/v1/namespaces/" + name_space + "/pods";
}

/// `more`: members of the spec, each with its comma.
std::string pod_spec(const std::string& more) {
  return R"("spec":{)" + more
         + R"("terminationGracePeriodSeconds":0,"containers":[{"name":"main",)"
           R"("image":"registry.example/bench:1","command":["run"],)"
           R"("env":[{"name":"A","value":"b"}],"ports":[{"containerPort":8080}],)"
           R"("resources":{"requests":{"cpu":"100m","memory":"64Mi"}}}]})";
}

std::string pod_object(std::uint64_t n, const std::string& more) {
  return R"({"apiVersion":"v1","kind":"Pod","metadata":{"name":"pod-)" + std::to_string(n)
         + R"(","labels":{"app":"bench"}},)" + pod_spec(more) + "}";
}

std::string deployment_object(std::uint64_t replicas) {
  return R"({"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"bench"},"spec":{)"
         R"("selector":{"matchLabels":{"app":"bench"}},"replicas":)"
         + std::to_string(replicas) + R"(,"template":{"metadata":{"labels":{"app":"bench"}},)"
         + pod_spec("") + "}}}";
}

/// What the servers and this process use from its making on.
class meter {
public:
  explicit meter(cluster& on)
      : on_(on), cpu_(cpu_of(on.servers())), own_(own_cpu()), from_(steady()) {}
  duration from() const { return from_; }

  /// `end`: by steady(), a moment ago.
  result<row> read(duration end, std::uint64_t done, std::uint64_t wanted) const {
    row out;
    out.cpu_s = cpu_of(on_.servers()) - cpu_;
    out.client_cpu_s = own_cpu() - own_;
    out.seconds = milliseconds(end - from_) / 1000;
    CHECK_RETURN(on_.servers().check_running());
    for (auto pid : on_.servers().pids()) {
      OR_RETURN(auto used, memory_of(pid));
      out.rss_bytes += used.rss_bytes;
      out.pss_bytes += used.pss_bytes;
    }
    note_operations(out, done, wanted);
    return out;
  }

private:
  static double own_cpu() { return cpu_seconds(getpid()).value_or(0); }
  cluster& on_;
  double cpu_;
  double own_;
  duration from_;
};

/// Operations 0 to `count` - 1, as many as end within the time limit. If none does, the delay is
/// that limit.
result<row> timed(cluster& on, std::uint64_t count, std::size_t clients, const operation& what) {
  struct timings {
    std::mutex mutex;
    loop_result got;
    duration latest{};
  };
  auto seen = std::make_shared<timings>();
  CHECK_RETURN(on.open_connections());
  CHECK_RETURN(on.settle());
  const meter used{on};
  const auto end = used.from() + on.with().limit;
  auto noting = [seen, what, end](std::size_t client, std::uint64_t n, finish to) {
    what(client, n, [seen, end, from = steady(), to = std::move(to)](bool good) {
      if (const auto now = steady(); now <= end) {
        std::lock_guard lock{seen->mutex};
        seen->latest = now;
        if (good)
          seen->got.took.add(now - from);
        else
          ++seen->got.errors;
      }
      to(good);
    });
  };
  if (auto ran = on.run(count, clients, noting, on.with().limit);
      !ran && ran.error().reason != reason::timeout)
    return ran.error();
  std::lock_guard lock{seen->mutex};
  const auto done = seen->got.took.count();
  OR_RETURN(auto out, used.read(done < count ? end : seen->latest, done, count));
  seen->got.seconds = out.seconds;
  note_loop(out, seen->got);
  if (done == 0)
    out.p50_ms = out.p99_ms = out.max_ms = 1000 * out.seconds;
  out.clients = clients;
  return out;
}

result<row> idle(cluster& on, duration window) {
  CHECK_RETURN(on.settle());
  CHECK_RETURN(on.waiting().rest(2 * on.with().window)); // freed memory goes back meanwhile
  const meter used{on};
  CHECK_RETURN(on.waiting().rest(window));
  return used.read(steady(), 0, 0);
}

struct missing_pods {
  std::uint64_t count = 0;
  operation create;
};

result<missing_pods> missing_of(cluster& on, const pod_set& set) {
  CHECK_RETURN(on.have_namespace(set.name_space));
  CHECK_RETURN(on.drain());
  auto& exists = on.pods[set.name_space];
  exists.resize(scaled(on, set.count));
  std::vector<std::uint64_t> numbers;
  for (std::uint64_t n = 0; n < exists.size(); ++n)
    if (exists[n] == 0)
      numbers.push_back(n);
  auto create = [&on, &exists, numbers,
                 pods = pods_in(set.name_space)](std::size_t client, std::uint64_t n, finish to) {
    on.create(client + n, pods, pod_object(numbers[n], unscheduled),
              [&mark = exists[numbers[n]], to = std::move(to)](bool good) {
                mark = good ? 1 : 0;
                to(good);
              });
  };
  return missing_pods{.count = numbers.size(), .create = std::move(create)};
}

result<void> have_pods(cluster& on, const pod_set& set) {
  OR_RETURN(auto missing, missing_of(on, set));
  return on.run(missing.count, many_clients, missing.create, 1h);
}

result<row> create_all(cluster& on, const pod_set& set, std::size_t clients) {
  OR_RETURN(auto missing, missing_of(on, set));
  return timed(on, missing.count, clients, missing.create);
}

result<void> open_watch(cluster& on, bindings& bound) {
  return on.waiting().until([&] { return bound.watch(); }, 1min, "watch the pods");
}

result<void> prepare_binding(cluster& on, const std::string& name_space) {
  CHECK_RETURN(on.have_nodes(scaled(on, 5000)));
  return on.start_over_in(name_space);
}

result<row> create_and_bind(cluster& on, const std::string& name_space, std::uint64_t count,
                            std::size_t pending, const std::string& more) {
  CHECK_RETURN(prepare_binding(on, name_space));
  bindings bound{on.api().master(0), name_space};
  CHECK_RETURN(open_watch(on, bound));
  auto one = [&on, more, pods = pods_in(name_space),
              queue = bound.queue()](std::size_t client, std::uint64_t n, finish to) {
    on.create(client + n, pods, pod_object(n, more),
              [queue, to = std::move(to)](bool good) { good ? queue(to) : to(false); });
  };
  OR_RETURN(auto out, timed(on, count, pending, one));
  if (auto why = bound.ended(); !why.empty())
    return failure{.reason = reason::unavailable, .message = "watch the pods: " + why};
  return out;
}

/// Creates a Deployment through `master`, again while no master leads, and waits for its pods.
result<row> deploy(cluster& on, std::size_t master, const std::string& name_space,
                   std::uint64_t replicas, bindings& bound, duration limit) {
  const auto create = request_of("/apis/apps/v1/namespaces/" + name_space + "/deployments",
                                 deployment_object(replicas));
  const meter used{on};
  auto left = [&] { return used.from() + limit - steady(); };
  for (bool there = false; !there && left() > 0ns;) {
    OR_RETURN(auto got, on.ask(master, create, left()));
    there = got.code == 201 || got.code == 409;
    if (!there && got.code / 100 == 4 && got.code != 429)
      return failure{.message = "create a Deployment: " + got.body.substr(0, 300)};
  }
  while (bound.count() < replicas && left() > 0ns) {
    bound.watch(); // a lost leader may have ended it
    CHECK_RETURN(on.waiting().rest(10ms));
  }
  const auto done = std::min(bound.count(), replicas);
  OR_RETURN(auto out, used.read(done < replicas ? steady() : bound.latest(), done, replicas));
  out.clients = 1;
  out.p50_ms = out.p99_ms = out.max_ms = 1000 * out.seconds;
  return out;
}

result<row> deploy_on_nodes(cluster& on, const std::string& name_space, std::uint64_t replicas) {
  CHECK_RETURN(prepare_binding(on, name_space));
  bindings bound{on.api().master(0), name_space};
  CHECK_RETURN(open_watch(on, bound));
  CHECK_RETURN(on.settle());
  return deploy(on, 0, name_space, scaled(on, replicas), bound, on.with().limit);
}

} // namespace

result<row> rest(cluster& on) { return idle(on, 4 * on.with().window); }

result<row> failover(cluster& on) {
  CHECK_RETURN(on.have_nodes(3));
  CHECK_RETURN(on.have_namespace("before"));
  CHECK_RETURN(on.have_namespace("after"));
  bindings first{on.api().master(0), "before"};
  OR_RETURN(auto healthy, deploy(on, 0, "before", 1, first, 5min));
  if (healthy.cut_off > 0)
    return failure{.reason = reason::timeout, .message = "no pod is bound even before the kill"};
  CHECK_RETURN(on.settle());
  OR_RETURN(auto leader, on.leader());
  bindings bound{on.api().master(leader + 1), "after"};
  CHECK_RETURN(open_watch(on, bound));
  on.kill(leader);
  return deploy(on, leader + 1, "after", 1, bound, on.with().limit);
}

result<row> create_pod(cluster& on) { return create_all(on, few_pods, 1); }
result<row> create_pods(cluster& on) { return create_all(on, many_pods, many_clients); }

result<row> memory_pods(cluster& on) {
  CHECK_RETURN(have_pods(on, few_pods));
  CHECK_RETURN(have_pods(on, many_pods));
  return idle(on, on.with().window);
}

result<row> get_pods(cluster& on) {
  CHECK_RETURN(have_pods(on, many_pods));
  CHECK_RETURN(on.open_connections());
  CHECK_RETURN(on.settle());
  auto get = [&on, count = scaled(on, many_pods.count),
              pods = pods_in(many_pods.name_space) + "/pod-"](std::size_t client, std::uint64_t n,
                                                              finish to) {
    const auto which = random_source{client * 0x9e3779b97f4a7c15U + n}.below(count);
    on.api().send(client + n, request_of(pods + std::to_string(which)), 200, std::move(to));
  };
  std::optional<meter> used;
  result<row> out = row{};
  const auto window = on.with().window;
  OR_RETURN(auto got,
            run_closed_loop({.clients = many_clients, .warm_up = window / 5, .window = window}, get,
                            on.waiting(), [&](bool ended) {
                              if (ended)
                                out = used->read(steady(), 0, 0);
                              else
                                used.emplace(on);
                            }));
  if (!out)
    return out;
  out->more.clear();
  out->clients = many_clients;
  note_loop(*out, got);
  note_operations(*out, got.took.count(), got.took.count());
  return out;
}

result<row> list_pods(cluster& on) {
  CHECK_RETURN(have_pods(on, many_pods));
  auto list = [&on, count = scaled(on, many_pods.count)](std::size_t, std::uint64_t n, finish to) {
    auto pods = std::make_shared<phrase_counter>(R"("schedulerName":"none")");
    http::listener follow;
    follow.on_data = [pods](std::string_view piece) {
      pods->take(piece);
      return true;
    };
    follow.on_end = [pods, count, to = std::move(to)](const result<void>& how) {
      to(how && pods->found() == count);
    };
    on.api().master(n).open(request_of(pods_in(many_pods.name_space)), 1min, std::move(follow));
  };
  return timed(on, lists_per_run, 1, list);
}

result<row> bind_pod(cluster& on) {
  return create_and_bind(on, "one", std::min<std::uint64_t>(50, scaled(on, 10'000)), 1, "");
}
result<row> bind_pods(cluster& on) {
  return create_and_bind(on, "bare", scaled(on, 10'000), most_pending, "");
}
result<row> anti_affinity(cluster& on) {
  return create_and_bind(on, "apart", scaled(on, 2000), most_pending, one_per_node);
}
result<row> deployment_small(cluster& on) { return deploy_on_nodes(on, "small", 1000); }
result<row> deployment_large(cluster& on) { return deploy_on_nodes(on, "large", 10'000); }

} // namespace troupe::bench::loads
