// Lists and watches some kinds through all faults, and feeds a history.
//
// Each watch asks to be ended after a few seconds. Its last bookmark says how far a quiet kind has
// come, and a watch that does not end is known to be silent and goes on at another master.
#pragma once

#include "actors/chaos/model/world.hpp"
#include "actors/chaos/observers/objects/history.hpp"

#include <set>

namespace troupe::chaos::objects {

struct mirror_settings {
  std::vector<kind> kinds;
  std::set<std::string> namespaces;
  std::set<kind> everywhere{};                // kinds that are kept of all namespaces
  std::chrono::seconds renewal = 2s;          // the life of one watch
  std::function<void(const step&)> on_step{}; // may be null
};

class mirror {
public:
  mirror(chaos::world& in, mirror_settings with);
  mirror(const mirror&) = delete;
  mirror& operator=(const mirror&) = delete;

  /// Done when every kind is listed. Fails when that is forbidden, or has failed for 30 s.
  void start(then<void> done);
  /// Done when all that has arrived until now was given to on_step, or after 15 s.
  void catch_up(std::function<void()> done);
  /// Gives on_step what still waits, and ends the watches.
  void stop();

  const store& latest() const { return history_.latest(); }
  /// Grows with each change of latest().
  std::uint64_t changes() const { return changes_; }
  /// Why latest() may be outdated; empty: all watches are alive.
  std::string doubt() const;
  /// How often a kind had to be listed again.
  std::int64_t gaps() const { return gaps_; }

private:
  struct stream {
    objects::kind kind;
    std::shared_ptr<void> handle{};
    std::uint64_t turn = 0; // callbacks of an earlier one are ignored
    std::size_t master = 0; // counts up to choose the next
    revision began{};       // of this watch
    int expired = 0;        // watches in a row that were too old
    instant heard{};
    std::string trouble{};
    std::vector<seen_ptr> pages{};
  };

  call call_of(const stream& s, const std::string& query, duration deadline) const;
  void list(stream& s, const std::string& from);
  result<void> take_page(stream& s, const answer& page);
  void list_failed(stream& s, const failure& why);
  void watch(stream& s);
  result<void> take_line(stream& s, std::string_view line);
  void renew(stream& s, const result<void>& ended);
  bool keeps(kind k, const std::string& ns) const;
  void hand_on();
  void await(revision goal, instant until, std::function<void()> done);

  chaos::world& world_;
  mirror_settings with_;
  history history_;
  std::vector<stream> streams_;
  then<void> started_;
  std::uint64_t changes_ = 0;
  std::int64_t gaps_ = 0;
  bool stopped_ = false;
};

/// The reason and the message of an answer with a code of 300 or more.
failure refusal_in(const answer& a);

} // namespace troupe::chaos::objects
