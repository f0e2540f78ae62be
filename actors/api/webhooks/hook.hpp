// One admission webhook of a configuration, and what it is asked.
#pragma once

#include "actors/api/expressions/conditions.hpp"
#include "actors/api/matching/match.hpp"
#include "actors/api/pipeline/calls.hpp"

namespace troupe::webhooks {

using nlohmann::json;

struct hook {
  std::string configuration; // its name
  std::string name;
  std::string id; // differs among all webhooks
  matching::criteria about;
  expressions::match_conditions conditions{};
  std::shared_ptr<const json> server; // clientConfig
  std::string review_version;         // "v1" or "v1beta1"
  duration within{};
  bool mutates = false;
  bool fails_open = false;   // failurePolicy Ignore
  bool reinvoked = false;    // reinvocationPolicy IfNeeded
  bool side_effects = false; // also in a dry run
  std::string unreadable{};  // why it cannot be called; empty: it can
};

/// Those of a Mutating- or ValidatingWebhookConfiguration, in its order.
std::vector<hook> read_hooks(const json& configuration);
/// What stands in for those of a configuration that cannot be read (matching::kept).
std::vector<hook> unreadable_hooks(const json& remains, const std::string& name,
                                   const std::string& trouble);

/// The AdmissionReview, with the objects in version `as`. Fails with bad_request for a dry run that
/// would have side effects.
result<pipeline::question> question_for(const hook& h, const pipeline::admission& a,
                                        const schema::resource& as);

} // namespace troupe::webhooks
