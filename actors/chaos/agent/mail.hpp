// The faults on the messages to one incarnation of an actor. No I/O; times are a steady clock's.
//
// A fault that names a type takes exactly those messages. Without one, a pause and a slow actor
// take all, and a delay all but the actor's own (timers, news of deaths). Drop and duplicate then
// do only what a broken link or a restart does, so no verdict blames the impossible:
//
//                       dropped                          duplicated
//   an ask              the asker hears `unavailable`    it is handled, but the asker hears
//                                                        `timeout`, and repeats it if it would
//   an answer           becomes `timeout`                comes twice
//   a tell over a link  is lost                          comes twice
//
// Timers, failures, the results of drivers and local tells are left alone.
#pragma once

#include "actors/chaos/model/fault.hpp"
#include "actors/kernel/debug/tap.hpp"

#include <map>
#include <optional>

namespace troupe::chaos {

class faulty_mail {
public:
  faulty_mail(std::unique_ptr<kernel::tap> tap, random_source random)
      : tap_(std::move(tap)), random_(random) {}
  faulty_mail(const faulty_mail&) = delete;
  faulty_mail& operator=(const faulty_mail&) = delete;
  /// All that is held enters, in order.
  ~faulty_mail();

  /// These are in force from now on, also for what is held. Delays add up.
  void keep(std::vector<fault> in_force, instant now);
  /// Takes what has come, and lets in what is due. Gives the time when more is.
  std::optional<instant> go_on(instant now);
  /// The actor has ended, or was told to.
  bool leaving() const { return tap_->leaving(); }

private:
  struct held {
    kernel::caught_message message;
    kernel::envelope about;
    instant came{};
  };
  using turn = std::pair<instant, std::uint64_t>; // when it is due; its number

  void arrive(held m);
  void hold(std::uint64_t number, held m, instant now);
  bool strikes(const fault& f, const held& m);

  std::unique_ptr<kernel::tap> tap_;
  random_source random_;
  std::vector<fault> faults_;
  std::map<turn, held> held_;
  std::uint64_t last_ = 0;
  instant free_at_{}; // a slow actor takes its next message
};

} // namespace troupe::chaos
