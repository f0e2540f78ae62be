// restartPolicyRules. Each time that all containers start over a new round begins. A container's
// label says its round, so a kubelet that knows nothing else finds out what is left to do.
#pragma once

#include "actors/kubelet/pod/plan.hpp"

namespace troupe::kubelet {

inline constexpr auto round_label = "troupe:round"; // absent: 0

/// The first rule that speaks of this exit code; null: none.
const restart_rule* rule_for(const container& c, std::int32_t exit_code);

/// Marks the containers of earlier rounds as superseded. Answers the round of new ones.
std::uint32_t mark_rounds(const pod& p, runtime::pod_state& seen, const memory& known);

} // namespace troupe::kubelet
