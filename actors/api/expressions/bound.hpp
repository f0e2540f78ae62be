// Which policies a request meets, by which bindings and with which parameters.
#pragma once

#include "actors/api/expressions/params.hpp"
#include "actors/api/matching/kept.hpp"
#include "actors/api/matching/match.hpp"

namespace troupe::expressions {

inline constexpr std::string_view policy_group = "admissionregistration.k8s.io";

struct policy {
  std::string name;
  json spec;
  matching::criteria about;
  rules::policy_programs programs;
  std::shared_ptr<const param_kind> params; // null: it takes none
  bool fails_open = false;
  std::string unreadable{}; // why it cannot be evaluated; empty: it can
};

struct binding {
  std::string name;
  std::string policy_name; // empty: unknown, so it may be of any
  json spec;
  matching::criteria about;
  std::string unreadable{}; // likewise
};

policy read_policy(const json& object);
binding read_binding(const json& object);

struct meeting {
  const policy& of;
  const binding& by;
  const schema::resource& as; // the version in which the policy wants the request
  const json& params;         // null: there are none
};

/// The validating or the mutating ones. Thread-safe; what it finds depends on the view alone.
class bound_policies {
public:
  /// `sort` is "validating" or "mutating".
  explicit bound_policies(const std::string& sort);

  /// By the names of policies, then of bindings, until one fails; so does a binding whose
  /// parameters cannot be had, or that cannot be read or whose policy cannot, unless its policy
  /// fails open.
  result<void> each(admission& a, const std::function<result<void>(const meeting&)>& act) const;

private:
  matching::kept<policy> policies_;
  matching::kept<binding> bindings_;
};

/// What the client is told; `why` has the reason and the policy's words.
failure denial(const admission& a, const policy& of, const binding& by, const failure& why);
/// Adds a warning as one line, unless it is there or there are many.
void warn_client(admission& a, std::string text);

} // namespace troupe::expressions
