// What a worker holds, and the parts of its work. Internal to worker*.cpp.
#pragma once

#include "actors/kernel/actor.hpp"
#include "actors/kubelet/pod/plan.hpp"
#include "actors/kubelet/pod/probes.hpp"
#include "actors/kubelet/pod/recollection.hpp"
#include "actors/kubelet/pod/resize.hpp"
#include "actors/kubelet/pod/restarts.hpp"
#include "actors/kubelet/pod/tokens.hpp"
#include "actors/kubelet/pod/worker.hpp"

#include <functional>
#include <list>
#include <map>
#include <set>
#include <string>

namespace troupe::kubelet::work {

/// A container that is being stopped, by whichever steps asked for it.
struct ending {
  instant end{};     // KILL then
  bool hook = false; // its preStop hook runs: TERM comes after it
  std::vector<std::function<void(const result<kernel::done>&)>> then;
};

/// The pod's claims, CSI and NFS volumes.
struct disk_state {
  std::optional<mounting::disk_places> places; // nothing: they are not known to be mounted
  instant asked{};
  duration wait{}; // after the last failure
  bool released = false;
};

/// The pod's ConfigMaps and Secrets.
struct reference_state {
  std::map<reference, referenced::content_ptr> held;
  std::optional<references> decoded; // a copy of them, while containers are being made
  result<void> fit;                  // a failure: they are more than a pod may have
  bool complete = false;             // all that the pod names are held
  std::size_t bytes = 0;             // as an allowance counts them
  duration read_at{};                // monotonic: when they were last the newest
};

/// The files that follow those, tokens and the pod's own fields.
struct content_state {
  std::optional<std::size_t> shown; // a print of what was last sent to the machine
  bool unread = false;              // the keeper of references is to be asked again
  bool unshown = false;             // what the files are made of has changed
  bool following = false;           // references or tokens are being fetched for them
  bool failed = false;              // try again with the timer
  duration next_token{};            // monotonic: after a failure none is asked for before
  std::uint64_t timer = 0;
  duration timer_at = duration::max();     // monotonic
  std::list<std::function<void()>> writes; // the first one is under way
};

struct departure; // worker_leaving.cpp

struct state {
  state() = default;
  std::shared_ptr<const worker_settings> with;
  std::string uid;
  api::object_ptr object; // null: an orphan, or not told yet
  pod spec; // with the sizes that the node has granted
  sizes wanted;
  std::uint32_t round = 0;                                // how often all containers started over
  std::map<std::string, std::vector<std::string>> layers; // of the sandbox's image volumes, by name
  std::string stopped;  // the last sandbox that is known to have given its network back
  bool at_rest = false; // it is over, and has given back all but its files
  reference_state refs;
  content_state contents;
  std::map<std::string, std::size_t> built; // bytes of each container's last configuration
  held_tokens tokens;
  disk_state mounts;
  runtime::preparation ahead; // made for the first container while the runtime was at work
  std::string handler;   // of its RuntimeClass
  runtime::pod_state seen;
  memory known;
  recollection recollected; // of the first status that this worker saw
  probe_book probes;
  bool gone = false;       // the API has forgotten it, or never knew it
  bool terminal = false;   // it was Succeeded or Failed before we saw it
  bool removed = false;    // we have told the API to forget it
  bool untouched = false;  // no kubelet has had it: the runtime has nothing of it
  bool busy = false;       // between looking and the last step
  bool dirty = false;      // look again afterwards
  bool stirred = false;    // likewise, but only for news of the runtime
  bool settled = false;    // nothing is to do or to tell while the runtime shows `seen`
  bool gave_up = false;    // on a job that may still leave files or mounts
  bool awaits_api = false; // for its first tokens and references
  bool starting = false;   // the runtime is making a container: that is waited for
  bool interrupt = false;  // leave the remaining steps then: the pod is to end
  std::uint64_t epoch = 0; // continuations of an older one are void
  std::uint64_t timer = 0;
  std::map<std::string, ending> endings; // by container id
  std::shared_ptr<departure> leaving;    // null: it has not begun to leave the service rules
  std::size_t sandboxes_made = 0;        // being made, also for steps that were left
  bool observing = false;
  std::map<std::string, runtime::image> images; // looked for while the sandbox was being made
  std::shared_ptr<const std::string> pulling;   // the image; its pull lasts while this is held
  std::map<std::string, std::string> words;     // termination messages by container id
  std::string told;                             // the status the API has from us, until `object` has it
  std::size_t told_print = 0;                   // its hash
  revision told_at{};                           // with which version of the object
  bool telling = false;
  bool hushed = false;
  std::optional<plan> untold; // the last one while it was hushed
  std::string under_way; // being told
  std::string to_tell;   // sent once the one under way is answered
  cause_id to_tell_of{}; // the message that found it out
  std::function<void(bool lost)> after_told; // `lost`: it may arrive if it is sent again
  std::set<std::string> noted; // events that are told once: reason and container
};
using pointer = kernel::self_ptr<worker_actor, state>;

/// Not of an orphan, nor of a pod that was set aside: those may have left anything.
inline bool knows_spec(const state& s) { return !s.spec.containers.empty(); }

/// How a step ended: the next one may follow; or look anew, at once or after a pause.
enum class step_end : std::uint8_t { done, look, pause };
using step_done = std::function<void(step_end)>;

/// worker.cpp
void sync(pointer self);

/// worker_steps.cpp
void perform(pointer self, const step& s, step_done then);

/// worker_leaving.cpp
/// `then` once no request is on its way to a pod that is to end; within half of `grace`.
void leave_rules(pointer self, duration grace, std::function<void()> then);

/// worker_start.cpp
void start(pointer self, const start_container& s, step_done then);
void run(pointer self, const run_sandbox& s, step_done then);

/// worker_images.cpp
using image_failed = std::function<void(const std::string& image, waiting why)>;
/// Those of the volumes that the container mounts, then its own, which `then` gets.
void fetch_images(pointer self, const container& c, const image_failed& failed,
                  const std::function<void(runtime::image)>& then);
/// Whether it waits for an image that the pod no longer names.
bool pulls_in_vain(const state& s);
/// While the sandbox is being made: the images that will be needed first.
void look_for_images(pointer self);

/// worker_variables.cpp
/// `then` gets the container with the values that it takes from files, or why one is missing.
void read_variables(pointer self, const container& c,
                    const std::function<void(result<container>)>& then);

/// worker_resize.cpp
/// Asks for what the pod wants and was not granted yet. Ends with `done`, also when it is refused.
void find_room(pointer self, const step_done& then);
void resize(pointer self, const resize_pod& what, const step_done& then);

/// worker_probes.cpp
void arrange_probes(pointer self);
void probe_now(pointer self, const probe_due& due);

/// What came of a probe or a hook.
struct acted {
  enum class how : std::uint8_t {
    succeeded,
    failed,
    untried, // the kubelet or the runtime could not: it says nothing about the container
  };
  how came = how::succeeded;
  std::string text;
  bool good() const { return came == how::succeeded; }
};
enum class purpose : std::uint8_t { probe, hook };
/// Runs an action against a container.
void act(pointer self, const container& c, const std::string& container_id, const action& what,
         purpose why, duration limit, std::function<void(acted)> then);

/// worker_status.cpp
void tell_status(pointer self, const plan& next);
/// Frees the text of what was told, once the object shows it.
void drop_told(state& s);
/// For a moment, that the pod is being made is not told: a quick start is one write, not three.
void hush(pointer self);
void note(pointer self, bool warning, std::string reason, std::string message,
          const std::string& container_name = {});

/// Reads the termination messages of containers that have ended since and puts them into `seen`.
void hear_last_words(pointer self, std::function<void()> then);
/// Only those that were read before.
void add_last_words(state& s);

/// worker_prepare.cpp
/// What can be written while the sandbox is being made. What fails is found with a container.
void prepare_early(pointer self, const std::function<void()>& then);
void prepare_sandbox(pointer self, std::uint32_t attempt,
                     std::function<void(result<runtime::sandbox_config>)> then);
struct container_to_make {
  container c;
  std::uint32_t attempt = 0;
  runtime::image image;
};
/// What the runtime is told to create, or why it cannot be.
struct container_setup {
  std::optional<waiting> problem;
  std::string sandbox_id;
  runtime::container_config config;
  runtime::sandbox_config sandbox;
  runtime::preparation meanwhile; // to be made before it starts
};
/// Makes what the container mounts. There must be a sandbox.
void prepare_container(pointer self, container_to_make made,
                       std::function<void(container_setup)> then);

/// worker_contents.cpp
/// Differs, as good as surely, when anything that is shown does.
std::size_t print_of(const std::vector<runtime::content_to_show>& all);
/// Has the machine make it, after what was asked for before; `then` at once where there is nothing
/// to make.
void prepare_files(pointer self, runtime::preparation what,
                   const std::function<void(const result<void>&)>& then);
/// Does what `state::contents` says is due, and sets the timer for what will be.
void follow_contents(pointer self);
void take_contents_timer(pointer self, const contents_due& m);

/// worker_references.cpp
/// Begins the request of this number, from 0, and calls `ended` when it is answered, in a later
/// message. False: there are no more.
using turn = std::function<bool(std::size_t number, const std::function<void()>& ended)>;
/// A few requests at a time, however many one pod needs; `then` after the last answer.
void in_turns(turn begin, std::function<void()> then);
/// Gets the ConfigMaps and Secrets that the pod names; `then` when all are answered. Fails with
/// `invalid` when they are more than a pod may have.
void fetch_references(pointer self, referenced::freshness how,
                      std::function<void(result<void>)> then);
/// Those that were fetched and exist. Valid within the current message.
const references& known_references(state& s);
/// The pod needs neither them nor its tokens any more.
void release_references(pointer self);

/// worker_disks.cpp
/// Whether claims, CSI or NFS volumes have to be mounted before anything starts.
bool lacks_disks(const state& s);
/// Whether some may still be mounted.
bool holds_disks(const state& s);
/// Both end with `look`; after a failure with an event, and later each time.
void mount_disks(pointer self, step_done then);
void release_disks(pointer self, step_done then);
/// Now and then: volumes grow, and some drivers want to be asked again.
void follow_disks(pointer self);

/// worker_tokens.cpp
/// Asks for the tokens that are missing or due; `then` when all are answered. What failed says so
/// in its place.
void fetch_tokens(pointer self, std::function<void()> then);

/// Wraps a continuation: it runs only while the worker is in the same epoch.
template <class F> auto unless_outdated(pointer self, F f) {
  return [self, epoch = self->state.epoch, f = std::move(f)](auto&&... args) mutable {
    if (self->state.epoch == epoch)
      f(std::forward<decltype(args)>(args)...);
  };
}

} // namespace troupe::kubelet::work
