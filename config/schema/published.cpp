#include "config/schema/published.hpp"

#include "config/base/invariant.hpp"

#include <zstd.h>

namespace troupe::schema {

std::string packed_schema(std::string_view json_text) {
  constexpr int quickest = 1;
  std::string room(ZSTD_compressBound(json_text.size()), '\0');
  auto size = ZSTD_compress(room.data(), room.size(), json_text.data(), json_text.size(), quickest);
  invariant(ZSTD_isError(size) == 0, "a schema could not be compressed");
  return room.substr(0, size);
}

std::string published_text(const type& of) {
  const auto packed = of.published;
  std::string out(ZSTD_getFrameContentSize(packed.data(), packed.size()), '\0');
  auto size = ZSTD_decompress(out.data(), out.size(), packed.data(), packed.size());
  invariant(size == out.size(), "a compressed schema is damaged");
  return out;
}

} // namespace troupe::schema
