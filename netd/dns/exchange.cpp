#include "netd/dns/exchange.hpp"

#include "netd/dns/resolver.hpp"

#include <boost/asio/ip/udp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>

#include <sys/random.h>

namespace troupe::dns {
namespace asio = boost::asio;
using boost::system::error_code;

namespace {

/// Kept alive by its waits.
class conversation : public std::enable_shared_from_this<conversation> {
public:
  conversation(asio::io_context& loop, message query,
               std::function<void(std::optional<message>)> then)
      : query_(std::move(query)), then_(std::move(then)), udp_(loop), tcp_(loop), timer_(loop) {}

  void start(const upstream& whom, duration patience) {
    error_code error;
    whom_ = {asio::ip::make_address(whom.address, error), whom.port};
    if (!error)
      udp_.connect(whom_, error);
    if (!error)
      udp_.non_blocking(true, error);
    timer_.expires_after(!error && send() ? patience : 0s);
    timer_.async_wait([self = shared_from_this()](error_code) { self->end(std::nullopt); });
  }

private:
  bool send() {
    if (getrandom(&query_.id, sizeof(query_.id), 0) != sizeof(query_.id))
      return false;
    error_code error;
    udp_.send(asio::buffer(encode(query_)), 0, error);
    if (!error)
      listen();
    return !error;
  }

  void listen() {
    udp_.async_receive(asio::buffer(datagram_),
                       [self = shared_from_this()](error_code error, std::size_t size) {
                         if (error || !self->then_)
                           return self->end(std::nullopt);
                         self->take({self->datagram_.data(), size});
                       });
  }

  void take(std::string_view bytes) {
    auto reply = decode(bytes);
    if (reply && !belongs_to(*reply, query_))
      return listen();
    if (!reply || reply->truncated) // some cut in the middle of a record
      return ask_by_tcp();
    if (reply->code == rcode::format_error && query_.edns) {
      query_.edns.reset();
      if (send())
        return;
    }
    end(std::move(reply));
  }

  /// A failure of any step shows as one of the reading.
  void ask_by_tcp() {
    tcp_.async_connect({whom_.address(), whom_.port()}, [self = shared_from_this()](error_code) {
      write_framed(self->tcp_, encode(self->query_), [self](bool) {});
      read_framed(self->tcp_, [self](const std::optional<std::string>& bytes) {
        auto reply = bytes ? decode(*bytes) : std::nullopt;
        self->end(reply && belongs_to(*reply, self->query_) ? reply : std::nullopt);
      });
    });
  }

  void end(std::optional<message> reply) {
    error_code ignored;
    udp_.close(ignored);
    tcp_.close(ignored);
    timer_.cancel();
    if (auto then = std::exchange(then_, nullptr))
      then(std::move(reply));
  }

  message query_;
  std::function<void(std::optional<message>)> then_; // null: it has ended
  asio::ip::udp::endpoint whom_;
  asio::ip::udp::socket udp_;
  asio::ip::tcp::socket tcp_;
  asio::steady_timer timer_;
  std::array<char, 4096> datagram_{};
};

} // namespace

void ask_upstream(asio::io_context& loop, const upstream& whom, message query, duration patience,
                  std::function<void(std::optional<message>)> then) {
  std::make_shared<conversation>(loop, std::move(query), std::move(then))->start(whom, patience);
}

void read_framed(asio::ip::tcp::socket& from,
                 std::function<void(std::optional<std::string>)> then) {
  auto length = std::make_shared<std::array<std::uint8_t, 2>>();
  auto read_body = [&from, length, then = std::move(then)](error_code error, std::size_t) {
    if (error)
      return then(std::nullopt);
    auto body = std::make_shared<std::string>((*length)[0] * 256U + (*length)[1], '\0');
    asio::async_read(from, asio::buffer(*body), [body, then](error_code cut, std::size_t) {
      then(cut ? std::nullopt : std::optional{std::move(*body)});
    });
  };
  asio::async_read(from, asio::buffer(*length), std::move(read_body));
}

void write_framed(asio::ip::tcp::socket& to, const std::string& bytes,
                  std::function<void(bool)> then) {
  auto all =
    std::make_shared<std::string>(packed(static_cast<std::uint16_t>(bytes.size())) + bytes);
  asio::async_write(to, asio::buffer(*all),
                    [all, then = std::move(then)](error_code error, std::size_t) { then(!error); });
}

} // namespace troupe::dns
