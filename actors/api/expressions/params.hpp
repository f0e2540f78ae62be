// The objects that a binding gives its policy as `params`.
#pragma once

#include "actors/api/expressions/trial.hpp"

#include <mutex>

namespace troupe::expressions {

/// Keeps its definition alive, if it has one.
using resource_ptr = std::shared_ptr<const schema::resource>;

/// Built in or custom; null: it is not served. Reads a custom kind's whole definition.
resource_ptr find_resource(const store::view& view, const std::string& group,
                           const std::string& version, const std::string& plural);

/// A policy's paramKind. Thread-safe.
class param_kind {
public:
  explicit param_kind(const json& written);

  /// Null: it is not served.
  resource_ptr in(const store::view& view) const;
  /// What a binding's paramRef selects for this request. Fails with invalid.
  result<std::vector<json>> select(const json& ref, const admission& a) const;

private:
  std::string group_;
  std::string version_;
  std::string kind_;
  mutable std::mutex lock_;
  mutable store::record_ptr definition_; // from which found_ was made
  mutable resource_ptr found_;
};

} // namespace troupe::expressions
