// The judge of "no-stray-death": finds restarts in pictures, and the faults that explain them.
// Pure.
#pragma once

#include "actors/chaos/model/outcome.hpp"
#include "actors/chaos/model/picture.hpp"

#include <map>
#include <set>

namespace troupe::chaos::processes {

struct restart {
  std::string process;
  std::optional<std::string> actor{}; // none: the process itself
  std::string why{};                  // the actor died
  instant after{}, before{};          // the pictures between which it happened
  std::set<std::string> vital{};      // actors whose death would have ended the process
};

class deaths {
public:
  /// So long after its order a fault may still take effect.
  static constexpr duration reach = 15s;

  /// The restarts since the picture before. The first picture of a process shows none.
  std::vector<restart> see(const picture& now, instant at);
  /// Whether one of `blows`, all that were ordered so far, explains it. To be asked once for each
  /// restart: a fault explains only one new life.
  bool explain(const restart& r, std::span<const blow> blows);

  std::size_t size() const; // actors that it remembers

private:
  struct known_actor {
    std::uint32_t restarts = 0;
    instant seen{};
  };
  struct known_process {
    std::uint64_t life = 0;
    instant seen{};
    std::map<std::string, known_actor> actors{};
    std::set<std::string> vital{};
    std::set<std::uint32_t> spent{}; // numbers of the faults that have explained a new life
  };

  static void see_actors(const seen_process& p, known_process& known, instant at,
                         std::vector<restart>& out);

  std::map<std::string, known_process> known_;
};

} // namespace troupe::chaos::processes
