// Views whose records are in memory: those for which derive() remembers.
#pragma once

#include "store/base/index.hpp"

#include <functional>
#include <memory>

namespace troupe::store {

struct derived_states; // private to derived.cpp
std::shared_ptr<derived_states> make_derived_states();

struct resident {
  record_index records;
  std::shared_ptr<derived_states> derived; // shared by the views of one store
  /// Makes of a record what the view shows; empty: it is shown as it is.
  std::function<record_ptr(const record_ptr&)> show{};
};

class resident_view : public view {
public:
  /// Null: they are not in memory after all.
  virtual const resident* in_memory() const = 0;
};

/// Null for a view that reads from elsewhere.
inline const resident* resident_of(const view& of) {
  const auto* it = dynamic_cast<const resident_view*>(&of);
  return it != nullptr ? it->in_memory() : nullptr;
}

/// As make_view(), for another state of the store that `sibling` shows. Null: it is the first.
view_ptr make_view(record_index records, revision at, const view_ptr& sibling);

} // namespace troupe::store
