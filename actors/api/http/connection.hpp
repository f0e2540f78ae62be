// One connection of the HTTP server: a state machine on one event loop. Includes Asio.
#pragma once

#include "actors/api/http/arrivals.hpp"
#include "actors/api/http/outbox.hpp"
#include "actors/api/http/parser.hpp"
#include "actors/kernel/links/asio/conversation.hpp"

#include <atomic>
#include <deque>
#include <list>
#include <map>
#include <memory>
#include <mutex>

namespace troupe::http::detail {

using steady = std::chrono::steady_clock;

/// What all connections of a server share.
struct core {
  server_settings settings;
  handler answer;
  std::mutex mutex;
  std::optional<pki::tls_context> tls; // under the mutex
  std::map<std::size_t, std::size_t> large_bodies; // likewise: bytes in flight, by client
  arrivals arriving;
  std::atomic<bool> stopping{false};
  std::atomic<std::uint64_t> connections{0};
  std::atomic<std::uint64_t> accepted{0};
  std::atomic<std::uint64_t> refused{0};
  std::atomic<std::uint64_t> requests{0};
  std::atomic<std::uint64_t> in_flight{0};
  std::atomic<std::uint64_t> failed_handshakes{0};
};

class connection;

/// The connections of one loop. Touched on that loop only.
struct loop_part {
  boost::asio::io_context& loop;
  std::list<std::shared_ptr<connection>> all;
  std::deque<std::shared_ptr<connection>> told; // streams with something new, not yet written
};

class connection : public io::conversation {
public:
  connection(core& of, loop_part& on, io::channel over, peer from);

  void start(std::list<std::shared_ptr<connection>>::iterator self);
  /// Closes what waits for too long.
  void sweep(steady::time_point now);
  /// Closes when no request is being answered; breaks streams and tunnels off.
  void wind_down();
  void break_off() { finish(false); }

private:
  enum class phase : std::uint8_t {
    handshake,
    reading,   // for a request, or in the middle of one
    answering, // the handler has it
    sending,   // a whole answer
    streaming,
    tunnelling,
    lingering, // the answer is out and the client may still be sending: read until it stops
    closed,
  };

  void on_open() override;
  void on_bytes(std::string_view bytes) override;
  void on_sent(std::size_t credit) override;
  void on_end() override;
  void on_broken(const failure& why) override;
  bool wants_to_read() const override;

  void advance(parsed state);
  void dispatch();
  void refuse(parsed why);
  void refuse_with(response answer);
  std::size_t client_of(std::string_view authorization) const;
  void count_arrived();
  void uncount_arrived();
  void give_up_arrived();

  void flush();
  void flush_in_turn();
  void flush_some();
  void begin_answer(response head, outbox::kind how);
  void begin_whole(response head);
  void pull();
  void end_answer();
  void linger();
  void finish(bool in_order);
  bool take_room(const request& asked);
  void leave_flight();
  void set_deadline(duration from_now) { deadline_ = steady::now() + from_now; }

  core& core_;
  loop_part& part_;
  peer peer_;
  std::list<std::shared_ptr<connection>>::iterator self_;
  request_parser parser_;
  std::size_t client_ = 0; // in core::large_bodies
  std::size_t room_ = 0;   // bytes that its request counts there
  arrivals::ticket arrival_ = 0; // 0: its parser holds too little to count
  body_source source_; // what follows in the answer under way
  std::shared_ptr<outbox> box_;
  inflow inflow_; // of a tunnel
  steady::time_point deadline_ = steady::time_point::max();
  steady::time_point stalled_ = steady::time_point::max();
  phase phase_ = phase::handshake;
  bool keep_alive_ = true;
  bool chunked_ = true; // of the answer under way
  bool head_only_ = false;
  bool gzip_wanted_ = false;
  bool in_flight_ = false;
  bool started_ = false; // the first bytes of a request are here
  bool header_seen_ = false;
  bool complete_ = false; // nothing comes after what is in out_ and source_
  bool may_rest_ = true;  // the reader of a tunnel
};

} // namespace troupe::http::detail
