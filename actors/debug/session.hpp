// One actor while it is debugged: does to its messages what `holding` decides.
#pragma once

#include "actors/debug/content.hpp"
#include "actors/debug/holding.hpp"
#include "actors/kernel/debug/tap.hpp"

namespace troupe::debug {

/// Times are those of a steady clock.
class session {
public:
  explicit session(std::unique_ptr<kernel::tap> tap) : tap_(std::move(tap)), book_(tap_->room()) {}
  session(const session&) = delete;
  session& operator=(const session&) = delete;
  /// However it ends, all that is held enters, in order.
  ~session();

  /// `body`: of an injected message. Fails as holding::obey and make_injected do.
  result<void> obey(const order& o, std::string_view body, instant now);
  /// Takes what has come, and lets in what is due.
  void go_on(instant now);

  const holding& book() const { return book_; }
  /// paused, ends_in_ms, held, waiting (the first 100), rules.
  json shown(instant now) const;

private:
  std::unique_ptr<kernel::tap> tap_;
  holding book_;
  std::map<std::uint64_t, kernel::caught_message> caught_;
};

} // namespace troupe::debug
