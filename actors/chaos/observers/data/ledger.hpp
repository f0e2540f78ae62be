// The judge of "no-lost-write": what each ConfigMap must hold, after what its writer was told.
// Pure.
//
// One write at a time goes to each of its ConfigMaps, on condition of the version before, and no
// name is used twice. Times are since the run began.
#pragma once

#include "actors/chaos/observers/data/config_maps.hpp"
#include "config/base/random.hpp"

#include <set>

namespace troupe::chaos::data {

class ledger {
public:
  /// A write whose outcome nobody was told may still be done so much later.
  static constexpr duration longest_doubt = longest_fault + 1min;
  static constexpr std::size_t usual_size = 128, largest_size = 2048; // in ConfigMaps

  struct change {
    item from;           // version 0: it is a create
    std::uint64_t value; // 0: it is a delete
  };
  struct counts {
    std::uint64_t creates = 0, updates = 0, deletes = 0; // acknowledged
    std::uint64_t refused = 0;
    std::uint64_t lists = 0;
  };

  /// The next write, which is under way from now on; nothing if too many are in doubt.
  std::optional<change> begin(std::uint64_t value, random_source& random);
  /// `version`: that a create or an update was acknowledged with.
  void end(const std::string& name, fate how, std::uint64_t version, duration now);
  /// A list that was asked for at `asked`, after the one before had come. Other ConfigMaps than its
  /// own are passed over.
  judgement look(const listing& found, duration asked, duration now);

  /// For the writes of all clients, in either order: no value may be both refused and seen.
  judgement refused(const std::string& name, std::uint64_t value);
  judgement seen(const item& one);

  const counts& counted() const { return counted_; }
  std::size_t size() const { return entries_.size(); }

private:
  struct entry {
    item is;            // value 0: it is not there
    duration since{};   // when that became known
    bool stays = false; // it is never written again, so that old data is looked at too
    std::optional<std::uint64_t> next{}; // the value of a write that is under way or in doubt
    std::optional<duration> doubted{};   // since when
  };

  judgement compare(entry& e, const item& found, duration asked, duration now);

  std::map<std::string, entry> entries_;
  std::uint64_t names_ = 0;
  std::set<std::uint64_t> refused_, seen_; // the latest values
  counts counted_;
};

} // namespace troupe::chaos::data
