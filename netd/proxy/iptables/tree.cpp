#include "netd/proxy/iptables/tree.hpp"

#include <algorithm>
#include <utility>

namespace troupe::netd::iptables {
namespace {

constexpr std::size_t most_in_leaf = 16;
constexpr int deepest_node = 7; // the kernel allows 15 jumps in all
constexpr std::size_t port_digits = 4;

char as_digit(unsigned value) { return static_cast<char>('a' + (value & 15U)); }

/// 0 after the end.
unsigned digit_at(const std::string& digits, std::size_t at) {
  return at < digits.size() ? static_cast<unsigned>(digits[at] - 'a') : 0;
}

std::string port_match(protocol over, const std::string& ports) {
  const std::string name{text(over)};
  return "-p " + name + " -m " + name + " --dport " + ports + ' ';
}

} // namespace

std::string range_match(const char* option, const std::string& range) {
  const auto parsed = ip_range::parse(range);
  if (parsed && parsed->bits == 0)
    return {};
  return option + (' ' + (parsed ? parsed->cidr() : range)) + ' ';
}

std::string place::match() const {
  return (address.empty() ? "" : range_match("-d", address))
         + (over ? port_match(*over, std::to_string(port)) : "");
}

void tree::put(const place& at, rule_list rules) {
  std::string key;
  if (const auto parsed = ip_range::parse_address(at.address))
    for (std::size_t i = 0; i < static_cast<std::size_t>(parsed->bits) / 8; ++i)
      key += {as_digit(parsed->base.at(i) >> 4U), as_digit(parsed->base.at(i))};
  address_digits_ = key.size();
  if (at.over)
    key += {as_digit(static_cast<unsigned>(*at.over)), as_digit(at.port >> 12U),
            as_digit(at.port >> 8U), as_digit(at.port >> 4U), as_digit(at.port)};
  const auto had = places_.find(key);
  if (had == places_.end() ? rules.empty() : had->second == rules)
    return;
  if (rules.empty())
    places_.erase(had);
  else
    places_[key] = std::move(rules);
  changed_.insert(std::move(key));
}

std::string tree::name_of(const std::string& prefix) const {
  return prefix.empty() ? root_ : chain_name('T', root_ + prefix);
}

/// By its last digits alone: the rules of the places are exact.
std::string tree::match_of(const std::string& prefix) const {
  if (prefix.size() <= address_digits_) {
    ip_range range{.family = family_, .bits = static_cast<int>(prefix.size() * 4)};
    for (std::size_t i = 0; i < range.base.size(); ++i)
      range.base.at(i) =
        static_cast<std::uint8_t>(digit_at(prefix, 2 * i) << 4U | digit_at(prefix, 2 * i + 1));
    return "-d " + range.cidr() + ' ';
  }
  const auto over = static_cast<protocol>(digit_at(prefix, address_digits_));
  const auto known = prefix.size() - address_digits_ - 1;
  if (known == 0)
    return std::string{"-p "}.append(text(over)) + ' ';
  unsigned first = 0;
  for (std::size_t i = 1; i <= port_digits; ++i)
    first = first << 4U | digit_at(prefix, address_digits_ + i);
  const auto last = first | 0xffffU >> (4 * known);
  return port_match(over, std::to_string(first) + ':' + std::to_string(last));
}

void tree::erase_node(const std::string& prefix, chain_table& to) {
  const auto node = nodes_.extract(prefix);
  for (const auto& child : node.mapped())
    erase_node(child, to);
  to.erase(name_of(prefix));
}

void tree::write_node(const std::string& prefix, int depth, chain_table& to) {
  auto after = [this](const std::string& digits) { return places_.lower_bound(digits + 'z'); };
  const auto first = places_.lower_bound(prefix);
  const auto end = after(prefix);
  auto beyond_leaf = first;
  std::ranges::advance(beyond_leaf, static_cast<std::ptrdiff_t>(most_in_leaf), end);
  auto digits = std::string::npos; // of a child's prefix
  if (beyond_leaf != end && depth < deepest_node) {
    const auto& least = first->first;
    digits = 1
             + static_cast<std::size_t>(std::ranges::mismatch(least, std::prev(end)->first).in1
                                        - least.begin());
  }
  rule_list rules;
  std::vector<std::string> children;
  for (auto at = first; at != end;) {
    auto child = at->first.substr(0, digits);
    const auto next = after(child);
    if (next == std::next(at)) {
      rules.insert(rules.end(), at->second.begin(), at->second.end());
    } else {
      rules.push_back(match_of(child) + "-j " + name_of(child));
      children.push_back(std::move(child));
    }
    at = next;
  }
  to.set(name_of(prefix), std::move(rules));
  // First, since their own children may come back at another depth.
  for (const auto& child : std::exchange(nodes_[prefix], children))
    if (!std::ranges::binary_search(children, child))
      erase_node(child, to);
  for (const auto& child : children) {
    const auto change = changed_.lower_bound(child);
    if (!nodes_.contains(child) || (change != changed_.end() && change->starts_with(child)))
      write_node(child, depth + 1, to);
  }
}

void tree::write(chain_table& to) {
  if (!changed_.empty())
    write_node({}, 1, to);
  changed_.clear();
}

} // namespace troupe::netd::iptables
