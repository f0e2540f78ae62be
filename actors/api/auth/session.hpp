// Passes of the console: the one-time code and the session that it becomes (docs/adr/0017).
// A pass is a random text. A Secret that is named after its hash says whose it is, signed by the
// cluster: reading Secrets yields no pass, writing them makes none, deleting one ends it.
#pragma once

#include "actors/api/auth/tokens.hpp"

namespace troupe::authn {

inline constexpr std::string_view session_prefix = "console-"; // of a session as a bearer token
inline constexpr auto pass_namespace = "kube-system";

enum class pass_use : std::uint8_t { code, session };

struct pass {
  pass_use use;
  std::string text;
};

/// Whom a pass stands for. Times count in whole seconds.
struct pass_holder {
  api::user who;        // name and groups, as a certificate has them
  instant until;        // the end of this pass
  instant session_ends; // of the session that it is or becomes
  bool operator==(const pass_holder&) const = default;
};

std::string secret_name(const pass& of);

/// The Secret, as JSON, that makes `of` good. Fails with bad_request for names that are no UTF-8.
result<std::string> secret_for(const token_authority& by, const pass& of,
                               const pass_holder& holder);

/// Whose `shown` is, by its Secret (JSON; empty: there is none). Fails with unauthorized.
result<pass_holder> holder_of(const token_authority& by, const pass& shown, std::string_view secret,
                              instant now);

/// The same for a session, whose Secret is looked up.
result<pass_holder> session_of(const token_authority& by, const std::string& token, instant now,
                               const store::view& view);

} // namespace troupe::authn
