// What happens while a message is handled, and deserves a record of its own: an election, a refused
// request. It is found like a message, by the name of a type that has no other use:
//
//   namespace election { struct won {}; }
//   trace::remark(typeid(election::won), {.object = "elections//store", .by = {.note = "term 3"}});
#pragma once

#include "actors/kernel/trace/asker.hpp"

#include <typeinfo>

namespace troupe::kernel::trace {

struct happening {
  std::string object;
  asker by;              // with the note
  duration lasted{};     // until the handling of the current message began
  cause_id begun_with{}; // a second cause beside the current message; 0: none
  bool leads_on = false; // it is the cause of what is sent from here on
};

/// Records nothing on a thread that handles no recorded message.
void remark(const std::type_info& type, const happening& what);

} // namespace troupe::kernel::trace
