// The judge of "no-leak": low-water marks of what each process holds. Pure.
//
// Only pictures of one life and one role, leader or not, are compared, and none under a fault. Such
// a stretch is cut into five parts. It leaks when its marks rise from each part to the next without
// levelling off, or when the last is far above the first.
#pragma once

#include "actors/chaos/model/picture.hpp"

#include <array>
#include <map>

namespace troupe::chaos::processes {

class leaks {
public:
  enum resource : std::uint8_t { memory, descriptors, threads };
  using amounts = std::array<std::uint64_t, 3>; // by resource

  /// A trend needs so many pictures. That of memory leaves out the first `warm_up` of a life: the
  /// store keeps two compaction intervals of history, and caches fill.
  static constexpr std::size_t trend_pictures = 100, trend_pictures_of_memory = 1000;
  static constexpr duration warm_up = 12min;

  struct leak {
    std::string process;
    std::string sentence;
  };
  struct counts {
    std::size_t stretches = 0;     // that were compared
    std::size_t trends = 0;        // of these, long enough for the trend of descriptors and threads
    std::size_t memory_trends = 0; // and for that of memory
    amounts growth{};              // the most from a first part to a last
    bool measured = false;         // any process told its memory
  };

  /// A picture under load; a life that has ended is judged. `at`: since the run began.
  std::optional<leak> see(const picture& now, duration at);
  /// Judges the lives that go on. What a process has given back by `last` is no leak.
  std::optional<leak> close(const picture& last);

  const counts& counted() const { return counted_; }
  std::size_t size() const; // marks that it remembers

private:
  struct mark {
    amounts least{};
    std::size_t actors = 0; // the most
    std::size_t pictures = 0;
    duration from{}, to{};
  };
  struct stretch {
    std::vector<mark> marks;
    std::size_t width = 2; // pictures in a mark; it doubles so that the marks stay few
  };
  struct life {
    std::uint64_t id = 0;
    bool master = false;
    duration began{};
    std::array<stretch, 2> by_role{}; // following, leading
  };

  static mark merged(std::span<const mark> marks);
  static void add(stretch& to, const mark& one);
  std::optional<leak> judge(const std::string& name, const life& l, const seen_process* last);
  std::string rise(const life& l, std::span<const mark> marks, resource r, bool by_trend,
                   const seen_process* last);

  std::map<std::string, life> lives_;
  counts counted_;
};

/// "12 MiB", "3 descriptors"
std::string amount_text(leaks::resource r, std::uint64_t amount);

} // namespace troupe::chaos::processes
