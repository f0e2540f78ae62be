// The service-account tokens that a pod's projected volumes show: which are wished for, how one is
// asked for, and when it is time for the next.
#pragma once

#include "actors/kubelet/pod/view.hpp"
#include "config/api/request.hpp"

#include <compare>
#include <map>
#include <set>
#include <string>

namespace troupe::kubelet {

struct token_wish {
  std::string audience; // empty: the API's own
  std::int64_t seconds = 3600;
  auto operator<=>(const token_wish&) const = default;
};

struct held_token {
  std::string text; // empty: none was given so far
  instant issued{};
  instant expires{};
  std::string problem{}; // why there is none
  bool operator==(const held_token&) const = default;
};
using held_tokens = std::map<token_wish, held_token>;

/// What a projected source `serviceAccountToken` (JSON) wishes for.
token_wish read_wish(std::string_view source);
std::set<token_wish> wished_tokens(const pod& p);

/// When four fifths of its life are over, or a day is.
instant due_at(const held_token& t);
/// Whether another one is to be asked for: there is none, it is due, or the clock was set back.
bool is_due(const held_token& t, instant now);

/// Bound to the pod, so that it ends with it.
std::string token_request_body(const pod& p, const token_wish& wish);
/// Reads the answer to it.
result<held_token> read_token(const api::response& answer, instant now);

} // namespace troupe::kubelet
