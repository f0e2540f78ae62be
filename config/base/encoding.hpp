// Files that people wrote, as UTF-8, whatever program saved them.
#pragma once

#include "config/base/result.hpp"

#include <string>
#include <string_view>

namespace troupe {

/// The text of a file in UTF-8, without a byte-order mark: of UTF-8, and of UTF-16 and UTF-32 with
/// a mark or with the zeros that plain letters have there. Any other encoding cannot be told from
/// its bytes: fails with invalid, naming the place. It quotes nothing: files hold secrets.
result<std::string> to_utf8(std::string_view bytes);

/// What `read` makes of the text of a file; a failure names the file.
template <class Read>
auto read_text(std::string_view file, std::string_view bytes, Read read)
  -> decltype(read(std::string{})) {
  auto text = to_utf8(bytes);
  auto out = text ? read(*text) : decltype(read(std::string{})){text.error()};
  if (out)
    return out;
  auto why = out.error();
  why.message = "reading " + std::string{file} + ": " + why.message;
  return why;
}

} // namespace troupe
