#include "actors/kubelet/pod/allowance.hpp"

#include <algorithm>

namespace troupe::kubelet {
namespace {

// About the memory that an empty one takes, in bytes.
constexpr std::size_t cost_of_word = 32;
constexpr std::size_t cost_of_key = 128;
constexpr std::size_t cost_of_file = 256;
constexpr std::size_t longest_subject = 128; // bytes of a name in a message

std::string at_most(std::size_t bytes) {
  return " may have " + std::to_string(bytes >> 20U) + " MiB";
}

} // namespace

allowance allowance::of_container(std::size_t spent) {
  auto left = most_per_pod - std::min(spent, most_per_pod);
  auto rule = left < most_per_container ? "all containers of a pod" + at_most(most_per_pod)
                                        : "a container" + at_most(most_per_container);
  return {std::min(left, most_per_container), cost_of_word,
          rule + " of variables, arguments, mounts and labels: mount large values as files"};
}

allowance allowance::of_volumes() {
  return {most_per_pod, cost_of_file,
          "the files that a node writes into the volumes of a pod" + at_most(most_per_pod)
            + " together: keep large data in an image or a claim"};
}

allowance allowance::of_references() {
  return {most_per_pod, cost_of_key,
          "the ConfigMaps and Secrets that a pod names" + at_most(most_per_pod)
            + " together: keep large data in an image or a claim"};
}

result<void> allowance::take(std::size_t bytes, std::string_view what) {
  if (bytes + per_item_ > most_ - used_)
    return failure{.reason = reason::invalid,
                   .message =
                     "too large at " + std::string(what.substr(0, longest_subject)) + ": " + rule_};
  used_ += bytes + per_item_;
  return {};
}

} // namespace troupe::kubelet
