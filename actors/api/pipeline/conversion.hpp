// Objects of a custom kind in another of its versions, by the definition's webhook.
#pragma once

#include "actors/api/pipeline/answer.hpp"
#include "actors/api/pipeline/context.hpp"
#include "config/schema/conversion.hpp"

namespace troupe::pipeline {

/// Makes all of `trees` objects of version `to`, a kind with a conversion webhook: pruned, with
/// defaults. Those that are of it already are not sent. Fails with internal, also while `calls`
/// waits, and leaves them in their versions then.
result<void> convert_trees(outcalls& calls, std::span<json> trees, const schema::resource& to);
/// The same for canonical bodies.
result<void> convert_bodies(outcalls& calls, const std::vector<shared_bytes*>& bodies,
                            const schema::resource& to);

/// One object of any kind. What a webhook has not converted gets its new apiVersion only, and
/// prepare() discards what is made of it.
void convert(const context& c, json& tree, const schema::resource& to);

/// Nothing when the answer to a read takes no webhook; metadata alone never does. Else the
/// requirements, taken out of `fields`, that can only be told of a converted object.
std::optional<api::field_selector> after_webhook(const context& c, api::field_selector& fields);
/// Turns stored bodies into those of version `to`. `later` is after_webhook(): what it does not
/// select is dropped.
result<void> show_entries(const context& c, const schema::resource& to,
                          const std::optional<api::field_selector>& later,
                          std::vector<list_entry>& entries);

/// An event of a watch that is `converted`, with the object before a modification.
struct stored_event {
  api::event what;
  api::object_ptr before; // null: of no interest
};
/// The events as the client gets them. Fails as convert_trees().
result<std::vector<api::event>> convert_events(outcalls& calls, const watch_plan& plan,
                                               const std::vector<stored_event>& all);

} // namespace troupe::pipeline
