#include "config/base/result.hpp"

#include <memory>

namespace troupe::detail {

void make_failure(failure* at, failure&& from) noexcept { std::construct_at(at, std::move(from)); }
void make_failure(failure* at, const failure& from) { std::construct_at(at, from); }
void end_failure(failure& why) noexcept { std::destroy_at(&why); }

} // namespace troupe::detail
