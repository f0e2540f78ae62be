#include "actors/api/worker/audience.hpp"

#include "actors/api/pipeline/candidates.hpp"

#include <algorithm>
#include <array>

namespace troupe::api_worker {
namespace {

/// What a watch of this key may have for a prefix: the key, its namespace, its kind.
std::array<std::string_view, 3> scopes_of(std::string_view key) {
  auto above = [](std::string_view k) { return k.substr(0, k.rfind('/', k.size() - 2) + 1); };
  return {key, above(key), above(above(key))};
}

} // namespace

void audience::add(id who, const pipeline::watch_plan& plan) {
  auto required = pipeline::required_of(*plan.of, plan.prefix, plan.labels, plan.fields);
  auto& it = members_[who];
  it.prefix = plan.prefix;
  for (const auto& r : required.all) {
    if (!api::is_field_key(r.key)) {
      it.labels.push_back(r.key);
      ++labels_[r.key];
      continue;
    }
    it.fields.push_back(r.key);
    if (auto& f = fields_[r.key]; f.members++ == 0)
      f.read = api::values_under(r.key, plan.of->group, plan.of->plural);
  }
  by_prefix_[plan.prefix].put(who, {}, std::move(required));
}

void audience::remove(id who) {
  auto gone = members_.extract(who);
  if (!gone)
    return;
  for (const auto& key : gone.mapped().fields)
    if (--fields_.at(key).members == 0)
      fields_.erase(key);
  for (const auto& key : gone.mapped().labels)
    if (--labels_.at(key) == 0)
      labels_.erase(key);
  auto at = by_prefix_.find(gone.mapped().prefix);
  at->second.erase(who);
  if (at->second.empty())
    by_prefix_.erase(at);
}

bool audience::watches(std::string_view key) const {
  return std::ranges::any_of(scopes_of(key), [&](auto one) { return by_prefix_.contains(one); });
}

api::string_map audience::values_of(const api::object& o, const std::string& node) const {
  api::string_map out;
  for (const auto& [key, value] : o.meta.labels)
    if (labels_.contains(key))
      out.emplace_hint(out.end(), key, value);
  for (const auto& [key, f] : fields_)
    out[key] = key == api::node_name_key && !node.empty() ? node : f.read(*o.body).front();
  return out;
}

void audience::concerned(const pipeline::seen_change& c,
                         const std::function<void(id)>& visit) const {
  auto now = c.now ? values_of(*c.now, c.now_on) : api::string_map{};
  auto before = c.before ? values_of(*c.before, c.before_on) : api::string_map{};
  auto differs = c.before && (!c.now || before != now);
  for (auto scope : scopes_of(c.key)) {
    auto at = by_prefix_.find(scope);
    if (at == by_prefix_.end())
      continue;
    if (c.now)
      at->second.matching({}, now, visit);
    if (differs)
      at->second.matching({}, before, visit);
  }
}

} // namespace troupe::api_worker
