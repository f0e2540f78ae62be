#include "actors/chaos/model/journal.hpp"

#include <algorithm>

namespace troupe::chaos {

void journal::note(event e) {
  if (on_event)
    on_event(e);
  auto& all = so_far.events;
  if (all.size() < most_events || e.lane == lane::fault || e.lane == lane::phase
      || e.lane == lane::invariant) {
    all.push_back(std::move(e));
    return;
  }
  if (left_out_++ == 0)
    all.insert(all.begin() + most_events, {.at = e.at, .text = {}});
  all[most_events].text = std::to_string(left_out_) + " later events are left out";
}

finding& journal::finding_of(std::string invariant) {
  auto found = std::ranges::find(so_far.findings, invariant, &finding::invariant);
  if (found != so_far.findings.end())
    return *found;
  return so_far.findings.emplace_back(finding{.invariant = std::move(invariant), .sentence = {}});
}

void journal::broke(std::string invariant, instant at, std::string sentence, std::string object) {
  auto& f = finding_of(std::move(invariant));
  if (f.is == standing::broken)
    return;
  f.is = standing::broken;
  f.sentence = std::move(sentence);
  f.at = at;
  f.object = std::move(object);
  note({.lane = lane::invariant, .at = at, .text = f.invariant + " is broken", .object = f.object});
}

void journal::held(std::string invariant, std::string sentence) {
  if (auto& f = finding_of(std::move(invariant)); f.is != standing::broken) {
    f.is = standing::holds;
    f.sentence = std::move(sentence);
  }
}

void journal::unchecked(std::string invariant, std::string why) {
  if (auto& f = finding_of(std::move(invariant)); f.is != standing::broken) {
    f.is = standing::unchecked;
    f.sentence = std::move(why);
  }
}

void journal::count(const std::string& series, instant at, bool good) {
  auto found = std::ranges::find(so_far.requests, series, &series::name);
  auto& s = found != so_far.requests.end()
              ? *found
              : so_far.requests.emplace_back(chaos::series{.name = series});
  const auto second = static_cast<std::size_t>(std::max<duration>(at - so_far.began, 0s) / 1s);
  if (second >= s.good.size()) {
    s.good.resize(second + 1);
    s.failed.resize(second + 1);
  }
  ++(good ? s.good : s.failed)[second];
}

const finding* journal::first_broken() const {
  const finding* first = nullptr;
  for (const auto& f : so_far.findings)
    if (f.is == standing::broken && (first == nullptr || f.at < first->at))
      first = &f;
  return first;
}

std::vector<blow> journal::blows_between(instant from, instant to) const {
  std::vector<blow> out;
  std::ranges::copy_if(so_far.blows, std::back_inserter(out), [&](const blow& b) {
    return b.skipped.empty() && b.at <= to && b.at + b.what.lasts >= from;
  });
  return out;
}

} // namespace troupe::chaos
