// The ConfigMaps of the clients: requests for them, and what the answers mean. Pure.
//
// Each has the label `chaos-data`, and in data.v a number that no other write of the run has.
#pragma once

#include "actors/chaos/model/world.hpp"

#include <map>

namespace troupe::chaos::data {

struct item {
  std::string name;
  std::uint64_t version = 0; // its resourceVersion
  std::uint64_t value = 0;   // 0: it has none
  bool operator==(const item&) const = default;
};

struct listing {
  std::uint64_t version = 0;
  std::map<std::string, item> items{}; // by name
};

/// One event of a watch.
struct news {
  enum class kind : std::uint8_t { added, modified, deleted, bookmark, expired, error };
  kind what = kind::error;
  item of{}; // of a bookmark only the version
};

/// What a judge has found.
struct breach {
  std::string sentence;
  std::string name; // of the ConfigMap; empty: it is about none
};
using judgement = std::optional<breach>;

/// Each gives nothing if the text is not what it should be.
std::optional<item> read_item(std::string_view text);
std::optional<listing> read_listing(std::string_view text);
std::optional<news> read_news(std::string_view text);

enum class fate : std::uint8_t { done, not_done, unknown };
fate fate_of(const result<answer>& told);
/// "403 configmaps is forbidden", or the failure's message; 200 bytes at most.
std::string text_of(const result<answer>& told);

class config_maps {
public:
  explicit config_maps(const std::string& ns);

  call list() const;
  call watch(std::uint64_t after) const;
  call get(const std::string& name) const;
  call create(const std::string& name, std::uint64_t value) const;
  /// Whatever is there.
  call write(const std::string& name, std::uint64_t value) const;
  /// Gets 409 unless the ConfigMap has the version of `seen`.
  call replace(const item& seen, std::uint64_t value) const;
  /// Gets 422 unless the ConfigMap has the value of `seen`.
  call test_and_set(const item& seen, std::uint64_t value) const;
  /// Gets 409 unless the ConfigMap has the version of `seen`; with version 0, whatever is there.
  call remove(const item& seen) const;

private:
  std::string path_;
};

} // namespace troupe::chaos::data
