// One request's way, event by event: each row says what was told, and what the core orders.
#include "actors/api/worker/core.hpp"
#include "tests/support/memory_store.hpp"

#include <doctest/doctest.h>

#include <string>
#include <vector>

namespace troupe::api_worker {
namespace {

using namespace event;
using kind = pipeline::freshness::kind;

constexpr instant start = instant{} + 1000s;

api::request asks(api::verb v) {
  api::request r;
  r.verb = v;
  r.version = "v1";
  r.resource = "configmaps";
  r.ns = "default";
  r.name = "a";
  r.from = {.name = "eve", .groups = {}, .uid = {}};
  return r;
}

store::view_ptr some_view() {
  static support::memory_store store;
  return store.view();
}

std::string name_of(const pipeline::freshness& f) {
  switch (f.what) {
  case kind::any: return "any";
  case kind::at_least: return "at least " + to_string(f.at);
  case kind::exact: return "exactly " + to_string(f.at);
  case kind::linearizable: break;
  }
  return "linearizable";
}

std::string name_of(const order_t& o) {
  struct {
    std::string operator()(const order::get_view& x) { return "view: " + name_of(x.how); }
    std::string operator()(const order::judge& x) {
      return x.newest_roles ? "judge anew" : "judge";
    }
    std::string operator()(const order::take_seat&) { return "seat"; }
    std::string operator()(const order::prepare&) { return "prepare"; }
    std::string operator()(const order::call_out&) { return "call"; }
    std::string operator()(const order::take_turn& x) { return "turn: " + x.key; }
    std::string operator()(const order::propose&) { return "propose"; }
    std::string operator()(const order::fetch_keys&) { return "keys"; }
    std::string operator()(const order::wait&) { return "wait"; }
    std::string operator()(const order::refuse& x) {
      return "refuse: " + std::to_string(x.with.code);
    }
    std::string operator()(const order::answer& x) {
      return "answer: " + std::to_string(x.with.code);
    }
    std::string operator()(const order::open_watch&) { return "watch"; }
    std::string operator()(const order::run_parts&) { return "parts"; }
  } names;
  return std::visit(names, o);
}

/// What is told, and what is ordered then.
struct told {
  event_t what;
  std::string orders;
  duration after = 0s; // since the request began
};

void walk(const char* title, api::request r, const std::vector<told>& way) {
  CAPTURE(title);
  request_core core{std::move(r), {.began = start, .deadline = start + 10s}};
  REQUIRE(name_of(core.step(begun{}, start)) == way.front().orders);
  for (std::size_t i = 1; i < way.size(); ++i) {
    CAPTURE(i);
    REQUIRE(name_of(core.step(way[i].what, start + way[i].after)) == way[i].orders);
  }
}

const told seen{viewed{some_view()}, "judge"};
const told allowed{judged{}, "seat"};
const told at_once{seated{}, "prepare"};

event_t refused(reason why) { return judged{failure{.reason = why, .message = "no"}}; }
event_t no_view(reason why) { return view_failed{{.reason = why, .message = "no"}}; }
event_t done(int code, bool from_view = false, bool expected = false) {
  return prepared{
    pipeline::finished{.response = {.code = code}, .from_view = from_view, .expected = expected}};
}
event_t writes_to(std::string contended = {}, bool changes = true) {
  pipeline::write w;
  w.what.when.push_back({.what = store::predicate::test::absent, .key = "k"});
  if (changes)
    w.what.then.push_back({.key = "k", .value = "v"});
  w.contended = std::move(contended);
  w.answer = [](const store::outcome& o) -> std::optional<api::response> {
    if (o.what == store::outcome::status::applied)
      return api::response{.code = 201};
    return std::nullopt;
  };
  return prepared{std::move(w)};
}
event_t outcome(store::outcome::status what) {
  return applied{{.what = what, .first = {}, .last = {}, .failed = 0}, some_view()};
}
const event_t good = outcome(store::outcome::status::applied);
const event_t stood_in_the_way = outcome(store::outcome::status::predicate_failed);

api::request at_version(api::verb v, std::uint64_t version, api::version_match match = {}) {
  auto r = asks(v);
  r.name.clear();
  r.options.version = revision{version};
  r.options.match = match;
  return r;
}

TEST_CASE("request core: reads") {
  auto any = at_version(api::verb::list, 0);
  walk("whatever is here", any,
       {{{}, "view: any"}, seen, allowed, at_once, {done(200), "answer: 200"}});
  walk("the newest", asks(api::verb::get),
       {{{}, "view: linearizable"}, seen, allowed, at_once, {done(404, true), "answer: 404"}});
  walk("a version that has not come here", at_version(api::verb::list, 9),
       {{{}, "view: at least 9"},
        {no_view(reason::timeout), "view: any"},
        {viewed{some_view()}, "answer: 504"}});
  walk("the past, judged by the present", at_version(api::verb::list, 9, api::version_match::exact),
       {{{}, "view: any"},
        seen,
        {judged{}, "view: exactly 9"},
        {viewed{some_view()}, "seat"},
        at_once,
        {done(200), "answer: 200"}});
  walk("the past, compacted", at_version(api::verb::list, 9, api::version_match::exact),
       {{{}, "view: any"},
        seen,
        {judged{}, "view: exactly 9"},
        {no_view(reason::expired), "answer: 410"}});
  walk("a page of the past, as its token says", any,
       {{{}, "view: any"},
        seen,
        allowed,
        at_once,
        {prepared{pipeline::need_view{revision{7}}}, "view: exactly 7"},
        {viewed{some_view()}, "seat"},
        at_once,
        {done(200), "answer: 200"}});
}

TEST_CASE("request core: who may not is refused by the newest roles only") {
  auto r = asks(api::verb::create);
  walk(
    "allowed since", r,
    {{{}, "view: any"}, seen, {refused(reason::forbidden), "view: linearizable"}, seen, allowed});
  walk("a new role", r,
       {{{}, "view: any"},
        seen,
        {refused(reason::forbidden), "view: linearizable"},
        seen,
        {refused(reason::forbidden), "judge anew"},
        allowed});
  walk("forbidden", r,
       {{{}, "view: any"},
        seen,
        {refused(reason::forbidden), "view: linearizable"},
        seen,
        {refused(reason::forbidden), "judge anew"},
        {refused(reason::forbidden), "refuse: 403"}});
  walk("nobody", r, {{{}, "view: any"}, seen, {refused(reason::unauthorized), "refuse: 401"}});
  r.shown.token = "t";
  walk("a token that nobody knows", r,
       {{{}, "view: any"},
        seen,
        {refused(reason::unauthorized), "view: linearizable"},
        seen,
        {refused(reason::unauthorized), "refuse: 401"}});
  walk("a token of new keys", r,
       {{{}, "view: any"},
        seen,
        {refused(reason::unavailable), "keys"},
        {keys_came{}, "view: linearizable"},
        seen,
        {refused(reason::unavailable), "refuse: 401"}});
}

TEST_CASE("request core: writes") {
  auto r = asks(api::verb::create);
  std::vector<told> ready{{{}, "view: any"}, seen, allowed, at_once};
  auto then = [&](std::initializer_list<told> more) {
    auto all = ready;
    all.insert(all.end(), more);
    return all;
  };
  walk("applied", r, then({{writes_to(), "propose"}, {good, "answer: 201"}}));
  walk("changes nothing", r,
       then({{writes_to({}, false), "view: linearizable"},
             seen,
             allowed,
             at_once,
             {writes_to({}, false), "answer: 201"}}));
  walk("refused by what may be old", r,
       then({{done(409, true), "view: linearizable"},
             seen,
             allowed,
             at_once,
             {done(409, true), "answer: 409"}}));
  walk("refused by roles that may be old", r,
       then({{done(403, true), "view: linearizable"},
             seen,
             allowed,
             at_once,
             {done(403, true), "judge anew"},
             allowed,
             at_once,
             {done(403, true), "answer: 403"}}));
  walk("waits for what is being made", r,
       then({{done(403, false, true), "wait"},
             {waited{}, "view: linearizable"},
             seen,
             allowed,
             at_once,
             {done(403, false, true), "answer: 403", 3s}}));
  auto met = then({});
  for (int i = 0; i < pipeline::max_attempts; ++i)
    met.insert(met.end(),
               {{writes_to(), "propose"}, {stood_in_the_way, "judge"}, allowed, at_once});
  met.insert(
    met.end(),
    {{writes_to(), "turn: k"}, {turn_came{}, "propose"}, {stood_in_the_way, "answer: 409", 10s}});
  walk("always met by another: stands in line, until it has no time left", r, met);
  walk("of several parts", r, then({{prepared{pipeline::several{}}, "parts"}}));
}

TEST_CASE("request core: queues") {
  auto r = asks(api::verb::create);
  walk(
    "a seat after a while", r,
    {{{}, "view: any"}, seen, allowed, {seated{queued::yes}, "view: any"}, seen, allowed, at_once});
  walk("no seat", r, {{{}, "view: any"}, seen, allowed, {seated{queued::in_vain}, "answer: 429"}});
  std::vector<told> ready{{{}, "view: any"}, seen, allowed, at_once, {writes_to("k"), "turn: k"}};
  auto first = ready;
  first.push_back({turn_came{}, "propose"});
  for (int i = 0; i < 3 * pipeline::max_attempts; ++i)
    first.insert(first.end(), {{stood_in_the_way, "judge"},
                               allowed,
                               at_once,
                               {writes_to("k"), "turn: k"},
                               {turn_came{}, "propose"}});
  first.push_back({stood_in_the_way, "answer: 409", 10s});
  walk("the first, until it has no time left", r, first);
  auto next = ready;
  next.push_back({turn_came{queued::yes}, "view: any"});
  walk("the next sees what the one before stored", r, next);
  next.back() = {turn_came{queued::yes}, "answer: 409", 10s};
  walk("too late", r, next);
}

TEST_CASE("request core: without a leader it is tried again while there is time") {
  auto r = asks(api::verb::get);
  const auto none = no_view(reason::unavailable);
  const event_t lost = not_applied{{.reason = reason::timeout, .message = "the link broke"}};
  walk("a read", r,
       {{{}, "view: linearizable"},
        {none, "wait"},
        {waited{}, "view: linearizable"},
        {none, "answer: 503", 9s}});
  walk("a write", asks(api::verb::create),
       {{{}, "view: any"},
        seen,
        allowed,
        at_once,
        {writes_to(), "propose"},
        {not_applied{{.reason = reason::unavailable, .message = "no"}}, "wait"},
        {waited{}, "view: any"}});
  walk("a write that may have been applied", asks(api::verb::create),
       {{{}, "view: any"},
        seen,
        allowed,
        at_once,
        {writes_to(), "propose"},
        {lost, "view: linearizable"},
        {none, "wait"},
        {waited{}, "view: linearizable"},
        {viewed{some_view()}, "answer: 504"}});
  support::memory_store after;
  after.apply({.when = {}, .then = {{.key = "k", .value = "v"}}});
  walk("a write that was applied", asks(api::verb::create),
       {{{}, "view: any"},
        seen,
        allowed,
        at_once,
        {writes_to(), "propose"},
        {lost, "view: linearizable"},
        {viewed{after.view()}, "answer: 201"}});
  pipeline::write changes = std::get<pipeline::write>(std::get<prepared>(writes_to()).to);
  changes.what.when = {{.what = store::predicate::test::modified_is, .key = "k", .at = after.at()}};
  walk("a change that was not applied, or once: proposed again", asks(api::verb::update),
       {{{}, "view: any"},
        seen,
        allowed,
        at_once,
        {prepared{changes}, "propose"},
        {lost, "view: linearizable"},
        {viewed{after.view()}, "propose"},
        {stood_in_the_way, "answer: 504"}});
  request_core hasty{r, {.began = start, .deadline = start + 2s}};
  CHECK(name_of(hasty.step(begun{}, start)) == "view: linearizable");
  CHECK(name_of(hasty.step(none, start + 2s)) == "answer: 504");
}

} // namespace
} // namespace troupe::api_worker
