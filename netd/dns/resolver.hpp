// What to do about a query: answer it from the zone or the cache, or ask another server first.
// Pure.
//
//   auto l = resolver.begin(bytes, transport::udp, now);
//   if (l && l->missing) {
//     auto theirs = ...;                       // of another server, to *l->missing
//     resolver.remembered.put(cache_key(*l->missing), theirs, now);
//     l->complete(theirs);
//   }
//   if (l) send(encode(l->reply, l->limit));
#pragma once

#include "netd/dns/cache.hpp"
#include "netd/dns/wire.hpp"
#include "netd/dns/zone.hpp"

namespace troupe::dns {

enum class transport : std::uint8_t { udp, tcp };

/// A query on the way to its answer.
struct lookup {
  message reply;                      // as far as it is known
  std::size_t limit = plain_datagram; // bytes that the client takes
  std::optional<message> missing;     // the query that another server must answer first
  bool from_cache = false;

  /// Takes in the other server's answer.
  void complete(message theirs);
};

/// Whether `reply` is what a server says to `query`: the same id and question.
bool belongs_to(const message& reply, const message& query);

class resolver {
public:
  resolver(zone_options own, cache_options others) : names(std::move(own)), remembered(others) {}

  /// Nothing: the bytes are no query, and get no answer. Until the zone is complete its names are
  /// answered with a failure, which no client remembers.
  std::optional<lookup> begin(std::string_view bytes, transport over, duration now);

  zone names;
  cache remembered;

private:
  void resolve(lookup& l, duration now);
  void turn(std::vector<record>& all);

  std::uint64_t turns_ = 0;
};

} // namespace troupe::dns
