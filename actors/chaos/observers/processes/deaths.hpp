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
};

class deaths {
public:
  /// So long a restart waits for its fault: a picture may come before the answer to the order.
  static constexpr duration grace = 10s;
  /// So long after its order a fault may still take effect.
  static constexpr duration reach = 15s;

  /// The restarts since the picture before. The first picture of a process shows none.
  std::vector<restart> see(const picture& now, instant at);
  /// Takes the restarts that `blows`, all of the run so far, explain. Gives those that were seen
  /// before `until` and are left.
  std::vector<restart> strays(std::span<const blow> blows, instant until);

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
  bool explain(const restart& r, std::span<const blow> blows);

  std::map<std::string, known_process> known_;
  std::vector<restart> open_;
};

} // namespace troupe::chaos::processes
