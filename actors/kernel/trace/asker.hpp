// Who asked from outside: the message with which a request arrives has it.
#pragma once

#include "actors/kernel/trace/trace.hpp"

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe::kernel::trace {

struct asker {
  std::string user; // empty: nobody asked
  std::string verb; // "PATCH"
  std::string path; // without its query
  std::string agent;
  std::string address;
  std::string parent; // the caller's span: the request's `traceparent` (W3C), or empty
  std::string note;   // of a remark (remark.hpp): what there is to say
  bool operator==(const asker&) const = default;

  /// One line for each field, cut to what records have room for.
  std::string text() const;
  static asker read(std::string_view text);
};

/// An asker's fields where they stand in a request: each request has one, and none is copied.
struct asker_view {
  std::string_view user, verb, path, agent, address, parent, note;
};

/// Says who asked with the message being handled.
void asked_by(const asker_view& who);

/// What asked_by() said of the message being handled, as its text(); empty: nothing.
std::string current_asker();

/// Who asked with the messages that were recorded between two positions.
std::vector<std::pair<cause_id, asker>> askers_between(recorder& of, std::uint64_t from,
                                                       std::uint64_t to);

} // namespace troupe::kernel::trace
