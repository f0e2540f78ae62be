#include "actors/controllers/endpoints/ledger.hpp"

#include "config/base/effort.hpp"

#include <algorithm>

namespace troupe::endpoints {
namespace {

/// What of a pod can change and shows in its endpoint.
auto changeable(const views::pod& p) {
  return std::tuple{std::string_view{p.meta.uid},
                    std::string_view{p.ip},
                    std::string_view{p.second_ip},
                    std::string_view{p.node},
                    p.ready(),
                    p.meta.deleted.has_value()};
}

} // namespace

std::optional<api::label_selector> selector_of(const views::service& s) {
  if (!concerns_us(s))
    return std::nullopt;
  api::label_selector out;
  for (const auto& [key, value] : s.selector)
    out.all.push_back({key, api::label_requirement::test::in, {value}});
  return out;
}

members::members(service_ptr service)
    : service_(std::move(service)), selector_(selector_of(*service_)) {}

bool members::fits(const service_ptr& service) const {
  return service->meta.uid == service_->meta.uid && service->meta.version == service_->meta.version;
}

std::optional<members::pod_ptr> members::replace(const std::string& name, const pod_ptr& pod,
                                                 bool anyway) {
  auto held = pods_.extract(name);
  auto was = held ? std::move(held.mapped()) : nullptr;
  const bool counts =
    pod && !pod->ip.empty() && !pod->ended() && selector_ && selector_->matches(pod->meta.labels);
  if (counts)
    pods_.emplace(name, pod);
  const bool same =
    was && counts ? !anyway && changeable(*was) == changeable(*pod) : !was && !counts;
  return same ? std::nullopt : std::optional{std::move(was)};
}

const views::pod* members::find(const std::string& name) const {
  auto at = pods_.find(name);
  return at == pods_.end() ? nullptr : at->second.get();
}

void members::add_to(observed& o, const views::pod& p) {
  effort::visited();
  auto& copy = o.pods.emplace_back();
  copy.meta.name = p.meta.name;
  copy.meta.ns = p.meta.ns;
  copy.meta.uid = p.meta.uid;
  copy.meta.deleted = p.meta.deleted;
  copy.node = p.node;
  copy.phase = p.phase;
  copy.ip = p.ip;
  copy.second_ip = p.second_ip;
  copy.hostname = p.hostname;
  copy.subdomain = p.subdomain;
  copy.ports = p.ports;
  if (const auto* ready = views::find(p.conditions, "Ready"))
    copy.conditions.push_back(*ready);
}

// -- slices -----------------------------------------------------------------------

void slice_ledger::doubt(const std::string& pod) {
  if (auto in = holders_.find(pod); in != holders_.end())
    doubted_.insert(in->second.begin(), in->second.end());
  else
    homeless_.insert(pod);
}

void slice_ledger::put_pod(const std::string& name, const pod_ptr& pod, bool anyway) {
  if (replace(name, pod, anyway))
    doubt(name);
}

void slice_ledger::file(const views::endpoint_slice& s, bool there) {
  effort::visited(s.endpoints.size());
  const auto& name = s.meta.name;
  for (const auto& e : s.endpoints) {
    auto& in = holders_[e.target.name];
    there ? (void)in.insert(name) : (void)in.erase(name);
    if (in.empty())
      holders_.erase(e.target.name);
  }
  if (s.endpoints.size() >= per_slice)
    return;
  auto ports = s.ports;
  std::ranges::sort(ports);
  auto& alike = roomy_[ports];
  const std::pair room{per_slice - s.endpoints.size(), name};
  there ? (void)alike.insert(room) : (void)alike.erase(room);
  if (alike.empty())
    roomy_.erase(ports);
}

void slice_ledger::put_slice(const std::string& name, const slice_ptr& slice) {
  auto was = slices_.extract(name);
  doubted_.erase(name);
  if (was)
    file(*was.mapped(), false);
  if (slice && !slice->meta.deleted) {
    slices_.emplace(name, slice);
    file(*slice, true);
    doubted_.insert(name);
  }
  if (was)
    for (const auto& e : was.mapped()->endpoints)
      doubt(e.target.name);
}

/// The fullest first, as the plan fills them; and the empty ones, which may have to go.
void slice_ledger::add_room(std::set<std::string>& slices) const {
  for (const auto& [ports, alike] : roomy_) {
    std::size_t found = 0;
    for (auto at = alike.begin(); at != alike.end() && found < homeless_.size(); ++at) {
      found += at->first;
      slices.insert(at->second);
    }
    for (auto at = alike.rbegin(); at != alike.rend() && at->first == per_slice; ++at)
      slices.insert(at->second);
  }
}

void slice_ledger::show(observed& o) {
  std::erase_if(homeless_,
                [&](const auto& pod) { return find(pod) == nullptr || holders_.contains(pod); });
  auto slices = doubted_;
  if (!slices.empty() || !homeless_.empty())
    add_room(slices);
  // With each slice come its pods, and with each pod all slices that name it.
  auto pods = homeless_;
  for (std::vector<std::string> due{slices.begin(), slices.end()}; !due.empty();) {
    const auto& slice = *slices_.at(due.back());
    due.pop_back();
    for (const auto& e : slice.endpoints)
      if (pods.insert(e.target.name).second)
        for (const auto& other : holders_.at(e.target.name))
          if (slices.insert(other).second)
            due.push_back(other);
  }
  for (const auto& name : pods)
    if (const auto* pod = find(name))
      add_to(o, *pod);
  for (const auto& name : slices)
    o.slices.push_back(*slices_.at(name));
  o.other_slices = slices_.size() - slices.size();
}

void slice_ledger::planned(const observed& o, const control::actions& plan) {
  if (plan.full())
    return;
  std::set<std::string> written; // the write may fail
  for (const auto& a : plan)
    if (const auto* changed = std::get_if<control::patch>(&a))
      written.insert(changed->at.name);
    else if (const auto* removed = std::get_if<control::remove>(&a))
      written.insert(removed->at.name);
  doubted_ = std::move(written);
  resolver pods{o};
  for (const auto& p : o.pods)
    if (homeless_.contains(p.meta.name) && !pods.resolve(p))
      homeless_.erase(p.meta.name); // it lacks the Service's ports
}

slice_ledgers::slice_ledgers(const members::service_ptr& service)
    : families_(service->families), each_(families_.size(), slice_ledger{service}) {}

void slice_ledgers::put_pod(const std::string& name, const members::pod_ptr& pod, bool anyway) {
  for (auto& one : each_)
    one.put_pod(name, pod, anyway);
}

void slice_ledgers::put_slice(const std::string& name, const slice_ledger::slice_ptr& slice) {
  const bool second = slice && each_.size() > 1 && slice->address_type == name_of(families_[1]);
  each_.front().put_slice(name, second ? nullptr : slice);
  if (each_.size() > 1)
    each_.back().put_slice(name, second ? slice : nullptr);
}

control::actions slice_ledgers::plan(const observed& of,
                                     const std::function<void(observed&)>& complete) {
  control::actions out;
  for (std::size_t i = 0; i < each_.size() && !out.full(); ++i) {
    auto o = of;
    o.family = i;
    each_[i].show(o);
    complete(o);
    const auto own = plan_slices(o);
    out.append(own);
    if (!out.full()) // else some of it may be left out
      each_[i].planned(o, own);
  }
  return out;
}

// -- Endpoints --------------------------------------------------------------------

void legacy_ledger::put_pod(const std::string& name, const pod_ptr& pod, bool anyway) {
  if (replace(name, pod, anyway))
    changed_.insert(name);
}

bool legacy_ledger::show(observed& o, const std::function<void(observed&)>& complete) {
  auto note = [&](const rank& r) { doubted_ = doubted_ || !last_shown_ || r <= *last_shown_; };
  for (const auto& name : changed_) {
    if (auto was = ranks_.extract(name)) {
      note(was.mapped());
      order_.erase(was.mapped());
    }
    if (const auto* pod = find(name))
      add_to(o, *pod);
  }
  complete(o);
  resolver pods{o};
  for (const auto& p : o.pods)
    if (auto r = pods.resolve(p); r && (!p.meta.deleted || o.service.publish_not_ready)) {
      const rank now{!r->endpoint.ready, r->endpoint.address, p.meta.name};
      note(now);
      ranks_.emplace(p.meta.name, now);
      order_.insert(now);
    }
  changed_.clear();
  o.pods.clear();
  if (!doubted_)
    return false;
  last_shown_.reset();
  for (auto at = order_.begin(); at != order_.end() && !last_shown_; ++at) {
    add_to(o, *find(std::get<2>(*at)));
    if (o.pods.size() > per_endpoints)
      last_shown_ = *at;
  }
  complete(o);
  return true;
}

} // namespace troupe::endpoints
