// The open watches of an API worker.
#pragma once

#include "actors/api/worker/job.hpp"

namespace troupe::api_worker {

/// Opens a stream for a watch that was prepared at a view: its initial events, then what the hub
/// has.
void open_stream(pointer self, opened what, kernel::promise<client::watch_opened> to);

/// Answers with what is ready, or when something is.
void pull_stream(pointer self, std::uint64_t id, kernel::promise<client::events> to);

void close_stream(pointer self, std::uint64_t id);

/// Ends streams that were not pulled for a while or whose kind is gone, and tidies the indexes.
void tidy_all_streams(pointer self);

inline constexpr duration abandoned_after = 60s; // nobody pulled
/// Of a watch of a whole kind in this process: how long a controller's informer may not know that
/// it is up to date. All other watches get their bookmarks with the heartbeat.
inline constexpr duration bookmark_every = 1s;
/// A client that has waited so long gets a heartbeat. The rest is for the hub, which looks at
/// times.
inline constexpr duration quiet_after = client::heartbeat - 500ms;
inline constexpr std::size_t max_batch = 500; // events in one answer

} // namespace troupe::api_worker
