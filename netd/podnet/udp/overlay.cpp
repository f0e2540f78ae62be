#include "netd/podnet/udp/overlay.hpp"

#include "netd/host/link.hpp"
#include "netd/host/tun.hpp"
#include "netd/podnet/udp/pump.hpp"

#include <algorithm>
#include <cerrno>
#include <fcntl.h>
#include <mutex>
#include <poll.h>
#include <sys/eventfd.h>

namespace troupe::netd {
namespace {

host::tun_shape shape_for(const roster& nodes, std::uint32_t link_mtu) {
  const auto& self = nodes.self();
  const auto added = udp_overhead(
    first_in(ip_family::v6, self.addresses) != nullptr ? ip_family::v6 : ip_family::v4);
  // Below the least that the family allows, the datagrams are fragmented.
  const std::uint32_t least = first_in(ip_family::v6, nodes.pod_ranges()) != nullptr ? 1280 : 576;
  host::tun_shape out{.mtu = std::clamp(link_mtu, least + added, 65535U) - added,
                      .addresses = {},
                      .routed = nodes.pod_ranges()};
  for (const auto& subnet : self.subnets)
    if (const auto gateway = subnet.part(1, width_of(subnet.family)))
      out.addresses.push_back(*gateway);
  return out;
}

class tun_overlay final : public udp_overlay {
public:
  tun_overlay(std::vector<ip_range> pod_ranges, std::uint16_t port, apart::owned_fd bell)
      : port_(port), bell_(std::move(bell)), pump_(std::move(pod_ranges), port) {}

  result<void> apply(const carried_changes& changes) override {
    const std::lock_guard call{calls_};
    {
      const auto held = hold_pump();
      pump_.table.apply(changes);
    }
    wanted_ |= changes.whole;
    link_mtu_ = changes.link_mtu;
    const auto& nodes = pump_.table.nodes();
    const bool as_before =
      shaped_ == shape_for(nodes, link_mtu_) && bound_ == nodes.self().addresses;
    return as_before && !changes.whole ? result<void>{} : set_up();
  }

  checkup::findings look() override {
    using checkup::severity;
    const std::lock_guard call{calls_};
    checkup::findings out;
    if (const auto done = set_up(); !done)
      out.push_back({severity::degraded, "OverlayFailed", done.error().message,
                     "see `ip address show " + std::string{udp_device} + "` and `ss -uanp`"});
    if (std::exchange(repaired_, false))
      out.push_back({severity::repaired, "NetworkRepaired",
                     "changed or removed: the device " + std::string{udp_device},
                     "it was restored"});
    const auto held = hold_pump();
    if (const auto trouble = pump_.take_trouble(); !trouble.empty())
      out.push_back(
        {severity::degraded, "OverlayCannotSend", "pods' packets are lost: " + trouble,
         "give both nodes an address of one family and a route to each other, and let UDP port "
           + std::to_string(port_) + " through their firewalls"});
    return out;
  }

  result<void> remove() override {
    const std::lock_guard call{calls_};
    wanted_ = false;
    shaped_.reset();
    bound_.clear();
    put(pump_.device, apart::owned_fd{});
    for (auto& socket : pump_.sockets)
      put(socket, apart::owned_fd{});
    return remove_udp_overlay();
  }

  result<void> carry(const std::stop_token& stop, duration turn) override {
    using clock = std::chrono::steady_clock;
    const std::stop_callback wake{stop, [this] { ring(); }};
    const auto end = clock::now() + turn;
    std::array<pollfd, 4> watched{};
    for (auto now = clock::now(); now < end && !stop.stop_requested(); now = clock::now()) {
      if (!move_packets(watched)) {
        const std::lock_guard call{calls_};
        std::ignore = set_up(); // `look` tries again, and reports it
        watched = {};
        continue;
      }
      const auto left = std::chrono::ceil<std::chrono::milliseconds>(end - now);
      if (poll(watched.data(), watched.size(), static_cast<int>(left.count())) < 0
          && errno != EINTR)
        return system_failure("wait for pods' packets", errno);
    }
    return {};
  }

  udp_counts counts() const override { return pump_.counts(); }

private:
  /// Whoever waits goes next, also while packets never stop coming.
  std::unique_lock<std::mutex> hold_pump() {
    const std::lock_guard in_line{line_};
    return std::unique_lock{pump_lock_};
  }

  void ring() const { eventfd_write(bell_.get(), 1); }

  void put(apart::owned_fd& place, apart::owned_fd next) {
    const auto held = hold_pump();
    place = std::move(next);
    ring();
  }

  /// Serves what `watched` shows as ready, and fills it for the next wait. False: the device is
  /// gone.
  bool move_packets(std::array<pollfd, 4>& watched) {
    const auto held = hold_pump();
    if (eventfd_t rung = 0; watched[0].revents != 0)
      eventfd_read(bell_.get(), &rung);
    if (watched[1].revents != 0 && pump_.device && !pump_.send_batch()) {
      pump_.device = apart::owned_fd{};
      return false;
    }
    if (watched[2].revents != 0)
      pump_.receive_batch(ip_family::v4);
    if (watched[3].revents != 0)
      pump_.receive_batch(ip_family::v6);
    watched = {{{bell_.get(), POLLIN, 0},
                {pump_.device.get(), POLLIN, 0},
                {pump_.sockets[0].get(), POLLIN, 0},
                {pump_.sockets[1].get(), POLLIN, 0}}};
    return true;
  }

  result<void> bind_sockets() {
    const auto& addresses = pump_.table.nodes().self().addresses;
    auto socket_for = [&](const ip_range& address) -> auto& {
      return pump_.sockets.at(static_cast<std::size_t>(address.family));
    };
    for (const auto& old : std::exchange(bound_, {}))
      if (any_holds(addresses, old))
        bound_.push_back(old);
      else
        put(socket_for(old), apart::owned_fd{});
    for (const auto& address : addresses)
      if (!any_holds(bound_, address)) {
        OR_RETURN(auto socket, open_overlay_socket(address, port_));
        put(socket_for(address), std::move(socket));
        bound_.push_back(address);
      }
    bound_ = addresses; // in their order
    return {};
  }

  bool has_device() {
    const auto held = hold_pump();
    if (pollfd state{pump_.device.get(), 0, 0}; poll(&state, 1, 0) > 0) // it was deleted
      pump_.device = apart::owned_fd{};
    return static_cast<bool>(pump_.device);
  }

  /// The sockets come first: without them, the device's routes would only swallow packets.
  result<void> set_up() {
    if (!wanted_)
      return {};
    const auto before = std::exchange(shaped_, std::nullopt);
    CHECK_RETURN(bind_sockets());
    if (!has_device()) {
      OR_RETURN(const int made, host::attach_tun(udp_device));
      put(pump_.device, apart::owned_fd{made});
    }
    auto shape = shape_for(pump_.table.nodes(), link_mtu_);
    OR_RETURN(const bool changed, host::shape_tun(udp_device, shape));
    repaired_ |= changed && before == shape;
    shaped_ = std::move(shape);
    return {};
  }

  const std::uint16_t port_;
  const apart::owned_fd bell_; // wakes `carry`

  std::mutex calls_; // of all up to the empty line; the table changes only under it
  bool wanted_ = false;
  bool repaired_ = false;
  std::uint32_t link_mtu_ = 0;
  std::vector<ip_range> bound_;
  std::optional<host::tun_shape> shaped_; // nothing: `set_up` has failed, or not run

  std::mutex line_;
  std::mutex pump_lock_;
  udp_pump pump_;
};

} // namespace

result<std::shared_ptr<udp_overlay>> make_udp_overlay(udp_options options) {
  OR_RETURN(auto ranges, read_pod_ranges(options.pod_ranges));
  if (!apart::owned_fd{open(host::tun_file, O_RDWR | O_CLOEXEC)}) {
    const int why = errno;
    auto failed = system_failure(std::string{"podNetwork udp: open "} + host::tun_file, why);
    failed.message += "; run `modprobe tun`, give a container that device, or use podNetwork vxlan";
    return failed;
  }
  apart::owned_fd bell{eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)};
  if (!bell)
    return system_failure("start podNetwork udp", errno);
  return std::shared_ptr<udp_overlay>{
    std::make_shared<tun_overlay>(std::move(ranges), options.port, std::move(bell))};
}

result<void> remove_udp_overlay() { return host::delete_link(udp_device); }

} // namespace troupe::netd
