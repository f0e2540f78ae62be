// The text of a recording between the actor that writes it and whoever fetches it. Thread-safe.
#pragma once

#include "actors/debug/content.hpp"

#include <atomic>
#include <deque>
#include <mutex>

namespace troupe::debug {

/// Why a recording ended when nothing went wrong.
inline constexpr auto ended_well = "complete";

class tape {
public:
  /// With more than `room` bytes unfetched it ends: what it has is whole up to there.
  explicit tape(std::size_t room = std::size_t{256} << 20) : room_(room) {}

  bool runs() const { return runs_; }
  /// One line; nothing after the end.
  void write(const json& step);
  /// The first call counts.
  void end(const std::string& why);

  struct piece {
    std::string text;  // at most 1 MiB
    std::string ended; // why nothing follows; empty: something may
  };
  /// From byte `from` on; what lies before is forgotten. Fails with bad_request outside of the
  /// rest.
  result<piece> read(std::uint64_t from);

private:
  std::size_t room_;
  std::atomic<bool> runs_{true};
  std::mutex lock_;
  std::deque<char> text_;
  std::uint64_t forgotten_ = 0;
  std::string ended_;
};

} // namespace troupe::debug
