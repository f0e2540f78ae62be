#include "actors/api/worker/core.hpp"

#include "store/base/check.hpp"

#include <algorithm>

namespace troupe::api_worker {
namespace {

using freshness = pipeline::freshness;

constexpr duration again_after = 50ms; // when there is no leader
constexpr duration most_waiting = 15s; // for a seat
constexpr int breathless = 50;         // attempts; later ones are again_after apart

/// The one object that it creates, as it was sent: its uid is of this request alone.
store::record_ptr created(const store::transaction& what, const store::view& view) {
  if (what.then.size() != 1 || what.then[0].what != store::operation::kind::put)
    return nullptr;
  const auto& put = what.then[0];
  auto is_new = std::any_of(what.when.begin(), what.when.end(), [&](const store::predicate& p) {
    return p.what == store::predicate::test::absent && p.key == put.key;
  });
  auto found = is_new ? view.get(put.key) : nullptr;
  return found && found->value == put.value ? found : nullptr;
}

/// Whether it needs unchanged what it changes: then it happens once, however often it is proposed.
bool happens_once(const store::transaction& what) {
  return std::any_of(what.when.begin(), what.when.end(), [&](const store::predicate& p) {
    return p.what == store::predicate::test::modified_is
           && std::any_of(what.then.begin(), what.then.end(),
                          [&](const store::operation& o) { return o.key == p.key; });
  });
}

bool writes(const api::request& r) {
  return r.verb != api::verb::get && r.verb != api::verb::list && r.verb != api::verb::watch;
}

bool shows_nothing(const api::request& r) { return r.shown.token.empty(); }

} // namespace

order_t request_core::step(event_t what, instant now) {
  now_ = now;
  return std::visit([this](auto&& e) { return on(std::forward<decltype(e)>(e)); }, std::move(what));
}

// -- which view -----------------------------------------------------------------------------------

order_t request_core::look(freshness how) {
  wanted_ = how;
  return order::get_view{how};
}

/// Who may see the past is judged by the present.
order_t request_core::begin_again() {
  if (exact_)
    return look({});
  auto fresh = pipeline::freshness_of(what_);
  if (!fresh)
    return fail(fresh.error());
  if (fresh->what != freshness::kind::exact)
    return look(*fresh);
  exact_ = fresh->at;
  return look({});
}

order_t request_core::on(event::begun) { return begin_again(); }

order_t request_core::on(event::viewed e) {
  if (missing_)
    return order::answer{pipeline::too_new(what_, *missing_, e.of->at())};
  view_ = std::move(e.of);
  if (doubt_)
    return settle_doubt();
  if (wanted_.what == freshness::kind::exact)
    return take_seat();
  sure_ = wanted_.what == freshness::kind::linearizable ? certainty::of_view : certainty::none;
  return order::judge{};
}

order_t request_core::on(event::view_failed e) {
  if (missing_)
    return order::answer{pipeline::too_new(what_, *missing_, {})};
  auto exactly = wanted_.what == freshness::kind::exact;
  if (exactly && e.why.reason == reason::expired)
    return order::answer{pipeline::expired(what_)};
  if (e.why.reason == reason::timeout) {
    if (exactly || wanted_.what == freshness::kind::at_least) {
      missing_ = wanted_.at;
      return look({});
    }
    e.why.reason = reason::unavailable; // nothing was done but to read
  }
  return again_or_fail(e.why);
}

/// Nothing was done: try again while there is time (the storage is electing a leader).
order_t request_core::again_or_fail(const failure& why) {
  if (why.reason != reason::unavailable || now_ + again_after >= storage_until_)
    return fail(why);
  if (now_ + again_after >= times_.deadline)
    return fail(pipeline::out_of_time());
  return order::wait{again_after};
}

order_t request_core::on(event::waited) { return look(wanted_); }
order_t request_core::on(event::keys_came) { return look(wanted_); }

// -- who asks -------------------------------------------------------------------------------------

order_t request_core::judge_by_newest() {
  sure_ = certainty::of_roles;
  return order::judge{.newest_roles = true};
}

order_t request_core::on(const event::judged& e) {
  if (e.may)
    return exact_ ? look({.what = freshness::kind::exact, .at = *exact_}) : take_seat();
  const auto& why = e.may.error();
  auto unknown = why.reason == reason::unauthorized;
  if (why.reason == reason::unavailable) { // its issuer may have newer keys
    if (keys_fetched_)
      return refuse({.reason = reason::unauthorized, .message = "Unauthorized"});
    keys_fetched_ = true;
    wanted_ = {.what = freshness::kind::linearizable};
    return order::fetch_keys{};
  }
  if (sure_ == certainty::of_roles
      || (unknown && (sure_ != certainty::none || shows_nothing(what_))))
    return refuse(why);
  return sure_ == certainty::of_view ? judge_by_newest() : look_closer();
}

order_t request_core::take_seat() const {
  auto patience = std::min<duration>((times_.deadline - times_.began) / 2, most_waiting);
  return order::take_seat{times_.began + patience};
}

order_t request_core::on(event::seated e) {
  switch (e.how) {
  case event::queued::no: return order::prepare{};
  case event::queued::yes: storage_until_ = now_ + times_.storage_patience; return begin_again();
  case event::queued::in_vain: break;
  }
  return order::answer{api::status_of({.reason = reason::too_many_requests,
                                       .message = "Too many requests, please try again later.",
                                       .causes = {},
                                       .retry_after_seconds = 1},
                                      {})};
}

// -- what it comes to -----------------------------------------------------------------------------

order_t request_core::on(event::prepared e) {
  return std::visit([this](auto&& to) { return on_step(std::forward<decltype(to)>(to)); },
                    std::move(e.to));
}

order_t request_core::on_step(pipeline::finished f) {
  if (f.from_view && writes(what_) && sure_ == certainty::none)
    return look_closer();
  if (f.from_view && f.response.code == 403 && sure_ == certainty::of_view)
    return judge_by_newest();
  if (f.expected && now_ < times_.began + pipeline::expected_for) {
    wanted_ = {.what = freshness::kind::linearizable};
    return order::wait{again_after};
  }
  return order::answer{std::move(f.response)};
}

order_t request_core::on_step(pipeline::write w) {
  write_ = std::move(w);
  const auto& key = write_.contended.empty() ? crowded_ : write_.contended;
  return key.empty() ? propose() : order::take_turn{key};
}

order_t request_core::on_step(pipeline::several s) { return order::run_parts{std::move(s)}; }

order_t request_core::on_step(pipeline::watch_plan w) { return order::open_watch{std::move(w)}; }

order_t request_core::on_step(pipeline::need_keys) {
  keys_fetched_ = true;
  return order::fetch_keys{};
}

/// The cluster's own parts wait less long than a webhook may take: they keep time to go on without
/// it. A client must not get past a webhook by being in a hurry.
order_t request_core::on_step(pipeline::need_calls) const {
  auto spare = what_.options.timeout == 0s ? (times_.deadline - now_) / 4 : -again_after;
  return order::call_out{times_.deadline - spare};
}

order_t request_core::on(event::called) {
  if (now_ >= times_.deadline)
    return fail(pipeline::out_of_time());
  storage_until_ = now_ + times_.storage_patience;
  return order::prepare{};
}

order_t request_core::on_step(pipeline::need_view v) {
  exact_ = v.at;
  return look({.what = freshness::kind::exact, .at = v.at});
}

order_t request_core::on(event::turn_came e) {
  if (e.how == event::queued::no)
    return propose();
  if (now_ < times_.deadline)
    return begin_again(); // what the one before stored is here
  return order::answer{pipeline::exhausted(what_)};
}

order_t request_core::propose() {
  if (!write_.what.then.empty())
    return order::propose{};
  return sure_ == certainty::none ? look_closer() : conclude(store::check(write_.what, *view_), view_);
}

order_t request_core::on(event::applied e) {
  if (doubt_ && e.what.what != store::outcome::status::applied)
    return fail(*doubt_); // what stands in the way may be the same write, proposed before
  doubt_.reset();
  return conclude(e.what, std::move(e.after));
}

order_t request_core::on(const event::not_applied& e) {
  if (e.why.reason == reason::timeout) { // or it was: its leader was lost
    doubt_ = e.why;
    return look_closer();
  }
  wanted_ = doubt_ ? freshness{.what = freshness::kind::linearizable}
                   : pipeline::freshness_of(what_).value_or({});
  return again_or_fail(e.why);
}

/// What whoever leads now has, says whether the write was applied, or may be proposed again.
order_t request_core::settle_doubt() {
  if (auto done = created(write_.what, *view_)) {
    doubt_.reset();
    return conclude({.what = store::outcome::status::applied,
                     .first = done->modified,
                     .last = view_->at(),
                     .failed = 0},
                    view_);
  }
  auto untouched = store::check(write_.what, *view_).what == store::outcome::status::applied;
  return untouched && happens_once(write_.what) ? order_t{order::propose{}} : fail(*doubt_);
}

/// The outcome decides: an answer, or the whole thing once more at a newer view. Whoever stood in
/// the way got on, so only time bounds the attempts.
order_t request_core::conclude(const store::outcome& o, store::view_ptr after) {
  if (auto answer = write_.answer(o))
    return order::answer{std::move(*answer)};
  if (now_ >= times_.deadline)
    return order::answer{pipeline::exhausted(what_)};
  if (++attempts_ >= pipeline::max_attempts)
    crowded_ = write_.what.when[o.failed].key;
  if (attempts_ >= breathless) {
    wanted_ = {.what = freshness::kind::linearizable};
    return order::wait{again_after};
  }
  view_ = std::move(after);
  sure_ = certainty::of_view; // it contains what just stood in the way
  return order::judge{};
}

order_t request_core::fail(const failure& why) const {
  return order::answer{api::status_of(doubt_.value_or(why), what_)};
}

/// Who is unknown learns nothing.
order_t request_core::refuse(const failure& why) const {
  return order::refuse{
    why.reason, api::status_of(why, why.reason == reason::unauthorized ? api::request{} : what_)};
}

} // namespace troupe::api_worker
