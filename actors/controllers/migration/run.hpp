// One StorageVersionMigration from its start to its end, as requests and their answers. Pure.
//
// Every object gets an empty patch: the API stores it anew if its bytes would differ. Doing that
// twice harms nothing, so a new leader begins again.
#pragma once

#include "config/api/request.hpp"
#include "config/schema/schema.hpp"

#include <deque>

namespace troupe::migration {

/// Whether it has neither succeeded nor failed.
bool is_open(const api::object& migration);

class run {
public:
  run(const api::object& migration, const schema::catalog& built_in);

  /// What to ask now, at once; none: it is over. `from` and `fence` are the caller's.
  std::vector<api::request> next(instant now) const;
  /// The answers to next(), in its order. False: the same is to be asked again after a pause.
  bool hear(const std::vector<api::response>& answers);

private:
  enum class stage : std::uint8_t { define, announce, list, rewrite, prune, report, over };

  api::request status(instant now) const;
  void take_definition(std::string_view body);
  void take_page(std::string_view body);
  bool hear_rewrites(const std::vector<api::response>& answers);
  void fail(std::string why);
  stage after_rewrites() const;

  api::metadata meta_;
  api::request objects_;    // group, version and resource
  api::request definition_; // its name is empty for a built-in kind
  std::string generation_;  // of the definition at the start
  std::string storage_version_;
  stage at_ = stage::define;
  std::deque<std::pair<std::string, std::string>> page_; // namespace and name
  std::string more_;                                     // the continue token
  std::string listed_at_;
  std::string failure_;
  std::size_t skipped_ = 0;   // objects
  std::string first_skipped_; // its name and why
  int setbacks_ = 0; // in a row
};

} // namespace troupe::migration
