// One request's way through a worker, decided in values: which view of the store it needs, who asks
// and whether they may, when it is prepared, proposed, tried again and answered. Pure.
//
//   request_core core{std::move(request), {.began = now, .deadline = now + 10s}};
//   auto next = core.step(event::begun{}, now); // order::get_view: any
//   next = core.step(event::viewed{view}, now); // order::judge
//
// job.cpp performs the orders; each but the last is followed by one event.
#pragma once

#include "actors/api/pipeline/pipeline.hpp"

#include <optional>
#include <string>
#include <variant>

namespace troupe::api_worker {

/// What the worker is to do next, in the order in which a plain write needs it.
namespace order {
struct get_view { // -> viewed, view_failed
  pipeline::freshness how;
};
struct judge {               // who asks, and whether they may, in core.view() -> judged
  bool newest_roles = false; // those of the view: what the worker knows of them may be older
};
struct take_seat { // among those served -> seated
  instant patience;
};
struct prepare {}; // runs the pipeline at core.view() -> prepared
struct call_out {  // makes the calls that the pipeline waits for -> called
  instant until;
};
struct take_turn { // at a key that many change at once -> turn_came
  std::string key;
};
struct propose {};    // core.transaction() -> applied, not_applied
struct fetch_keys {}; // the newest of the issuer of a token -> keys_came
struct wait {         // -> waited
  duration how_long;
};
// the last
struct refuse { // whoever asks may not, or is nobody
  reason why;
  api::response with;
};
struct answer {
  api::response with;
};
struct open_watch { // at core.view()
  pipeline::watch_plan plan;
};
struct run_parts { // answers when they are done
  pipeline::several what;
};
} // namespace order
using order_t =
  std::variant<order::get_view, order::judge, order::take_seat, order::prepare, order::call_out,
               order::take_turn, order::propose, order::fetch_keys, order::wait, order::refuse,
               order::answer, order::open_watch, order::run_parts>;

/// What came of an order.
namespace event {
struct begun {};
struct viewed {
  store::view_ptr of;
};
struct view_failed {
  failure why;
};
struct judged {
  result<void> may;
};
enum class queued : std::uint8_t {
  no,      // it has what it asked for at once
  yes,     // it has it now; the view at hand is of before
  in_vain, // it gave up
};
struct seated {
  queued how = queued::no;
};
struct prepared {
  pipeline::step to;
};
struct turn_came {
  queued how = queued::no;
};
struct applied {
  store::outcome what;
  store::view_ptr after; // contains it
};
struct not_applied {
  failure why;
};
struct keys_came {};
struct called {};
struct waited {};
} // namespace event
using event_t = std::variant<event::begun, event::viewed, event::view_failed, event::judged,
                             event::seated, event::prepared, event::turn_came, event::applied,
                             event::not_applied, event::keys_came, event::called, event::waited>;

class request_core {
public:
  struct times {
    instant began;
    instant deadline;
    duration storage_patience = 9s; // without a leader it is waited no longer
  };
  request_core(api::request what, const times& t)
      : what_(std::move(what)), times_(t), storage_until_(t.began + t.storage_patience) {}

  order_t step(event_t what, instant now);

  const api::request& request() const { return what_; }
  /// Whom the credentials make of the asker; told before `judged`.
  void asked_by(api::user who) { what_.from = std::move(who); }
  const store::view_ptr& view() const { return view_; }
  /// The view is of exactly this revision.
  std::optional<revision> exact() const { return exact_; }
  /// Of the issuer of its token, or of one that it asks about.
  bool has_newest_keys() const { return keys_fetched_; }
  const store::transaction& transaction() const { return write_.what; }

private:
  /// How far the view at hand can be trusted when it says no.
  enum class certainty : std::uint8_t {
    none,     // whatever was here
    of_view,  // it is linearizable
    of_roles, // and so are the roles that were judged by
  };

  order_t on(event::begun);
  order_t on(event::viewed e);
  order_t on(event::view_failed e);
  order_t on(const event::judged& e);
  order_t on(event::seated e);
  order_t on(event::prepared e);
  order_t on(event::turn_came e);
  order_t on(event::applied e);
  order_t on(const event::not_applied& e);
  order_t on(event::keys_came);
  order_t on(event::called);
  order_t on(event::waited);

  order_t on_step(pipeline::finished f);
  order_t on_step(pipeline::write w);
  order_t on_step(pipeline::watch_plan w);
  order_t on_step(pipeline::need_keys);
  order_t on_step(pipeline::need_calls) const;
  order_t on_step(pipeline::need_view v);
  order_t on_step(pipeline::several s);

  order_t begin_again();
  order_t look(pipeline::freshness how);
  order_t look_closer() { return look({.what = pipeline::freshness::kind::linearizable}); }
  order_t judge_by_newest();
  order_t take_seat() const;
  order_t propose();
  order_t again_or_fail(const failure& why);
  order_t settle_doubt();
  order_t conclude(const store::outcome& o, store::view_ptr after);
  order_t fail(const failure& why) const;
  order_t refuse(const failure& why) const;

  api::request what_;
  times times_;
  instant storage_until_;
  instant now_{};
  pipeline::freshness wanted_; // of the view that was asked for last
  store::view_ptr view_;
  certainty sure_ = certainty::none;
  std::optional<revision> exact_;
  std::optional<revision> missing_; // did not come here in time: only what is here is still asked
  pipeline::write write_;           // prepared last
  std::optional<failure> doubt_;    // why nobody knows whether it was applied
  int attempts_ = 0;
  std::string crowded_; // a key that others changed each time
  bool keys_fetched_ = false;
};

} // namespace troupe::api_worker
