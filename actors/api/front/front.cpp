#include "actors/api/front/front.hpp"

#include "actors/api/auth/authorize.hpp"
#include "actors/api/front/health.hpp"
#include "actors/api/front/reply.hpp"
#include "actors/api/front/state.hpp"
#include "actors/api/http/credentials.hpp"
#include "actors/api/http/mapping.hpp"
#include "actors/api/http/websocket.hpp"
#include "actors/api/pipeline/change.hpp"
#include "actors/api/pipeline/pipeline.hpp"
#include "actors/kernel/trace/asker.hpp"
#include "config/base/contained.hpp"
#include "config/bootstrap/flow.hpp"

#include <algorithm>

namespace troupe::front {
namespace {

constexpr duration health_deadline = 1s;

using health_reply = std::function<void(http::response)>;

/// A new cluster is healthy once the last of its default objects is there: envtest begins then.
void check_founded(pointer self, const health_question& q, const health_reply& to) {
  api::request last;
  last.verb = api::verb::get;
  last.group = "scheduling.k8s.io";
  last.version = "v1";
  last.resource = "priorityclasses";
  last.name = bootstrap::priority_classes().back().at("metadata").value("name", "");
  last.options.version = revision{}; // needs no leader
  last.from = authz::internal_user("health");
  self->ask(self->state.worker(), client::call{std::move(last)}, client::call_deadline)
    .then([self, q, to](const result<client::called>& r) {
      self->state.founded |= r && r->answer.code == 200;
      std::vector<health_check> found{{.name = "ping"}};
      if (!self->state.founded)
        found.push_back({.name = "bootstrap", .why = "the default objects are not there yet"});
      to(health_answer(q, found));
    });
}

/// Ready: the replica knows a leader, so that it can be read from; a full disk is only told, as
/// long as what is committed finds room in memory.
void serve_health(pointer self, const health_question& q, const health_reply& to) {
  if (q.of == "healthz" && q.only.empty() && !self->state.founded)
    return check_founded(self, q, to);
  if (!q.looks_further())
    return to(health_answer(q, {{.name = "ping"}}));
  auto disk = self->state.with.disk ? self->state.with.disk() : disk_condition{};
  health_check its_disk{.name = "disk"};
  (disk.ready ? its_disk.warning : its_disk.why) = disk.warning;
  self->ask(self->state.with.replica, storage::get_leadership{}, health_deadline)
    .then([to, q, its_disk](const result<storage::leadership>& l) {
      health_check store{.name = "store"};
      if (!l || l->leader == member_id{})
        store.why = l ? "no leader is known" : l.error().message;
      to(health_answer(q, {{.name = "ping"}, store, its_disk}));
    });
}

/// Anybody may ask how it is, but nobody with a token that is none. False: it is no such question.
bool serve_health(pointer self, const http::request& what, const api::user& who,
                  const http::responder& to) {
  auto q = read_health_question(what.target);
  if (!q)
    return false;
  auto shown = http::credentials_of(what);
  // By this question clients learn that flows are kept apart, and stop throttling themselves.
  auto wants_flow = what.method == "HEAD" && q->only == "ping";
  if (!shown) {
    to.answer(http::failure_response(shown.error()));
  } else if (shown->token.empty() && !wants_flow) {
    serve_health(self, *q, [to](http::response said) { to.answer(std::move(said)); });
  } else {
    auto asks = path_request(what, who, std::move(*shown));
    asks.method = "get"; // which everybody may
    judge_path(self, std::move(asks), [=](const auto& r) {
      auto judged = r ? http::to_http(r->answer) : http::response{};
      if (judged.code == 401)
        return to.answer(std::move(judged));
      serve_health(self, *q, [to, judged](http::response said) {
        for (const auto& [name, value] : judged.fields)
          if (name.starts_with("X-Kubernetes-PF-"))
            said.fields.add(name, value);
        to.answer(std::move(said));
      });
    });
  }
  return true;
}

/// Events are read as text where they are that; a log is bytes, or what browsers can take.
result<void> speak_in_messages(const http::fields& client, const api::request& what,
                               const http::responder& to) {
  using encoding = http::message_form::encoding;
  auto offered = http::websocket::offered(client);
  auto protocol = offered.empty() ? std::string{} : offered.front();
  http::message_form how{.handshake = {}, .as = encoding::binary};
  if (what.verb == api::verb::watch) {
    if (what.answer.as == api::media::json)
      how.as = encoding::text;
  } else {
    auto known = std::ranges::find_if(offered, [](const std::string& p) {
      return p == "binary.k8s.io" || p == "base64.binary.k8s.io";
    });
    if (known == offered.end() && !offered.empty())
      return failure{.reason = reason::bad_request,
                     .message = "none of the WebSocket's protocols is known here: a log has "
                                "binary.k8s.io and base64.binary.k8s.io"};
    if (known != offered.end())
      protocol = *known;
    if (protocol.starts_with("base64."))
      how.as = encoding::base64;
    how.greets = true;
  }
  how.handshake = http::websocket::handshake(client, protocol);
  to.use_messages(std::move(how));
  return {};
}

bool is_log(const api::request& r) {
  return r.verb == api::verb::get && r.group.empty() && r.resource == "pods"
         && r.subresource == "log";
}

/// With whom the trace of what follows begins. Nothing that a request carries is in it but its
/// path: a query may hold anything. Whom a token names is known only to the worker, which says it
/// then.
kernel::trace::asker_view asker_of(const http::request& what, const api::user& who) {
  return {.user = what.fields.has("Authorization") ? "(a token's)" : std::string_view{who.name},
          .verb = what.method,
          .path = std::string_view{what.target}.substr(0, what.target.find('?')),
          .agent = what.fields.get("User-Agent"),
          .address = what.from.address,
          .parent = what.fields.get("traceparent")};
}

void serve(pointer self, http::request what, const http::responder& to) {
  auto who = http::proxied_user(what, self->state.with.proxies).value_or(user_of(what.from));
  if (serve_health(self, what, who, to))
    return;
  kernel::trace::asked_by(asker_of(what, who));
  if (const auto* page = page_of(self->state.with.pages, what.target))
    return serve_page(self, *page, std::move(what), who, to);
  if (serve_aggregated(self, what, who, to))
    return;
  auto shown = http::credentials_of(what);
  if (!shown)
    return to.answer(http::failure_response(shown.error()));
  auto target = what.target;
  http::request handshake{
    .method = what.method, .target = target, .fields = {}, .body = {}, .from = {}};
  // What is perhaps passed on keeps its fields; the mapping says whether it is.
  if (what.fields.has("Upgrade") || target.find("/proxy") != target.npos) {
    handshake.fields = what.fields;
    handshake.from = what.from;
  }
  auto from = self->state.with.observers->reads() ? origin_of(what) : origin{};
  if (from.id.empty())
    from.id = pipeline::make_uid(self->state.random);
  std::string known{what.fields.get("If-None-Match")};
  auto mapped = http::to_api(std::move(what));
  if (!mapped)
    return to.answer(
      reply(*self->state.with.catalog, target, {}, api::status_of(mapped.error(), api::request{})));
  if ((mapped->verb == api::verb::watch || is_log(*mapped))
      && http::websocket::is_asked(handshake.fields))
    if (auto may = speak_in_messages(handshake.fields, *mapped, to); !may)
      return to.answer(http::failure_response(may.error()));
  mapped->from = std::move(who);
  mapped->shown = std::move(*shown);
  auto seen = observed::begin(self->state.with.observers, std::move(from), *mapped);
  if (mapped->verb == api::verb::watch)
    return serve_watch(self, std::move(*mapped), seen, to);
  if (mapped->subresource == "proxy")
    return serve_proxied(self, std::move(*mapped), std::move(handshake), seen, to);
  if (is_connect(*mapped))
    return serve_connect(self, std::move(*mapped), std::move(handshake), seen, to);
  if (is_log(*mapped))
    return serve_logs(self, std::move(*mapped), target, seen, to);
  auto wanted = mapped->answer;
  auto& within = mapped->options.timeout; // how long the worker has; it is told
  within = within > 0s ? std::min(within, self->state.with.request_timeout)
                       : self->state.with.request_timeout;
  auto deadline = within;
  self->ask(self->state.worker(), client::call{std::move(*mapped)}, deadline)
    .then([to, target, wanted, seen, known = std::move(known),
           kinds = self->state.with.catalog](result<client::called> r) {
      auto late = !r && r.error().reason == reason::timeout;
      auto answer = late ? api::status_of(pipeline::out_of_time(), {})
                    : r  ? std::move(r->answer)
                         : api::status_of(r.error(), {});
      auto send = [&] {
        r ? seen->ended(answer.code, &answer) : seen->lost(r.error());
        auto out = http::unless_known(reply(*kinds, target, wanted, std::move(answer)), known);
        out.fields.add("Audit-Id", seen->id());
        to.answer(std::move(out));
      };
      (void)contained(send, [&] { return "answering " + target.substr(0, target.find('?')); });
    });
}

} // namespace

api::user user_of(const http::peer& from) {
  if (!from.who)
    return {.name = "system:anonymous", .groups = {"system:unauthenticated"}, .uid = {}};
  api::user out{.name = from.who->name, .groups = from.who->groups, .uid = {}};
  out.groups.emplace_back("system:authenticated");
  return out;
}

api::request path_request(const http::request& what, const api::user& who, api::credentials shown) {
  api::request out;
  out.verb = api::verb::document;
  out.path = what.target;
  out.method = http::lower(what.method);
  out.from = who;
  out.shown = std::move(shown);
  return out;
}

void judge_path(pointer self, api::request asks, std::function<void(result<client::called>)> then) {
  self->ask(self->state.worker(), client::call{std::move(asks)}, client::call_deadline)
    .then([then = std::move(then)](result<client::called> r) { then(std::move(r)); });
}

front_actor spawn_front(const kernel::place& at, front_dependencies with) {
  return kernel::spawn<front_interface, front_state>(
    at.with_mailbox(65'536),
    [](pointer self, front_dependencies d) -> front_interface::behavior_type {
      self->state.with = std::move(d);
      self->state.random = self->process().random(self->path());
      self->state.with.observers->kinds = self->state.with.catalog;
      self->state.with.observers->now = [p = self->process().weak_from_this()] {
        auto it = p.lock(); // a request that nobody answered may outlive it
        return it ? it->now() : instant{};
      };
      return {
        [self](const arrived& m) { // a request that is dropped is answered with 500
          const auto path = m.what->target.substr(0, m.what->target.find('?'));
          (void)contained([&] { serve(self, std::move(*m.what), m.to); },
                          [&] { return "the request for " + path; });
        },
        [self](const drained& m) { go_on(self, m.what); },
        [self](const look_again& m) { go_on(self, m); },
      };
    },
    std::move(with));
}

} // namespace troupe::front
