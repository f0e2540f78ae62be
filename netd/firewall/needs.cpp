#include "netd/firewall/needs.hpp"

#include "netd/model/ranges.hpp"

#include <algorithm>

namespace troupe::firewall {
namespace {

constexpr std::uint16_t some_port = 18765; // that no rule is likely to name
constexpr std::size_t most_sampled = 16;   // networks of members

/// An address of the machine's own network that is no member's, if there is one.
std::string neighbour_of(const situation& s) {
  auto segment = ip_range::parse(s.segment);
  for (std::uint32_t n = 2; segment && n < 250; ++n) {
    auto one = segment->address(n);
    auto has = [at = netd::range_of(one)](const std::string& member) {
      return netd::range_of(member).holds(at);
    };
    if (!one.empty() && one != s.address && std::ranges::none_of(s.members, has))
      return one;
  }
  return family_of(s.address) == ip_family::v4 ? "198.51.100.77" : "2001:db8:77::77";
}

/// One address of each of the first networks.
std::vector<std::string> samples_of(const std::vector<std::string>& networks) {
  std::vector<std::string> out;
  for (const auto& one : networks)
    if (out.size() < most_sampled)
      out.push_back(netd::address_in(one, one.find('/') == std::string::npos ? 0 : 1));
  return out;
}

class need_list {
public:
  explicit need_list(const situation& s) : s_(s), members_(samples_of(s.members)) {}

  void of_pods() {
    const auto neighbour = neighbour_of(s_);
    const std::vector<std::string> pods{s_.pods};
    add({.of = "packets from pods", .in = s_.bridge, .from = pods, .vital = true}, {s_.pod},
        {s_.pod, s_.other_pod});
    sample(all.back(), {s_.pod}, {neighbour});
    add({.of = "packets between pods", .from = pods, .to = pods, .vital = true}, {s_.other_pod},
        {s_.pod});
    add({.of = "answers to pods", .to = pods, .answers = true}, {neighbour}, {s_.pod});
    add({.of = "node ports and host ports", .to = pods, .translated = true}, {neighbour}, {s_.pod});
    add({.of = "answers of Services", .answers = true, .translated = true}, {s_.other_pod},
        {neighbour});
    // For endpoints that are machines. Few Services have such, so no table is judged by them.
    add({.of = "node ports", .translated = true, .marked = true});
    add({.at = hook::input, .of = "node ports", .translated = true, .marked = true});
    for (const auto at : {hook::input, hook::output}) // only a first packet has the mark
      add({.at = at, .of = "answers of Services", .answers = true, .translated = true});
    if (s_.ipvs) // it takes packets in, sends them out again, and has the answers forwarded
      for (const auto at : {hook::input, hook::output, hook::forward})
        add({.at = at, .of = "Services by IPVS", .of_ipvs = true});
    add({.at = hook::input, .of = "Services", .from = pods, .translated = true});
    add({.at = hook::input, .of = "answers of pods", .from = pods, .answers = true, .vital = true},
        {s_.pod}, {s_.address});
    for (const char* protocol : {"udp", "tcp"})
      if (s_.dns_port != 0)
        add({.at = hook::input,
             .of = "DNS queries of pods",
             .in = s_.bridge,
             .from = pods,
             .protocol = protocol,
             .ports = {s_.dns_port},
             .vital = protocol == std::string_view{"udp"}},
            {s_.pod}, {s_.address});
    add({.at = hook::input,
         .of = "connections of pods to Troupe",
         .from = pods,
         .protocol = "tcp",
         .ports = s_.ports},
        {s_.pod}, {s_.address});
    add({.at = hook::output, .of = "packets to pods", .to = pods, .vital = true}, {s_.address},
        {s_.pod});
    if (!s_.members.empty())
      add({.of = "packets from members to pods", .from = s_.members, .to = pods}, members_,
          {s_.pod});
  }

  void of_members() {
    const std::vector<std::string> here{s_.address};
    add({.at = hook::input,
         .of = "connections of members to Troupe",
         .from = s_.members,
         .protocol = "tcp",
         .ports = s_.ports},
        members_, here);
    add({.at = hook::input, .of = "answers of members", .from = s_.members, .answers = true},
        members_, here);
    add({.at = hook::output,
         .of = "connections to members",
         .to = s_.members,
         .protocol = "tcp",
         .ports = s_.member_ports},
        here, members_);
    add({.at = hook::output, .of = "answers to members", .to = s_.members, .answers = true}, here,
        members_);
  }

  void of_carrier(const carrier_port& c) {
    const addresses here{c.in_use ? s_.address : ""};
    auto both_ways = [&](const std::string& whom, const addresses& them, std::uint16_t their_port) {
      const need any{.protocol = c.protocol, .untracked = c.protocol == "udp"};
      auto in = any;
      auto out = any;
      in.at = hook::input;
      in.of = c.of + " from " + whom;
      in.from = out.to = them;
      in.ports = {c.port};
      out.at = hook::output;
      out.of = c.of + " to " + whom;
      out.ports = {their_port};
      add(in, samples_of(them), here);
      add(out, here, samples_of(them));
    };
    if (!s_.members.empty())
      both_ways("members", s_.members, c.port);
    if (c.routers.empty())
      return;
    constexpr std::uint16_t routers_port = 179;
    both_ways("routers", c.routers, routers_port);
    add({.at = hook::input, .of = "answers of routers", .from = c.routers, .answers = true},
        samples_of(c.routers), here);
    add({.at = hook::output, .of = "answers to routers", .to = c.routers, .answers = true}, here,
        samples_of(c.routers));
  }

  std::vector<need> all;

private:
  using addresses = std::vector<std::string>;

  void add(need n, const addresses& sources = {}, const addresses& destinations = {}) {
    if (!n.protocol.empty() && n.ports.empty())
      return;
    sample(n, sources, destinations);
    all.push_back(std::move(n));
  }

  void sample(need& n, const addresses& sources, const addresses& destinations) const {
    auto side = [&](const std::string& address) {
      return address == s_.address ? "" : address == s_.pod ? s_.bridge : s_.uplink;
    };
    for (const auto& source : sources)
      for (const auto& destination : destinations)
        for (auto port : n.ports.empty() ? std::vector{some_port} : n.ports)
          if (!source.empty() && !destination.empty())
            n.samples.push_back({side(source), side(destination), source, destination,
                                 n.protocol.empty() ? "tcp" : n.protocol, port, n.answers,
                                 n.translated, n.untracked});
  }

  const situation& s_;
  addresses members_; // one of each network
};

} // namespace

std::vector<need> needs_of(const situation& s) {
  need_list out{s};
  if (!s.pods.empty())
    out.of_pods();
  if (!s.members.empty())
    out.of_members();
  for (const auto& one : s.carriers)
    out.of_carrier(one);
  return std::move(out.all);
}

judgement judge(const table& t, const std::string& base, const std::vector<need>& all,
                const std::string& pods, const std::string& without) {
  const auto& c = t.chains.at(base);
  judgement out{.dropped = {}, .aimed_at = {}, .position = c.rules.size()};
  for (const auto& n : all) {
    if (n.at != c.at)
      continue;
    bool dropped = false;
    for (const auto& p : n.samples) {
      auto its = follow(t, base, p, pods, without);
      if (!its.aimed_in.empty() && std::ranges::count(out.aimed_at[its.aimed_in], n.of) == 0)
        out.aimed_at[its.aimed_in].push_back(n.of);
      if (!its.dropped)
        continue;
      dropped = true;
      out.position = std::min(out.position, its.at);
      out.unfit = out.unfit || (n.vital && its.certain && &p == n.samples.data());
    }
    if (dropped)
      out.dropped.push_back(n);
  }
  return out;
}

} // namespace troupe::firewall
