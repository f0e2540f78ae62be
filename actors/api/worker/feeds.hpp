// The feeds of an API worker, and their subscriptions at the hub.
//
// Each kind that is watched has one live feed. A stream that is further back than that reaches
// reads in a feed of its own keys, which it shares with others that are behind, and moves to the
// live one when it has caught up.
#pragma once

#include "actors/api/worker/feed.hpp"
#include "actors/api/worker/job.hpp"

#include <deque>
#include <set>

namespace troupe::api_worker {

struct shared_feed;
struct feed_line;
using feed_ptr = std::shared_ptr<shared_feed>;
using line_ptr = std::shared_ptr<feed_line>;

/// One open watch: pulled by its client, reading from a feed. Spans are on the monotonic clock.
struct stream {
  std::uint64_t id = 0;
  pipeline::watch_plan plan;
  line_ptr kind;       // of the live feed; null: it has ended
  feed_ptr of;         // null: it reads in none
  line_ptr in;         // where it waits for a feed; null: it does not
  revision position{}; // while it reads in none: it has every change up to here
  std::deque<api::event> ready;
  store::view_ptr initial;  // what its initial events are of; null: they are all in `ready`
  std::string next_initial; // the key to go on with
  kernel::promise<client::watch_opened> opening; // open until it has its first feed
  kernel::promise<client::events> asked;         // open while the client waits
  bool ended = false;                            // nothing follows `ready`
  bool over_link = false;                        // its client is in another process
  revision told{};                               // the newest version of its events
  revision bookmarked{};
  duration last_asked{};
  duration last_bookmark{};
  std::optional<duration> heartbeat_at; // while it waits in its feed
  std::optional<duration> bookmark_at;  // likewise, if bookmarks are due earlier
  std::optional<instant> until;         // timeoutSeconds
  /// Takes over the answering of a watch whose events a webhook converts; null of others.
  std::function<void(stream&, client::events)> convert;
  std::map<revision, api::object_ptr> before; // of the modifications in `ready`, for `convert`
};
using stream_ptr = std::shared_ptr<stream>;

/// One subscription at the hub. It knows its streams by id alone: when the worker dies they must
/// go, so that their clients hear of it.
struct shared_feed {
  feed news;
  std::weak_ptr<feed_line> line;
  std::uint64_t subscription = 0; // 0: it has ended
  bool pulling = false;           // a question to the hub is under way
  bool advanced = false;          // by the hub's last answer
  /// The streams whose clients wait, by when they are due.
  std::set<std::pair<duration, std::uint64_t>> heartbeats{};
  std::set<std::pair<duration, std::uint64_t>> bookmarks{};
};

/// The feeds of one prefix, and the streams that wait for another.
struct feed_line {
  std::string prefix;
  bool live = false;       // one feed at most, from when it was first wanted
  std::size_t streams = 0; // of a live one: all of its kind, wherever they read
  std::vector<feed_ptr> feeds{};
  std::set<std::pair<revision, std::uint64_t>> waiting{}; // by position
  bool busy = false;                                      // it subscribes, or has just done so
  std::optional<duration> failing_since{};
};

/// A new stream counts among those of its kind, until it departs.
void arrive(pointer self, stream& st);
void depart(pointer self, stream& st);

/// Whether it can read on where it is; else it is to seek.
bool is_placed(const stream& st);
/// Finds it a feed, at once or later. Then go_on() is called, or stop().
void seek(pointer self, const stream_ptr& st);

/// Its client waits: go_on() is called when there is a change for it, or one of the times has come.
void start_waiting(pointer self, stream& st, duration heartbeat_at,
                   std::optional<duration> bookmark_at);
void stop_waiting(stream& st);

// In streams.cpp:

/// Serves a waiting client, now or as soon as there is something.
void go_on(pointer self, const stream_ptr& st);
/// Its changes cannot be had. The reasons `expired` and `gone` say: nowhere.
void stop(pointer self, const stream_ptr& st, const failure& why);

} // namespace troupe::api_worker
