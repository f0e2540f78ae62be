#include "netd/proxy/iptables/picker.hpp"

#include <array>
#include <cmath>
#include <cstdio>
#include <utility>

namespace troupe::netd::iptables {
namespace {

/// It changes late, since then every rule is written again.
std::size_t parts_for(std::size_t count, std::size_t now) {
  constexpr std::size_t most_unsplit = 64;
  if (now > 1 && count > most_unsplit / 2 && 16 * count >= now * now && count <= 4 * now * now)
    return now;
  std::size_t out = 1;
  while (count > most_unsplit && out * out < count)
    out *= 2;
  return out;
}

/// Rounded as the kernel keeps it, so that iptables-save prints the same.
std::string chance_match(std::size_t some, std::size_t of) {
  if (some == of)
    return {};
  constexpr double grains = 0x80000000;
  std::array<char, 16> text{};
  std::snprintf(text.data(), text.size(), "%.11f",
                std::round(grains * static_cast<double>(some) / static_cast<double>(of)) / grains);
  return std::string{"-m statistic --mode random --probability "} + text.data() + ' ';
}

std::string translation_to(const endpoint& e) {
  return "-j DNAT --to-destination " + with_port(e.ip, e.port);
}

} // namespace

std::string picker::name_of(char kind, std::size_t number) const {
  return chain_name(kind, chain_ + std::to_string(number) + '/' + std::to_string(parts_.size()));
}

/// Of the endpoint's clients. The kernel keeps it as long as a rule names it, also over a restart.
std::string picker::list_of(const endpoint& e) const {
  const auto* mask = family_of(e.ip) == ip_family::v4 ? "255.255.255.255"
                                                      : "ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff";
  return "--name " + chain_ + '-' + e.ip + '-' + std::to_string(e.port) + " --mask " + mask
         + " --rsource ";
}

void picker::add_returns(rule_list& to, const part& of) const {
  const auto head = std::string{"-p "}.append(text(over_)) + " -m recent --update --seconds "
                    + std::to_string(sticky_seconds_) + " --reap ";
  for (const auto& e : of)
    to.push_back(head + list_of(e) + translation_to(e));
}

void picker::add_choice(rule_list& to, const part& of) const {
  const auto head = std::string{"-p "}.append(text(over_)) + ' ';
  auto left = of.size();
  for (const auto& e : of)
    to.push_back(head + chance_match(1, left--)
                 + (sticky_seconds_ == 0 ? "" : "-m recent --set " + list_of(e))
                 + translation_to(e));
}

void picker::erase(chain_table& from) const {
  from.erase(chain_);
  for (std::size_t i = 0; parts_.size() > 1 && i < parts_.size(); ++i) {
    from.erase(name_of('A', i));
    from.erase(name_of('P', i));
  }
}

/// Returns the parts that have changed.
std::set<std::size_t> picker::follow(chain_table& in, const endpoint_set::difference& change) {
  std::set<std::size_t> out;
  auto part_of = [&](const endpoint& e) -> part& {
    return parts_[*out.insert((std::hash<std::string>{}(e.ip) + e.port) % parts_.size()).first];
  };
  for (const auto& e : change.gone)
    part_of(e).erase(e);
  count_ = count_ + change.added.size() - change.gone.size();
  if (const auto wanted = parts_for(count_, parts_.size()); wanted != parts_.size()) {
    erase(in);
    out.clear();
    for (const auto& old : std::exchange(parts_, std::vector<part>(wanted)))
      for (const auto& e : old)
        part_of(e).insert(e);
  }
  for (const auto& e : change.added)
    part_of(e).insert(e);
  return out;
}

void picker::write(chain_table& to, rule_list first, const endpoint_set::difference& change,
                   std::uint32_t sticky_seconds) {
  const auto changed = follow(to, change);
  const bool all_change = std::exchange(sticky_seconds_, sticky_seconds) != sticky_seconds;
  const bool sticky = sticky_seconds != 0;
  if (parts_.size() == 1) {
    if (sticky)
      add_returns(first, parts_.front());
    add_choice(first, parts_.front());
    return to.set(chain_, std::move(first));
  }
  rule_list choice;
  auto left = count_;
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    const auto& one = parts_[i];
    const auto returns = name_of('A', i);
    const auto picks = name_of('P', i);
    if (all_change || changed.contains(i)) {
      rule_list rules;
      if (sticky)
        add_returns(rules, one);
      rules.empty() ? to.erase(returns) : to.set(returns, std::exchange(rules, {}));
      add_choice(rules, one);
      rules.empty() ? to.erase(picks) : to.set(picks, std::move(rules));
    }
    if (one.empty())
      continue;
    if (sticky)
      first.push_back("-j " + returns);
    choice.push_back(chance_match(one.size(), left) + "-j " + picks);
    left -= one.size();
  }
  first.insert(first.end(), choice.begin(), choice.end());
  to.set(chain_, std::move(first));
}

} // namespace troupe::netd::iptables
