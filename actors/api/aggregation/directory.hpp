// The groups of the API that others than the pipeline serve, as one master knows them: those of
// APIServices, and those that the master answers by other means.
#pragma once

#include "actors/api/outbound/route.hpp"
#include "config/api/request.hpp"

#include <mutex>

namespace troupe::aggregation {

/// Answers a request that is authorized: calls `then` once, from any thread. Must not block.
using handler = std::function<void(api::request what, std::function<void(api::response)> then)>;

/// One version of a group.
struct group_version {
  std::string group;
  std::string version;
  std::string resources; // its APIResourceList, as JSON; empty: not known
  handler serve{};       // null: it is an APIService's
  // -- of an APIService
  // ----------------------------------------------------------------------------
  std::vector<outbound::route> routes{}; // that answered; none: it is not available
  std::string trouble{};                 // why not
  std::int64_t group_priority = 0;       // higher comes first
  std::int64_t version_priority = 0;
  bool has_openapi = false; // version 3
  shared_bytes described{}; // its part of version 2 (described.hpp); null: none
};
using group_version_ptr = std::shared_ptr<const group_version>;

/// Thread-safe.
class directory {
public:
  /// One with `serve`. An APIService with a Service takes its place while there is one.
  void add(group_version built_in);
  /// All that APIServices with a Service name.
  void set(std::vector<group_version_ptr> remote);

  /// Null: it is the pipeline's.
  group_version_ptr find(std::string_view group, std::string_view version) const;
  /// The same for /apis/GROUP/VERSION... and /openapi/v3/apis/GROUP/VERSION, with any query.
  group_version_ptr at(std::string_view target) const;
  /// The master's own answer to a request for a document, with these groups added. Asks nobody.
  api::response complete(const api::request& asked, api::response own) const;

private:
  struct completed {
    shared_bytes own;
    api::response whole;
  };
  void arrange(); // the lock is held

  mutable std::mutex lock_;
  std::vector<group_version_ptr> built_in_;
  std::vector<group_version_ptr> remote_;
  std::vector<group_version_ptr> all_;            // in the order of discovery
  mutable std::map<std::string, completed> made_; // by path and content type
};

} // namespace troupe::aggregation
