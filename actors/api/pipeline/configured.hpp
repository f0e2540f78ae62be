// What the admission plugins need whose acts users configure: webhooks and policies. They see what
// the client sent (a Scale, an Eviction), and what they make of an object is not trusted.
#pragma once

#include "actors/api/pipeline/context.hpp"

namespace troupe::pipeline {

/// The kind of the admission's objects when the resource is asked for in version `as`.
schema::kind_name kind_in(const admission& a, const schema::resource& as);

/// Puts `changed` in the place of the admission's object: pruned, with defaults, and with what only
/// the server may say as it was. Fails with internal when it is no object of that kind.
result<void> adopt(admission& a, json changed);

/// Whether the mutator `who` is to act: in the first pass, yes; in the second, if it was noted and
/// the object has changed since.
bool is_due(const admission& a, const std::string& who);
/// After a mutator with reinvocationPolicy IfNeeded has acted.
void note_invoked(admission& a, std::string who);

/// Whether the request's body is not what the pipeline goes on to write: a Scale, an Eviction.
/// Configured plugins see the body then, through admit_sent(), and not the write.
bool stands_for_a_write(const api::request& r);
/// The mutating acts of the configured plugins alone.
result<void> mutate_sent(context& c, admission::operation what, json* tree, const json* old);
/// Those, and then their validating acts.
result<void> admit_sent(context& c, admission::operation what, json* tree, const json* old);
/// Of exec, attach, portforward and proxy. The request's body holds the options, as JSON; without
/// one it is only asked whether a session may go on.
result<void> admit_connect(context& c);

} // namespace troupe::pipeline
