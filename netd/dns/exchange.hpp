// One query to one other server, and messages over TCP. Includes Asio.
#pragma once

#include "config/base/clock.hpp"
#include "netd/dns/upstreams.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>

#include <functional>

namespace troupe::dns {

/// Calls `then` once, later, on the loop: with the answer, or with nothing when the server cannot
/// be reached or is silent for `patience`. Asks from a fresh port with a random id; again by TCP
/// when the answer is truncated, and without EDNS when the server does not understand it.
void ask_upstream(boost::asio::io_context& loop, const upstream& whom, message query,
                  duration patience, std::function<void(std::optional<message>)> then);

/// Over TCP a message follows its length. The socket must live until `then` is called: with
/// nothing, or false, when the connection has ended.
void read_framed(boost::asio::ip::tcp::socket& from,
                 std::function<void(std::optional<std::string>)> then);
void write_framed(boost::asio::ip::tcp::socket& to, const std::string& bytes,
                  std::function<void(bool)> then);

} // namespace troupe::dns
