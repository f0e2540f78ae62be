// The proxy's TCP connections. Includes Asio.
#pragma once

#include "netd/balancer/relay.hpp"
#include "netd/proxy/userspace/sockets.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/steady_timer.hpp>

namespace troupe::netd::userspace {

/// Tries endpoints in turn until one answers, and then passes bytes. A connection has two
/// descriptors, and at most 16 KiB wait in each direction. Lives on one loop, and as long.
class streams {
public:
  /// `most` connections, of which one client may have half. Further ones are reset.
  streams(boost::asio::io_context& loop, backends& ways, int listener, std::size_t most);

  void begin();
  /// Closes the listener. Connections go on.
  void end();
  bool is_idle() const { return open_ == 0; }

private:
  class dial;

  void accept_some();
  void admit(int fd, const peer& client);
  void release(const ip_range& client);

  boost::asio::io_context& loop_;
  backends& ways_;
  destinations asked_;
  boost::asio::posix::stream_descriptor listener_;
  boost::asio::steady_timer pause_;
  std::size_t most_;
  std::size_t open_ = 0;
  std::map<ip_range, std::size_t> open_by_; // client
  std::vector<char> scratch_;
  complaints log_;
};

} // namespace troupe::netd::userspace
