// What is used of a quota in one view. The sums follow the store by difference, so a count reads
// only the objects that have changed since the last one.
#include "actors/api/admission/parts.hpp"
#include "actors/api/admission/quota.hpp"
#include "store/base/derived.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>

namespace troupe::admission {
namespace {

/// A sum that amounts can be taken out of again, in any order.
struct resource_sum {
  api::quantity::wide nano = 0;        // not cut to a quantity's range
  std::array<std::int64_t, 3> forms{}; // how many of the amounts are written in each

  /// In the form of its amounts; where they differ, in that of the `bound` if one has it.
  api::quantity as(api::quantity::form bound) const {
    auto form = static_cast<std::size_t>(bound);
    for (std::size_t other = 0; forms.at(form) == 0 && other < forms.size(); ++other)
      if (forms.at(other) != 0)
        form = other;
    return api::quantity::of_nano(nano, static_cast<api::quantity::form>(form));
  }
};

/// What the objects of one kind in one namespace use.
class kind_usage {
public:
  struct question {
    counted_kind of; // of literals
    json scopes;     // a quota that has nothing else
    std::set<std::string> names;
  };
  explicit kind_usage(question asked)
      : asked_(std::make_shared<const question>(std::move(asked))) {}

  void take(const store::record_ptr& before, const store::record_ptr& now) {
    if (before)
      count(before->value, -1);
    if (now)
      count(now->value, 1);
  }

  resource_sum used(const std::string& name, instant now) const {
    resource_sum out;
    for (auto at = sums_.lower_bound({name, now}); at != sums_.end() && at->first.first == name;
         ++at) {
      out.nano += at->second.nano;
      std::ranges::transform(out.forms, at->second.forms, out.forms.begin(), std::plus{});
    }
    return out;
  }

private:
  void count(std::string_view body, int sign) {
    const auto& of = asked_->of;
    auto tree = read_tree(api::without(body, api::managed_fields(body)));
    if (!tree.is_object() || !in_scope(asked_->scopes, of, tree))
      return;
    auto until = of.plural == "pods" ? charged_until(tree) : instant::max();
    for (const auto& [name, amount] : usage_of(of, tree, until)) {
      if (amount.zero() || !asked_->names.contains(name))
        continue;
      auto at = sums_.try_emplace({name, name == count_name(of) ? instant::max() : until}).first;
      at->second.nano += sign * amount.nano();
      at->second.forms.at(static_cast<std::size_t>(amount.how())) += sign;
      if (at->second.nano == 0)
        sums_.erase(at);
    }
  }

  std::shared_ptr<const question> asked_;
  /// By resource, and the last moment at which it counts.
  std::map<std::pair<std::string, instant>, resource_sum> sums_;
};

std::shared_ptr<const kind_usage> usage_in(const store::view& view, std::string_view ns,
                                           const kind_usage::question& asked) {
  auto prefix = prefix_of("", asked.of.plural, ns);
  auto name = json::array({asked.scopes, asked.names}).dump();
  if (auto known = store::derive(view, prefix, name, [&] { return kind_usage{asked}; }))
    return known;
  auto out = std::make_shared<kind_usage>(asked);
  view.scan({.prefix = prefix, .from = {}, .limit = 0}, [&](const store::record_ptr& record) {
    out->take(nullptr, record);
    return true;
  });
  return out;
}

} // namespace

amounts used_in(const store::view& view, std::string_view ns, const json& quota, instant now) {
  amounts out;
  const auto& spec = member(quota, "spec");
  auto hard = amounts_of(member(spec, "hard"));
  auto scoped = !member(spec, "scopes").empty() || member(spec, "scopeSelector").is_object();
  for (const auto& [name, bound] : hard) {
    out[name] = api::quantity::of(0, bound.how());
    auto kind = counted_by(name);
    if (kind && !scoped) // only pods have scopes, and those are looked at one by one
      out[name] = api::quantity::of(
        static_cast<std::int64_t>(view.count(prefix_of(kind->group, kind->plural, ns))));
  }
  for (std::string_view plural : {"pods", "services", "persistentvolumeclaims"}) {
    kind_usage::question asked{.of = {"", plural}, .scopes = json::object(), .names = {}};
    auto mine = false;
    for (const auto& [name, bound] : hard)
      if (scoped || !counted_by(name)) {
        asked.names.insert(name);
        mine = mine || counts(asked.of, name);
      }
    if (!mine)
      continue;
    for (const char* part : {"scopes", "scopeSelector"})
      asked.scopes["spec"][part] = member(spec, part);
    auto usage = usage_in(view, ns, asked);
    for (const auto& name : asked.names)
      out[name] += usage->used(name, now).as(hard.at(name).how());
  }
  return out;
}

} // namespace troupe::admission
