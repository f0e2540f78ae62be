#include "actors/api/pipeline/event_sweep.hpp"

#include "actors/api/pipeline/keys.hpp"

#include <nlohmann/json.hpp>

namespace troupe::pipeline {
namespace {

bool is_swept(const api::response& r) { return r.code < 300 || r.code == 404 || r.code == 409; }

} // namespace

bool is_event_sweep(const api::request& r, const environment& env) {
  return r.verb == api::verb::remove_collection && r.fence && env.leader_scope && r.ns.empty()
         && r.group.empty() && r.resource == "events";
}

result<step> sweep_events(const api::request& r, const store::view& view, const environment& env) {
  store::transaction tx{.when = {}, .then = {}, .fence = r.fence, .cause = r.cause};
  several singly{.each = {}, .fine = is_swept, .done = {}}; // where a transaction takes only one
  for (const auto& named : nlohmann::json::parse(r.body)) {
    const object_key at{"", r.resource, named.at(0), named.at(1)};
    const revision version{named.at(2).get<std::uint64_t>()};
    if (version > view.at())
      return failure{.reason = reason::unavailable,
                     .message = "deleting Events: this master's store is behind"};
    auto record = view.get(key_of(at));
    if (!record || record->modified != version)
      continue;
    if (env.set.one_of_a_kind) {
      auto& one = singly.each.emplace_back(r);
      one.verb = api::verb::remove;
      one.ns = at.ns;
      one.name = at.name;
      one.body.clear();
      one.options.precondition_version = version;
    } else {
      tx.when.push_back(store::unchanged(*record));
      tx.then.push_back({.what = store::operation::kind::erase, .key = key_of(at), .value = {}});
    }
  }
  if (!singly.each.empty())
    return step{std::move(singly)};
  if (tx.then.empty())
    return step{finished{}};
  auto answer = [](const store::outcome& o) -> std::optional<api::response> {
    if (o.what == store::outcome::status::predicate_failed)
      return std::nullopt;
    if (o.what == store::outcome::status::applied)
      return api::response{.version = o.last};
    return api::status_of(
      {.reason = reason::unavailable, .message = "deleting Events: the leader scope has ended"},
      {});
  };
  return step{write{std::move(tx), answer}};
}

} // namespace troupe::pipeline
