#include "actors/kubelet/pod/aside.hpp"

#include "config/api/peek.hpp"

namespace troupe::kubelet {

bool death_record::died(duration now) {
  in_a_row_ = now - last_ < calm ? in_a_row_ + 1 : 1;
  last_ = now;
  if (since_ || in_a_row_ <= tolerated)
    return false;
  since_ = now;
  return true;
}

bool death_record::resume(duration now) {
  if (!since_ || now - *since_ < rest)
    return false;
  *this = {};
  return true;
}

std::string aside_message(const std::string& actor, const std::string& why) {
  constexpr std::size_t longest_cause =
    400; // bytes: an event's message is cut, and the fix is last
  return "The pod's worker " + actor + " died " + std::to_string(death_record::tolerated + 1)
         + " times in a row, last of: " + why.substr(0, longest_cause)
         + ". Its containers are left as they are, without probes or restarts; the node tries "
           "again in "
         + std::to_string(death_record::rest / 1min)
         + " minutes. Delete the pod, and correct what it names before you create it again.";
}

api::object_ptr stripped(const api::object& pod) {
  auto out = std::make_shared<api::object>(pod);
  out->meta.labels.clear();
  out->meta.annotations.clear();
  auto kept = [&](const char* field) {
    return '"' + std::string(field)
           + "\":" + std::string(api::peek_raw(*pod.body, {"status", field}).value_or("\"\""));
  };
  out->body = share(R"({"spec":{},"status":{)" + kept("phase") + ',' + kept("startTime") + "}}");
  return out;
}

} // namespace troupe::kubelet
