// Moves packets between a TUN device and UDP sockets, a batch at a time. No call waits.
#pragma once

#include "netd/apart/handover.hpp"
#include "netd/podnet/udp/overlay.hpp"
#include "netd/podnet/udp/table.hpp"

#include <atomic>

namespace troupe::netd {

/// A socket at that address, which the machine need not have yet.
result<apart::owned_fd> open_overlay_socket(const ip_range& address, std::uint16_t port);

/// For one thread at a time, except `counts`.
class udp_pump {
public:
  udp_pump(std::vector<ip_range> pod_ranges, std::uint16_t port);
  ~udp_pump();

  udp_table table;
  apart::owned_fd device;
  std::array<apart::owned_fd, 2> sockets; // by ip_family

  /// From the device to the nodes. False: the device is gone.
  bool send_batch();
  /// From the socket of that family to the device.
  void receive_batch(ip_family family);

  udp_counts counts() const;
  /// Why some packet since the last call could not be sent; empty: all could, or queues were full.
  std::string take_trouble() { return std::exchange(trouble_, {}); }

private:
  struct batch;
  void flush(ip_family family, std::size_t count);
  void answer_unreachable(packet_bytes packet);

  std::uint16_t port_;
  std::unique_ptr<batch> batch_;
  std::string trouble_;
  std::chrono::steady_clock::time_point answers_since_;
  int answers_ = 0;
  std::atomic<std::uint64_t> sent_{0};
  std::atomic<std::uint64_t> received_{0};
  std::atomic<std::uint64_t> unreachable_{0};
  std::atomic<std::uint64_t> refused_{0};
  std::atomic<std::uint64_t> lost_{0};
};

} // namespace troupe::netd
