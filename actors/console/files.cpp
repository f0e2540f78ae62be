#include "actors/console/files.hpp"

#include "actors/api/http/gzip.hpp"

#include <algorithm>

namespace troupe::console {
namespace {

constexpr std::string_view root = "/console/";
constexpr std::string_view nonce_mark = "{nonce}";
constexpr std::size_t largest_file = 16U << 20; // bytes

http::response typed(int code, std::string_view type, std::string body, const char* cache) {
  return {.code = code,
          .fields = {{"Content-Type", std::string{type}},
                     {"Cache-Control", cache},
                     {"X-Content-Type-Options", "nosniff"},
                     {"Cross-Origin-Resource-Policy", "same-origin"}},
          .body = share(std::move(body)),
          .source = {}};
}

http::response plain(int code, const std::string& line) {
  return typed(code, "text/plain; charset=utf-8", line + "\n", "no-store");
}

http::response page(const file& from, std::string_view nonce) {
  std::string text{from.bytes};
  if (auto at = text.find(nonce_mark); at != std::string::npos)
    text.replace(at, nonce_mark.size(), nonce);
  auto out = typed(200, from.type, std::move(text), "no-store");
  out.fields.add(
    "Content-Security-Policy",
    "default-src 'none'; script-src 'self'; style-src 'self' 'nonce-" + std::string{nonce}
      + "'; img-src 'self'; font-src 'self'; connect-src 'self'; base-uri 'none'; "
        "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'");
  out.fields.add("Cross-Origin-Opener-Policy", "same-origin");
  out.fields.add("Referrer-Policy", "no-referrer");
  return out;
}

http::response asset(const file& from, bool compressed) {
  auto body = compressed ? result<std::string>{std::string{from.bytes}}
                         : http::detail::gunzip(from.bytes, largest_file);
  if (!body)
    return plain(500, body.error().message);
  auto out = typed(200, from.type, std::move(*body), "max-age=31536000, immutable");
  out.fields.add("Vary", "Accept-Encoding");
  if (compressed)
    out.fields.add("Content-Encoding", "gzip");
  return out;
}

} // namespace

http::response file_answer(std::span<const file> files, const http::request& what,
                           std::string_view nonce) {
  auto path = std::string_view{what.target}.substr(0, what.target.find('?'));
  if (path != "/console" && !path.starts_with(root))
    return plain(404, "there is no such page: the console is at /console");
  if (what.method != "GET" && what.method != "HEAD") {
    auto out = plain(405, "the console's files can only be read");
    out.fields.add("Allow", "GET, HEAD");
    return out;
  }
  if (files.empty())
    return plain(501, "this program was built without the console, which needs npm and its "
                      "registry: install npm (scripts/install-packages) and build again");
  auto name = path.substr(std::min(path.size(), root.size()));
  auto is_asset = name.starts_with("assets/");
  auto found = std::find_if(files.begin(), files.end(), [&](const file& f) {
    return f.name == (is_asset ? name : "index.html");
  });
  if (found == files.end())
    return plain(404, "this master's console has no such file: load the page again");
  return is_asset ? asset(*found, http::detail::accepts_gzip(what.fields.get("Accept-Encoding")))
                  : page(*found, nonce);
}

} // namespace troupe::console
