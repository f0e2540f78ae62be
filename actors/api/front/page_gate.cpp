// The gate that every request for a page passes, on masters and on nodes.
#include "actors/api/front/state.hpp"
#include "actors/api/http/mapping.hpp"
#include "actors/api/pipeline/change.hpp"

#include <nlohmann/json.hpp>

#include <iostream>

namespace troupe::front {
namespace {

constexpr std::size_t logged_target = 512; // bytes

/// Whoever runs the cluster sees its pages also while nobody can be asked about roles.
bool runs_cluster(const api::user& who) {
  return authz::in_group(who, "system:masters") || authz::in_group(who, "system:troupe:masters");
}

/// The audit record gets the code that the client gets, whoever answers.
observed_ptr record_page(pointer self, const http::request& what, api::request& asks,
                         const http::responder& to) {
  auto from = origin_of(what);
  if (from.id.empty())
    from.id = pipeline::make_uid(self->state.random);
  auto seen = observed::begin(self->state.with.observers, std::move(from), asks);
  to.on_answer([seen](int code) { seen->ended(code); });
  return seen;
}

/// A rule allows the path, and the worker's answer lists all rules of the caller. Returns that
/// caller, or forbidden.
result<api::user> page_caller(const page_entry& page, const http::request& what, api::trail& known,
                              const api::response& judged) {
  auto who = known.acting.value_or(known.real);
  auto asks = path_request(what, who, {});
  auto held = authz::read_rules(nlohmann::json::parse(*judged.body, nullptr, false));
  auto may = check_page_rights(page, authz::attributes_of(asks), held);
  if (may)
    return who;
  known.decision = "forbid";
  known.reason = may.error().message;
  return may.error();
}

} // namespace

void serve_page(pointer self, const page_entry& page, http::request what, const api::user& who,
                const http::responder& to) {
  auto shown = http::credentials_of(what);
  auto asks = path_request(what, who, shown.value_or({}));
  auto seen = page.audit == page_audit::recorded ? record_page(self, what, asks, to) : nullptr;
  if (asks.trail && page.describe)
    if (auto text = page.describe(what); !text.empty())
      asks.trail->notes.emplace_back("troupe.io/order", std::move(text));
  if (!shown)
    return to.answer(http::failure_response(shown.error()));
  if (!asks.trail)
    asks.trail = std::make_shared<api::trail>();
  auto known = asks.trail;
  if (page.rights == page_rights::anybody
      || (shown->token.empty() && !shown->as && runs_cluster(who))) {
    known->real = who;
    known->decision = "allow";
    return page.serve(what, who, to);
  }
  auto held = std::make_shared<const http::request>(std::move(what));
  judge_path(self, std::move(asks), [page, seen, known, held, to](const result<client::called>& r) {
    if (!r && seen)
      seen->lost(r.error());
    if (!r || r->answer.code != 204)
      return to.answer(r ? http::to_http(r->answer) : http::failure_response(r.error()));
    auto caller = page_caller(page, *held, *known, r->answer);
    if (!caller)
      return to.answer(http::failure_response(caller.error()));
    page.serve(*held, *caller, to);
  });
}

void serve_pages(const std::vector<page_entry>& pages, http::request what,
                 const http::responder& to, const page_judge& judge) {
  const auto* page = page_of(pages, what.target);
  if (page == nullptr)
    return to.answer(
      http::failure_response({.reason = reason::not_found,
                              .message = "the server could not find the requested resource"}));
  auto who = user_of(what.from);
  // A node's log is not rotated: who has no certificate must not be able to fill it.
  if (page->audit == page_audit::recorded && what.from.who)
    to.on_answer([line = "troupe: audit: " + who.name + " at " + what.from.address + ": "
                         + what.method + " " + what.target.substr(0, logged_target)](int code) {
      std::cerr << line + ": " + std::to_string(code) + "\n";
    });
  if (page->rights == page_rights::anybody || runs_cluster(who))
    return page->serve(what, who, to);
  auto held = std::make_shared<const http::request>(std::move(what));
  judge(held, who, [held, to, serve = page->serve](const result<api::user>& may) {
    if (!may)
      return to.answer(http::failure_response(may.error()));
    serve(*held, *may, to);
  });
}

} // namespace troupe::front
