#include "actors/kubelet/recorder.hpp"

#include "actors/kernel/actor.hpp"
#include "actors/kubelet/requests.hpp"
#include "config/api/json_text.hpp"
#include "config/base/dns_names.hpp"

#include <nlohmann/json.hpp>

#include <deque>
#include <map>

namespace troupe::kubelet {

namespace {

using json = nlohmann::json;

/// Normal events wait so long: the status that follows one is written first, and those of a start
/// share a write to the disk.
constexpr auto gathering = 100ms;

struct gathered {
  using local_only = void;
};
using recorder_interface = recorder_actor::extend<proto::tell<gathered>>;

/// An Event that the API has, or will have.
struct remembered {
  std::string name;
  std::int64_t count = 0;
  std::uint64_t used = 0; // orders by the last use
  bool created = false;
};

struct recorder_state {
  recorder_state() = default;
  recorder_settings with;
  random_source random{0};
  std::map<std::string, remembered> known; // by all that is the same in repeated events
  std::deque<happened> waiting;
  std::size_t in_flight = 0;
  std::uint64_t clock = 0;
};
using recorder_pointer = kernel::self_ptr<recorder_interface, recorder_state>;

std::string key_of(const happened& e) {
  return e.kind + '\0' + e.uid + '\0' + e.field + '\0' + e.reason + '\0' + e.message;
}

std::string digits(std::uint64_t number) {
  std::string out;
  for (int shift = 60; shift >= 0; shift -= 4)
    out += "0123456789abcdef"[(number >> shift) & 15U];
  return out;
}

json body_of(const happened& e, const remembered& r, const std::string& node, instant now) {
  json about = {{"kind", e.kind}, {"name", e.name}, {"uid", e.uid}, {"apiVersion", "v1"}};
  if (!e.ns.empty())
    about["namespace"] = e.ns;
  if (!e.field.empty())
    about["fieldPath"] = e.field;
  auto time = api::format_time(now);
  return {{"apiVersion", "v1"},
          {"kind", "Event"},
          {"metadata", {{"name", r.name}, {"namespace", e.ns.empty() ? "default" : e.ns}}},
          {"involvedObject", std::move(about)},
          {"reason", e.reason},
          {"message", e.message.substr(0, 1024)},
          {"source", {{"component", "kubelet"}, {"host", node}}},
          {"firstTimestamp", time},
          {"lastTimestamp", time},
          {"count", 1},
          {"type", e.warning ? "Warning" : "Normal"},
          {"reportingComponent", "kubelet"},
          {"reportingInstance", node}};
}

/// Messages hold what programs say, cut anywhere: it need not be UTF-8.
std::string text_of(const json& tree) {
  std::string out;
  api::append_tree(out, tree);
  return out;
}

void make_room(recorder_state& s) {
  if (s.known.size() < s.with.remembered)
    return;
  // Half of them at a time: most events are new ones, and none should pay for a search.
  std::erase_if(s.known, [&](const auto& one) {
    return s.clock - one.second.used >= s.with.remembered / 2;
  });
}

void pump(recorder_pointer self);

void send(recorder_pointer self, const happened& e) {
  auto& s = self->state;
  auto key = key_of(e);
  auto user = node_user(s.with.node);
  if (!s.known.contains(key))
    make_room(s);
  auto& r = s.known[key];
  r.used = ++s.clock;
  ++r.count;
  auto ns = e.ns.empty() ? std::string("default") : e.ns;
  api::request request;
  if (r.created) {
    json body = {{"count", r.count}, {"lastTimestamp", api::format_time(self->now())}};
    request = patch_request(user, {"", "events", ns, r.name}, {}, text_of(body));
  } else {
    r.name = fitted_name(e.name, 230) + "." + digits(s.random());
    r.count = 1;
    r.created = true;
    request = create_request(user, {"", "events", ns, {}},
                             text_of(body_of(e, r, s.with.node, self->now())));
  }
  ++s.in_flight;
  self->ask(s.with.api, client::call{std::move(request)}, client::call_deadline)
    .then([self, key](const result<client::called>& answer) {
      auto& state = self->state;
      --state.in_flight;
      if (!answer || failure_in(answer->answer))
        state.known.erase(key); // the next of its kind is created anew
      pump(self);
    });
}

void pump(recorder_pointer self) {
  auto& s = self->state;
  while (s.in_flight < s.with.in_flight && !s.waiting.empty()) {
    auto next = std::move(s.waiting.front());
    s.waiting.pop_front();
    send(self, next);
  }
}

recorder_interface::behavior_type recorder(recorder_pointer self, const recorder_settings& with) {
  self->state.with = with;
  self->state.random = self->process().random("kubelet/events");
  return {
    [self](const happened& m) {
      auto& s = self->state;
      if (s.waiting.size() == s.with.waiting)
        s.waiting.pop_front();
      s.waiting.push_back(m);
      if (m.warning || s.waiting.size() >= s.with.in_flight)
        pump(self);
      else if (s.waiting.size() == 1)
        self->after(gathering, gathered{});
    },
    [self](const gathered&) { pump(self); },
  };
}

} // namespace

recorder_actor spawn_recorder(const kernel::place& at, recorder_settings with) {
  return kernel::spawn<recorder_interface, recorder_state>(at, recorder, std::move(with));
}

} // namespace troupe::kubelet
