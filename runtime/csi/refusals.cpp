#include "runtime/csi/refusals.hpp"

#include <grpcpp/support/status_code_enum.h>

namespace troupe::csi {

retry retry_after(call what, int code) {
  auto after_change_if = [](bool is) { return is ? retry::with_other_arguments : retry::later; };
  switch (code) {
  case grpc::UNIMPLEMENTED: return retry::never;
  case grpc::INVALID_ARGUMENT: return retry::with_other_arguments;
  case grpc::ALREADY_EXISTS: return after_change_if(what == call::stage || what == call::publish);
  case grpc::OUT_OF_RANGE: return after_change_if(what == call::expand);
  case grpc::FAILED_PRECONDITION: return what == call::expand ? retry::never : retry::later;
  default: return retry::later;
  }
}

result<void> refusals::allow(const question& q) const {
  std::lock_guard lock(mutex_);
  auto at = all_.find({q.handle, q.target, q.what});
  if (at != all_.end() && (at->second.when == retry::never || at->second.arguments == q.arguments))
    return at->second.why;
  return {};
}

failure refusals::note(const question& q, int code, failure why) {
  auto when = retry_after(q.what, code);
  if (when == retry::later)
    return why;
  why.reason = reason::invalid;
  why.message += " (CSI forbids repeating this call: ";
  if (q.what == call::unpublish || q.what == call::unstage)
    why.message += "restart the driver's pod on this node)";
  else if (when == retry::never)
    why.message += "it is tried again when no pod of this node uses the volume and a new one does)";
  else
    why.message += "correct the volume or its Secret, or restart the driver's pod on this node)";
  std::lock_guard lock(mutex_);
  all_.insert_or_assign({q.handle, q.target, q.what}, refusal{when, q.arguments, why});
  return why;
}

void refusals::forget(const std::string& handle, const std::string& target) {
  std::lock_guard lock(mutex_);
  for (auto what : {call::stage, call::publish, call::expand, call::unpublish, call::unstage})
    all_.erase({handle, target, what});
}

} // namespace troupe::csi
