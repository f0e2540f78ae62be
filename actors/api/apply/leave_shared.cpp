#include "actors/api/apply/leave_shared.hpp"

#include "actors/api/apply/typed.hpp"
#include "actors/api/apply/union_of.hpp"

#include <nlohmann/json.hpp>

namespace troupe::apply {
namespace {

const path_set& below(const path_set::node* n) {
  static const path_set nothing;
  return n ? n->below : nothing;
}

/// `last` without the entries that `now` lacks and others own.
path_set without_left(const path_set& last, const path_set& now, const path_set& others) {
  path_set out;
  for (const auto& n : last.nodes()) {
    const auto* is = now.find(n.at);
    const auto* theirs = others.find(n.at);
    auto entry = n.at.what == step::kind::key && n.member;
    if (!entry || is || !theirs || !theirs->member)
      out.add(n.at, n.member, without_left(n.below, below(is), below(theirs)));
  }
  return out;
}

} // namespace

bool leave_shared(managers& m, const writing& w, const nlohmann::json& config) {
  auto* mine = m.find({w.manager, operation::apply, {}, w.subresource});
  if (!mine || mine->api_version != w.api_version)
    return false;
  std::vector<path_set> others;
  for (const auto& e : m.entries())
    if (&e != mine && e.api_version == w.api_version)
      others.push_back(e.fields.set());
  auto kept =
    without_left(mine->fields.set(), fields_of(*w.of, config), union_of(std::move(others)));
  if (kept == mine->fields.set())
    return false;
  mine->fields = claim{std::move(kept)};
  return true;
}

} // namespace troupe::apply
