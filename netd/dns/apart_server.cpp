// The server's process: follows the node's orders, and hands over to its successor.
#include "netd/apart/process.hpp"
#include "netd/dns/apart.hpp"
#include "netd/dns/orders.hpp"

#include <sys/mman.h>

namespace troupe::dns {
namespace {

class names_duty final : public apart::duty {
public:
  explicit names_duty(server& serves) : serves_(serves) {}

  void follow(std::string_view bytes) override {
    auto what = unpacked(bytes);
    if (auto* services = std::get_if<changes<service>>(&what)) {
      services_ = services_ || services->whole;
      serves_.apply(std::move(*services));
    } else if (auto* slices = std::get_if<changes<slice>>(&what)) {
      slices_ = slices_ || slices->whole;
      serves_.apply(std::move(*slices));
    } else if (auto* others = std::get_if<forwarding>(&what)) {
      serves_.forward(std::move(others->domain), std::move(others->to));
    }
  }

  bool is_complete() const override { return services_ && slices_; }
  void begin() override { serves_.begin(); }
  void end() override { serves_.finish(); }

private:
  server& serves_;
  bool services_ = false; // were told whole
  bool slices_ = false;
};

} // namespace

int run_apart() {
  const auto succeeds = apart::enter(server_kind);
  auto* counted =
    mmap(nullptr, sizeof(counters), PROT_READ | PROT_WRITE, MAP_SHARED, apart::memory_fd, 0);
  const auto bytes = counted == MAP_FAILED ? std::nullopt : apart::next_order();
  const auto first = bytes ? unpacked(*bytes) : order{forwarding{}};
  const auto* given = std::get_if<commission>(&first);
  if (given == nullptr)
    return 2; // no node has started it
  auto serves =
    server::make(given->options, apart::udp_fd, apart::tcp_fd, *static_cast<counters*>(counted));
  if (!serves)
    return 1;
  names_duty duty{**serves};
  apart::serve(duty, given->meeting, succeeds);
  return 0;
}

} // namespace troupe::dns
