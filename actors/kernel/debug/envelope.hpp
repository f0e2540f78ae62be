// What is known of a message without looking into it.
#pragma once

#include "config/base/ids.hpp"

#include <cstdint>
#include <string>

namespace troupe::kernel {

enum class message_kind : std::uint8_t {
  tell,
  ask,
  answer,
  own, // a timer, a message to itself, the news of a death: nobody sends it again
};

struct envelope {
  std::string type; // as in the trace
  message_kind kind = message_kind::tell;
  std::string sender; // path; empty: no actor of this process
  std::string object; // that it concerns; may be empty
  cause_id cause{};
};

} // namespace troupe::kernel
