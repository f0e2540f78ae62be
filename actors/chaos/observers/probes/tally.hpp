// The requests of one probe against its budget. Pure.
//
// Answers come in any order and are counted in the order of the requests. An outage lasts from a
// request that failed to the next that did not.
#pragma once

#include "actors/chaos/model/scenario.hpp"
#include "actors/chaos/observers/probes/cause.hpp"

#include <deque>

namespace troupe::chaos::probes {

struct overrun {
  instant at{};
  std::string sentences;
  std::string object;
};

class tally {
public:
  explicit tally(probe of) : of_(std::move(of)) {}

  /// Gives the request's number.
  std::uint64_t sent(instant at);
  /// Once for each number. `why`: none if it succeeded.
  void answered(std::uint64_t number, std::optional<cause> why);
  /// In the place of `answered`: it failed, but that does not count.
  void excused(std::uint64_t number);
  bool waits() const { return !open_.empty(); }
  /// No more answers count: closes an outage and judges the share that failed.
  void close();

  /// Failures that were less than a second apart are one event.
  std::vector<event> take_events() { return std::exchange(events_, {}); }
  /// The first time that the budget or the longest outage was exceeded.
  const std::optional<overrun>& broken() const { return broken_; }
  /// "Of 1200 requests to service/web 3 failed; the longest outage was 100ms."
  std::string summary() const;

private:
  struct request {
    instant at{};
    bool done = false;
    std::optional<cause> why{};
    bool excused = false;
  };
  /// Of one kind of cause.
  struct share {
    std::int64_t failures = 0;
    cause first;
    instant at{};
  };
  /// Some failures.
  struct spell {
    instant from{};
    instant to{};
    std::int64_t failures = 0;
    std::map<cause::kind, share> causes{};

    void add(instant at, const cause& why);
    const share& main() const;
  };

  void count(const request& r);
  void judge_outage(instant until, bool over);
  void end_spell();

  probe of_;
  std::deque<request> open_;
  std::uint64_t counted_ = 0;
  std::int64_t excused_ = 0;
  spell all_;
  spell outage_;
  spell recent_;
  duration longest_{};
  std::vector<event> events_;
  std::optional<overrun> broken_;
};

} // namespace troupe::chaos::probes
