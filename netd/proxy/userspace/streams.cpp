#include "netd/proxy/userspace/streams.hpp"

#include <boost/asio/post.hpp>

#include <poll.h>

namespace troupe::netd::userspace {

using tcp_socket = balancer::relay::socket_type;
using error_code = boost::system::error_code;

/// The search for an endpoint. No byte has been read from the client, so any may be tried.
class streams::dial : public std::enable_shared_from_this<dial> {
public:
  dial(streams& of, int client, const flow& f)
      : of_(of), flow_(f), client_(client), backend_(of.loop_), timer_(of.loop_) {}

  void try_next() {
    while (tries_++ < most_tries) {
      auto chosen = of_.ways_.pick(flow_, tried_, steady_now());
      if (!chosen && tried_ != refused_) // those that were silent get more time
        chosen = of_.ways_.pick(flow_, tried_ = refused_, steady_now());
      if (!chosen)
        break;
      tried_.push_back(chosen->endpoint);
      const int fd = connect_as_chosen(protocol::tcp, *chosen);
      if (fd >= 0 && adopt(backend_, fd))
        return await();
      if (fd >= 0 || is_own_shortage(-fd)) {
        of_.log_.say("a connection is reset for lack of memory or file descriptors");
        break;
      }
      note_failure(false);
    }
    give_up();
  }

private:
  /// Each silence doubles the patience, four times. All tries together take under a minute.
  static constexpr duration first_patience = 250ms;
  static constexpr int most_tries = 16;

  bool adopt(tcp_socket& socket, int fd) const {
    using boost::asio::ip::tcp;
    error_code error;
    socket.assign(flow_.client.address.family == ip_family::v4 ? tcp::v4() : tcp::v6(), fd, error);
    if (error)
      reset_connection(fd);
    return !error;
  }

  void await() {
    const auto then = [me = shared_from_this(), turn = tries_](const error_code&) {
      if (me->tries_ == turn) // else the other of the two came first
        me->judge();
    };
    backend_.async_wait(tcp_socket::wait_write, then);
    timer_.expires_after(first_patience * (1 << std::min(silences_, 4)));
    timer_.async_wait(then);
  }

  /// Asks the socket: on a busy machine the timer may come first, though there is an answer.
  void judge() {
    timer_.cancel();
    pollfd state{.fd = backend_.native_handle(), .events = POLLOUT, .revents = 0};
    const bool silent = poll(&state, 1, 0) <= 0;
    int error = 0;
    socklen_t size = sizeof error;
    if (state.revents != POLLOUT) // reading the error clears it
      getsockopt(state.fd, SOL_SOCKET, SO_ERROR, &error, &size);
    if (!silent && error == 0)
      return pass_bytes();
    error_code ignored;
    backend_.close(ignored);
    note_failure(silent);
    try_next();
  }

  void note_failure(bool silent) {
    of_.ways_.failed(tried_.back(), steady_now());
    if (silent)
      ++silences_;
    else
      refused_.push_back(tried_.back());
  }

  void pass_bytes() {
    ++tries_;
    error_code ignored;
    backend_.cancel(ignored);
    of_.ways_.succeeded(flow_, tried_.back(), steady_now());
    tcp_socket client{of_.loop_};
    if (!adopt(client, client_))
      return of_.release(flow_.client.address);
    const auto passing = std::make_shared<balancer::relay>(
      std::move(client), std::move(backend_), of_.scratch_,
      [&of = of_, who = flow_.client.address] { of.release(who); });
    passing->passes_resets = true;
    passing->start();
  }

  void give_up() {
    reset_connection(client_);
    of_.release(flow_.client.address);
  }

  streams& of_;
  flow flow_;
  int client_;
  tcp_socket backend_;
  boost::asio::steady_timer timer_;
  std::vector<peer> tried_;
  std::vector<peer> refused_;
  int tries_ = 0;
  int silences_ = 0;
};

streams::streams(boost::asio::io_context& loop, backends& ways, int listener, std::size_t most)
    : loop_(loop)
    , ways_(ways)
    , asked_(listener)
    , listener_(loop, listener)
    , pause_(loop)
    , most_(most)
    , scratch_(std::size_t{16} * 1024) {}

void streams::begin() { accept_some(); }

void streams::end() {
  error_code ignored;
  listener_.close(ignored);
}

void streams::accept_some() {
  const auto again = [this](const error_code& = {}) { accept_some(); };
  if (!listener_.is_open())
    return;
  for (int turn = 0; turn < 64; ++turn) {
    socket_address from;
    const int fd =
      accept4(listener_.native_handle(), from.get(), &from.size, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (fd >= 0) {
      admit(fd, from.as_peer());
    } else if (errno == EAGAIN) {
      return listener_.async_wait(boost::asio::posix::descriptor_base::wait_read, again);
    } else if (is_own_shortage(errno)) {
      log_.say("connections wait for lack of memory or file descriptors");
      pause_.expires_after(100ms);
      return pause_.async_wait(again);
    }
  }
  boost::asio::post(loop_, again); // others have their turn
}

void streams::admit(int fd, const peer& client) {
  ++open_;
  const auto its = ++open_by_[client.address];
  if (open_ > most_ || its > most_ / 2)
    log_.say("connections are reset: at most " + std::to_string(most_)
             + " may be open, half of them by one client; use proxyMode nftables");
  else if (const auto wanted = asked_.flow_of(protocol::tcp, client))
    return std::make_shared<dial>(*this, fd, *wanted)->try_next();
  reset_connection(fd);
  release(client.address);
}

void streams::release(const ip_range& client) {
  --open_;
  if (--open_by_[client] == 0)
    open_by_.erase(client);
}

} // namespace troupe::netd::userspace
