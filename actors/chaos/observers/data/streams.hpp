// The judge of "watches": several watches of the same ConfigMaps, against all that is known. Pure.
//
// A version is known from an acknowledgement, a list or any watch. A watch that passes over it
// without its event has a gap, whichever of the two comes first.
#pragma once

#include "actors/chaos/observers/data/config_maps.hpp"

namespace troupe::chaos::data {

class streams {
public:
  /// Versions that are remembered: behind the slowest watch, and in all.
  static constexpr std::size_t usual_memory = 5'000, largest_memory = 100'000;

  struct counts {
    std::uint64_t acknowledged = 0, events = 0, bookmarks = 0;
  };

  /// One for each watch, as a sentence begins: "The watch at master-1".
  explicit streams(const std::vector<std::string>& titles);

  judgement acknowledged(const item& written);
  /// The watch begins, or begins again, with a list.
  judgement listed(std::size_t watch, const listing& found);
  /// Not for errors.
  judgement told(std::size_t watch, const news& event);
  /// Somebody else's list. It shows the deletions that no watch was told.
  judgement stored(listing found);
  /// What the watch shows otherwise than the list; nothing if they agree.
  judgement difference(std::size_t watch, const listing& found) const;

  /// From where the watch is resumed.
  std::uint64_t version(std::size_t watch) const { return mirrors_.at(watch).at; }
  const counts& counted() const { return counted_; }
  std::size_t size() const { return known_.size(); }

private:
  struct mirror {
    std::string title;
    std::map<std::string, item> items{};
    std::uint64_t from = 0, at = 0; // since its list, it claims all after `from` up to `at`
    std::uint64_t newest = 0;       // of its events
  };

  /// `teller`: the watch that brings it, if one does.
  judgement learn(const item& change, const mirror* teller = nullptr);

  std::vector<mirror> mirrors_;
  std::map<std::uint64_t, item> known_; // by version; the value of a deletion is 0
  std::uint64_t forgotten_ = 0;         // up to this version
  listing earlier_;                     // most watches have passed it when the next list comes
  counts counted_;
};

} // namespace troupe::chaos::data
