// One request through the API, as a pure function of the request and a view of the store.
//
//   auto fresh = pipeline::freshness_of(request);            // which view must be fetched
//   auto step = pipeline::prepare(request, *view, env);
//   finished   -> send its response (if `from_view`, only when the view was linearizable: else run
//                 prepare again at one)
//   write      -> propose `what`; answer(outcome) gives the response, or nothing: run prepare again
//                 at a view of outcome.last or newer while there is time, then exhausted()
//   watch_plan -> initial_events(), then event_of() for each change after `start`
//   need_keys  -> fetch the newest keys of the issuer and run prepare again with env.keys_newest
//   need_view  -> fetch the view of exactly that revision and run prepare again with env.exact set
//   need_calls -> make the open calls of env.calls and run prepare again, all else being the same
//   several    -> run each of its requests, then send its response, or the first that is not fine
#pragma once

#include "actors/api/pipeline/admission.hpp"
#include "actors/api/pipeline/environment.hpp"
#include "actors/api/pipeline/watch.hpp"
#include "config/api/request.hpp"
#include "config/base/result.hpp"
#include "store/base/view.hpp"

#include <functional>
#include <optional>
#include <variant>
#include <vector>

namespace troupe::pipeline {

/// So often a write that met a changed object is prepared again at once; then it stands in line
/// with the others that want the same object.
inline constexpr int max_attempts = 5;

struct finished {
  api::response response;
  /// The answer depends on what the view held. When the request is a write and the view was not
  /// taken linearizably, it must be prepared again at a view that is.
  bool from_view = false;
  /// A refusal for want of something that is being made: preparing it again within expected_for may
  /// go better.
  bool expected = false;
};

/// How long a request may wait for what it lacks and somebody is making: the account `default` of a
/// new namespace.
inline constexpr duration expected_for = 2s;

struct write {
  store::transaction
    what; // may be without operations: then a linearizable check of `when` is enough
  /// Nothing: run prepare again.
  std::function<std::optional<api::response>(const store::outcome&)> answer;
  /// A key that many requests change at once (a quota): whoever runs them does well to let one at a
  /// time through, and not to count its failed predicates as attempts. Empty: none.
  std::string contended{};
};

struct need_view {
  revision at{};
};

/// A token is asked about whose key may be a new one of the issuer.
struct need_keys {};

/// Webhooks must be asked first (calls.hpp).
struct need_calls {};

/// Requests that together are the one that was prepared: for the same asker, who was allowed them
/// with it. Each is a transaction of its own, in any order.
struct several {
  std::vector<api::request> each;
  bool (*fine)(const api::response&) = nullptr; // of one of them: the others go on
  api::response done;                           // when all were fine
};

using step = std::variant<finished, write, watch_plan, need_view, need_keys, need_calls, several>;

/// Which view a request needs.
struct freshness {
  enum class kind : std::uint8_t {
    any,          // whatever is here
    at_least,     // of `at` or newer: wait up to 3 s, then 504 (too_new())
    exact,        // of exactly `at`; compacted: expired()
    linearizable, // ReadIndex
  };
  kind what = kind::any;
  revision at{};
  bool operator==(const freshness&) const = default;
};
/// Writes say `any`: their predicates are checked at apply, and finished::from_view says the rest.
/// Only an eviction is `linearizable`: no budget that was acknowledged may be missed.
/// Fails with bad_request on a broken continue token or contradicting options.
result<freshness> freshness_of(const api::request& r);

step prepare(const api::request& r, const store::view& view, const environment& env);

/// The answer when the object changed at every attempt until time was up: 409.
api::response exhausted(const api::request& r);
/// The answer when the view of a list, or the start of a watch, is compacted: 410.
api::response expired(const api::request& r);
/// The answer when `wanted` is not yet applied here: 504 with the cause ResourceVersionTooLarge.
api::response too_new(const api::request& r, revision wanted, revision have);

/// The answer came too late for who asked: 504, and what came of it is unknown.
inline failure out_of_time() {
  return {.reason = reason::timeout,
          .message = "Timeout: request did not complete within the allotted timeout"};
}

} // namespace troupe::pipeline
