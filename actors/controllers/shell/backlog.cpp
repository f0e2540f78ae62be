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
  if (auto at = now ? all.find(backlog_group(of, now->meta)) : all.end(); at != all.end()) {
    at->second.bytes += backlog_bytes(*now);
    ++at->second.members;
  }
  if (auto at = before ? all.find(backlog_group(of, before->meta)) : all.end(); at != all.end()) {
    at->second.bytes -= backlog_bytes(*before);
    if (--at->second.members == 0)
      all.erase(at);
  }
}

std::size_t backlog::held(const cache& known, const resource& of, const std::string& ns,
                          const std::string& owner) {
  auto& all = kinds_[of];
  auto group = of == of::pods ? key_of(ns, owner) : ns;
  if (auto found = all.find(group); found != all.end())
    return found->second.bytes;
  auto members = [&] {
    if (of != of::pods)
      return known.in(of, ns);
    return owner.empty() ? known.orphans(of, ns) : known.owned(of, ns, owner);
  };
  sum counted;
  for (const auto& o : members()) {
    counted.bytes += backlog_bytes(*o);
    ++counted.members;
  }
  if (counted.members > 0)
    all.emplace(std::move(group), counted);
  return counted.bytes;
}

std::optional<failure> backlog::trim(actions& plan, const cache& known, const std::string& owner) {
  std::map<resource, std::size_t> taken;
  for (std::size_t i = 0; i < plan.size(); ++i) {
    const auto* made = std::get_if<create>(&plan[i]);
    if (made == nullptr || !made->subresource.empty()
        || (made->of != of::pods && made->of.plural != "persistentvolumeclaims"))
      continue;
    auto [bytes, first] = taken.try_emplace(made->of);
    if (first)
      bytes->second = held(known, made->of, made->ns, owner);
    if (bytes->second >= most_bytes) {
      auto why = backlog_full(made->of);
      plan.cut(i);
      return why;
    }
    bytes->second += std::max(made->body.size(), least_bytes);
  }
  return std::nullopt;
}

} // namespace troupe::control
