#include "actors/api/worker/outside.hpp"

#include "actors/api/aggregation/burst.hpp"
#include "actors/api/aggregation/forward.hpp"
#include "actors/api/outbound/clients.hpp"
#include "actors/api/pipeline/change.hpp"
#include "actors/api/worker/state.hpp"
#include "config/base/contained.hpp"

namespace troupe::api_worker {
namespace {

constexpr std::size_t calls_at_once = 32; // of one request
constexpr duration events_within = client::call_deadline - 2s;

/// `then` as a function for any thread: it runs in the worker, in the present message's trace.
template <class T> std::function<void(T)> back_here(pointer self, std::function<void(T)> then) {
  return [me = caf::actor_cast<worker_actor>(self), cause = kernel::trace::current_cause(),
          held = std::make_shared<std::function<void(T)>>(std::move(then))](T value) {
    const kernel::trace::scope as{cause};
    kernel::tell(me, resume{[held, value = std::move(value)] {
                   std::exchange(*held, nullptr)(value); // what it holds ends in the worker
                 }});
  };
}

/// The calls of one request.
struct round_of_calls {
  std::vector<pipeline::call_ptr> all;
  store::view_ptr view;
  instant until;
  std::function<void()> then;
  std::size_t begun = 0;
  std::size_t heard = 0;
};
using round_ptr = std::shared_ptr<round_of_calls>;

/// One call on its way.
struct posting {
  round_ptr in;
  pipeline::call_ptr what;
  instant until;
  std::vector<outbound::route> untried;
};

void begin_calls(pointer self, const round_ptr& r);

void end_call(pointer self, const posting& p, const result<std::string_view>& body) {
  if (auto read = contained([&] { p.what->hear(body); },
                            [&] { return "reading the answer of " + p.what->asked().whom; });
      !read)
    p.what->hear(read.error());
  if (++p.in->heard == p.in->all.size())
    return p.in->then();
  begin_calls(self, p.in);
}

failure call_failed(const std::string& why) {
  return {.reason = reason::unavailable, .message = "failed to call webhook: " + why};
}

result<std::string_view> body_of(const result<http::response>& r, const std::string& url) {
  if (r && r->code / 100 == 2)
    return *r->body;
  auto why =
    r ? "the server answered with HTTP code " + std::to_string(r->code) : r.error().message;
  if (why.ends_with("within the deadline")) // clients look for Kubernetes' words
    why = "context deadline exceeded";
  if (!r && r.error().reason == reason::too_large)
    why += ": more than 3 MiB";
  return call_failed("Post \"" + url + "\": " + why);
}

/// To any endpoint; to another when nothing could be sent to that one.
void post(pointer self, posting p) {
  auto& s = self->state;
  std::swap(p.untried[s.random.below(p.untried.size())], p.untried.back());
  auto to = std::move(p.untried.back());
  p.untried.pop_back();
  auto uid = pipeline::make_uid(s.random);
  http::request what{.method = "POST",
                     .target =
                       to.path + "?timeout=" + std::to_string(p.what->asked().within / 1s) + "s",
                     .fields = {{"Content-Type", "application/json"},
                                {"Accept", "application/json"},
                                {"Idempotency-Key", uid}},
                     .body = p.what->review(uid)};
  auto within = std::max<duration>(p.until - self->now(), 1ms);
  auto then = [self, p = std::move(p),
               url = "https://" + to.authority + what.target](const result<http::response>& r) {
    auto unsent = !r && r.error().reason == reason::unavailable;
    if (unsent && !p.untried.empty() && self->now() < p.until)
      return post(self, p);
    end_call(self, p, body_of(r, url));
  };
  s.with.clients->send(to, std::move(what), within,
                       back_here<result<http::response>>(self, std::move(then)));
}

void begin_calls(pointer self, const round_ptr& r) {
  while (r->begun < r->all.size() && r->begun - r->heard < calls_at_once) {
    const auto& one = r->all[r->begun++];
    posting p{r, one, std::min<instant>(r->until, self->now() + one->asked().within), {}};
    auto routes = outbound::locate(*one->asked().server, *r->view);
    if (routes && self->state.with.clients) {
      p.untried = std::move(*routes);
      post(self, std::move(p));
      continue;
    }
    auto why = call_failed(routes ? "this server calls nobody" : routes.error().message);
    self->tell(caf::actor_cast<worker_actor>(self),
               resume{[self, p, why] { end_call(self, p, why); }});
  }
}

/// A watch that ends soon after its first event.
void watch_briefly(pointer self, const outbound::route& where, http::request what, duration within,
                   http::client::done then) {
  static constexpr duration for_more = 100ms;
  auto call = std::make_shared<http::ongoing>();
  const resume cancel{[call] { std::exchange(*call, {}).cancel(); }};
  auto begun = [self, me = caf::actor_cast<worker_actor>(self), cancel] {
    kernel::tell(me, resume{[self, cancel] { self->after(for_more, cancel); }});
  };
  *call = aggregation::collect_burst(*self->state.with.clients, where, std::move(what), within,
                                     begun, std::move(then));
  self->after(within, cancel);
}

} // namespace

void make_calls(pointer self, std::vector<pipeline::call_ptr> all, store::view_ptr view,
                instant until, std::function<void()> then) {
  invariant(!all.empty(), "who waits for answers has asked something");
  begin_calls(self, std::make_shared<round_of_calls>(
                      round_of_calls{std::move(all), std::move(view), until, std::move(then)}));
}

void convert_events(pointer self, pipeline::watch_plan plan,
                    std::vector<pipeline::stored_event> all,
                    std::function<void(result<std::vector<api::event>>)> then) {
  auto calls = std::make_shared<pipeline::outcalls>();
  auto run = [calls, plan = std::move(plan), all = std::move(all)] {
    calls->begin_run();
    result<std::vector<api::event>> out = failure{};
    auto done = contained([&] { out = pipeline::convert_events(*calls, plan, all); },
                          [&] { return "converting a watch of " + plan.prefix; });
    if (!done)
      out = done.error();
    return out;
  };
  const storage::get_view any{.how = storage::get_view::freshness::any, .at = {}};
  self->ask(self->state.with.replica, any, events_within)
    .then([self, calls, run, until = self->now() + events_within,
           then = std::move(then)](const result<storage::viewed>& v) {
      if (!v)
        return then(v.error());
      auto done = run();
      if (!calls->waits())
        return then(std::move(done));
      make_calls(self, calls->take_open(), v->of, until, [run, then] { then(run()); });
    });
}

aggregation::group_version_ptr served_elsewhere(const dependencies& with,
                                                const api::request& what) {
  if (!with.aggregated)
    return nullptr;
  if (what.verb != api::verb::document)
    return with.aggregated->find(what.group, what.version);
  auto found = with.aggregated->at(what.path);
  return found && !found->serve ? found : nullptr;
}

void hide_foreign_token(const dependencies& with, api::request& what) {
  if (what.options.next.empty() || !what.fence || !served_elsewhere(with, what))
    return;
  if (auto asks = aggregation::request_for(what, with.proxies)) {
    what.path = std::move(asks->target);
    what.options.next.clear();
  }
}

void ask_elsewhere(pointer self, const aggregation::group_version_ptr& whom,
                   const api::request& what, duration within,
                   std::function<void(api::response)> then) {
  auto& s = self->state;
  auto answer = back_here(self, std::move(then));
  if (whom->serve)
    return whom->serve(what, answer);
  auto refuse = [answer, whom](const std::string& why) {
    answer(api::status_of(aggregation::not_available(*whom, why), {}));
  };
  auto reads =
    what.verb == api::verb::get || what.verb == api::verb::list || what.verb == api::verb::document;
  if (!(reads || what.fence) || std::ranges::count(what.from.groups, "system:masters") == 0)
    return refuse("it is not served on this way");
  auto asks = aggregation::request_for(what, s.with.proxies);
  if (!asks || whom->routes.empty())
    return refuse(asks ? whom->trouble : asks.error().message);
  auto heard = [answer, refuse, what](const result<http::response>& r) {
    r ? answer(aggregation::answer_from(*r, what)) : refuse(r.error().message);
  };
  const auto& where = whom->routes[s.random.below(whom->routes.size())];
  if (what.verb == api::verb::watch)
    return watch_briefly(self, where, std::move(*asks), std::min(within, events_within), heard);
  s.with.clients->send(where, std::move(*asks), within, heard);
}

} // namespace troupe::api_worker
