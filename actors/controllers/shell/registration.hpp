// What the generic reconciler needs to know of a controller. ~30 lines each: register.cpp.
#pragma once

#include "actors/client/informer.hpp"
#include "actors/controllers/shell/cache.hpp"
#include "actors/kernel/supervision/supervisor.hpp"

namespace troupe::kernel {
class actor_core;
}

namespace troupe::control {

/// What a plan may look at besides the cache.
struct moment {
  instant now{};                  // the time of day: for what is written
  instant steady{};               // never jumps, from an unknown origin: for waits and spans
  std::uint64_t seed = 0;         // a new one for every plan
  std::optional<failure> trouble; // why the key's last performance ended early
};

using keys = std::set<std::string>;

struct registration {
  std::string name;      // of the actor: "deployment"
  std::string component; // of its events: "deployment-controller"
  std::vector<resource> reads;
  /// Which keys a change concerns.
  std::function<void(const cache& c, const resource& of, const api::object_ptr& now,
                     const api::object_ptr& before, keys& out)>
    concerns;
  /// The plan for one key; the key's object may be gone.
  std::function<actions(const cache& c, const std::string& key, const moment& m)> plan;
  /// Keys that are due by time alone; called every `every` while it is not zero. `now`: steady.
  std::function<void(const cache& c, instant now, keys& out)> tick{};
  duration every{};
  /// Names chosen at random may be chosen twice by two leaders: before the first creations of a key
  /// in a scope, the list that they count (resource, namespace, label selector) is read from the
  /// API and compared with the cache.
  struct count_again {
    resource of;
    std::string ns;
    std::string selector;
  };
  std::function<std::optional<count_again>(const cache& c, const std::string& key)> counts{};
  /// Objects that must be asked for (a linearizable get): is the one with this uid there? Of its
  /// `scale`: how many is it to have? With a `review`, the body of an access review, which is
  /// created: is it allowed?
  struct question {
    resource of;
    std::string ns;
    std::string name;
    std::string uid;
    std::string review{};
    std::string about{}; // what an answer is for: the registration's own
    bool scale = false;
  };
  struct reply {
    bool yes = false;
    std::int64_t replicas = 0; // of a scale
  };
  std::function<std::vector<question>()> questions{};
  std::function<void(const question& q, const reply& r, keys& out)> answered{};
  /// Resources that it reads besides, and that come and go: asked for now and then.
  using more_reads = std::shared_ptr<const std::map<resource, client::informer_actor>>;
  std::function<more_reads()> reads_too{};
  /// They are others now.
  std::function<void(const cache& c, keys& out)> reads_changed{};
  /// The object that a key stands for, to be named when its plan throws. Unset: the key is
  /// "namespace/name" or "name", of the first resource in `reads` that has such an object.
  std::function<target(const std::string& key)> subject{};
  /// A finalizer that only this controller takes off, and that must not hold up the deletion of an
  /// object that is set aside, or of its pods.
  std::string finalizer{};
  /// How long a key lets changes gather after this plan of it, for a controller whose plans or
  /// writes cost as much as the owner is large.
  std::function<duration(const cache& c, const std::string& key, const actions& plan)> pause{};
  /// Answers what is performed in the place of a plan, which may have to wait for another actor.
  /// `wake` makes a key due; call it in a later message of `self`.
  std::function<actions(kernel::actor_core& self, const cache& c, const std::string& key,
                        actions plan, const std::function<void(const std::string&)>& wake)>
    gate{};
  /// `concerns` is to see each change in a cache that has no later one: for a recording.
  bool one_by_one = false;
  /// An actor of its own instead of the generic reconciler, which is then told only what it reads.
  std::function<kernel::spawned(const kernel::place& at)> actor{};
};

} // namespace troupe::control
