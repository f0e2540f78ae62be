#include "actors/api/pipeline/kinds.hpp"

#include "actors/api/pipeline/keys.hpp"
#include "config/base/contained.hpp"
#include "config/schema/checked.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::pipeline {
namespace {

using json = nlohmann::json;

constexpr std::string_view group_name = "apiextensions.k8s.io";
constexpr std::string_view plural_name = "customresourcedefinitions";

/// "widgets.example.com"
std::string name_of(std::string_view group, std::string_view plural) {
  std::string out{plural};
  return out.append(".").append(group);
}

/// All of a definition that its kinds are made of. The spec is told by uid and generation.
std::string state_of(const json& crd) {
  const auto& meta = crd.at("metadata");
  json out{meta.value("uid", ""), meta.value("generation", 0), meta.contains("deletionTimestamp"),
           schema::is_established(crd),
           crd.value("status", json::object()).value("acceptedNames", json::object())};
  return out.dump(-1, ' ', false, json::error_handler_t::replace);
}

/// Whether the view has these records and no others. Most views differ in other keys only.
template <class ByName>
bool has_exactly(const store::view& view, const std::string& prefix, const ByName& known) {
  auto next = known.begin();
  auto same = true;
  view.scan({.prefix = prefix, .from = {}, .limit = 0}, [&](const store::record_ptr& record) {
    same = next != known.end() && next->second.modified == record->modified
           && next->first == record->key.substr(prefix.size());
    if (same)
      ++next;
    return same;
  });
  return same && next == known.end();
}

} // namespace

std::string definitions_prefix() { return prefix_of(group_name, plural_name); }
std::string definition_key(std::string_view name) { return definitions_prefix().append(name); }

served_kinds::served_kinds(schema::catalog_ptr built_in) : built_in_(std::move(built_in)) {
  now_.catalog = built_in_;
}

served_kinds::known served_kinds::read(const store::record& record, const known* before) const {
  known out{.modified = record.modified, .state = {}, .made = nullptr};
  digested(record.key, [&] {
    const auto crd = schema::checked_tree(record.value);
    out.state = state_of(crd);
    if (before && before->state == out.state)
      out.made = before->made;
    else if (schema::is_established(crd))
      out.made = schema::compile(crd, *built_in_);
  });
  return out;
}

schema::catalog_ptr served_kinds::sync(const store::view& view) {
  auto prefix = definitions_prefix();
  if (has_exactly(view, prefix, now_.all)) {
    now_.at = std::max(now_.at, view.at());
    return now_.catalog;
  }
  snapshot next{.at = view.at(), .all = {}, .catalog = nullptr};
  bool same = true;
  view.scan({.prefix = prefix, .from = {}, .limit = 0}, [&](const store::record_ptr& record) {
    auto name = record->key.substr(prefix.size());
    auto had = now_.all.find(name);
    const auto* before = had == now_.all.end() ? nullptr : &had->second;
    auto now = before && before->modified == record->modified ? *before : read(*record, before);
    same = same && now.made == (before ? before->made : nullptr);
    next.all.emplace(std::move(name), std::move(now));
    return true;
  });
  for (const auto& [name, had] : now_.all)
    same = same && (!had.made || next.all.contains(name));
  if (same) {
    next.catalog = now_.catalog;
  } else {
    std::vector<schema::definition_ptr> made;
    for (const auto& [name, one] : next.all)
      if (one.made)
        made.push_back(one.made);
    next.catalog = made.empty() ? built_in_ : schema::with_definitions(built_in_, std::move(made));
  }
  auto out = next.catalog;
  if (next.at >= now_.at) // an older view is answered and forgotten
    now_ = std::move(next);
  return out;
}

kinds served_kinds::of(const store::view& view, std::string_view group, std::string_view version,
                       std::string_view plural) {
  if (built_in_->find(group, version, plural))
    return {built_in_, {}};
  auto name = name_of(group, plural);
  auto record = view.get(definition_key(name));
  if (!record)
    return {built_in_, {}};
  std::lock_guard guard{lock_};
  auto had = now_.all.find(name);
  auto current = had != now_.all.end() && had->second.modified == record->modified;
  return {current ? now_.catalog : sync(view), record->modified};
}

schema::catalog_ptr served_kinds::all(const store::view& view) {
  std::lock_guard guard{lock_};
  return view.at() == now_.at ? now_.catalog : sync(view);
}

schema::catalog_ptr served_kinds::newest() const {
  std::lock_guard guard{lock_};
  return now_.catalog;
}

kinds served_kinds::newest(std::string_view group, std::string_view plural) const {
  std::lock_guard guard{lock_};
  auto had = now_.all.find(name_of(group, plural));
  return {now_.catalog, had == now_.all.end() ? revision{} : had->second.modified};
}

} // namespace troupe::pipeline
