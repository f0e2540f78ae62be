#include "actors/usage/meter.hpp"

#include "actors/api/http/mapping.hpp"
#include "actors/usage/pages.hpp"
#include "actors/usage/resources.hpp"
#include "config/base/effort.hpp"

#include <ctime>

namespace troupe::usage {
namespace {

constexpr duration step_deadline = 10s;
constexpr duration runtime_deadline = 2s; // then the reading goes without what only it knows
constexpr std::size_t most_readers = 256;
constexpr duration first_window = 1s;  // of the rates, when nobody has asked for them lately
constexpr duration sampled_for = 5min; // after the last question for rates

struct tick {
  using local_only = void;
};
struct warmed {
  using local_only = void;
};
using meter_interface = meter_actor::extend<proto::tell<tick>, proto::tell<warmed>>;
using taker = std::function<void(const result<reading>&)>;

/// What one version of a pod says: its running containers and its group.
struct outlined {
  revision version{};
  pod_reading pod;
};
using outlines = std::map<std::string, std::shared_ptr<const outlined>>; // by uid

struct measured {
  reading figures;
  std::shared_ptr<const outlines> known;
};

struct meter_state {
  meter_state() = default;
  meter_dependencies with;
  rates past;
  std::shared_ptr<const outlines> known = std::make_shared<const outlines>();
  bool busy = false;
  std::vector<taker> served;              // by the reading under way
  std::vector<taker> waiting;             // for the next
  detail wanted = detail::cpu_and_memory; // by those
  bool sampling = false;
  bool warm = false;                           // `past` has a sample that is old enough
  duration asked_at{};                         // monotonic: for rates
  std::vector<std::pair<detail, taker>> early; // they wait until it is warm
};
using meter_ptr = kernel::self_ptr<meter_interface, meter_state>;

/// Parses only the pods that have changed since `before`.
std::shared_ptr<const outlines> outlines_of(const std::vector<api::object_ptr>& pods,
                                            const kubelet::node_facts& node,
                                            const outlines& before) {
  auto out = std::make_shared<outlines>();
  effort::visited(pods.size());
  for (const auto& o : pods) {
    auto old = before.find(o->meta.uid);
    if (old != before.end() && old->second->version == o->meta.version) {
      out->insert(*old);
      continue;
    }
    auto pod = outline_of(*o);
    if (!pod.containers.empty())
      if (auto spec = kubelet::read_pod(*o))
        pod.group = kubelet::cgroup_of(*spec, node);
    (*out)[o->meta.uid] = std::make_shared<outlined>(outlined{o->meta.version, std::move(pod)});
  }
  return out;
}

pod_reading measure_pod(pod_reading out, const kernel_files& from, detail how) {
  if (out.group.empty())
    return out;
  out.used = from.of_group(out.group, how);
  for (auto& c : out.containers) {
    c.group = from.container_group(out.group, c.id);
    if (c.group.empty())
      continue;
    c.used = from.of_group(c.group, how);
    if (how == detail::all && out.interfaces.empty())
      out.interfaces = from.interfaces(c.group);
  }
  return out;
}

/// Blocks. The clocks are read here, beside the counters: a wait for the thread would bend rates.
result<reading> measure(const std::vector<api::object_ptr>& pods, const outlines& known,
                        const kubelet::node_facts& node, runtime::host& host, detail how) {
  kernel_files from;
  reading out;
  timespec up{};
  clock_gettime(CLOCK_BOOTTIME, &up);
  out.at = std::chrono::system_clock::now();
  out.steady = std::chrono::seconds{up.tv_sec} + duration{up.tv_nsec};
  out.node = {.name = node.name,
              .started = std::chrono::round<std::chrono::seconds>(out.at - out.steady),
              .used = from.of_machine()};
  for (const auto& o : pods)
    out.pods.push_back(measure_pod(known.at(o->meta.uid)->pod, from, how));
  if (how == detail::all) {
    OR_RETURN(auto facts, host.facts());
    out.cpus = facts.cpus;
    out.disk = {facts.disk_bytes, facts.disk_available, facts.inodes, facts.inodes_available};
    out.node.interfaces = from.interfaces({});
  }
  return out;
}

void begin_reading(meter_ptr self);

void end_reading(meter_ptr self, result<reading> r) {
  auto& s = self->state;
  if (r)
    s.past.apply(*r);
  for (const auto& take : std::exchange(s.served, {}))
    take(r);
  s.busy = false;
  if (!s.waiting.empty())
    begin_reading(self);
}

/// The runtime takes milliseconds for each container: it is asked only for what nobody else knows.
void ask_runtime(meter_ptr self, result<reading> r, detail how) {
  if (!r || (how == detail::cpu_and_memory && r->complete()))
    return end_reading(self, std::move(r));
  self->ask(self->state.with.engine, engine::ask_usage{}, runtime_deadline)
    .then([self, r = std::move(r)](const result<engine::usages>& used) mutable {
      if (used)
        r->add(used->all);
      end_reading(self, std::move(r));
    });
}

void begin_reading(meter_ptr self) {
  auto& s = self->state;
  if (std::exchange(s.busy, true))
    return;
  s.served = std::exchange(s.waiting, {});
  auto how = std::exchange(s.wanted, detail::cpu_and_memory);
  self->ask(s.with.manager, kubelet::find_pods{}, step_deadline)
    .then([self, how](result<kubelet::found_pods> found) {
      if (!found)
        return end_reading(self, found.error());
      const auto& with = self->state.with;
      auto work = [pods = std::move(found->all), node = with.node, host = with.host,
                   claims = with.claims, before = self->state.known, how]() -> result<measured> {
        auto known = outlines_of(pods, *node, *before);
        OR_RETURN(auto out, measure(pods, *known, *node, *host, how));
        if (claims && how == detail::all)
          out.claims = claims->uses();
        return measured{std::move(out), std::move(known)};
      };
      kernel::run(*self, *with.files, std::move(work), step_deadline)
        .then([self, how](result<measured> r) {
          if (!r)
            return end_reading(self, r.error());
          self->state.known = std::move(r->known);
          ask_runtime(self, std::move(r->figures), how);
        });
    });
}

failure too_many_readers() {
  return {.reason = reason::too_many_requests, .message = "too many wait for this node's figures"};
}

void with_reading(meter_ptr self, detail how, taker take) {
  auto& s = self->state;
  if (s.waiting.size() >= most_readers)
    return take(too_many_readers());
  s.waiting.push_back(std::move(take));
  s.wanted = std::max(s.wanted, how);
  begin_reading(self);
}

/// A rate needs an earlier sample. The first question takes one, and starts the sampling.
void with_rates(meter_ptr self, detail how, taker take) {
  auto& s = self->state;
  s.asked_at = self->monotonic();
  if (s.warm)
    return with_reading(self, how, std::move(take));
  if (s.early.size() >= most_readers)
    return take(too_many_readers());
  s.early.emplace_back(how, std::move(take));
  if (std::exchange(s.sampling, true))
    return;
  s.past = {};
  with_reading(self, detail::cpu_and_memory,
               [self](const result<reading>&) { self->after(first_window, warmed{}); });
}

/// One reading serves all of them.
void serve_early(meter_ptr self) {
  auto& s = self->state;
  s.warm = true;
  for (auto& [how, take] : std::exchange(s.early, {})) {
    s.waiting.push_back(std::move(take));
    s.wanted = std::max(s.wanted, how);
  }
  begin_reading(self);
  self->after(rates::usual_window, tick{});
}

void sample(meter_ptr self) {
  auto& s = self->state;
  if (self->monotonic() - s.asked_at >= sampled_for) {
    s.sampling = s.warm = false;
    return;
  }
  begin_reading(self);
  self->after(rates::usual_window, tick{});
}

result<void> serve_page(meter_ptr self, const kubelet::asked& m) {
  OR_RETURN(auto target, http::parse_target(m.what->target));
  auto* page = target.path == "/metrics/resource"   ? resource_page
               : target.path == "/metrics/cadvisor" ? cadvisor_page
               : target.segments.front() == "stats" ? summary_page
                                                    : nullptr;
  if (page == nullptr)
    return failure{.reason = reason::not_found, .message = "nothing is served at " + target.path};
  if (m.what->method != "GET")
    return failure{.reason = reason::method_not_allowed, .message = "only GET is served here"};
  auto brief = page == resource_page || target.is_on("only_cpu_and_memory");
  const auto* type =
    page == summary_page ? "application/json" : "text/plain; version=0.0.4; charset=utf-8";
  (page == summary_page ? with_rates : with_reading)( // the others show only counters
    self, brief ? detail::cpu_and_memory : detail::all,
    [to = m.to, page, type](const result<reading>& r) {
      if (!r)
        return to.answer(http::failure_response(r.error()));
      to.answer({.code = 200, .fields = {{"Content-Type", type}}, .body = share(page(*r))});
    });
  return {};
}

meter_interface::behavior_type meter(meter_ptr self, meter_dependencies with) {
  self->state.with = std::move(with);
  return {
    [self](const client::call&) -> kernel::reply<client::called> {
      auto later = self->promise<client::called>();
      with_rates(self, detail::cpu_and_memory, [later](const result<reading>& r) mutable {
        if (r)
          later.answer(client::called{{.body = share(write_report(*r))}});
        else
          later.answer(r.error());
      });
      return later;
    },
    [self](const kubelet::asked& m) {
      if (auto served = serve_page(self, m); !served)
        m.to.answer(http::failure_response(served.error()));
    },
    [self](const tick&) { sample(self); },
    [self](const warmed&) { serve_early(self); },
  };
}

} // namespace

meter_actor spawn_meter(const kernel::place& at, meter_dependencies with) {
  return kernel::spawn<meter_interface, meter_state>(at, meter, std::move(with));
}

kernel::portal meter_portal(const meter_actor& of) {
  kernel::portal out{portal_name, of};
  out.accept<client::call>({kernel::role::master});
  return out;
}

} // namespace troupe::usage
