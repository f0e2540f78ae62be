#include "store/base/derived.hpp"

#include "config/base/contained.hpp"
#include "store/base/excerpt.hpp"
#include "store/base/resident.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <optional>
#include <vector>

namespace troupe::store {
namespace {

constexpr duration tidied_for = 5s;        // several callers do the work once
constexpr std::size_t tidied_at_once = 64; // functions

/// A function's value for one view.
struct derived_value {
  revision at{};
  excerpt of;
  std::function<record_ptr(const record_ptr&)> show;
  detail::derivation_ptr state;

  derived_value moved_to(const view& to, std::string_view prefix) const {
    const auto& there = *resident_of(to);
    derived_value out{to.at(), excerpt{there.records, prefix}, there.show, state};
    std::shared_ptr<detail::derivation> changed;
    of.compare(out.of, [&](const record_ptr& before, const record_ptr& now) {
      if (!changed)
        out.state = changed = state->copy();
      changed->take(show && before ? show(before) : before, out.show && now ? out.show(now) : now);
    });
    return out;
  }
};

struct derived_function {
  std::string prefix;
  std::string name;
  // Under the lock of all:
  std::optional<duration> unused_since; // nothing: it was used after the last tidying
  std::optional<duration> tidied;
  // Under its own:
  std::mutex lock;
  derived_value newest;
  /// Follows those who ask about older views, so that they do not drag the newest back and forth.
  std::optional<derived_value> older;

  detail::derivation_ptr in(const view& of) {
    const std::lock_guard guard{lock};
    if (of.at() >= newest.at) {
      newest = newest.moved_to(of, prefix);
      return newest.state;
    }
    auto distance = [&](const derived_value& v) {
      return std::max(raw(v.at), raw(of.at())) - std::min(raw(v.at), raw(of.at()));
    };
    older = (older && distance(*older) < distance(newest) ? *older : newest).moved_to(of, prefix);
    return older->state;
  }
};
using derived_function_ptr = std::shared_ptr<derived_function>;

} // namespace

struct derived_states {
  std::mutex lock;
  /// By prefix; the one that was used last stands last.
  std::map<std::string, std::vector<derived_function_ptr>, std::less<>> all;
};

std::shared_ptr<derived_states> make_derived_states() { return std::make_shared<derived_states>(); }

detail::derivation_ptr detail::derive(const view& of, std::string_view prefix, std::string name,
                                      const std::function<derivation_ptr()>& begin) {
  const auto* there = resident_of(of);
  if (there == nullptr || of.count(prefix) < fewest_for_deriving)
    return nullptr;
  derived_function_ptr found;
  derived_function_ptr displaced; // freed outside of the lock
  {
    const std::lock_guard guard{there->derived->lock};
    auto& known = there->derived->all[std::string{prefix}];
    auto at = std::ranges::find_if(known, [&](const auto& f) { return f->name == name; });
    if (at != known.end()) {
      found = *at;
      known.erase(at);
    } else {
      found = std::make_shared<derived_function>();
      found->prefix = prefix;
      found->name = std::move(name);
      found->newest.state = begin();
    }
    if (known.size() == most_derived) {
      displaced = known.front();
      known.erase(known.begin());
    }
    found->unused_since.reset();
    known.push_back(found);
  }
  return found->in(of);
}

bool tidy_derived(const view& newest, duration now) {
  const auto* there = resident_of(newest);
  if (there == nullptr)
    return false;
  auto& states = *there->derived;
  std::vector<derived_function_ptr> due;
  std::vector<derived_function_ptr> unused; // freed outside of the lock
  {
    const std::lock_guard guard{states.lock};
    for (auto& [prefix, known] : states.all)
      for (auto& f : known) {
        f->unused_since = f->unused_since.value_or(now);
        if (now - *f->unused_since >= derived_unused_for) {
          unused.push_back(std::move(f));
        } else if (due.size() < tidied_at_once && (!f->tidied || now - *f->tidied >= tidied_for)) {
          f->tidied = now;
          due.push_back(f);
        }
      }
    for (const auto& f : unused)
      std::erase(states.all.at(f->prefix), nullptr);
    std::erase_if(states.all, [](const auto& entry) { return entry.second.empty(); });
  }
  for (const auto& f : due) {
    auto moved = digested(f->prefix, [&] {
      const std::lock_guard guard{f->lock};
      f->older.reset();
      f->newest = f->newest.moved_to(newest, f->prefix);
    });
    if (moved)
      continue;
    const std::lock_guard guard{states.lock};
    std::erase(states.all[f->prefix], f);
  }
  return due.size() == tidied_at_once;
}

} // namespace troupe::store
