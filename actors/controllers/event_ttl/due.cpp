#include "actors/controllers/event_ttl/due.hpp"

#include "config/api/peek.hpp"

#include <algorithm>
#include <tuple>

namespace troupe::event_ttl {

instant written(const api::object& event) {
  auto last = event.meta.created.value_or(instant{});
  auto look = [&](api::path where) {
    if (auto at = api::parse_time(api::peek_text(*event.body, where)))
      last = std::max(last, *at);
  };
  look({"lastTimestamp"});
  look({"eventTime"});
  look({"series", "lastObservedTime"});
  return last;
}

worth worth_of(const api::object& event) {
  if (!event.meta.finalizers.empty())
    return worth::held;
  return api::peek_text(*event.body, {"type"}) == "Warning" ? worth::warning : worth::normal;
}

bool due_events::sooner::operator()(by_name::const_iterator a, by_name::const_iterator b) const {
  return std::tie(a->second.ends, a->second.version, a->first)
         < std::tie(b->second.ends, b->second.version, b->first);
}

due_events::by_name::const_iterator due_events::space::soonest() const {
  auto out = all.begin();
  for (const auto& those : in_order)
    if (!those.empty())
      out = std::min(out, *those.begin(), sooner{});
  return out;
}

void due_events::unrank(spaces::iterator in) {
  const auto& [ns, its] = *in;
  if (its.all.empty())
    return;
  by_end_.erase({its.soonest()->second.ends, ns});
  by_size_.erase({its.counted(), ns});
  size_ -= its.counted();
}

void due_events::rank(spaces::iterator in) {
  const auto& [ns, its] = *in;
  if (its.all.empty()) {
    spaces_.erase(in);
    return;
  }
  by_end_.emplace(its.soonest()->second.ends, ns);
  by_size_.emplace(its.counted(), ns);
  size_ += its.counted();
}

void due_events::note(const noted& event) {
  auto in = spaces_.try_emplace(event.ns).first;
  auto& [all, in_order] = in->second;
  unrank(in);
  auto at = all.try_emplace(event.name).first;
  if (auto& now = at->second; now.version <= event.version) {
    in_order[static_cast<std::size_t>(now.worth)].erase(at);
    now = {event.ends, event.version, event.worth};
    in_order[static_cast<std::size_t>(now.worth)].insert(at);
  }
  rank(in);
}

noted due_events::take_out(spaces::iterator in, by_name::const_iterator one) {
  const auto& was = one->second;
  noted out{in->first, one->first, was.version, was.ends, was.worth};
  unrank(in);
  in->second.in_order[static_cast<std::size_t>(was.worth)].erase(one);
  in->second.all.erase(one);
  rank(in);
  return out;
}

void due_events::forget(std::string_view ns, std::string_view name) {
  if (auto in = spaces_.find(ns); in != spaces_.end())
    if (auto one = in->second.all.find(name); one != in->second.all.end())
      take_out(in, one);
}

void due_events::clear() {
  by_end_.clear();
  by_size_.clear();
  spaces_.clear();
  size_ = 0;
}

std::vector<noted> due_events::take(instant now, std::size_t most) {
  std::vector<noted> out;
  while (!by_end_.empty() && by_end_.begin()->first <= now && out.size() < most) {
    auto in = spaces_.find(by_end_.begin()->second);
    out.push_back(take_out(in, in->second.soonest()));
  }
  return out;
}

std::vector<noted> due_events::take_excess(std::size_t limit, std::size_t most) {
  std::vector<noted> out;
  while (size_ > limit && out.size() < most) {
    auto in = spaces_.find(by_size_.rbegin()->second);
    const auto& [normal, warnings, held] = in->second.in_order;
    out.push_back(take_out(in, *(normal.empty() ? warnings : normal).begin()));
  }
  return out;
}

} // namespace troupe::event_ttl
