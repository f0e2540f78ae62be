// The memory of requests that have begun to arrive and are not whole yet (docs/adr/0037). Nobody is
// authenticated at that time, so one user can pose as many clients. Therefore a full server does
// not refuse newcomers: it gives up the requests that have been arriving for longest.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>

namespace troupe::http::detail {

/// Thread-safe.
class arrivals {
public:
  struct limits {
    std::size_t of_one = std::size_t{32} << 20; // bytes of one client
    std::size_t of_all = std::size_t{64} << 20;
  };
  using ticket = std::uint64_t; // never 0, and never used again

  arrivals() = default;
  explicit arrivals(limits with) : limits_(with) {}

  /// `give_up` is called at most once, on the thread of another request's hold(), without a lock.
  ticket begin(std::function<void(ticket)> give_up);
  /// The request has `bytes` now. `client`: nothing while its header is not there. False: it is
  /// over, since it was given up or its client has too much.
  bool hold(ticket which, std::optional<std::size_t> client, std::size_t bytes);
  /// One that is over already is ignored.
  void end(ticket which);

private:
  struct entry {
    std::function<void(ticket)> give_up;
    std::optional<std::size_t> client{};
    std::size_t bytes = 0;
  };
  using entries = std::map<ticket, entry>; // the oldest first
  void uncount(const entry& e);

  limits limits_;
  std::mutex mutex_;
  entries all_;
  std::map<std::size_t, std::size_t> by_client_; // bytes
  std::size_t bytes_ = 0;
  ticket last_ = 0;
};

} // namespace troupe::http::detail
