#include "actors/controllers/aggregated/mirror.hpp"
#include "actors/controllers/collector/inquiry.hpp"
#include "actors/controllers/collector/keeper.hpp"
#include "actors/controllers/collector/plan.hpp"
#include "actors/controllers/registrations.hpp"
#include "config/schema/schema.hpp"

#include <algorithm>

namespace troupe::control {
namespace {

std::string key_for(const collector::identity& who) {
  return who.of.plural + '.' + who.of.group + '/' + who.ns + '/' + who.name + '/' + who.uid;
}

/// The graph with the identities of the keys that are under way.
struct memory {
  memory(collector::kind_map built_in, std::shared_ptr<collector::custom_kinds_board> kinds)
      : graph(
        [this, built_in = std::move(built_in)](
          std::string_view version, std::string_view kind) -> std::optional<collector::kind_info> {
          if (auto known = built_in(version, kind))
            return known;
          return custom ? custom_kind(version, kind) : std::nullopt;
        })
      , board(std::move(kinds)) {}
  memory(const memory&) = delete;
  memory& operator=(const memory&) = delete;

  std::optional<collector::kind_info> custom_kind(std::string_view version,
                                                  std::string_view kind) const {
    auto at =
      custom->kinds.find({std::string{version.substr(0, version.find('/'))}, std::string{kind}});
    return at == custom->kinds.end() ? std::nullopt : std::optional{at->second};
  }

  /// Of custom objects the informers show only the metadata.
  void name_custom_kind(collector::observed& o) const {
    if (custom)
      for (const auto& [name, info] : custom->kinds)
        if (info.of == o.of) {
          o.api_version = o.of.group + '/' + o.of.version;
          o.kind = name.second;
        }
  }

  std::optional<resource> followed(const resource& of) const {
    if (custom)
      for (const auto& [one, informer] : custom->informers)
        if (one.plural == of.plural && one.group == of.group)
          return one;
    return std::nullopt;
  }

  collector::graph graph;
  collector::inquiry inquiry;
  std::shared_ptr<collector::custom_kinds_board> board; // null: there are none
  std::shared_ptr<const collector::custom_kinds_now> custom;
  std::map<std::string, collector::identity> named;

  void hand_out(keys& due) {
    while (auto who = graph.next()) {
      auto key = key_for(*who);
      due.insert(key);
      named.insert_or_assign(std::move(key), std::move(*who));
    }
  }
};

collector::kind_map kinds_of(const schema::catalog& catalog, const std::vector<resource>& watched) {
  std::map<std::pair<std::string, std::string>, collector::kind_info> known;
  for (const auto* r : catalog.resources()) {
    auto at = std::find_if(watched.begin(), watched.end(), [&](const auto& w) {
      return w.group == r->group && w.plural == r->plural;
    });
    if (at != watched.end()) // whatever version the reference names, the object is the same
      known.emplace(std::pair{std::string{r->group}, std::string{r->kind}},
                    collector::kind_info{*at, r->namespaced});
  }
  return [known = std::move(known)](std::string_view api_version,
                                    std::string_view kind) -> std::optional<collector::kind_info> {
    auto slash = api_version.find('/');
    auto group = slash == api_version.npos ? std::string_view{} : api_version.substr(0, slash);
    auto at = known.find({std::string{group}, std::string{kind}});
    return at == known.end() ? std::nullopt : std::optional{at->second};
  };
}

} // namespace

std::vector<resource> collectable(const schema::catalog& catalog) {
  constexpr auto needed = schema::verb_list | schema::verb_watch | schema::verb_delete;
  std::vector<resource> out;
  for (const auto* r : catalog.resources()) {
    bool seen = std::any_of(out.begin(), out.end(), [&](const auto& o) {
      return o.group == r->group && o.plural == r->plural;
    });
    if (!seen && (r->verbs & needed) == needed && r->plural != "events")
      out.push_back({std::string{r->group}, std::string{r->version}, std::string{r->plural}});
  }
  return out;
}

registration collector_controller(const schema::catalog& catalog, std::vector<resource> watched,
                                  std::shared_ptr<collector::custom_kinds_board> custom) {
  registration out;
  out.name = "garbage-collector";
  out.component = "garbage-collector-controller";
  auto known = std::make_shared<memory>(kinds_of(catalog, watched), std::move(custom));
  out.reads = std::move(watched);
  out.concerns = [known](const cache&, const resource& of, const api::object_ptr& now,
                         const api::object_ptr& before, keys& due) {
    known->inquiry.learn(known->graph, of, now, before);
    known->hand_out(due);
  };
  out.plan = [known](const cache& c, const std::string& key, const moment&) -> actions {
    auto at = known->named.find(key);
    if (at == known->named.end())
      return {};
    auto o = collector::observe(known->graph, at->second, [&](const collector::identity& who) {
      auto found = c.get(who.of, who.ns, who.name);
      return found ? std::optional{found->meta} : std::nullopt;
    });
    if (o && !o->owners.empty()) {
      auto object = c.get(o->of, o->meta.ns, o->meta.name);
      o->api_version = object->api_version;
      o->kind = object->kind;
      if (object->kind == "PartialObjectMetadata" || object->kind == aggregated::mirrored_kind)
        known->name_custom_kind(*o);
    }
    auto orders = o ? collector::plan(*o) : actions{};
    if (orders.writes() == 0)
      known->named.erase(at); // until it is named again
    return orders;
  };
  out.subject = [known](const std::string& key) {
    auto at = known->named.find(key);
    return at == known->named.end() ? target{}
                                    : target{at->second.of, at->second.ns, at->second.name};
  };
  out.finalizer = "foregroundDeletion"; // without it, the dependents go in the background
  if (known->board)
    out.reads_too = [known]() -> registration::more_reads {
      known->custom = known->board->get();
      return {known->custom, known->custom ? &known->custom->informers : nullptr};
    };
  out.reads_changed = [known](const cache& c, keys& due) {
    for (const auto& who : known->graph.with_unknown_kinds())
      if (auto o = c.get(who.of, who.ns, who.name); o && o->meta.uid == who.uid)
        known->graph.put(who.of, o->meta);
    known->hand_out(due);
  };
  out.questions = [known] {
    std::vector<registration::question> all;
    auto followed = [&](const resource& of) { return known->followed(of); };
    for (auto& [who, about] : known->inquiry.questions(known->graph, followed))
      all.push_back({.of = who.of, .ns = who.ns, .name = who.name, .uid = who.uid, .about = about});
    return all;
  };
  out.answered = [known](const registration::question& q, const registration::reply& r, keys& due) {
    known->inquiry.hear(known->graph, {{q.of, q.ns, q.name, q.uid}, q.about}, r.yes);
    known->hand_out(due);
  };
  return out;
}

registration garbage_controller(const dependencies& with) {
  collector::keeper_settings collects{
    .informers = with.informers, .catalog = with.catalog, .api = with.api, .user = with.user};
  registration out;
  out.name = "garbage-collector";
  out.reads = collectable(*with.catalog);
  out.actor = [collects](const kernel::place& at) { return collector::spawn_keeper(at, collects); };
  return out;
}

} // namespace troupe::control
