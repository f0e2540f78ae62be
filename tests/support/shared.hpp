// Views as a controller's cache hands them to a plan.
#pragma once

#include <memory>
#include <vector>

namespace troupe::tests {

template <class View> std::vector<std::shared_ptr<const View>> shared(std::vector<View> all) {
  std::vector<std::shared_ptr<const View>> out;
  out.reserve(all.size());
  for (auto& one : all)
    out.push_back(std::make_shared<const View>(std::move(one)));
  return out;
}

} // namespace troupe::tests
