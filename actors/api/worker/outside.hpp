// What a worker asks of others than the store: webhooks and aggregated APIs. Every `then` is called
// once, in the worker, and never before the function has returned.
#pragma once

#include "actors/api/aggregation/directory.hpp"
#include "actors/api/pipeline/calls.hpp"
#include "actors/api/pipeline/conversion.hpp"
#include "actors/api/worker/job.hpp"

namespace troupe::api_worker {

/// Makes the calls, several at once; each has heard something by `until`. `view` says where
/// Services are.
void make_calls(pointer self, std::vector<pipeline::call_ptr> all, store::view_ptr view,
                instant until, std::function<void()> then);

/// The events of a watch that is `converted`, as its client gets them.
void convert_events(pointer self, pipeline::watch_plan plan,
                    std::vector<pipeline::stored_event> all,
                    std::function<void(result<std::vector<api::event>>)> then);

/// Who answers a request in the pipeline's place; null: nobody.
aggregation::group_version_ptr served_elsewhere(const dependencies& with, const api::request& what);
/// Moves another server's continue token into the request's path, where the store does not look.
void hide_foreign_token(const dependencies& with, api::request& what);
/// Has it answered, whole. To an APIService go only reads of the cluster's own parts, and what
/// the leader scope asks: the gateway passes on what comes by HTTPS.
void ask_elsewhere(pointer self, const aggregation::group_version_ptr& whom,
                   const api::request& what, duration within,
                   std::function<void(api::response)> then);

} // namespace troupe::api_worker
