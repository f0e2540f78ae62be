// What a DNS server counts. Without pointers: it may lie in memory that two processes share.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <string>

namespace troupe::dns {

struct counters {
  using counter = std::atomic<std::uint64_t>;
  std::array<counter, 2> requests{};  // by transport
  std::array<counter, 6> responses{}; // by code
  counter hits{};
  counter misses{};
  counter rejected{};

  std::string text() const {
    std::string out;
    auto family = [&](const std::string& title, const counter* values,
                      std::initializer_list<const char*> labels) {
      out += "# TYPE coredns_" + title + "_total counter\n";
      for (const char* label : labels)
        out += "coredns_" + title + "_total" + label + ' ' + std::to_string(*values++) + '\n';
    };
    family("dns_requests", requests.data(), {R"({proto="udp"})", R"({proto="tcp"})"});
    family("dns_responses", responses.data(),
           {R"({rcode="NOERROR"})", R"({rcode="FORMERR"})", R"({rcode="SERVFAIL"})",
            R"({rcode="NXDOMAIN"})", R"({rcode="NOTIMP"})", R"({rcode="REFUSED"})"});
    family("cache_hits", &hits, {""});
    family("cache_misses", &misses, {""});
    family("forward_max_concurrent_rejects", &rejected, {""});
    return out;
  }
};

} // namespace troupe::dns
