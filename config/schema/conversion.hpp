// Custom kinds whose versions are converted by a webhook.
#pragma once

#include "config/schema/schema.hpp"

#include <nlohmann/json_fwd.hpp>

#include <memory>
#include <string>
#include <vector>

namespace troupe::schema {

/// spec.conversion.webhook of a definition. Lives as long as its kinds.
struct conversion {
  std::shared_ptr<const nlohmann::json> server; // clientConfig
  std::string review_version;                   // "v1" or "v1beta1"
  std::vector<const resource*> versions;        // all of the kind, served or not
};

/// Null for a built-in kind, and for one whose versions differ in their name only.
const conversion* conversion_of(const resource& of);

/// The first of a webhook's review versions that is spoken here; empty: none is.
std::string review_version_of(const nlohmann::json& offered);

} // namespace troupe::schema
