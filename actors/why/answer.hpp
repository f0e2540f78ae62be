// Why an object is as it is: the cause, what shows it, what would change it, what it is not.
#pragma once

#include "actors/why/look.hpp"

namespace troupe::why {

/// What one situation says about an object.
struct finding {
  std::string says;                  // behind the object's name: "waits for a node: ..."
  std::vector<std::string> evidence; // conditions, events, other objects
  std::vector<std::string> change;   // what would change it
};

struct answer {
  bool known = true;     // false: the object is not there, or no situation applies
  std::string about;     // "pod default/web-1"
  std::string situation; // "pod-image": stable, for programs; empty: none applies
  std::string says;
  std::vector<std::string> evidence;
  std::vector<std::string> change;
  std::vector<std::string> also;      // other causes beside the first
  std::vector<std::string> ruled_out; // when no cause was found: what it is not
  std::vector<std::string> unread;    // what could not be read: it is not guessed
  bool cut_short = false;             // a limit was met (limits.hpp): it may be incomplete
};

/// With at most `most_lines` in each part, each of at most `longest_line` bytes.
answer shortened(answer a);

/// Each entry is one line, whatever it holds.
std::string as_text(const answer& a);
json as_json(const answer& a);

} // namespace troupe::why
