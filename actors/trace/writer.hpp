// From the ring of a process to its files: gathers messages into blocks and keeps what is not a
// block yet in `recent`.
#pragma once

#include "actors/kernel/trace/trace_ring.hpp"
#include "actors/trace/builder.hpp"
#include "actors/trace/files.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <unordered_map>

namespace troupe::traces {

inline constexpr std::size_t block_rows = 4096; // a full block's
/// So many of one second are a block: by way of `recent` they would be encoded and written twice.
inline constexpr std::size_t busy_rows = 512;

/// Takes records off a ring in their order. Knows nothing of files.
class gatherer {
public:
  explicit gatherer(const kernel::trace::recorder::ring& from);

  /// Adds messages to the builder until it has `most`, or nothing is new.
  void gather(builder& to, std::size_t most);
  /// Messages that were overwritten before they were read; counts from here on anew.
  std::uint64_t take_lost();
  std::uint64_t position() const { return position_; }
  bool lags() const { return newest() - position_ >= from_.slots / 16; }
  std::uint64_t newest() const { return from_.end(); }

private:
  using path_id = kernel::trace::path_id;
  template <class Key> struct number {
    Key key{};
    std::uint32_t of = 0; // 0: not known in this block
  };

  std::uint32_t path(builder& to, path_id id);
  std::uint32_t type(builder& to, const kernel::trace::type_mark& mark);
  void add(builder& to, const kernel::trace::record& r);
  void forget_numbers();

  const kernel::trace::recorder::ring& from_;
  kernel::trace::fore_parts parts_;
  std::uint64_t position_ = 0;
  std::uint64_t known_since_ = 0; // position from which on the numbers of paths hold
  std::uint64_t lost_ = 0;
  std::array<number<path_id>, 1024> paths_{};
  std::array<number<const void*>, 512> types_{};
  std::unordered_map<const void*, std::string> names_; // of types
};

class writer {
public:
  writer(const kernel::trace::recorder::ring& from, std::string dir, const limits& with);

  /// A second has passed, or a sixteenth of the ring is new. Few messages cost nearly as much as
  /// many: what writing needs has left the caches.
  bool is_due(instant now) const;
  /// Takes what is new; every second, or when `all`, also what is not enough for a block.
  void write(instant now, bool all = false);
  /// Gathers the rest into a last block.
  void finish(instant now);

  std::uint64_t lost() const { return lost_; }
  std::uint64_t bytes() const { return files_ ? files_->bytes() : 0; }
  /// Why nothing is written at present; empty: it is.
  const std::string& why_not() const { return why_not_; }

private:
  bool ready(instant now);
  void failed(const failure& why, instant now);
  bool close_block(instant now); // false: it failed
  void save(instant now);

  std::string dir_;
  limits with_;
  gatherer gatherer_;
  builder builder_;
  std::optional<segments> files_;
  std::size_t saved_ = 0; // messages of the builder that are in `recent`
  std::uint64_t lost_ = 0;
  std::uint64_t unsaid_ = 0; // of them, not told in a block yet
  instant saved_at_{};
  instant again_at_{}; // after a failure
  std::string why_not_;
};

} // namespace troupe::traces
