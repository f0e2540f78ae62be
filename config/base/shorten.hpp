// Texts that quote what a client sent, cut to a length that does not depend on the client.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace troupe {

/// The text; if it has more than `most_bytes`, its start and its end (where messages give their
/// reason) around " ... ". No UTF-8 character is split.
inline std::string shortened(std::string_view text, std::size_t most_bytes) {
  if (text.size() <= most_bytes)
    return std::string{text};
  auto continues = [text](std::size_t at) {
    return at < text.size() && (static_cast<unsigned char>(text[at]) & 0xc0U) == 0x80U;
  };
  auto head = most_bytes / 2;
  while (head > 0 && continues(head))
    --head;
  auto tail = text.size() - most_bytes / 2;
  while (continues(tail))
    ++tail;
  return std::string{text.substr(0, head)}.append(" ... ").append(text.substr(tail));
}

} // namespace troupe
