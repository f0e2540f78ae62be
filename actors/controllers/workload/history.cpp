#include "actors/controllers/workload/history.hpp"

#include "actors/controllers/deployment/pod_template.hpp"
#include "config/api/views/parts.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::workload {
namespace {

using nlohmann::json;

void add_revision(const revised_set& set, const observed_history& seen, const char* hash_label,
                  std::int64_t number, parent& by) {
  auto hash = deployment::hash_of(set.pod_template, set.collisions);
  auto name = set.meta.name.substr(0, 223) + '-' + hash;
  if (seen.taken(name))
    return by.report(set.status, {{"collisionCount", set.collisions + 1}});
  auto pod_template = json::parse(set.pod_template);
  auto made = by.child(revisions, json::object(), name);
  made["metadata"]["labels"] = pod_template.value("/metadata/labels"_json_pointer, json::object());
  made["metadata"]["labels"][hash_label] = hash;
  made["metadata"]["annotations"] = set.meta.annotations;
  made["revision"] = number;
  pod_template["$patch"] = "replace";
  made["data"]["spec"]["template"] = std::move(pod_template);
  by.warn_of_trouble("FailedCreate", "Error creating: ");
  by.create(revisions, made);
}

/// Whether a pod can be made of it without meeting a value of the wrong type: the API takes any
/// JSON as a revision's data.
bool is_template(const json& tree) {
  auto has = [&](const char* path, json::value_t type) {
    json::json_pointer at{path};
    return !tree.contains(at) || tree[at].is_null() || tree[at].type() == type;
  };
  return tree.is_object() && has("/metadata", json::value_t::object)
         && has("/metadata/labels", json::value_t::object) && has("/spec", json::value_t::object)
         && has("/spec/volumes", json::value_t::array);
}

} // namespace

result<controller_revision> controller_revision::from(const api::object& o) {
  OR_RETURN(auto root, views::reader::of(o));
  controller_revision out{.meta = o.meta, .number = root["revision"].number()};
  if (auto tree = json::parse(root["data"]["spec"]["template"].raw(), nullptr, false);
      is_template(tree)) {
    tree.erase("$patch");
    out.pod_template = deployment::canonical(tree.dump());
  }
  return out;
}

result<revised_set> revised_set::from(const api::object& o) {
  OR_RETURN(auto root, views::reader::of(o));
  auto spec = root["spec"];
  return revised_set{.meta = o.meta,
                     .selector = views::read_selector(spec["selector"]),
                     .pod_template = deployment::canonical(spec["template"].raw()),
                     .rolls = spec["updateStrategy"]["type"].view() != "OnDelete",
                     .min_ready_seconds = spec["minReadySeconds"].number(),
                     .history_limit = spec["revisionHistoryLimit"].number(10),
                     .collisions = root["status"]["collisionCount"].number(),
                     .status = root["status"].raw()};
}

history revise(const revised_set& set, const observed_history& seen, const char* hash_label,
               parent& by) {
  history own;
  for (const auto& r : seen.all) {
    // None is released: under a selector that its hash label offends, they would be made for ever.
    auto how = control::tie_of(r->meta, set.meta, set.selector);
    if (how == control::tie::release || by.keeps(revisions, r->meta, how))
      own.push_back(r.get());
  }
  if (by.has_orders())
    return {};
  auto fits = [&](const controller_revision* r) { return r->pod_template == set.pod_template; };
  std::stable_sort(own.begin(), own.end(), [&](const auto* a, const auto* b) {
    return std::pair{a->number, fits(a)} < std::pair{b->number, fits(b)};
  });
  if (!own.empty() && fits(own.back()))
    return own;
  if (set.meta.deleted)
    return {};
  auto number = own.empty() ? 1 : std::min<std::int64_t>(own.back()->number, INT64_MAX - 1) + 1;
  if (auto earlier = std::find_if(own.rbegin(), own.rend(), fits); earlier != own.rend()) {
    by.confirm();
    by.order(control::patch{.at = control::exactly(revisions.of, (*earlier)->meta),
                            .body = json{{"revision", number}}.dump()});
  } else {
    add_revision(set, seen, hash_label, number, by);
  }
  return {};
}

void prune(const revised_set& set, history all,
           const std::function<bool(const controller_revision&)>& in_use, parent& by) {
  if (set.history_limit < 0 || std::ssize(all) - 1 <= set.history_limit)
    return;
  all.pop_back();
  std::erase_if(all, [&](const auto* r) { return r->meta.deleted || in_use(*r); });
  for (std::int64_t i = 0; i < std::ssize(all) - set.history_limit; ++i)
    by.order(control::remove{.at = control::exactly(revisions.of, all[i]->meta)});
}

} // namespace troupe::workload
