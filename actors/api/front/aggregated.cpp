// Requests for an APIService's group: a worker says who asks and whether they may; then its server
// gets the request as it came, and the client the answer as it comes.
#include "actors/api/aggregation/forward.hpp"
#include "actors/api/front/proxied_target.hpp"
#include "actors/api/front/state.hpp"
#include "actors/api/http/handover.hpp"
#include "actors/api/http/mapping.hpp"
#include "actors/api/http/pass_on.hpp"
#include "actors/api/outbound/clients.hpp"
#include "actors/api/pipeline/change.hpp"

namespace troupe::front {
namespace {

/// Versions and continue tokens are the other server's: here they would be unknown, or too new.
std::string without_positions(std::string_view target) {
  std::string out{target.substr(0, target.find('?'))};
  char mark = '?';
  for (auto at = out.size(); at < target.size();) {
    auto option = target.substr(at + 1, target.substr(at + 1).find('&'));
    at += option.size() + 1;
    auto name = option.substr(0, option.find('='));
    if (!name.starts_with("resourceVersion") && name != "continue" && name != "sendInitialEvents")
      out.append(1, std::exchange(mark, '&')).append(option);
  }
  return out;
}

/// What is to be authorized. Bodies and media types are the other server's business.
result<api::request> to_be_judged(const http::request& what, const api::user& who) {
  OR_RETURN(auto target, http::parse_target(what.target));
  if (std::ranges::count(target.segments, "..") > 0)
    return pipeline::bad_request("\"..\" cannot be a part of a path");
  http::request bare{.method = what.method, .target = without_positions(what.target)};
  if (what.method == "PATCH")
    bare.fields.add("Content-Type", "application/apply-patch+yaml"); // takes every option
  OR_RETURN(auto out, http::to_api(std::move(bare)));
  OR_RETURN(out.shown, http::credentials_of(what));
  out.subresource = out.subresource.substr(0, out.subresource.find('/'));
  out.accept = aggregation::only_judged;
  out.from = who;
  return out;
}

result<void> pass_to_server(pointer self, const session_ptr& s,
                            const aggregation::group_version_ptr& whom) {
  const auto& with = self->state.with;
  if (whom->routes.empty())
    return aggregation::not_available(*whom, whom->trouble);
  const auto& route = whom->routes[self->state.random.below(whom->routes.size())];
  OR_RETURN(auto server, with.clients->to(route));
  auto what = std::move(s->handshake);
  what.fields = forwarded_fields(what, with.proxies);
  const auto& judged = *s->what.trail;
  CHECK_RETURN(
    aggregation::speak_for(what.fields, judged.acting.value_or(judged.real), with.proxies));
  what.fields.remove("Audit-Id");
  what.fields.add("Audit-Id", s->seen->id());
  auto ended = [seen = s->seen](int code) { seen->ended(code); };
  if (http::asks_upgrade(what.fields)) {
    http::hand_over(
      *server, std::move(what), s->to, "error trying to reach service",
      {.begun = [seen = s->seen](const http::duplex&) { seen->started(101); }, .ended = ended});
    return {};
  }
  auto head = [](const http::response& from) {
    auto out = http::end_to_end(from.fields);
    if (from.code / 100 == 3)
      out.remove("Location"); // a client would take its credentials there
    out.remove("Set-Cookie");
    return out;
  };
  auto begun = [seen = s->seen, watches = s->what.verb == api::verb::watch](int code) {
    if (watches)
      seen->started(code);
  };
  http::pass_on(*server, std::move(what), s->to,
                {.head_deadline = with.request_timeout,
                 .head = head,
                 .begun = begun,
                 .ended = ended,
                 .refusal = [whom](const failure& why) {
                   return http::failure_response(aggregation::not_available(*whom, why.message));
                 }});
  return {};
}

void go_on_judged(pointer self, const session_ptr& s, const aggregation::group_version_ptr& whom,
                  const result<client::called>& r) {
  if (!r)
    return fail(s, r.error());
  if (r->answer.code != 204) {
    s->seen->ended(r->answer.code, &r->answer);
    return s->to.answer(http::to_http(r->answer));
  }
  if (auto passed = pass_to_server(self, s, whom); !passed) {
    auto refusal = http::failure_response(passed.error());
    refusal.fields.remove("Retry-After"); // kubectl's discovery would wait for it, ten times
    s->seen->ended(refusal.code);
    s->to.answer(std::move(refusal));
  }
}

} // namespace

bool serve_aggregated(pointer self, http::request& what, const api::user& who,
                      const http::responder& to) {
  const auto& with = self->state.with;
  auto whom = with.aggregated ? with.aggregated->at(what.target) : nullptr;
  if (!whom || whom->serve)
    return false;
  auto asks = to_be_judged(what, who);
  if (!asks) {
    to.answer(http::failure_response(asks.error()));
    return true;
  }
  auto from = origin_of(what);
  if (from.id.empty())
    from.id = pipeline::make_uid(self->state.random);
  auto seen = observed::begin(with.observers, std::move(from), *asks);
  if (!asks->trail)
    asks->trail = std::make_shared<api::trail>();
  auto s = std::make_shared<session>(
    session{.what = *asks, .handshake = std::move(what), .to = to, .seen = seen, .pod_uid = {}});
  self->ask(self->state.worker(), client::call{std::move(*asks)}, client::call_deadline)
    .then([self, s, whom](const result<client::called>& r) { go_on_judged(self, s, whom, r); });
  return true;
}

} // namespace troupe::front
