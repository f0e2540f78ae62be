#include "actors/debug/session.hpp"

namespace troupe::debug {
namespace {

// Together they fit into one frame of a link.
constexpr std::size_t most_shown = 100;
constexpr std::size_t most_shown_bytes = 12U << 10; // of each

} // namespace

session::~session() {
  for (auto& [id, m] : caught_)
    tap_->pass(std::move(m));
}

result<void> session::obey(const order& o, std::string_view body, instant now) {
  if (o.what != verb::inject)
    return book_.obey(o, now);
  OR_RETURN(auto message, make_injected(o.type, body));
  tap_->inject(std::move(message));
  return {};
}

void session::go_on(instant now) {
  for (auto& m : tap_->take()) {
    auto id = book_.arrive(tap_->envelope_of(m), now);
    caught_.emplace(id, std::move(m));
  }
  if (tap_->leaving())
    book_.resume();
  for (const auto& f : book_.settle(now)) {
    if (f.what == fate::kind::copy)
      caught_.emplace(f.as, caught_.at(f.id).copy());
    else if (f.what == fate::kind::pass)
      tap_->pass(std::move(caught_.extract(f.id).mapped()));
    else
      tap_->drop(std::move(caught_.extract(f.id).mapped()));
  }
}

json session::shown(instant now) const {
  auto waiting = json::array();
  for (const auto& [id, m] : book_.messages()) {
    if (waiting.size() == most_shown)
      break;
    auto& row = waiting.emplace_back(shown_envelope(m.about));
    row["id"] = id;
    row["waited_ms"] = (now - m.since) / 1ms;
    row["due_in_ms"] = (std::max(m.due, now) - now) / 1ms;
    row["content"] =
      shown_content(std::as_const(*caught_.at(id).element).content(), most_shown_bytes);
  }
  auto rules = json::array();
  for (const auto& r : book_.rules())
    rules.push_back({{"do", name_of(r.of.what)},
                     {"type", r.of.type},
                     {"object", r.of.object},
                     {"left", r.of.count},
                     {"by_ms", r.of.what == verb::delay ? r.of.by / 1ms : 0},
                     {"ends_in_ms", (r.until - now) / 1ms}});
  return {{"paused", book_.pause_ends().has_value()},
          {"ends_in_ms", (book_.pause_ends().value_or(now) - now) / 1ms},
          {"held", caught_.size()},
          {"waiting", std::move(waiting)},
          {"rules", std::move(rules)}};
}

} // namespace troupe::debug
