// How the manager gives pods their room on the node, and takes it back.
#include "actors/kubelet/manager_state.hpp"
#include "actors/kubelet/requests.hpp"
#include "config/api/peek.hpp"

namespace troupe::kubelet::managing {

namespace {

constexpr auto read_node_again = 1s;

views::amounts supply(const manager_settings& with) {
  return supply_of(with.boards->allocatable.get(), with.max_pods, with.boards->devices.get());
}

std::optional<refusal> objection(const manager_state& s, const pod& p,
                                 const views::pod_demand& asked) {
  if (auto why = forbidden(p, *s.with.workers->node))
    return refusal{why->reason, why->message};
  if (s.with.boards->shuts_down.get())
    return refusal{"NodeShutdown", "Pod was rejected as the node is shutting down."};
  if (auto why = refuse_by_pressure(asked, qos_of(p), s.with.boards->pressed.get()))
    return why;
  if (auto why = refuse_by_labels(asked, s.labels))
    return why;
  return s.room.refuse(asked, supply(s.with));
}

/// A pod that cannot be read is its worker's to end.
std::optional<refusal> admit(pointer self, const api::object& of) {
  auto& s = self->state;
  auto asked = views::pod_demand::from(of);
  if (!asked || asked->ended)
    return std::nullopt;
  auto view = read_pod(of);
  if (!view)
    return std::nullopt;
  if (was_admitted(of)) { // a resize that is pending has to ask again
    auto has = requests_of(as_allocated(*view, of));
    asked->requests["cpu"] = has.cpu_milli;
    asked->requests["memory"] = has.memory_bytes;
  } else if (auto why = objection(s, *view, *asked)) {
    return why;
  }
  s.room.take(*asked);
  if (std::ranges::any_of(asked->requests, [](const auto& r) { return is_extended(r.first); })) {
    s.device_users.insert(of.meta.uid);
    show_device_users(self);
  }
  return std::nullopt;
}

void decide(pointer self, entry& e, const std::optional<refusal>& refused) {
  if (refused)
    e.end = end_pod{refused->reason, refused->message};
  add_worker(self, e.object->meta.uid, e);
}

void wake_deferred(pointer self) {
  for (const auto& uid : std::exchange(self->state.deferred, {}))
    if (auto found = self->state.pods.find(uid); found != self->state.pods.end())
      self->tell(found->second.worker.handle(), look_again{});
}

} // namespace

bool has_ended(const api::object& of) {
  auto phase = api::peek_text(*of.body, {"status", "phase"});
  return phase == "Succeeded" || phase == "Failed";
}

bool was_admitted(const api::object& of) {
  return of.meta.deleted || !api::peek_text(*of.body, {"status", "startTime"}).empty();
}

/// The Node decides on its labels, which others change at any time: it is read afresh before a pod
/// is refused for them.
void read_node(pointer self) {
  auto& s = self->state;
  if (s.unjudged.empty() || std::exchange(s.reading_node, true))
    return;
  const auto& node = s.with.workers->node->name;
  self
    ->ask(s.with.workers->api, client::call{get_request(node_user(node), {"", "nodes", {}, node})},
          client::call_deadline)
    .then([self, uids = std::exchange(s.unjudged, {})](const result<client::called>& r) {
      auto& state = self->state;
      state.reading_node = false;
      auto read = r && !failure_in(r->answer) && r->answer.body
                    ? api::parse_object(r->answer.body, r->answer.version)
                    : result<api::object>(failure{.reason = reason::unavailable, .message = {}});
      if (!read) {
        state.unjudged.insert(state.unjudged.end(), uids.begin(), uids.end());
        return self->after(read_node_again, node_unread{});
      }
      state.labels = read->meta.labels;
      for (const auto& uid : uids)
        if (auto found = state.pods.find(uid);
            found != state.pods.end() && found->second.child.empty())
          decide(self, found->second, admit(self, *found->second.object));
      read_node(self);
    });
}

void judge(pointer self, entry& e) {
  auto refused = admit(self, *e.object);
  if (!refused || refused->reason != "NodeAffinity")
    return decide(self, e, refused);
  self->state.unjudged.push_back(e.object->meta.uid);
  read_node(self);
}

void release_room(pointer self, const std::string& uid) {
  if (self->state.room.release(uid))
    wake_deferred(self);
}

void release_devices(pointer self, const std::string& uid) {
  if (self->state.device_users.erase(uid) > 0)
    show_device_users(self);
}

void show_device_users(pointer self) {
  const auto& s = self->state;
  s.with.boards->device_users.set(s.orphans_known ? std::optional{s.device_users} : std::nullopt);
}

room_answer resize(pointer self, const ask_room& m) {
  auto& s = self->state;
  auto done =
    s.room.resize(m.uid, {{"cpu", m.cpu_milli}, {"memory", m.memory_bytes}}, supply(s.with));
  if (done.frees)
    wake_deferred(self);
  if (done.lacks.empty())
    return {};
  if (done.never)
    return {room_answer::verdict::infeasible, done.lacks};
  s.deferred.insert(m.uid);
  return {room_answer::verdict::deferred, done.lacks};
}

} // namespace troupe::kubelet::managing
