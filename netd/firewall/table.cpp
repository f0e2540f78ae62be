#include "netd/firewall/table.hpp"

#include <algorithm>
#include <cstdlib>

namespace troupe::firewall {
namespace {

constexpr std::uint16_t some_source_port = 45678;
constexpr int deepest_jump = 16; // the kernel's limit
constexpr std::size_t most_steps = 1'000'000;
/// The chains of proxyMode iptables. They are the proxy's to keep, and no part of a firewall.
constexpr std::string_view proxy_chains = "TROUPE_";

bool names_address(const std::string& value, const std::string& address) {
  auto one = ip_range::parse(address);
  auto dash = value.find('-');
  auto first = ip_range::parse(value.substr(0, dash));
  if (!one || !first || dash == std::string::npos)
    return one && first && first->holds(*one);
  auto last = ip_range::parse(value.substr(dash + 1));
  return last && first->family == one->family && first->base <= one->base
         && one->base <= last->base;
}

bool names_port(const std::string& value, std::uint16_t port) {
  char* end = nullptr;
  auto first = std::strtoul(value.c_str(), &end, 10);
  return first <= port && port <= (*end == '-' ? std::strtoul(end + 1, nullptr, 10) : first);
}

bool names_interface(std::string_view value, const std::string& name) {
  return value.ends_with('*') ? name.starts_with(value.substr(0, value.size() - 1)) : value == name;
}

bool names(field of, const std::string& value, const packet& p) {
  switch (of) {
  case field::in: return names_interface(value, p.in);
  case field::out: return names_interface(value, p.out);
  case field::source: return names_address(value, p.source);
  case field::destination: return names_address(value, p.destination);
  case field::protocol: return value == p.protocol || value == (p.protocol == "tcp" ? "6" : "17");
  case field::source_port: return names_port(value, some_source_port);
  case field::port: return names_port(value, p.port);
  case field::state:
    return value
             == (p.untracked ? "untracked"
                 : p.answer  ? "established"
                             : "new")
           || (p.translated && value == "dnat");
  case field::kind: return value == (p.out.empty() ? "local" : "unicast");
  case field::family: return value == (family_of(p.source) == ip_family::v4 ? "ipv4" : "ipv6");
  case field::unknown: break;
  }
  return false;
}

/// Nothing: it cannot be judged.
std::optional<bool> matches(const rule& r, const packet& p) {
  std::optional<bool> out = true;
  for (const auto& c : r.all)
    if (c.of == field::unknown)
      out.reset();
    else if (c.negated == std::ranges::any_of(c.any, [&](auto& v) { return names(c.of, v, p); }))
      return false;
  return out;
}

bool is_aimed(const rule& r, const std::string& pods) {
  auto holds_pods = [all = ip_range::parse(pods)](const std::string& value) {
    auto range = ip_range::parse(value);
    return range && all && range->holds(*all);
  };
  return std::ranges::any_of(r.all, [&](const condition& c) {
    auto by_address = c.of == field::source || c.of == field::destination;
    return !c.negated
           && (c.of == field::port || (by_address && std::ranges::none_of(c.any, holds_pods)));
  });
}

struct walk {
  const table& in;
  const packet& p;
  const std::string& pods;
  const std::string& without;
  fate out{};
  bool logged = false;
  std::size_t steps = 0;

  /// accept, drop, or none if the chain does not decide.
  action through(const std::string& name, bool aimed, int depth) {
    auto found = in.chains.find(name);
    if (found == in.chains.end() || name == without || name.starts_with(proxy_chains)
        || depth > deepest_jump)
      return action::none;
    const auto& rules = found->second.rules;
    for (std::size_t i = 0; i < rules.size() && ++steps < most_steps; ++i) {
      const auto& r = rules[i];
      if (depth == 0 && !logged)
        out.at = i;
      auto holds = matches(r, p);
      if (!holds && r.does != action::drop && r.does != action::none)
        out.certain = false;
      if (!holds.value_or(false))
        continue;
      logged = logged || r.logs;
      auto meant = aimed || is_aimed(r, pods);
      auto does = r.does;
      if (does == action::jump || does == action::go_to) {
        does = through(r.target, meant, depth + 1);
      } else if (does == action::drop && meant) {
        out.aimed_in = out.aimed_in.empty() ? name : out.aimed_in;
        continue;
      }
      if (does == action::accept || does == action::drop)
        return does;
      if (r.does == action::back || r.does == action::go_to)
        return action::none;
    }
    if (depth == 0 && !logged)
      out.at = rules.size();
    return action::none;
  }
};

} // namespace

fate follow(const table& in, const std::string& from, const packet& p, const std::string& pods,
            const std::string& without) {
  walk w{in, p, pods, without};
  auto end = w.through(from, false, 0);
  w.out.dropped = end == action::drop || (end == action::none && in.chains.at(from).drops);
  return w.out;
}

} // namespace troupe::firewall
