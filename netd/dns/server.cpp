#include "netd/dns/server.hpp"

#include "config/base/ip_range.hpp"
#include "netd/dns/exchange.hpp"

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/ip/udp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include <deque>
#include <future>
#include <thread>

namespace troupe::dns {
namespace asio = boost::asio;
using asio::ip::tcp;
using asio::ip::udp;
using boost::system::error_code;

namespace {

constexpr std::size_t most_attempts = 3;
constexpr duration attempt_patience = 2s;
constexpr std::size_t most_forwarded = 1000; // different questions under way: a socket each
constexpr std::size_t most_waiting = 10'000; // queries that wait for them
constexpr std::size_t most_connections = 512;
constexpr std::size_t most_pipelined = 8; // queries of one connection under way
constexpr duration idle_connection = 10s;
constexpr duration longest_finish = 7s; // more than all attempts take

using sender = std::function<void(std::string reply)>;

duration uptime() { return std::chrono::steady_clock::now().time_since_epoch(); }

/// A client over TCP; answers leave as they become known (RFC 7766). Kept alive by its waits.
class connection : public std::enable_shared_from_this<connection> {
public:
  /// False: there will be no answer.
  using handler = std::function<bool(std::string_view query, sender to)>;
  connection(tcp::socket socket, handler serve)
      : socket_(std::move(socket)), serve_(std::move(serve)), idle_(socket_.get_executor()) {}

  void read() {
    if (reading_ || owed_ >= most_pipelined)
      return;
    reading_ = true;
    idle_.expires_after(idle_connection);
    idle_.async_wait([weak = weak_from_this()](error_code cancelled) {
      if (auto self = weak.lock(); self && !cancelled)
        self->close();
    });
    read_framed(socket_, [self = shared_from_this()](const std::optional<std::string>& query) {
      if (!query || !self->serve_(*query, [self](std::string r) { self->send(std::move(r)); }))
        return;
      ++self->owed_;
      self->reading_ = false;
      self->read();
    });
  }

  void close() {
    error_code ignored;
    socket_.close(ignored);
  }

private:
  void send(std::string reply) {
    replies_.push_back(std::move(reply));
    if (replies_.size() == 1)
      write();
  }

  void write() {
    write_framed(socket_, replies_.front(), [self = shared_from_this()](bool written) {
      if (!written)
        return self->close();
      self->replies_.pop_front();
      --self->owed_;
      if (!self->replies_.empty())
        self->write();
      self->read();
    });
  }

  tcp::socket socket_;
  handler serve_;
  asio::steady_timer idle_;
  std::deque<std::string> replies_; // the first is being written
  std::size_t owed_ = 0;
  bool reading_ = false; // or there is nothing more to read
};

class threaded_server final : public server {
public:
  /// Throws Asio's system_error.
  threaded_server(const server_options& with, int datagrams, int streams, counters& counted)
      : resolver_(with.own, with.others)
      , pods_(ip_range::parse(with.pods))
      , acceptor_(loop_, family_of(with.address) == ip_family::v6 ? tcp::v6() : tcp::v4(), streams)
      , at_(acceptor_.local_endpoint())
      , udp_(loop_, at_.address().is_v6() ? udp::v6() : udp::v4(), datagrams)
      , counted_(counted) {
    udp_.non_blocking(true);
    thread_ = std::thread{[this] { loop_.run(); }};
    pthread_setname_np(thread_.native_handle(), "dns");
  }
  ~threaded_server() override {
    loop_.stop();
    thread_.join();
  }

  void apply(changes<service> news) override { apply_later(std::move(news)); }
  void apply(changes<slice> news) override { apply_later(std::move(news)); }
  void forward(name domain, std::vector<upstream> to) override {
    asio::post(loop_, [this, domain, to] { upstreams_.set(domain, to); });
  }
  void begin() override {
    asio::post(loop_, [this] {
      receive();
      accept();
    });
  }
  void finish() override {
    asio::post(loop_, [this] {
      finishing_ = true;
      udp_.cancel();
      acceptor_.cancel();
      await_last_answer();
    });
    finished_.get_future().wait_for(longest_finish);
  }

private:
  /// A question that is with other servers, and all who have asked it meanwhile.
  struct forwarded {
    message query;
    std::vector<upstream> servers; // to try, in turn
    std::size_t attempts = 0;
    std::vector<std::pair<lookup, sender>> waiting;
  };

  /// A connection that was just accepted has the first pause to bring its query.
  void await_last_answer() {
    last_answer_.expires_after(200ms);
    last_answer_.async_wait(
      [this](error_code) { waiting_ == 0 ? finished_.set_value() : await_last_answer(); });
  }

  template <class T> void apply_later(changes<T> news) {
    asio::post(
      loop_, [this, news = std::move(news)]() mutable { resolver_.names.apply(std::move(news)); });
  }

  bool admits(const asio::ip::address& who) const {
    if (resolver_.names.complete() || who == at_.address())
      return true;
    const auto one = ip_range::parse_address(who.to_string());
    return one && pods_ && pods_->holds(*one);
  }

  void serve_datagram(std::string_view query, const udp::endpoint& from) {
    if (admits(from.address()))
      serve(query, transport::udp, [this, from](const std::string& reply) {
        error_code lost; // the client asks again
        udp_.send_to(asio::buffer(reply), from, 0, lost);
      });
  }

  /// Takes what has piled up without a turn of the loop for each, but lets others have theirs.
  void serve_waiting_datagrams() {
    udp::endpoint from;
    error_code error;
    for (int left = 64; left > 0 && !finishing_; --left) {
      auto size = udp_.receive_from(asio::buffer(piled_), from, 0, error);
      if (error)
        return;
      serve_datagram({piled_.data(), size}, from);
    }
  }

  void receive() {
    if (finishing_)
      return;
    udp_.async_receive_from(asio::buffer(datagram_), asker_,
                            [this](error_code error, std::size_t size) {
                              if (!error)
                                serve_datagram({datagram_.data(), size}, asker_);
                              serve_waiting_datagrams();
                              receive();
                            });
  }

  void accept() {
    if (finishing_)
      return;
    acceptor_.async_accept(caller_, [this](error_code error, tcp::socket socket) {
      if (error) { // out of descriptors, most likely
        pause_.expires_after(100ms);
        return pause_.async_wait([this](error_code) { accept(); });
      }
      if (admits(caller_.address()))
        open(std::move(socket));
      accept();
    });
  }

  /// The oldest connection makes room: one pod that holds many shuts nobody out.
  void open(tcp::socket socket) {
    error_code ignored;
    socket.set_option(tcp::no_delay{true}, ignored);
    std::erase_if(connections_, [](const auto& c) { return c.expired(); });
    if (connections_.size() >= most_connections) {
      connections_.front().lock()->close();
      connections_.pop_front();
    }
    auto made =
      std::make_shared<connection>(std::move(socket), [this](std::string_view query, sender to) {
        serve_waiting_datagrams(); // they do not wait for the long answers of all connections
        return serve(query, transport::tcp, std::move(to));
      });
    connections_.push_back(made);
    made->read();
  }

  bool serve(std::string_view query, transport over, sender to) {
    auto l = resolver_.begin(query, over, uptime());
    if (!l)
      return false;
    ++counted_.requests[static_cast<std::size_t>(over)];
    if (l->from_cache)
      ++counted_.hits;
    if (l->missing)
      pass_on(std::move(*l), std::move(to));
    else
      answer(std::move(*l), to);
    return true;
  }

  void answer(lookup l, const sender& to) {
    if (auto code = static_cast<std::size_t>(l.reply.code); code < counted_.responses.size())
      ++counted_.responses[code];
    to(encode(std::move(l.reply), l.limit));
  }

  /// Equal questions share one: so a query that comes back in a circle waits, and does not breed.
  void pass_on(lookup l, sender to) {
    ++counted_.misses;
    auto key = cache_key(*l.missing);
    auto fresh = !forwarded_.contains(key);
    if (waiting_ >= most_waiting || (fresh && forwarded_.size() >= most_forwarded)) {
      ++counted_.rejected;
      l.complete({.code = rcode::refused});
      return answer(std::move(l), to);
    }
    auto& f = forwarded_[key];
    if (fresh) {
      f.query = *l.missing;
      f.servers = upstreams_.of(f.query.questions.front().about);
    }
    f.waiting.emplace_back(std::move(l), std::move(to));
    ++waiting_;
    if (fresh)
      attempt(key, {.code = rcode::server_failure});
  }

  /// `otherwise` is the answer if nobody is left to ask.
  void attempt(const std::string& key, const message& otherwise) {
    auto& f = forwarded_.at(key);
    if (f.attempts >= std::min(f.servers.size(), most_attempts))
      return settle(key, otherwise);
    auto whom = f.servers[f.attempts++];
    ask_upstream(loop_, whom, f.query, attempt_patience,
                 [this, key, whom, otherwise](const std::optional<message>& said) {
                   if (said && (said->code == rcode::no_error || said->code == rcode::no_such_name))
                     return settle(key, *said);
                   if (!said)
                     note_silence(forwarded_.at(key), whom);
                   attempt(key, said.value_or(otherwise));
                 });
  }

  void note_silence(forwarded& f, const upstream& of) {
    upstreams_.put_last(of);
    if (f.servers.size() == 1) // perhaps only a datagram was lost
      f.servers.push_back(of);
  }

  void settle(const std::string& key, const message& said) {
    resolver_.remembered.put(key, said, uptime());
    auto done = forwarded_.extract(key);
    waiting_ -= done.mapped().waiting.size();
    for (auto& [l, to] : done.mapped().waiting) {
      l.complete(said);
      answer(std::move(l), to);
    }
  }

  asio::io_context loop_{1};
  asio::executor_work_guard<asio::io_context::executor_type> busy_{loop_.get_executor()};
  resolver resolver_;
  upstreams upstreams_;
  std::optional<ip_range> pods_;
  tcp::acceptor acceptor_;
  tcp::endpoint at_;
  udp::socket udp_;
  asio::steady_timer pause_{loop_};
  tcp::endpoint caller_;
  udp::endpoint asker_;
  std::array<char, 4096> datagram_{}; // the loop may fill it at any time
  std::array<char, 4096> piled_{};
  std::deque<std::weak_ptr<connection>> connections_; // the oldest first
  std::map<std::string, forwarded> forwarded_;        // by cache_key
  std::size_t waiting_ = 0;
  counters& counted_;
  bool finishing_ = false;
  asio::steady_timer last_answer_{loop_};
  std::promise<void> finished_;
  std::thread thread_;
};

} // namespace

result<std::unique_ptr<server>> server::make(const server_options& with, int udp, int tcp,
                                             counters& counted) {
  try {
    return std::unique_ptr<server>{std::make_unique<threaded_server>(with, udp, tcp, counted)};
  } catch (const boost::system::system_error& why) {
    return system_failure("listen for DNS at " + with_port(with.address, with.port),
                          why.code().value());
  }
}

} // namespace troupe::dns
