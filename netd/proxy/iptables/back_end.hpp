// Where in the kernel iptables keeps its rules. Neither of the two shows those of the other.
#pragma once

#include <cstdint>

namespace troupe::netd::iptables {

enum class back_end : std::uint8_t { nft, legacy };

} // namespace troupe::netd::iptables
