#include "actors/chaos/observers/probes/tally.hpp"

#include "actors/chaos/model/span.hpp"

#include <algorithm>
#include <cmath>

namespace troupe::chaos::probes {
namespace {

/// An outage that is too long is reported at its end, with its length, or so much later.
constexpr duration outage_patience = 10s;

std::string percent(double share) {
  const auto tenths = std::llround(share * 1000);
  return std::to_string(tenths / 10) + (tenths % 10 == 0 ? "" : '.' + std::to_string(tenths % 10))
         + " %";
}

} // namespace

void tally::spell::add(instant at, const cause& why) {
  if (failures++ == 0)
    from = at;
  to = at;
  ++causes.try_emplace(why.is, share{0, why, at}).first->second.failures;
}

const tally::share& tally::spell::main() const {
  return std::ranges::max_element(causes, {}, [](const auto& c) { return c.second.failures; })
    ->second;
}

std::uint64_t tally::sent(instant at) {
  open_.push_back({.at = at});
  return counted_ + open_.size() - 1;
}

void tally::answered(std::uint64_t number, std::optional<cause> why) {
  if (number < counted_ || number - counted_ >= open_.size())
    return;
  auto& r = open_[number - counted_];
  r.done = true;
  r.why = std::move(why);
  for (; !open_.empty() && open_.front().done; open_.pop_front())
    count(open_.front());
}

void tally::excused(std::uint64_t number) {
  if (number >= counted_ && number - counted_ < open_.size())
    open_[number - counted_].excused = true;
  answered(number, std::nullopt);
}

void tally::count(const request& r) {
  ++counted_;
  excused_ += r.excused ? 1 : 0;
  if (r.excused)
    return;
  if (!r.why) {
    judge_outage(r.at, true);
    if (r.at - recent_.to > 1s)
      end_spell();
    return;
  }
  for (auto* s : {&all_, &outage_, &recent_})
    s->add(r.at, *r.why);
  judge_outage(r.at, false);
}

void tally::judge_outage(instant until, bool over) {
  if (outage_.failures == 0)
    return;
  const auto lasted = until - outage_.from;
  longest_ = std::max(longest_, lasted);
  // One failure between requests that are far apart says nothing about the time between them.
  if (!broken_ && outage_.failures > 1
      && lasted > of_.longest_outage + (over ? 0s : outage_patience)) {
    const auto& why = outage_.main().first;
    broken_ = {outage_.from,
               "No request to " + of_.url + " succeeded for " + (over ? "" : "more than ")
                 + span_text(lasted) + ", where " + span_text(of_.longest_outage) + " is allowed. "
                 + why.sentences,
               why.object};
  }
  if (over)
    outage_ = {};
}

void tally::end_spell() {
  if (recent_.failures > 0)
    events_.push_back(
      {.lane = lane::probe,
       .at = recent_.from,
       .lasts = recent_.to - recent_.from,
       .text = objects::counted(recent_.failures, "request") + " to " + of_.url + " failed",
       .object = recent_.main().first.object});
  recent_ = {};
}

void tally::close() {
  for (const auto& r : std::exchange(open_, {}))
    if (r.done)
      count(r);
  judge_outage(outage_.to, true);
  end_spell();
  const auto failed = static_cast<double>(all_.failures);
  if (broken_ || failed <= of_.budget * static_cast<double>(counted_))
    return;
  const auto& most = all_.main();
  broken_ = {most.at,
             std::to_string(all_.failures) + " of " + std::to_string(counted_) + " requests to "
               + of_.url + " failed (" + percent(failed / static_cast<double>(counted_))
               + ", where " + percent(of_.budget) + " may)"
               + (most.failures == all_.failures
                    ? ". "
                    : ", " + std::to_string(most.failures) + " of them for one reason. ")
               + most.first.sentences,
             most.first.object};
}

std::string tally::summary() const {
  const auto but = excused_ == 0
                     ? std::string{}
                     : ", except " + std::to_string(excused_) + " in flight at a power cut";
  return "Of " + objects::counted(static_cast<std::int64_t>(counted_), "request") + " to " + of_.url
         + (all_.failures == 0
              ? " none failed" + but + '.'
              : ' ' + std::to_string(all_.failures) + " failed; the longest outage was "
                  + span_text(longest_) + '.');
}

} // namespace troupe::chaos::probes
