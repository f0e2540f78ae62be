// A copy of who the objects of one kind of another server are, and who owns them. Pure: it says
// what to ask next and reads what came of that, whatever bytes they are.
#pragma once

#include "actors/controllers/action.hpp"

namespace troupe::aggregated {

/// The `kind` of every object that is read here. None that masters store has it.
inline constexpr std::string_view mirrored_kind = "(aggregated)";

/// A list, or a part of one. Objects have of their metadata what deletion needs, and version 0
/// where theirs is no number.
struct page {
  std::vector<api::object_ptr> objects;
  std::string version;
  std::string next; // the continue token; empty: it is the last
};
/// Fails for what is no list.
result<page> read_page(std::string_view body);

class mirror {
public:
  explicit mirror(control::resource of) : of_(std::move(of)) {}

  /// A page of the list, or what changed since. `options.next` says from where.
  api::request question() const;

  struct news {
    std::vector<api::event> events{}; // added and deleted; an added one replaces its former self
    duration pause{};                 // from the start of this question to that of the next
  };
  /// A failure changes no object; a list follows it.
  news hear(const result<shared_bytes>& answer);

  /// A list has come to its end, or has failed.
  bool tried() const { return tried_; }
  /// All objects, as added.
  std::vector<api::event> whole() const;

private:
  using objects =
    std::map<std::pair<std::string, std::string>, api::object_ptr>; // by namespace and name
  result<void> hear_page(std::string_view body, news& out);
  result<void> hear_changes(std::string_view lines, news& out);
  void put(const api::object_ptr& o, news& out);

  control::resource of_;
  objects known_;
  objects listed_;       // by the pages so far
  std::string position_; // a continue token, or the version to watch from
  bool watching_ = false;
  bool tried_ = false;
};

} // namespace troupe::aggregated
