// The virtual servers that the ways need, and how they differ from what the kernel has. Pure.
//
// Each way with endpoints has one, found by a firewall mark. An endpoint that goes keeps its
// connections: it has weight 0 until the last has ended. For UDP it is deleted at once.
#pragma once

#include "netd/model/way.hpp"

#include <map>
#include <set>

namespace troupe::netd::ipvs {

/// A virtual server is Troupe's if its mark begins so. The mark itself belongs to none.
inline constexpr std::uint32_t own_mark = 0x54000000;
inline constexpr std::uint32_t own_mask = 0xff000000;
inline constexpr std::uint32_t udp_bit = 0x00800000;

struct real_server {
  endpoint at;
  std::uint32_t weight = 0;
  std::uint32_t connections = 0; // also those that are closing
  bool plain = true;             // by NAT, and without limits
  bool operator==(const real_server&) const = default;
};
struct virtual_server {
  std::string scheduler;
  std::uint32_t flags = 0; // IP_VS_SVC_F_*, without HASHED
  std::vector<real_server> reals{};
  bool operator==(const virtual_server&) const = default;
};
/// The flags that Troupe gives a virtual server with that scheduler.
std::uint32_t flags_for(const std::string& scheduler);

struct step {
  enum kind : std::uint8_t {
    add_server,
    set_server,
    delete_server,
    add_real,
    set_real,
    delete_real
  };
  kind does = add_server;
  std::uint32_t mark = 0;
  endpoint real{};
  std::uint32_t weight = 0;
  bool operator==(const step&) const = default;
};

class servers {
public:
  explicit servers(std::string scheduler) : scheduler_(std::move(scheduler)) {}

  /// An earlier process gave the way at `place` that mark. After `seen`, and before any `put`.
  void inherit(const std::string& place, std::uint32_t mark);
  /// From now on the way at `place` leads to these. Returns its mark; 0 if there are none.
  std::uint32_t put(const std::string& place, protocol over, const endpoint_set& to);

  /// The kernel has this; null: no such server. True: that is not what the steps so far have made.
  bool seen(std::uint32_t mark, const virtual_server* there);
  /// The kernel takes no such real server, so it is not missed.
  void refused(std::uint32_t mark, const endpoint& real) { all_.at(mark).unfit.insert(real); }

  struct steps {
    std::vector<step> before; // the rules change: what they will lead to
    std::vector<step> after;  // what they no longer lead to
  };
  /// They count as done. If one fails, all servers must be `seen` before the next call.
  steps take_steps();

  std::vector<std::uint32_t> marks() const;
  bool is_draining(std::uint32_t mark) const;

private:
  struct server {
    endpoint_set wanted; // empty: no way has this mark
    bool exists = false;
    bool altered = false;        // its scheduler or flags
    endpoint_set serving;        // in the kernel
    std::set<endpoint> resting;  // in the kernel, and not among those
    std::set<endpoint> finished; // those of them without connections
    std::set<endpoint> unfit;    // those of `serving` that the kernel lacks
  };

  std::uint32_t new_mark(protocol over);
  bool can_serve(std::uint32_t mark, const endpoint_set& to) const;
  void follow(std::uint32_t mark, server& s, std::vector<step>& out) const;

  std::string scheduler_;
  std::map<std::uint32_t, server> all_;
  std::map<std::string, std::uint32_t> marks_;     // by place
  std::map<std::string, std::uint32_t> inherited_; // likewise, until the first steps
  std::set<std::uint32_t> touched_;
  std::uint32_t last_ = 0;
};

} // namespace troupe::netd::ipvs
