#include "actors/controllers/shell/backlog.hpp"

#include "config/api/peek.hpp"

#include <algorithm>

namespace troupe::control {
namespace {

std::size_t backlog_bytes(const api::object& o) {
  auto size = o.body->size();
  auto phase = api::peek_text(*o.body, {"status", "phase"});
  return phase.empty() || phase == "Pending" ? std::max(size, backlog::least_bytes)
                                             : size - std::min(size, backlog::usual_bytes);
}

std::string backlog_group(const resource& of, const api::metadata& meta) {
  const auto* owner = meta.controller();
  return of != of::pods ? meta.ns : key_of(meta.ns, owner == nullptr ? "" : owner->uid);
}

failure backlog_full(const resource& of) {
  auto limit = std::to_string(backlog::most_bytes >> 20) + " MiB";
  return {.reason = reason::forbidden,
          .message =
            of == of::pods
              ? "the pods of this workload that are Pending, or larger than "
                  + std::to_string(backlog::usual_bytes >> 10) + " KiB, take " + limit
                  + ", which is the limit. More are created as these start or are deleted;"
                    " ask for fewer pods or make the template smaller"
              : "the Pending claims of this namespace take " + limit
                  + ", which is the limit. More are created as these are bound or deleted"};
}

} // namespace

void backlog::note(const resource& of, const api::object_ptr& now, const api::object_ptr& before) {
  auto kind = kinds_.find(of);
  if (kind == kinds_.end())
    return;
  auto& all = kind->second;
  if (auto bytes = now ? backlog_bytes(*now) : 0; bytes > 0)
    all[backlog_group(of, now->meta)] += bytes;
  if (auto bytes = before ? backlog_bytes(*before) : 0; bytes > 0) {
    auto group = backlog_group(of, before->meta);
    if ((all[group] -= bytes) == 0)
      all.erase(group);
  }
}

std::size_t backlog::held(const cache& known, const resource& of, const std::string& group) {
  auto [kind, first] = kinds_.try_emplace(of);
  if (first)
    for (const auto& o : known.all(of))
      note(of, o, nullptr);
  auto found = kind->second.find(group);
  return found == kind->second.end() ? 0 : found->second;
}

std::optional<failure> backlog::trim(actions& plan, const cache& known, const std::string& owner) {
  std::map<resource, std::size_t> taken;
  for (std::size_t i = 0; i < plan.size(); ++i) {
    const auto* made = std::get_if<create>(&plan[i]);
    if (made == nullptr || !made->subresource.empty()
        || (made->of != of::pods && made->of.plural != "persistentvolumeclaims"))
      continue;
    auto [sum, first] = taken.try_emplace(made->of);
    if (first)
      sum->second =
        held(known, made->of, made->of == of::pods ? key_of(made->ns, owner) : made->ns);
    if (sum->second >= most_bytes) {
      auto why = backlog_full(made->of);
      plan.cut(i);
      return why;
    }
    sum->second += std::max(made->body.size(), least_bytes);
  }
  return std::nullopt;
}

} // namespace troupe::control
