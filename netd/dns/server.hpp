// A node's DNS server: UDP and TCP on a thread of its own, which owns the resolver. A query is no
// actor's message: it is answered also while actors are restarted, and fills no trace.
#pragma once

#include "netd/dns/counters.hpp"
#include "netd/dns/resolver.hpp"
#include "netd/dns/upstreams.hpp"

#include <memory>

namespace troupe::dns {

struct server_options {
  std::string address;    // of this machine, in the family of `own.address`
  std::uint16_t port = 0; // 0: any that is free
  /// A CIDR. The node's rules keep strangers away from the port, but they too wait for the
  /// Services: until those are known, only this network and `address` get answers.
  std::string pods;
  zone_options own;
  cache_options others;
};

/// Every call may come from any thread; changes hold in the order of the calls.
class server {
public:
  /// Takes the bound sockets, of which `tcp` listens, and leaves them alone until `begin`.
  /// `counted` must outlive it.
  static result<std::unique_ptr<server>> make(const server_options& with, int udp, int tcp,
                                              counters& counted);
  virtual ~server() = default;

  virtual void apply(changes<service> news) = 0;
  virtual void apply(changes<slice> news) = 0;
  /// See upstreams::set. Names for which there is nobody are answered with a failure.
  virtual void forward(name domain, std::vector<upstream> to) = 0;
  /// Once.
  virtual void begin() = 0;
  /// Leaves further queries to whoever else has the sockets. Blocks until those that it has taken
  /// are answered: 7 s at most.
  virtual void finish() = 0;
};

} // namespace troupe::dns
