#include "netd/proxy/userspace/datagrams.hpp"

#include <boost/asio/post.hpp>

namespace troupe::netd::userspace {
namespace {

constexpr int datagram_turns = 64; // then others have theirs
constexpr auto readable = boost::asio::posix::descriptor_base::wait_read;

} // namespace

datagrams::datagrams(boost::asio::io_context& loop, backends& ways, int socket, std::size_t most)
    : loop_(loop)
    , ways_(ways)
    , asked_(socket)
    , clients_(loop, socket)
    , most_(most)
    , scratch_(std::size_t{64} * 1024) {}

void datagrams::begin() {
  reads_ = true;
  read_clients();
}

void datagrams::end() { reads_ = false; }

void datagrams::read_clients() {
  const auto again = [this](const boost::system::error_code& = {}) { read_clients(); };
  if (!reads_)
    return;
  for (int turn = 0; turn < datagram_turns; ++turn) {
    socket_address from;
    const auto size = recvfrom(clients_.native_handle(), scratch_.data(), scratch_.size(), 0,
                               from.get(), &from.size);
    if (size < 0)
      return clients_.async_wait(readable, again);
    // For each datagram: the client's port may be another Service's flow by now.
    if (const auto wanted = asked_.flow_of(protocol::udp, from.as_peer()))
      pass_on(*wanted, static_cast<std::size_t>(size));
  }
  boost::asio::post(loop_, again);
}

void datagrams::pass_on(const flow& f, std::size_t size) {
  session* s = nullptr;
  if (const auto found = sessions_.find(f.client); found != sessions_.end())
    s = found->second->get();
  if (s != nullptr && (s->of != f || !ways_.leads_to(f, s->endpoint))) {
    close_session(f.client);
    s = nullptr;
  }
  for (int tries = 0; tries < 2; ++tries, s = nullptr) {
    if (s == nullptr && (s = open_session(f)) == nullptr)
      return;
    touch(*s);
    if (send(s->socket.native_handle(), scratch_.data(), size, 0) >= 0 || errno != ECONNREFUSED)
      return;
    ways_.failed(s->endpoint, steady_now()); // it has refused an earlier one
    close_session(f.client);
  }
}

datagrams::session* datagrams::open_session(const flow& f) {
  const auto chosen = ways_.pick(f, {}, steady_now());
  if (!chosen)
    return nullptr;
  if (sessions_.size() >= most_)
    close_session(by_use_.front()->of.client);
  const int fd = connect_as_chosen(protocol::udp, *chosen);
  auto made = std::make_shared<session>(
    session{f, chosen->endpoint, boost::asio::posix::stream_descriptor{loop_}});
  boost::system::error_code error;
  if (fd >= 0)
    made->socket.assign(fd, error);
  if (error)
    close(fd);
  if (error || is_own_shortage(-fd))
    log_.say("datagrams are dropped for lack of memory or file descriptors");
  else if (fd < 0)
    ways_.failed(chosen->endpoint, steady_now());
  if (!made->socket.is_open())
    return nullptr;
  sessions_[f.client] = by_use_.insert(by_use_.end(), made);
  made->socket.async_wait(readable, [this, made](const auto&) { read_answers(made); });
  return made.get();
}

void datagrams::read_answers(const std::shared_ptr<session>& s) {
  const auto again = [this, s](const boost::system::error_code& = {}) { read_answers(s); };
  if (!s->socket.is_open())
    return;
  socket_address client{s->of.client};
  for (int turn = 0; turn < datagram_turns; ++turn) {
    const auto size = recv(s->socket.native_handle(), scratch_.data(), scratch_.size(), 0);
    if (size < 0 && errno == EAGAIN)
      return s->socket.async_wait(readable, again);
    if (size < 0 && errno != EMSGSIZE) { // that one only tells of the path's MTU
      ways_.failed(s->endpoint, steady_now());
      return close_session(s->of.client);
    }
    if (size < 0)
      continue;
    touch(*s);
    ways_.succeeded(s->of, s->endpoint, s->used);
    sendto(clients_.native_handle(), scratch_.data(), static_cast<std::size_t>(size), 0,
           client.get(), client.size);
  }
  boost::asio::post(loop_, again);
}

void datagrams::touch(session& s) {
  s.used = steady_now();
  by_use_.splice(by_use_.end(), by_use_, sessions_.at(s.of.client));
}

void datagrams::close_session(peer client) {
  const auto at = sessions_.extract(client).mapped();
  boost::system::error_code ignored;
  (*at)->socket.close(ignored);
  by_use_.erase(at);
}

void datagrams::expire(duration since) {
  while (!by_use_.empty() && by_use_.front()->used <= since)
    close_session(by_use_.front()->of.client);
}

} // namespace troupe::netd::userspace
