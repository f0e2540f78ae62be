// The answers of a CSI driver after which the specification forbids the same call.
#pragma once

#include "config/base/result.hpp"

#include <map>
#include <mutex>
#include <tuple>

namespace troupe::csi {

enum class call : std::uint8_t { stage, publish, expand, unpublish, unstage };
enum class retry : std::uint8_t { later, with_other_arguments, never };

/// `code`: gRPC's status code.
retry retry_after(call what, int code);

/// Of one driver, for as long as it stays registered. Thread-safe.
class refusals {
public:
  struct question {
    std::string handle;
    std::string target; // empty: it is about the volume on this node, not in one pod
    call what = call::stage;
    std::string arguments; // a digest
  };

  /// Fails as the driver did, if it must not be asked this again.
  result<void> allow(const question& q) const;
  /// Answers what to report. Where the call will not be repeated, its reason is invalid and its
  /// message says what helps; no other failure has that reason.
  failure note(const question& q, int code, failure why);
  /// The volume is no longer at that target; empty: no longer on this node.
  void forget(const std::string& handle, const std::string& target);

private:
  struct refusal {
    retry when;
    std::string arguments;
    failure why;
  };
  mutable std::mutex mutex_;
  std::map<std::tuple<std::string, std::string, call>, refusal> all_;
};

} // namespace troupe::csi
