#include "actors/kubelet/server/server.hpp"

#include "actors/api/http/handover.hpp"
#include "actors/api/http/mapping.hpp"
#include "actors/api/http/pass_on.hpp"
#include "actors/api/http/splice.hpp"
#include "actors/kernel/actor.hpp"
#include "actors/kubelet/pod/plan.hpp"
#include "actors/kubelet/pod/view.hpp"
#include "actors/kubelet/server/backends.hpp"
#include "actors/kubelet/server/streams.hpp"
#include "config/api/peek.hpp"
#include "config/api/views/reader.hpp"
#include "runtime/stream/log_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>
#include <condition_variable>
#include <mutex>

namespace troupe::kubelet {

namespace {

using json = nlohmann::json;

constexpr auto ask_deadline = 5s;
constexpr auto backend_deadline = 4h; // for an answer to begin: who asked may go before
constexpr auto stall = 60s;           // a reader that takes nothing for so long is given up

struct server_state {
  server_state() = default;
  server_settings with;
  stream_clients streams;
  backend_clients backends;
};
using server_pointer = kernel::self_ptr<server_actor, server_state>;

void fail(const http::responder& to, reason why, std::string message) {
  to.answer(http::failure_response({.reason = why, .message = std::move(message)}));
}

/// Nothing when it is not given; fails when it is no number.
result<std::optional<std::uint64_t>> count(const http::target& from, std::string_view name) {
  auto text = from.option(name);
  if (text.empty())
    return std::optional<std::uint64_t>();
  std::uint64_t out = 0;
  auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
  if (error != std::errc() || end != text.data() + text.size())
    return failure{.reason = reason::bad_request,
                   .message =
                     "the value of " + std::string(name) + " is no number: " + std::string(text)};
  return std::optional(out);
}

result<stream::log_options> options_of(const http::target& from, instant now) {
  stream::log_options out;
  OR_RETURN(out.tail, count(from, "tailLines"));
  OR_RETURN(out.limit, count(from, "limitBytes"));
  OR_RETURN(auto seconds, count(from, "sinceSeconds"));
  if (seconds)
    out.since = now - std::chrono::seconds(*seconds);
  if (auto text = from.option("sinceTime"); !text.empty()) {
    out.since = stream::parse_log_time(text);
    if (!out.since)
      return failure{.reason = reason::bad_request,
                     .message = "the value of sinceTime is no time: " + std::string(text)};
  }
  out.timestamps = from.is_on("timestamps");
  out.follow = from.is_on("follow");
  return out;
}

/// Hands pieces to a slow reader: the reading thread waits while the stream is full.
class sink {
public:
  explicit sink(http::stream to) : to_(std::move(to)), gate_(std::make_shared<gate>()) {}

  bool operator()(std::string piece) const {
    auto bytes = share(std::move(piece));
    while (true) {
      switch (to_.write(bytes)) {
      case http::push::queued: return true;
      case http::push::gone: return false;
      case http::push::full: break;
      }
      std::unique_lock lock(gate_->mutex);
      gate_->open = false;
      to_.on_drain([gate = gate_] {
        std::lock_guard opening(gate->mutex);
        gate->open = true;
        gate->turned.notify_all();
      });
      if (!gate_->turned.wait_for(lock, stall, [this] { return gate_->open || to_.gone(); }))
        return false;
    }
  }

private:
  struct gate {
    std::mutex mutex;
    std::condition_variable turned;
    bool open = false;
  };
  http::stream to_;
  std::shared_ptr<gate> gate_;
};

/// Reads on one of the readers' threads until the log or the client has ended.
void stream_log(server_pointer self, const std::string& path, const stream::log_options& wanted,
                std::shared_ptr<std::atomic<bool>> alive, const http::responder& to) {
  auto job = [path, wanted, alive, to] {
    auto out = to.begin(200, {{"Content-Type", "text/plain"}});
    out.on_gone([alive] { *alive = false; });
    auto end = stream::read_log({path, [alive] { return alive->load(); }}, wanted, sink(out));
    if (end)
      out.end();
    else
      out.abort();
  };
  if (!self->state.with.readers->post(job))
    fail(to, reason::too_many_requests, "too many logs are being read on this node");
}

/// What is asked of which log.
struct log_request {
  std::string container;
  bool previous = false;
  stream::log_options wanted;
};

/// Why there is no log, in Kubernetes' words.
std::string without_log(const log_request& asked, const api::object& of) {
  if (asked.previous)
    return "previous terminated container \"" + asked.container + "\" in pod \"" + of.meta.name
           + "\" not found";
  auto out =
    "container \"" + asked.container + "\" in pod \"" + of.meta.name + "\" is waiting to start";
  auto status = json::parse(api::peek_raw(*of.body, {"status"}).value_or("null"), nullptr, false);
  for (const auto* list : {"initContainerStatuses", "containerStatuses"})
    for (const auto& one : status.is_object() ? status.value(list, json::array()) : json::array())
      if (one.value("name", "") == asked.container && one["state"].contains("waiting")) {
        auto why = one["state"]["waiting"].value("reason", "");
        auto image = why == "ErrImagePull" || why == "ImagePullBackOff";
        return out + ": " + (image ? "trying and failing to pull image" : why);
      }
  return out;
}

void read_log_of(server_pointer self, const api::object_ptr& of, const log_request& asked,
                 const result<engine::inspected>& seen, const http::responder& to) {
  auto view = read_pod(*of);
  const auto* run =
    seen && view ? run_to_read(*view, seen->state, asked.container, asked.previous) : nullptr;
  auto alive = std::make_shared<std::atomic<bool>>(
    asked.wanted.follow && run != nullptr && run->state == runtime::container_state::running);
  if (*alive)
    self->after(0ns, follower_due{of->meta.uid, run->id, alive});
  if (run != nullptr && !run->log_path.empty())
    return stream_log(self, run->log_path, asked.wanted, alive, to);
  // The runtime is away, or has forgotten the container: its files are still there.
  pod named;
  named.meta = of->meta;
  auto folder = log_directory(named, *self->state.with.node) + "/" + asked.container;
  auto path = seen && !seen->state.containers.empty()
                ? result<std::string>(failure{.reason = reason::not_found, .message = {}})
                : stream::find_log(folder, asked.previous);
  if (!path)
    return fail(to, reason::bad_request, without_log(asked, *of));
  stream_log(self, *path, asked.wanted, alive, to);
}

void serve_log(server_pointer self, const http::target& target, const http::responder& to) {
  if (target.segments.size() != 4)
    return fail(to, reason::not_found, "logs are at /containerLogs/NAMESPACE/POD/CONTAINER");
  auto wanted = options_of(target, self->now());
  if (!wanted)
    return to.answer(http::failure_response(wanted.error()));
  log_request asked{target.segments[3], target.is_on("previous"), *wanted};
  self
    ->ask(self->state.with.manager, find_pods{target.segments[1], target.segments[2]}, ask_deadline)
    .then([self, asked, to](const result<found_pods>& r) {
      if (!r || r->all.empty())
        return fail(to, reason::not_found, "the pod is not on this node");
      auto of = r->all.front();
      self->ask(self->state.with.engine, engine::inspect{of->meta.uid}, ask_deadline)
        .then([self, of, asked, to](const result<engine::inspected>& seen) {
          read_log_of(self, of, asked, seen, to);
        });
    });
}

void look_after(server_pointer self, const follower_due& m) {
  if (!*m.alive)
    return;
  self->ask(self->state.with.engine, engine::inspect{m.pod_uid}, ask_deadline)
    .then([self, m](const result<engine::inspected>& r) {
      auto runs = !r || std::ranges::any_of(r->state.containers, [&](const auto& c) {
        return c.id == m.container_id && c.state == runtime::container_state::running;
      });
      if (runs)
        self->after(1s, m);
      else
        *m.alive = false; // what is written so far is still read
    });
}

void serve_pods(server_pointer self, const http::responder& to) {
  self->ask(self->state.with.manager, find_pods{}, ask_deadline)
    .then([to](const result<found_pods>& r) {
      if (!r)
        return to.answer(http::failure_response(r.error()));
      std::string body = R"({"apiVersion":"v1","kind":"PodList","metadata":{},"items":[)";
      for (const auto& one : r->all) {
        if (body.back() != '[')
          body += ',';
        api::append_with_version(body, *one->body, one->meta.version);
      }
      body += "]}";
      http::response out;
      out.fields = {{"Content-Type", "application/json"}};
      out.body = share(std::move(body));
      to.answer(std::move(out));
    });
}

/// Opens the stream at the runtime and hands the client over.
void open_stream(server_pointer self, const asked& m, const http::target& target,
                 const runtime::pod_state& seen) {
  const auto& kind = target.segments.front();
  auto given = [self, m](const result<engine::stream_at>& r) {
    auto at = r ? parse_stream_url(r->url) : result<stream_address>(r.error());
    if (!at)
      return m.to.answer(http::failure_response(at.error()));
    http::hand_over(*self->state.streams.to(*at), upgrade_request(*m.what, *at), m.to,
                    "opening the runtime's stream");
  };
  const auto& engine = self->state.with.engine;
  if (kind == "portForward") {
    const auto* sandbox = current(seen);
    if (sandbox == nullptr || sandbox->state != runtime::sandbox_state::ready)
      return fail(m.to, reason::bad_request, "the pod is not running");
    self->ask(engine, engine::open_ports{sandbox->id, ports_of(target)}, ask_deadline).then(given);
    return;
  }
  auto name = target.segments.size() == 4 ? target.segments[3] : std::string();
  const auto* container = latest(seen, name);
  if (container == nullptr || container->state != runtime::container_state::running)
    return fail(m.to, reason::bad_request, "container not found (\"" + name + "\")");
  auto which = stream_kinds_of(target);
  if (!which.in && !which.out && !which.err)
    return fail(m.to, reason::bad_request, "you must specify at least 1 of stdin, stdout, stderr");
  if (kind == "attach")
    self->ask(engine, engine::open_attach{container->id, which}, ask_deadline).then(given);
  else
    self->ask(engine, engine::open_exec{container->id, command_of(target), which}, ask_deadline)
      .then(given);
}

void serve_stream(server_pointer self, const asked& m, const http::target& target) {
  if (target.segments.size() < 3)
    return fail(m.to, reason::not_found, "streams are at /KIND/NAMESPACE/POD/CONTAINER");
  if (!m.what->fields.has("Upgrade"))
    return fail(m.to, reason::bad_request, "Upgrade request required");
  self
    ->ask(self->state.with.manager, find_pods{target.segments[1], target.segments[2]}, ask_deadline)
    .then([self, m, target](const result<found_pods>& r) {
      if (!r || r->all.empty())
        return fail(m.to, reason::not_found, "the pod is not on this node");
      self->ask(self->state.with.engine, engine::inspect{r->all.front()->meta.uid}, ask_deadline)
        .then([self, m, target](const result<engine::inspected>& seen) {
          if (!seen)
            return m.to.answer(http::failure_response(seen.error()));
          open_stream(self, m, target, seen->state);
        });
    });
}

void pass_on(server_pointer self, const asked& m, const backend_request& wanted) {
  if (const auto& at = wanted.to; at.scheme == "tcp")
    return http::serve_tunnel(*self->state.backends.threads(), at.address, at.port, m.to);
  auto client = self->state.backends.to(wanted.to, self->monotonic());
  if (!client)
    return m.to.answer(http::failure_response(client.error()));
  http::request what{.method = m.what->method,
                     .target = wanted.target,
                     .fields = http::for_next_hop(m.what->fields),
                     .body = m.what->body,
                     .from = {}};
  if (http::asks_upgrade(m.what->fields))
    http::hand_over(**client, std::move(what), m.to, "error trying to reach service");
  else
    http::pass_on(**client, std::move(what), m.to,
                  {.head_deadline = backend_deadline, .refusal = [](const failure& why) {
                     return http::failure_response(
                       {.reason = reason::unavailable,
                        .message = "error trying to reach service: " + why.message});
                   }});
}

bool has_pod_ip(const api::object& pod, const std::string& address) {
  const auto root = views::reader::of(pod);
  bool found = root && (*root)["status"]["podIP"].view() == address;
  if (root)
    (*root)["status"]["podIPs"].each(
      [&](views::reader one) { found = found || one["ip"].view() == address; });
  return found;
}

/// Only to what this node answers for.
void serve_proxied(server_pointer self, const asked& m) {
  auto wanted = parse_backend_request(m.what->target);
  if (!wanted)
    return m.to.answer(http::failure_response(wanted.error()));
  if (const auto& node = *self->state.with.node;
      wanted->to.address == node.address || wanted->to.address == node.second_address)
    return pass_on(self, m, *wanted);
  self->ask(self->state.with.manager, find_pods{}, ask_deadline)
    .then([self, m, wanted = *wanted](const result<found_pods>& r) {
      auto here = r && std::ranges::any_of(r->all, [&](const api::object_ptr& pod) {
                    return has_pod_ip(*pod, wanted.to.address);
                  });
      if (!here)
        return fail(m.to, reason::unavailable, "no pod of this node has that address");
      pass_on(self, m, wanted);
    });
}

server_actor::behavior_type server(server_pointer self, const server_settings& with) {
  self->state.with = with;
  return {
    [self](const asked& m) {
      auto target = http::parse_target(m.what->target);
      if (!target)
        return m.to.answer(http::failure_response(target.error()));
      const auto& first = target->segments.empty() ? std::string() : target->segments.front();
      if (first == "exec" || first == "attach" || first == "portForward")
        serve_stream(self, m, *target);
      else if (first == "proxy")
        serve_proxied(self, m);
      else if (m.what->method != "GET")
        fail(m.to, reason::method_not_allowed, "only GET is served here");
      else if (first == "containerLogs")
        serve_log(self, *target, m.to);
      else if (first == "pods" || first == "runningpods")
        serve_pods(self, m.to);
      else
        fail(m.to, reason::not_found, "nothing is served at " + target->path);
    },
    [self](const follower_due& m) { look_after(self, m); },
  };
}

} // namespace

server_actor spawn_server(const kernel::place& at, server_settings with) {
  return kernel::spawn<server_actor, server_state>(at, server, std::move(with));
}

} // namespace troupe::kubelet
