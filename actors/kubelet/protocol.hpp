// How the kubelet's actors speak: the manager, one worker per pod, the recorder of events, the
// node.
#pragma once

#include "actors/client/informer.hpp"
#include "actors/client/protocol.hpp"
#include "actors/kernel/protocol.hpp"
#include "actors/kubelet/engine/protocol.hpp"
#include "config/api/object.hpp"

#include <caf/typed_actor.hpp>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace troupe::kubelet {

// ---- recorder ----

/// Something worth telling happened to an object: becomes an Event.
struct happened {
  using local_only = void;
  std::string kind; // Pod, Node
  std::string ns;
  std::string name;
  std::string uid;
  std::string field; // spec.containers{a}; may be empty
  bool warning = false;
  std::string reason;
  std::string message;
};
std::string traced_object(const happened& m);

using recorder_actor = caf::typed_actor<proto::tell<happened>>;

// ---- worker ----

/// The pod as the API has it.
struct pod_is {
  using local_only = void;
  api::object_ptr of;
};
/// The API has forgotten the pod: end and remove what is left.
struct pod_is_gone {
  using local_only = void;
};
/// The runtime reported something of this pod.
struct look_again {
  using local_only = void;
};
/// A ConfigMap or Secret of the pod has changed, or their keeper is new: ask it again.
struct references_changed {
  using local_only = void;
};
/// The kubelet will not run this pod, or no longer.
struct end_pod {
  using local_only = void;
  std::string reason;
  std::string message;
  std::optional<duration> grace{}; // at most, whatever the pod asks for; told again, the shorter
  bool disrupts = false;           // no fault of the pod: it gets the condition DisruptionTarget
};
std::string traced_object(const pod_is& m);

/// The worker's own: time has come for something.
struct pod_timer {
  using local_only = void;
  std::uint64_t number = 0; // an older one is void
};
struct probe_due {
  using local_only = void;
  std::string container_id;
  std::uint8_t kind = 0; // probe_kind
};
struct contents_due {
  using local_only = void;
  std::uint64_t number = 0; // an older one is void
};
struct resumed { // after a pause within a hook
  using local_only = void;
  std::function<void()> run;
};

using worker_actor = caf::typed_actor< //
  proto::tell<pod_is>,                 //
  proto::tell<pod_is_gone>,            //
  proto::tell<look_again>,             //
  proto::tell<references_changed>,     //
  proto::tell<end_pod>,                //
  proto::tell<pod_timer>,              //
  proto::tell<probe_due>,              //
  proto::tell<contents_due>,           //
  proto::tell<resumed>>;

// ---- manager ----

/// An incarnation of a worker is there and knows nothing yet.
struct worker_started {
  using local_only = void;
  std::string uid;
  std::string path;       // the actor's
  std::string last_death; // of the incarnation before; empty: there was none
};
/// Nothing of the pod is left on this node.
struct pod_finished {
  using local_only = void;
  std::string uid;
};
/// Pods of this node, as the API has them.
struct find_pods {
  using local_only = void;
  std::string ns;   // empty: all
  std::string name; // empty: all
};
struct found_pods {
  using local_only = void;
  std::vector<api::object_ptr> all;
};
/// The node has no room for this pod any more.
struct evict_pod {
  using local_only = void;
  std::string uid;
  end_pod how;
};
/// A pod is to be resized: what it would ask for as a whole, with its overhead.
struct ask_room {
  using local_only = void;
  std::string uid;
  std::int64_t cpu_milli = 0;
  std::int64_t memory_bytes = 0;
};
struct room_answer {
  using local_only = void;
  enum class verdict : std::uint8_t {
    granted,    // and counted from now on
    deferred,   // others have it; the worker gets look_again when some is given back
    infeasible, // more than the node has
  };
  verdict is = verdict::granted;
  std::string message;
};
/// The workers' supervisor is new and has none: it needs them all again.
struct workers_lost {
  using local_only = void;
};
struct housekeeping { // the manager's own
  using local_only = void;
};
struct node_unread { // likewise: the Node could not be read, and pods wait for it
  using local_only = void;
};

using manager_actor = caf::typed_actor< //
  proto::tell<client::informed>,        // of pods and of services
  proto::tell<engine::pod_changed>,     // the runtime has news of one
  proto::tell<worker_started>,          //
  proto::tell<pod_finished>,            //
  proto::tell<evict_pod>,               //
  proto::ask<ask_room, room_answer>,    //
  proto::tell<workers_lost>,            //
  proto::ask<find_pods, found_pods>,    //
  proto::tell<housekeeping>,            //
  proto::tell<node_unread>>;

// ---- node ----

/// Something on the node's boards is new: its status is not to wait for the next look.
struct node_changed {
  using local_only = void;
};
using reporter_actor = caf::typed_actor<proto::tell<node_changed>>;

} // namespace troupe::kubelet
