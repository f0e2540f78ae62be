// What an API worker holds: its dependencies and its open watches.
#pragma once

#include "actors/api/admission/chain.hpp"
#include "actors/api/fairness/dispatcher.hpp"
#include "actors/api/worker/feed.hpp"
#include "actors/api/worker/job.hpp"
#include "actors/api/worker/pace.hpp"
#include "actors/api/worker/worker.hpp"

#include <deque>
#include <functional>
#include <map>
#include <memory>

namespace troupe::api_worker {

struct shared_feed;
using feed_ptr = std::shared_ptr<shared_feed>;

/// One open watch: pulled by its client, reading from a feed.
struct stream {
  std::uint64_t id = 0;
  pipeline::watch_plan plan;
  feed_ptr of;        // null: it looks for one, or ended
  feed::reader place; // in the feed
  std::deque<api::event> ready;
  store::view_ptr initial;  // what its initial events are of; null: they are all in `ready`
  std::string next_initial; // the key to go on with
  kernel::promise<client::events> asked; // open while the client waits
  bool ended = false;                    // nothing follows `ready`
  bool over_link = false;                // its client is in another process
  revision bookmarked{};
  instant last_asked{};
  instant last_bookmark{};
  std::optional<instant> until; // timeoutSeconds
  /// Takes over the answering of a watch whose events a webhook converts; null of others.
  std::function<void(stream&, client::events)> convert;
  std::map<revision, api::object_ptr> before; // of the modifications in `ready`, for `convert`
};
using stream_ptr = std::shared_ptr<stream>;

/// Watches of the same keys: one subscription of the hub.
struct shared_feed {
  explicit shared_feed(feed begun) : news(std::move(begun)) {}
  feed news;
  bool single = false;            // the keys are one
  std::uint64_t subscription = 0; // at the hub; 0: nobody reads any more
  bool pulling = false;           // a question to the hub is under way
  /// Not owned: when the worker dies its streams must go, so that their clients hear of it.
  std::map<std::uint64_t, std::weak_ptr<stream>> readers;
};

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
  std::map<std::uint64_t, stream_ptr> streams;
  std::multimap<std::string, feed_ptr> feeds; // by their keys' prefix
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
  /// The last changes read, behind their bytes, for the feeds that see the same ones.
  std::deque<std::pair<std::size_t, std::shared_ptr<const pipeline::seen_change>>> seen;
  revision newest_seen{}; // most changes are newer, and need no search
  std::size_t seen_bytes = 0;
};

} // namespace troupe::api_worker
