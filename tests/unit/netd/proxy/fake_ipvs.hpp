// IPVS' tables without a kernel. It refuses what the real one refuses.
#pragma once

#include "netd/proxy/ipvs/kernel.hpp"

#include <algorithm>

namespace troupe::netd::ipvs {

struct fake_tables {
  std::map<std::uint32_t, virtual_server> all;
  std::size_t written = 0;

  result<void> perform(const step& s, const std::string& scheduler) {
    ++written;
    if (all.contains(s.mark) == (s.does == step::add_server))
      return failure{.message = "the virtual server is there, or missing"};
    auto& server = all[s.mark];
    const auto real = std::ranges::find(server.reals, s.real, &real_server::at);
    if (s.does >= step::add_real && (real == server.reals.end()) != (s.does == step::add_real))
      return failure{.message = "the real server is there, or missing"};
    if (s.does == step::add_real && s.real.ip.starts_with("224."))
      return failure{.reason = reason::invalid, .message = "no unicast address"};
    switch (s.does) {
    case step::add_server:
    case step::set_server: server = {scheduler, flags_for(scheduler), server.reals}; break;
    case step::delete_server: all.erase(s.mark); break;
    case step::add_real: server.reals.push_back({s.real, s.weight}); break;
    case step::set_real: *real = {s.real, s.weight, real->connections}; break;
    case step::delete_real: server.reals.erase(real); break;
    }
    return {};
  }

  /// Those that get new connections.
  endpoint_set serving(std::uint32_t mark) const {
    endpoint_set out;
    if (const auto found = all.find(mark); found != all.end())
      for (const auto& real : found->second.reals)
        if (real.weight != 0)
          out.insert(real.at);
    return out;
  }
};

class fake_kernel final : public kernel {
public:
  explicit fake_kernel(fake_tables& tables) : tables_(tables) {}
  result<void> check() override { return {}; }
  result<bool> tune() override { return false; }
  result<void> untune() override { return {}; }
  result<std::map<std::uint32_t, virtual_server>> list() override {
    auto out = tables_.all;
    for (auto& [mark, server] : out)
      server.reals.clear();
    return out;
  }
  result<std::vector<real_server>> reals_of(std::uint32_t mark) override {
    return tables_.all.at(mark).reals;
  }
  result<void> perform(const step& one) override { return tables_.perform(one, "rr"); }

private:
  fake_tables& tables_;
};

} // namespace troupe::netd::ipvs
