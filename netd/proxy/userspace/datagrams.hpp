// The proxy's UDP sessions. Includes Asio.
#pragma once

#include "netd/proxy/userspace/sockets.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include <list>
#include <utility> // Boost 1.74 needs it before Asio

namespace troupe::netd::userspace {

/// A session has one descriptor and no buffer. It moves to another endpoint when its own leaves or
/// refuses. Lives on one loop, and as long.
class datagrams {
public:
  /// With more than `most` sessions the one that was quiet longest ends.
  datagrams(boost::asio::io_context& loop, backends& ways, int socket, std::size_t most);

  void begin();
  /// Takes no more from clients. Answers still reach them.
  void end();
  /// Ends the sessions that have been quiet since then.
  void expire(duration since);
  bool is_idle() const { return sessions_.empty(); }

private:
  struct session {
    flow of;
    peer endpoint;
    boost::asio::posix::stream_descriptor socket;
    duration used{};
  };
  using position = std::list<std::shared_ptr<session>>::iterator;

  void read_clients();
  void pass_on(const flow& f, std::size_t size);
  session* open_session(const flow& f);
  void read_answers(const std::shared_ptr<session>& s);
  void touch(session& s);
  void close_session(peer client);

  boost::asio::io_context& loop_;
  backends& ways_;
  destinations asked_;
  boost::asio::posix::stream_descriptor clients_;
  std::size_t most_;
  bool reads_ = false;
  std::list<std::shared_ptr<session>> by_use_; // the quietest first
  std::map<peer, position> sessions_;          // by client
  std::vector<char> scratch_;
  complaints log_;
};

} // namespace troupe::netd::userspace
