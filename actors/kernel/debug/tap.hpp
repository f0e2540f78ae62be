// A tap catches all that is sent to one incarnation of an actor, in front of its mailbox; whoever
// owns it decides what enters. Only the order to end passes by itself. (docs/adr/0018)
#pragma once

#include "actors/kernel/debug/envelope.hpp"
#include "actors/kernel/process.hpp"

#include <caf/mailbox_element.hpp>

namespace troupe::kernel {

struct caught_message {
  caf::mailbox_element_ptr element;
  cause_id cause{};
  std::uint32_t sender = 0; // the trace's number of its path
  std::int64_t sent = 0;    // ns since the epoch

  /// The same once more. Of two answers to one ask the first counts.
  caught_message copy() const;
};

/// Used by one thread at a time.
class tap {
public:
  /// `wake` is called on any thread when there is something to take.
  /// Fails with not_found, or with conflict when the actor has a tap.
  static result<std::unique_ptr<tap>> open(process& in, const std::string& path,
                                           std::function<void()> wake);
  tap(const tap&) = delete;
  tap& operator=(const tap&) = delete;
  /// What was not taken enters, before anything that is sent later.
  ~tap();

  /// What was caught since the last call, in order.
  std::vector<caught_message> take();
  envelope envelope_of(const caught_message& m) const;
  /// Into the mailbox, however full; the trace counts the time since its sending as waiting.
  void pass(caught_message m);
  /// The trace has it as dropped; who asked is answered unavailable.
  void drop(caught_message m);
  /// A tell from nobody; it is caught like any other.
  void inject(caf::message content);

  /// The actor has ended, or was told to.
  bool leaving() const;
  /// How many messages may wait in its mailbox.
  std::size_t room() const;

private:
  tap(caf::strong_actor_ptr address, actor_core& core)
      : address_(std::move(address)), core_(core) {}

  caf::strong_actor_ptr address_; // keeps core_ alive
  actor_core& core_;
};

} // namespace troupe::kernel
