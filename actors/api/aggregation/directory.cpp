#include "actors/api/aggregation/directory.hpp"

#include "actors/api/aggregation/merge.hpp"
#include "config/pki/key.hpp"
#include "config/schema/definition.hpp"

#include <algorithm>

namespace troupe::aggregation {
namespace {

group_version_ptr find_in(const std::vector<group_version_ptr>& all, std::string_view group,
                          std::string_view version) {
  auto found = std::ranges::find_if(
    all, [&](const auto& one) { return one->group == group && one->version == version; });
  return found == all.end() ? nullptr : *found;
}

bool comes_first(const group_version_ptr& a, const group_version_ptr& b) {
  if (a->group != b->group)
    return a->group < b->group;
  if (a->version_priority != b->version_priority)
    return a->version_priority > b->version_priority;
  return schema::better_version(a->version, b->version);
}

} // namespace

void directory::arrange() {
  all_ = remote_;
  for (const auto& one : built_in_)
    if (!find_in(remote_, one->group, one->version))
      all_.push_back(one);
  std::map<std::string, std::int64_t> rank;
  for (const auto& one : all_)
    rank[one->group] = std::max(rank[one->group], one->group_priority);
  std::ranges::sort(all_, [&](const auto& a, const auto& b) {
    return rank[a->group] == rank[b->group] ? comes_first(a, b) : rank[a->group] > rank[b->group];
  });
  made_.clear();
}

void directory::add(group_version built_in) {
  const std::lock_guard guard{lock_};
  built_in_.push_back(std::make_shared<const group_version>(std::move(built_in)));
  arrange();
}

void directory::set(std::vector<group_version_ptr> remote) {
  const std::lock_guard guard{lock_};
  if (remote == remote_)
    return;
  remote_ = std::move(remote);
  arrange();
}

group_version_ptr directory::find(std::string_view group, std::string_view version) const {
  if (group.empty())
    return nullptr;
  const std::lock_guard guard{lock_};
  return find_in(all_, group, version);
}

group_version_ptr directory::at(std::string_view target) const {
  auto take = [&target](std::string_view start) {
    auto there = target.starts_with(start);
    target.remove_prefix(there ? start.size() : 0);
    return there;
  };
  take("/openapi/v3");
  if (!take("/apis/"))
    return nullptr;
  auto group = target.substr(0, target.find('/'));
  take(group);
  return take("/") ? find(group, target.substr(0, target.find_first_of("/?"))) : nullptr;
}

api::response directory::complete(const api::request& asked, api::response own) const {
  auto path = asked.path.substr(0, asked.path.find('?'));
  if (path.size() > 1 && path.ends_with('/'))
    path.pop_back();
  auto text = own.code == 200 ? own.body : nullptr;
  auto key = path + " " + own.content_type;
  const std::lock_guard guard{lock_};
  if (auto known = made_.find(key); known != made_.end() && known->second.own == text)
    return known->second.whole;
  auto whole = merged(path, *text, all_);
  if (!whole)
    return own;
  own.code = 200;
  std::erase_if(own.fields, [](const auto& field) { return field.first == "ETag"; });
  own.fields.emplace_back("ETag", '"' + pki::sha256_hex(*whole) + '"');
  own.body = share(std::move(*whole));
  made_[key] = {text, own};
  return own;
}

} // namespace troupe::aggregation
