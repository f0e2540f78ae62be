// Which of the watches of one kind a change may concern, without asking each. A watch is filed by
// its namespace or name, and there under one field or label that it requires. Pure.
#pragma once

#include "actors/api/pipeline/watch.hpp"
#include "config/api/selector_index.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <string>

namespace troupe::api_worker {

class audience {
public:
  using id = std::uint64_t;

  /// `who` is not in it yet.
  void add(id who, const pipeline::watch_plan& plan);
  void remove(id who);

  /// Whether anybody watches this key: known before its object is read.
  bool watches(std::string_view key) const;
  /// Visits all to whom the change is an event, and some to whom it is none. Each once or twice.
  void concerned(const pipeline::seen_change& c, const std::function<void(id)>& visit) const;

private:
  struct member {
    std::string prefix;
    std::vector<std::string> fields; // keys of `fields_`
    std::vector<std::string> labels; // keys of `labels_`
  };
  struct field {
    api::value_reader read;
    std::size_t members = 0;
  };
  /// Those labels and fields of an object that anybody requires.
  api::string_map values_of(const api::object& o, const std::string& node) const;

  std::map<id, member> members_;
  std::map<std::string, api::selector_index<id>, std::less<>> by_prefix_;
  std::map<std::string, field> fields_;
  std::map<std::string, std::size_t, std::less<>> labels_; // how many members require each
};

} // namespace troupe::api_worker
