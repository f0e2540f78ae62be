// What the files of the reconciler share: reconciler.cpp observes and plans, performing.cpp writes.
#pragma once

#include "actors/client/steady.hpp"
#include "actors/controllers/expectations.hpp"
#include "actors/controllers/shell/backlog.hpp"
#include "actors/controllers/shell/outbox.hpp"
#include "actors/controllers/shell/quota_waits.hpp"
#include "actors/controllers/shell/reconciler.hpp"
#include "actors/controllers/shell/set_aside.hpp"
#include "actors/controllers/shell/work_queue.hpp"
#include "actors/kernel/actor.hpp"

#include <deque>

namespace troupe::control::reconciling {

struct reconciler_state {
  reconciler_state() : known({}), random(0) {}
  reconciler_settings with;
  cache known;
  expectations awaited;
  work_queue queue;
  outbox out;
  backlog pending;
  aside_book aside; // objects by uid; keys, after a "/", whose plan threw
  random_source random;
  std::map<resource, revision> told;   // also by news that is unread
  std::deque<client::informed> unread; // the cache is behind with the first, or it is next
  std::map<std::string, failure> trouble;              // by key
  std::map<std::string, std::vector<cause_id>> causes; // by key: the last that made it due
  std::set<std::string> confirmed; // keys whose creations may be trusted to count right
  std::vector<registration::question> open_questions;
  registration::more_reads more;          // what it reads besides the registration's own
  std::map<std::string, instant> gathers; // by key: not planned before
  std::map<std::string, instant> lulls;   // the same, unless the key is in a hurry
  quota_waits refused;
  // Times of the steady clock, as all that is measured here: the time of day may jump.
  instant subscribed{};
  instant ticked{};
  instant swept{};
  std::optional<instant> armed; // when look_again comes
  bool rests = false;           // plan_on is on its way
};
using pointer = kernel::self_ptr<reconciler_actor, reconciler_state>;

using client::steady;

/// Plans the keys that are due, as far as there is room.
void pump(pointer self);
/// Asks the informers to go on telling.
void subscribe(pointer self);
/// Performs the plan of a busy key, or first counts again if it relies on that; the key is done or
/// failed afterwards.
void carry_out(pointer self, const std::string& key, actions plan);

/// Remembers one more of the messages that made a key due.
void note_cause(std::vector<cause_id>& of_key, cause_id now = kernel::trace::current_cause());
/// Sets the key's object aside.
void note_plan_fault(reconciler_state& s, const std::string& key, const std::string& why);

} // namespace troupe::control::reconciling
