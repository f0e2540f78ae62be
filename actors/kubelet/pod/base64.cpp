#include "actors/kubelet/pod/base64.hpp"

#include "config/codec/base64.hpp"

#include <cctype>

namespace troupe::kubelet {

std::string from_base64(std::string_view text) {
  std::string digits{text};
  std::erase_if(digits,
                [](unsigned char c) { return std::isalnum(c) == 0 && c != '+' && c != '/'; });
  if (digits.size() % 4 == 1) // too few bits for a byte
    digits.pop_back();
  return codec::from_base64(digits.append((4 - digits.size() % 4) % 4, '=')).value_or("");
}

} // namespace troupe::kubelet
