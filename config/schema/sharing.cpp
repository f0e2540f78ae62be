#include "config/schema/sharing.hpp"

#include <algorithm>
#include <mutex>
#include <unordered_map>

namespace troupe::schema {
namespace {

struct living_types {
  std::mutex lock;
  std::unordered_map<std::string_view, std::weak_ptr<const type>> by_content;
};

/// Owns the key of its entry, and takes the entry with it.
struct listed_home {
  listed_home(std::shared_ptr<living_types> table, std::string_view key)
      : in(std::move(table)), content(key) {}
  listed_home(const listed_home&) = delete;
  listed_home& operator=(const listed_home&) = delete;
  ~listed_home() {
    const std::lock_guard guard{in->lock};
    auto at = in->by_content.find(content);
    if (at != in->by_content.end() && at->first.data() == content.data())
      in->by_content.erase(at);
  }

  std::shared_ptr<living_types> in;
  std::string content;
  type_home home;
};

} // namespace

std::string_view type_home::keep(std::string text) {
  return text.empty() ? std::string_view{""} : texts_.emplace_front(std::move(text));
}

std::span<const std::string_view> type_home::keep(const std::vector<std::string>& texts) {
  list_.clear();
  for (const auto& one : texts)
    list_.push_back(keep(one));
  return list_;
}

std::span<const field> type_home::keep(std::vector<field> fields) {
  std::ranges::sort(fields, {}, &field::name);
  fields.shrink_to_fit();
  return fields_ = std::move(fields);
}

type_ptr shared_type(std::string_view content, const std::function<void(type_home&)>& make) {
  static const auto all = std::make_shared<living_types>();
  {
    const std::lock_guard guard{all->lock};
    if (auto at = all->by_content.find(content); at != all->by_content.end())
      if (auto living = at->second.lock())
        return living;
  }
  auto fresh = std::make_shared<listed_home>(all, content);
  make(fresh->home);
  type_ptr out{fresh, &fresh->home.make_type()};
  const std::lock_guard guard{all->lock};
  all->by_content.erase(content); // of one that is dying, or was made meanwhile
  all->by_content.emplace(fresh->content, out);
  return out;
}

} // namespace troupe::schema
