#include "config/api/indexes.hpp"

#include "config/api/peek.hpp"

#include <algorithm>

namespace troupe::api {

std::string owner_key(std::string_view ns, std::string_view uid) {
  return std::string{ns}.append("/").append(uid);
}

std::string label_key(std::string_view ns, std::string_view label, std::string_view value) {
  return std::string{ns}.append("/").append(label).append("=").append(value);
}

std::vector<std::string> index_keys(index by, const object& o) {
  std::vector<std::string> out;
  switch (by) {
  case index::owner: {
    const auto* controller = o.meta.controller();
    out.push_back(owner_key(o.meta.ns, controller != nullptr ? controller->uid : ""));
    break;
  }
  case index::node:
    if (auto node = peek_text(*o.body, {"spec", "nodeName"}); !node.empty())
      out.push_back(std::move(node));
    break;
  case index::label:
    for (const auto& [label, value] : o.meta.labels)
      out.push_back(label_key(o.meta.ns, label, value));
    std::ranges::sort(out);
    break;
  }
  return out;
}

std::vector<std::vector<std::string>> required_keys(std::string_view ns, const label_selector& s) {
  std::vector<std::vector<std::string>> out;
  for (const auto& r : s.all) {
    if (r.what != label_requirement::test::in)
      continue;
    auto& keys = out.emplace_back();
    for (const auto& value : r.values)
      keys.push_back(label_key(ns, r.key, value));
    keys.erase(std::unique(keys.begin(), keys.end()), keys.end()); // values are sorted
  }
  return out;
}

label_selector required_values(const label_selector& labels, const field_selector& fields) {
  label_selector out;
  for (const auto& r : fields.all)
    if (r.equal)
      out.all.push_back({"." + r.field, label_requirement::test::in, {r.value}});
  std::ranges::stable_partition(out.all, [](const auto& r) { return r.key == node_name_key; });
  for (const auto& r : labels.all)
    if (r.what == label_requirement::test::in)
      out.all.push_back(r);
  return out;
}

value_reader values_under(std::string_view key, std::string_view group, std::string_view plural) {
  if (is_field_key(key))
    return [field = std::string{key.substr(1)}, of_group = std::string{group},
            of_plural = std::string{plural}](std::string_view body) {
      return std::vector{field_value(body, of_group, of_plural, field)};
    };
  return [label = std::string{key}](std::string_view body) {
    auto raw = peek_raw(body, {"metadata", "labels", label});
    return raw ? std::vector{peek_text(*raw, {})} : std::vector<std::string>{};
  };
}

} // namespace troupe::api
