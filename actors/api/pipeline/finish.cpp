// From a transaction to a write: its fence, and the answer to each outcome.
#include "actors/api/pipeline/finish.hpp"

#include "actors/api/pipeline/answer.hpp"
#include "actors/api/pipeline/definitions.hpp"
#include "config/api/tree.hpp"

namespace troupe::pipeline {
namespace {

/// A refusal that is seldom sent: its Status is written only then.
struct refusal_in_reserve {
  failure why;
  std::string group;
  std::string resource;
  std::string name;

  api::response response() const {
    api::request about;
    about.group = group;
    about.resource = resource;
    about.name = name;
    return api::status_of(why, about);
  }
};

refusal_in_reserve in_reserve(const context& c, failure why) {
  return {std::move(why), c.request.group, c.request.resource, c.request.name};
}

refusal_in_reserve for_ended_scope(const context& c) {
  return in_reserve(c, {.reason = reason::unavailable,
                        .message = "writing " + subject(c.of, c.request.name)
                                   + ": the leader scope that wrote it has ended"});
}

std::optional<api::response> response_of(const std::optional<refusal_in_reserve>& refusal) {
  return refusal ? std::optional{refusal->response()} : std::nullopt;
}

form form_shown(const context& c) {
  return {c.env.catalog, &c.of, c.of.of, c.request.answer, c.env.now};
}

} // namespace

api::response scope_ended(const context& c) { return for_ended_scope(c).response(); }

step finish(context& c, object_write w) {
  auto stored_form = &version_for(form_shown(c)) == &c.stored;
  // what is stored is what is shown, when the versions are the same
  auto stored = stored_form && w.changes && w.what.then.front().what == store::operation::kind::put;
  auto body = share(stored        ? w.what.then.front().value
                    : stored_form ? stored_bytes(c, w.tree, w.owners)
                                  : api::encode(w.tree, w.owners));
  api::dismantle(w.tree);
  return finish_showing(c, std::move(w), std::move(body));
}

step finish_showing(context& c, object_write w, shared_bytes body) {
  auto conflicted =
    w.client_version ? std::optional{in_reserve(c, conflict(c, c.request.name))} : std::nullopt;
  auto stale = c.request.fence ? std::optional{for_ended_scope(c)} : std::nullopt;
  rely_on_definition(c, w.what);
  w.what.fence = c.request.fence;
  w.what.cause = c.request.cause;
  auto answer = [shown = form_shown(c), body = std::move(body), warnings = c.warnings,
                 conflicted = std::move(conflicted), stale = std::move(stale), code = w.code,
                 changes = w.changes,
                 before = w.before](const store::outcome& o) -> std::optional<api::response> {
    if (o.what == store::outcome::status::stale_term)
      return response_of(stale);
    if (o.what == store::outcome::status::predicate_failed)
      return o.failed == 0 ? response_of(conflicted) : std::nullopt;
    auto out =
      answer_object(shown, *body, changes && o.first != revision{} ? o.first : before, code);
    out.warnings = warnings;
    return out;
  };
  return write{std::move(w.what), std::move(answer), c.contended};
}

step finish_created(const context& c, store::transaction tx) {
  tx.fence = c.request.fence;
  tx.cause = c.request.cause;
  auto answer = [stale =
                   for_ended_scope(c)](const store::outcome& o) -> std::optional<api::response> {
    if (o.what == store::outcome::status::stale_term)
      return stale.response();
    if (o.what == store::outcome::status::predicate_failed)
      return std::nullopt;
    return api::response{
      .code = 201,
      .as = api::media::json,
      .body =
        share(R"({"kind":"Status","apiVersion":"v1","metadata":{},"status":"Success","code":201})"),
      .version = o.first};
  };
  return write{std::move(tx), std::move(answer)};
}

} // namespace troupe::pipeline
