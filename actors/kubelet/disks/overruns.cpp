#include "actors/kubelet/disks/overruns.hpp"

#include <utility>

namespace troupe::kubelet::mounting {
namespace {

size_event event_of(const disks::claim_use& u) {
  auto text = disks::use_text(u);
  switch (u.fill()) {
  case disks::fill::over:
    return {
      u.of, true, "ClaimOverSize",
      text + " No quota holds it, so it can fill the node's disk. Delete data, or raise its size."};
  case disks::fill::full:
    return {u.of, true, "ClaimFull",
            text + " Writes beyond it fail. Delete data, or raise its size."};
  default: return {u.of, false, "ClaimWithinSize", text};
  }
}

} // namespace

std::vector<size_event> overruns::news(const disks::claim_uses& all, duration now) {
  std::vector<size_event> out;
  auto before = std::exchange(told_, {});
  for (const auto& u : all) {
    if (!u.of.bound)
      continue;
    auto last = before[u.of.uid];
    auto is = u.fill();
    if (is != last.was || (is != disks::fill::within && now - last.at >= repeat_every)) {
      out.push_back(event_of(u));
      last = {is, now};
    }
    if (is != disks::fill::within)
      told_[u.of.uid] = last;
  }
  return out;
}

} // namespace troupe::kubelet::mounting
