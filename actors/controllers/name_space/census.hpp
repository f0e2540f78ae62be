// Finds out which kinds have objects in namespaces that are being deleted, for many namespaces at
// once: it costs one list for each kind. Nothing can be created in such a namespace, so a kind that
// has no object there now will never have one. Pure: the caller says how to ask.
#pragma once

#include "actors/controllers/aggregated/survey.hpp"
#include "config/schema/schema.hpp"

#include <set>

namespace troupe::name_space {

struct census {
  struct kind {
    control::resource of;
    bool elsewhere = false;     // of an aggregated API, which may take new objects at any time
    bool one_by_one = false;    // it has no deletecollection
    bool anywhere = true;       // too many to list, or not listed: any namespace may have some
    std::set<std::string> in{}; // else those that have
  };
  std::vector<kind> kinds; // none that is known to have no object in the namespaces
  std::vector<std::string> failures;
  std::vector<std::string> undiscovered; // aggregated APIs that did not name their kinds, and why

  /// Positions in `kinds`.
  [[nodiscard]] std::vector<std::size_t> kinds_in(const std::string& ns) const;
};
using census_ptr = std::shared_ptr<const census>;

/// What was read of a definition. They are large, so each version is read once.
struct custom_kind {
  std::string version;                      // resourceVersion
  std::optional<control::resource> objects; // nothing: not served, or not namespaced
};

struct census_order {
  aggregated::asker ask;
  std::function<schema::catalog_ptr()> catalog;
  std::shared_ptr<std::map<std::string, custom_kind>> custom; // by definition; kept up to date
  std::set<std::string> namespaces;                           // not empty
};

/// Calls `then` once. What is thrown on the way ends up among the failures.
void take_census(census_order order, std::function<void(census_ptr)> then);

/// A linearizable list of metadata; an empty `ns` means all namespaces.
api::request list_of(const control::resource& of, const std::string& ns);

} // namespace troupe::name_space
