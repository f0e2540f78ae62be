// What an API worker holds: its dependencies and its open watches.
#pragma once

#include "actors/api/admission/chain.hpp"
#include "actors/api/fairness/dispatcher.hpp"
#include "actors/api/worker/feeds.hpp"
#include "actors/api/worker/job.hpp"
#include "actors/api/worker/pace.hpp"
#include "actors/api/worker/worker.hpp"

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <unordered_map>

namespace troupe::api_worker {

struct api_state {
  explicit api_state(dependencies d, random_source r)
      : with(std::move(d))
      , random(r)
      , seeds(r())
      , admission(with.admission ? *with.admission : troupe::admission::default_chain())
      , fair(with.seats) {}
  api_state() : api_state({}, random_source{0}) {}

  dependencies with;
  random_source random;
  random_source seeds; // of successors of `random`
  pipeline::admission_chain admission;
  std::shared_ptr<authz::policy> roles = std::make_shared<authz::policy>();
  authn::token_reader token_reader;
  std::unordered_map<std::uint64_t, stream_ptr> streams;
  std::map<std::pair<std::string, bool>, line_ptr> lines; // by prefix, and whether it is live
  fairness::dispatcher fair;
  pace paced;
  std::map<std::uint64_t, std::function<void(bool)>> waiting; // for a place, by ticket
  std::uint64_t last_waiting = 0;
  bool pumping = false; // a message to run the next one is under way
  bool looking = false; // for those who wait too long
  instant flows_told{}; // to the board
  /// Who waits for a turn at a key that many change at once, by key; one is at it.
  std::map<std::string, std::deque<std::function<void()>>> turns;
  /// Who waits for a view, whichever: while one question is under way, the next is put off until
  /// then and asked once for all who came meanwhile.
  std::vector<std::function<void(const result<storage::viewed>&)>> viewers;
  bool viewing = false;
};

} // namespace troupe::api_worker
