// Answers of other servers, also that there is no such name (RFC 2308). Pure: `now` is the time
// since any fixed moment.
#pragma once

#include "config/base/clock.hpp"
#include "netd/dns/message.hpp"

#include <list>
#include <unordered_map>

namespace troupe::dns {

struct cache_options {
  std::size_t bytes = 4U << 20; // about; what was not asked for longest goes first
  std::uint32_t longest = 30;   // seconds for which anything is kept; 0: nothing is
};

/// Equal for queries that have the same answer. Requires a question.
std::string cache_key(const message& query);

class cache {
public:
  explicit cache(cache_options with) : with_(with) {}

  /// Failures, truncated answers and denials without an SOA record are not kept.
  void put(const std::string& key, const message& answer, duration now);
  /// Its records' times to live say how long it still holds.
  std::optional<message> get(const std::string& key, duration now);
  std::size_t entries() const { return by_key_.size(); }

private:
  struct entry {
    std::string key;
    message answer;
    duration until;
    std::size_t bytes;
  };
  void drop(std::list<entry>::iterator which);

  cache_options with_;
  std::list<entry> by_use_; // the latest first
  std::unordered_map<std::string_view, std::list<entry>::iterator> by_key_;
  std::size_t bytes_ = 0;
};

} // namespace troupe::dns
