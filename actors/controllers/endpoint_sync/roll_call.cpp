#include "actors/controllers/endpoint_sync/roll_call.hpp"

#include <algorithm>

namespace troupe::endpoint_sync {

void roll_call::unfile(const std::string& name, const node& n) {
  for (auto* from : {&awaited_, &late_, &idle_})
    from->erase({n.applied, name});
}

roll_call::call roll_call::linked(const std::string& name) {
  auto& n = nodes_[name];
  unfile(name, n);
  if (n.applied < n.asked) // a program that starts again and again gets no new patience
    n = {.link = ++links_, .late = n.late, .asked = n.asked, .since = n.since};
  else
    n = {.link = ++links_};
  (n.late ? late_ : awaited_).emplace(n.applied, name);
  return {name, n.link, {}};
}

roll_call::call roll_call::unlinked(const std::string& name) {
  auto at = nodes_.find(name);
  if (at == nodes_.end())
    return {name, 0, {}};
  at->second.linked = false;
  idle_.erase({at->second.applied, name});
  return {name, at->second.link, {}};
}

void roll_call::forget(const call& of) {
  if (auto at = nodes_.find(of.node); at != nodes_.end() && at->second.link == of.link) {
    unfile(of.node, at->second);
    nodes_.erase(at);
  }
}

std::vector<roll_call::call> roll_call::calls(revision wanted, instant now) {
  wanted_ = std::max(wanted_, wanted);
  std::vector<call> out;
  while (!idle_.empty() && idle_.begin()->first < wanted_) {
    auto name = std::move(idle_.extract(idle_.begin()).value().second);
    auto& n = nodes_.at(name);
    if (n.applied >= n.asked) { // else the aim stays, so that a busy cluster makes nobody late
      n.asked = wanted_;
      n.since = now;
    }
    out.push_back({std::move(name), n.link, n.asked});
  }
  return out;
}

void roll_call::answered(const call& to, revision applied, instant now) {
  auto at = nodes_.find(to.node);
  if (at == nodes_.end() || at->second.link != to.link)
    return;
  auto& n = at->second;
  unfile(to.node, n);
  n.applied = std::max(n.applied, applied);
  n.late = n.applied < n.asked && now - n.since >= patience_;
  (n.late ? late_ : awaited_).emplace(n.applied, to.node);
  if (n.linked)
    idle_.emplace(n.applied, to.node);
}

revision roll_call::confirmed() const {
  return awaited_.empty() ? every_revision : awaited_.begin()->first;
}

std::string roll_call::names(const by_applied& all, revision upto) {
  constexpr std::size_t most_named = 3;
  std::string out;
  std::size_t count = 0;
  for (auto at = all.begin(); at != all.end() && at->first < upto; ++at) {
    if (count++ == most_named)
      return out + " and others";
    out += (out.empty() ? "" : ", ") + at->second;
  }
  return out;
}

} // namespace troupe::endpoint_sync
