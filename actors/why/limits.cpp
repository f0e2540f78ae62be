#include "actors/why/limits.hpp"

#include <utility>

namespace troupe::why {
namespace {

constexpr unsigned looks_between_checks = 256;

thread_local time_limit* limit_of_thread = nullptr;

} // namespace

time_limit::time_limit(std::function<bool()> is_over) : is_over_(std::move(is_over)) {
  limit_of_thread = this;
}

time_limit::~time_limit() { limit_of_thread = nullptr; }

void keep_time() {
  auto* it = limit_of_thread;
  if (it != nullptr && ++it->looks_ % looks_between_checks == 0 && it->is_over_())
    throw out_of_time{};
}

} // namespace troupe::why
