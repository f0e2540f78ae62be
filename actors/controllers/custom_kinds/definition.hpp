// What the controllers look at of a CustomResourceDefinition. Its schemas, which are nearly all of
// its bytes, are passed over and never parsed.
#pragma once

#include "actors/controllers/action.hpp"

#include <optional>
#include <string>
#include <vector>

namespace troupe::custom_kinds {

inline const control::resource definitions{"apiextensions.k8s.io", "v1",
                                           "customresourcedefinitions"};

struct definition {
  api::metadata meta;
  std::string group;
  std::string names;  // spec.names as JSON
  std::string status; // as JSON; empty: it has none yet
  // names that were accepted
  std::string kind;
  std::string list_kind;
  std::string plural;
  std::vector<std::string> others; // singular and short names
  bool refused = false;            // not all that it wants
  bool established = false;
  /// Where its objects are found: in a version that is served, the stored one if it is. Nothing: it
  /// was never established and has none.
  std::optional<control::resource> objects;
  std::vector<std::string> served; // its versions, once it is established
  bool namespaced = false;

  static result<definition> from(const api::object& o);
};

} // namespace troupe::custom_kinds
