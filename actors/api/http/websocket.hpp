// WebSockets from the server's side (RFC 6455), pure: the handshake's fields, frames and back.
#pragma once

#include "actors/api/http/message.hpp"

#include <array>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::http::websocket {

/// Whether a request asks for one.
bool is_asked(const fields& of);
/// The subprotocols that a client offers, in its order; the one that carries its token is none.
enum class with : std::uint8_t { no_token, token };
std::vector<std::string> offered(const fields& of, with what = with::no_token);
/// The same fields, for another server: it learns no token.
fields without_token(fields of);
/// What a 101 says. `protocol`: one of those offered; empty: none.
fields handshake(const fields& asked, std::string_view protocol);

/// How a browser sends a bearer token, having no other way: as a subprotocol that begins so, the
/// rest being the token in base64url.
inline constexpr std::string_view token_protocol = "base64url.bearer.authorization.k8s.io.";

enum class kind : std::uint8_t { more = 0, text = 1, binary = 2, close = 8, ping = 9, pong = 10 };

/// A whole message; a server's are not masked.
std::string frame(kind what, std::string_view payload);
/// The last frame of a connection that ends in order.
std::string farewell();

/// A part of a message: as much as has come.
struct piece {
  kind what = kind::binary;
  std::string_view bytes;
  bool first = false;
  bool last = false;
};

/// Reads what a client sends. Messages come piece by piece, so that none has to fit into memory;
/// pings and closes come whole.
class reader {
public:
  /// False: that is no WebSocket's.
  bool feed(std::string_view bytes, const std::function<void(const piece&)>& visit);

private:
  bool read_head();
  void take_payload(std::string_view& bytes, const std::function<void(const piece&)>& visit);

  std::string head_;  // of the frame that comes, as far as it is here
  std::string whole_; // of a ping or close
  std::array<char, 4> mask_{};
  std::size_t masked_ = 0; // bytes of the frame so far
  std::uint64_t left_ = 0; // of the frame
  kind frame_ = kind::more;
  kind message_ = kind::more; // under way; `more`: none is
  bool in_frame_ = false;
  bool last_frame_ = false;
  bool first_piece_ = false;
};

} // namespace troupe::http::websocket
