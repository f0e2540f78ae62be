// What the manager holds, and the parts of its work. Internal to manager*.cpp. A node may keep
// thousands of finished pods: nothing that concerns one pod walks over the others.
#pragma once

#include "actors/kernel/actor.hpp"
#include "actors/kubelet/manager.hpp"
#include "actors/kubelet/node/admission.hpp"
#include "actors/kubelet/pod/aside.hpp"

namespace troupe::kubelet::managing {

/// One pod of this node.
struct entry {
  kernel::stable<worker_actor> worker;
  api::object_ptr object; // null: an orphan
  std::string child;      // its worker's name, who runs or refuses it; empty: not judged yet
  bool gone = false;      // the API has forgotten it
  std::optional<end_pod> end;
  death_record deaths{}; // of its worker
};

struct manager_state {
  manager_state() = default;
  manager_settings with;
  std::map<std::string, entry> pods;                   // by uid
  std::set<std::pair<std::string, std::string>> names; // of those, each with the uid
  std::set<std::string> statics;                       // uids, like the next two
  std::set<std::string> deferred;                      // they wait for room to grow
  std::set<std::string> device_users;
  std::set<std::string> resting; // set aside, and to be tried again
  tenancy room;
  known_services services;
  revision pods_told{};
  revision services_told{};
  api::string_map labels; // of the Node, as last read
  bool reading_node = false;
  std::vector<std::string> unjudged; // pods that wait for the next reading, by uid
  bool pods_known = false;
  bool statics_known = false;
  bool services_known = false;
  bool orphans_known = false;
  bool attends = false;                // the keeper of references: it has not died since
  duration clock_offset{};             // the time of day less the monotonic clock
  duration orphans_at = duration::max(); // monotonic: the next look for them
  duration orphans_until{};              // and until when further ones follow
  std::vector<client::informed> early; // news of pods from before the services were known
};
using pointer = kernel::self_ptr<manager_actor, manager_state>;

/// manager.cpp
void add_worker(pointer self, const std::string& uid, entry& e);

/// manager_room.cpp
bool has_ended(const api::object& of);
/// By this kubelet or an earlier one.
bool was_admitted(const api::object& of);
/// Gives the pod room or refuses it, and then a worker.
void judge(pointer self, entry& e);
void read_node(pointer self);
/// Its room is for others from now on.
void release_room(pointer self, const std::string& uid);
/// Nothing of it runs any more.
void release_devices(pointer self, const std::string& uid);
void show_device_users(pointer self);
room_answer resize(pointer self, const ask_room& m);

} // namespace troupe::kubelet::managing
