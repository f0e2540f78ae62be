// An upgraded connection as a way to a TCP port: its bytes go to a socket, and that one's back.
#pragma once

#include "actors/api/http/client.hpp"
#include "actors/api/http/server.hpp"

namespace troupe::http {

/// The server's end: connects to an IP address, answers 101 and passes bytes both ways until one
/// side closes, or `on` ends. Answers 503 when nobody listens there.
void serve_tunnel(io::threads& on, const std::string& address, std::uint16_t port,
                  const responder& to);

/// The client's end: asks `server` for the tunnel at `target`, then calls `then` once, on an I/O
/// thread, with a socket that leads into it. `on` must outlive `server`.
void open_tunnel(io::threads& on, client& server, std::string target, dialled then);

} // namespace troupe::http
