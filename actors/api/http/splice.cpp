#include "actors/api/http/splice.hpp"

#include "actors/api/http/mapping.hpp"
#include "actors/kernel/links/asio/channel.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <nlohmann/json.hpp>

#include <mutex>

namespace troupe::http {
namespace {

using boost::asio::ip::tcp;
using boost::system::error_code;

constexpr duration tunnel_within = 5s;

fields tunnel_fields() { return {{"Connection", "Upgrade"}, {"Upgrade", "troupe-tcp"}}; }

/// Lives on the socket's loop, and is held by its own waits there alone.
class splice : public std::enable_shared_from_this<splice> {
public:
  splice(tcp::socket socket, duplex far)
      : socket_(std::move(socket)), far_(std::move(far)), alive_(socket_.get_executor()) {}
  splice(const splice&) = delete;
  splice& operator=(const splice&) = delete;
  ~splice() {
    const std::lock_guard guard{door_->lock};
    door_->to = nullptr;
  }

  void start() {
    door_->to = this;
    alive_.expires_at(boost::asio::steady_timer::time_point::max());
    alive_.async_wait([me = shared_from_this()](const error_code&) {});
    far_.on_data([by = door_](std::string_view piece) {
      by->post([bytes = std::string{piece}](splice& s) { s.take(bytes); });
      return false; // until they are written
    });
    read();
  }

private:
  /// How the connection's thread reaches it, for as long as it and its loop are there.
  struct door {
    std::mutex lock;
    splice* to = nullptr;

    void post(std::function<void(splice&)> work) {
      const std::lock_guard guard{lock};
      if (to)
        boost::asio::post(to->socket_.get_executor(),
                          [weak = to->weak_from_this(), work = std::move(work)] {
                            if (auto me = weak.lock())
                              work(*me);
                          });
    }
  };

  void take(const std::string& bytes) {
    ended_ = ended_ || bytes.empty();
    unsent_ += bytes;
    if (sending_.empty())
      write();
  }

  void write() {
    sending_ = std::exchange(unsent_, {});
    if (sending_.empty())
      return ended_ ? close() : far_.resume();
    const std::function<void(const error_code&, std::size_t)> then =
      [me = shared_from_this()](const error_code& error, std::size_t) {
        error ? me->close() : me->write();
      };
    boost::asio::async_write(socket_, boost::asio::buffer(sending_), then);
  }

  void read() {
    socket_.async_read_some(boost::asio::buffer(heard_),
                            [me = shared_from_this()](const error_code& error, std::size_t size) {
                              error ? me->close() : me->pass(share({me->heard_.data(), size}));
                            });
  }

  void pass(const shared_bytes& bytes) {
    switch (far_.write(bytes)) {
    case push::queued: return read();
    case push::gone: return close();
    case push::full:
      far_.on_drain([by = door_, bytes] { by->post([bytes](splice& s) { s.pass(bytes); }); });
    }
  }

  void close() {
    error_code ignored;
    socket_.close(ignored);
    alive_.cancel();
    far_.close();
  }

  tcp::socket socket_;
  duplex far_;
  boost::asio::steady_timer alive_;
  std::shared_ptr<door> door_ = std::make_shared<door>();
  std::array<char, 16384> heard_{};
  std::string sending_; // being written to the socket
  std::string unsent_;
  bool ended_ = false; // by the far side
};

result<int> socket_into(boost::asio::io_context& loop, const result<client::upgraded>& got) {
  if (!got)
    return got.error();
  const auto& tunnel = got->tunnel;
  if (!tunnel) {
    auto status = nlohmann::json::parse(*got->head.body, nullptr, false);
    auto said = status.contains("message") && status["message"].is_string();
    return failure{.message = said ? status.value("message", "") : "the tunnel was refused"};
  }
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, ends.data()) != 0)
    return system_failure("making the sockets of a tunnel", errno);
  boost::asio::post(loop, [made = std::make_shared<splice>(tcp::socket{loop, tcp::v4(), ends[0]},
                                                           *tunnel)] { made->start(); });
  return ends[1];
}

} // namespace

void serve_tunnel(io::threads& on, const std::string& address, std::uint16_t port,
                  const responder& to) {
  auto refuse = [to](const error_code& why) {
    to.answer(failure_response({.reason = reason::unavailable, .message = why.message()}));
  };
  error_code wrong;
  const tcp::endpoint there{boost::asio::ip::make_address(address, wrong), port};
  if (wrong)
    return refuse(wrong);
  auto& loop = on.next();
  boost::asio::post(loop, [&loop, there, to, refuse] {
    auto socket = std::make_shared<tcp::socket>(loop);
    auto patience = std::make_shared<boost::asio::steady_timer>(loop, tunnel_within);
    patience->async_wait([socket](error_code ended) {
      if (!ended)
        socket->cancel(ended);
    });
    socket->async_connect(there, [socket, patience, to, refuse](const error_code& error) {
      patience->cancel();
      if (error)
        return refuse(error);
      io::tune(*socket);
      std::make_shared<splice>(std::move(*socket), to.upgrade(tunnel_fields()))->start();
    });
  });
}

void open_tunnel(io::threads& on, client& server, std::string target, dialled then) {
  server.upgrade({.target = std::move(target), .fields = tunnel_fields()}, tunnel_within,
                 [&loop = on.next(), then = std::move(then)](const result<client::upgraded>& got) {
                   then(socket_into(loop, got));
                 });
}

} // namespace troupe::http
