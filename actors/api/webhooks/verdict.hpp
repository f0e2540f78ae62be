// What an admission webhook answered, checked.
#pragma once

#include "actors/api/webhooks/hook.hpp"

namespace troupe::webhooks {

struct verdict {
  std::optional<api::response> refusal; // a Status; nothing: the request is allowed
  json patch;                           // RFC 6902; empty: nothing changes
  std::vector<std::string> warnings;    // fit for a header; 4 KiB in all at most
  pipeline::audit_notes notes;
};

/// Of a review's `response`. Fails with internal when that breaks the protocol.
result<verdict> read_verdict(const hook& of, const json& response);

} // namespace troupe::webhooks
