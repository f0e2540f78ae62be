// What a process finds when it compares itself with its machine (docs/adr/0040). Any part can
// offer a check; the checkup actor runs them all and reports what they find.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace troupe::checkup {

enum class severity : std::uint8_t {
  repaired, // it was wrong and is right now: returned once; a log line and an event
  degraded, // returned for as long as it lasts: also the Node's condition and `troupe why`
  unfit,    // likewise, and the node cannot serve pods: it is not Ready
};

struct finding {
  severity is = severity::degraded;
  /// CamelCase, the reason of the event and the condition: "FirewallDropsPods".
  std::string reason;
  /// What is wrong, with the values. The same while the cause is: no ages and no counters.
  std::string found;
  /// What the operator should do; of a repair, what was done.
  std::string fix;
  bool operator==(const finding&) const = default;
};
using findings = std::vector<finding>;

struct check {
  std::string name; // "firewall"
  /// Called at the start and then every checkupPeriod, on one driver thread for all checks. It may
  /// block for a few seconds, and is cheap while nothing changes. It returns all that is wrong
  /// now. What it cannot find out is a finding too.
  std::function<findings()> look;
};
using checks = std::vector<check>;

} // namespace troupe::checkup
