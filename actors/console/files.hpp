// GET /console: the application's files, which are inside the program. Pure.
#pragma once

#include "actors/api/http/message.hpp"
#include "actors/console/built.hpp"

namespace troupe::console {

/// The file below /console/assets/ that is asked for; for every other path below /console the page,
/// which reads its address itself. `nonce` (base64url, new for each answer) lets the editor and the
/// terminal add their styles. 404, 405; 501 without `files`.
http::response file_answer(std::span<const file> files, const http::request& what,
                           std::string_view nonce);

} // namespace troupe::console
