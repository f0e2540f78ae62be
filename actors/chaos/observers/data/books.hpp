// What the observers of the data share: the judges that more than one of them feeds.
#pragma once

#include "actors/chaos/model/observer.hpp"
#include "actors/chaos/observers/data/ledger.hpp"
#include "actors/chaos/observers/data/pauses.hpp"
#include "actors/chaos/observers/data/streams.hpp"

namespace troupe::chaos::data {

inline constexpr const char* no_lost_write = "no-lost-write";
inline constexpr const char* is_linearizable = "linearizable";
inline constexpr const char* watches_hold = "watches";
inline constexpr const char* writes_go_on = "writes-go-on";

struct books {
  explicit books(chaos::stage& s);

  duration elapsed() const { return stage.world.now() - stage.journal.so_far.began; }
  /// Notes a break, if it is one. Without `at`, it is now.
  void note(const char* invariant, const judgement& wrong, std::optional<instant> at = {}) const;
  /// Gives the failure or the unfit answer as text.
  void list(const std::string& master, then<listing> done) const;

  chaos::stage& stage;
  config_maps maps;
  std::vector<std::string> masters; // as in a call: the first is empty
  data::ledger ledger;
  data::streams streams;              // a watch for each of `masters`
  std::optional<data::pauses> pauses; // from the beginning of the load
  bool writes_again = false;          // a write that was sent after the faults is acknowledged
  std::string last_refusal;           // why the latest write that failed did
};

/// Read and write; "linearizable".
std::unique_ptr<observer> make_clients(std::shared_ptr<books> shared);
/// "watches"
std::unique_ptr<observer> make_watchers(std::shared_ptr<books> shared);

} // namespace troupe::chaos::data
