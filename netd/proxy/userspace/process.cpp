#include "netd/proxy/userspace/process.hpp"

#include "netd/apart/process.hpp"
#include "netd/proxy/userspace/datagrams.hpp"
#include "netd/proxy/userspace/streams.hpp"

#include <boost/asio/post.hpp>

#include <future>
#include <poll.h>
#include <sys/resource.h>
#include <thread>

namespace troupe::netd::userspace {
namespace {

/// As many as the process may have descriptors for.
proxy_limits affordable(proxy_limits wanted) {
  constexpr std::size_t others = 32;
  rlimit files{};
  getrlimit(RLIMIT_NOFILE, &files);
  files.rlim_cur = files.rlim_max;
  setrlimit(RLIMIT_NOFILE, &files);
  const auto fifth = (std::max<std::size_t>(files.rlim_max, 2 * others) - others) / 5;
  wanted.connections = std::min(wanted.connections, 2 * fifth);
  wanted.sessions = std::min(wanted.sessions, fifth);
  return wanted;
}

/// The main thread reads orders. All else happens on the loop's thread.
class proxy_duty final : public apart::duty {
public:
  explicit proxy_duty(const order& first)
      : limits_(affordable(first.limits))
      , ways_(ip_range::parse(first.pods).value_or(ip_range{}))
      , streams_(loop_, ways_, apart::tcp_fd, limits_.connections)
      , datagrams_(loop_, ways_, apart::udp_fd, limits_.sessions) {
    for (const auto& one : first.changes)
      ways_.change(one);
    tick();
    std::thread{[this] { loop_.run(); }}.detach(); // the process ends by _exit
  }

  void follow(std::string_view bytes) override {
    const auto what = unpacked(bytes);
    on_loop([&] {
      for (const auto& one : what.changes)
        ways_.change(one);
    });
    confirm();
  }
  bool is_complete() const override { return true; }
  void begin() override {
    on_loop([this] {
      streams_.begin();
      datagrams_.begin();
    });
    confirm();
  }
  void end() override {
    on_loop([this] {
      streams_.end();
      datagrams_.end();
      limits_.session_seconds = last_answers_seconds;
    });
  }

  bool is_idle() {
    bool idle = false;
    on_loop([&] { idle = streams_.is_idle() && datagrams_.is_idle(); });
    return idle;
  }

private:
  static constexpr std::uint32_t last_answers_seconds = 5;

  static void confirm() { send(apart::orders_fd, "", 1, MSG_NOSIGNAL); }

  void on_loop(const std::function<void()>& work) {
    auto done = std::make_shared<std::promise<void>>();
    auto waited = done->get_future();
    boost::asio::post(loop_, [&work, done] {
      work();
      done->set_value();
    });
    waited.wait();
  }

  void tick() {
    const auto now = steady_now();
    const std::chrono::seconds quiet{limits_.session_seconds};
    ways_.sweep(now);
    datagrams_.expire(now - quiet);
    ticker_.expires_after(std::min<duration>(quiet, 5s));
    ticker_.async_wait([this](const boost::system::error_code&) { tick(); });
  }

  proxy_limits limits_;
  boost::asio::io_context loop_{1};
  boost::asio::steady_timer ticker_{loop_};
  backends ways_;
  streams streams_;
  datagrams datagrams_;
};

} // namespace

int run_process() {
  const auto succeeds = apart::enter(process_kind);
  const auto bytes = apart::next_order();
  if (!bytes)
    return 2; // no node has started it
  auto first = unpacked(*bytes);
  proxy_duty duty{first};
  first.changes = std::vector<way_change>{};
  if (apart::serve(duty, first.meeting, succeeds)) {
    // A node that makes the file again removes it for a moment: one look is not enough.
    for (int missed = 0; missed < 2 && !duty.is_idle(); poll(nullptr, 0, 1000))
      missed = access(first.meeting.c_str(), F_OK) == 0 ? 0 : missed + 1;
  }
  _exit(0);
}

} // namespace troupe::netd::userspace
