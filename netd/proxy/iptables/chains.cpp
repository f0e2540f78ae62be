#include "netd/proxy/iptables/chains.hpp"

#include "config/pki/key.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace troupe::netd::iptables {
namespace {

/// Up to `end`, which is taken off too.
std::string_view take_until(std::string_view& from, char end) {
  const auto out = from.substr(0, from.find(end));
  from.remove_prefix(std::min(from.size(), out.size() + 1));
  return out;
}

/// Empty unless the rule leads to a chain of ours.
std::string_view own_target(std::string_view rule) {
  const auto last = rule.rfind(' ') + 1;
  const auto before = rule.substr(0, last);
  const auto name = rule.substr(last);
  const bool leads = before.ends_with("-j ") || before.ends_with("-g ");
  return leads && name.starts_with(own_prefix) && !name.ends_with('"') ? name : std::string_view{};
}

/// Versions of iptables differ in the order of matches and in their quotes.
bool is_same_rule(std::string_view a, std::string_view b) {
  auto options_of = [](std::string_view rule) { // each with its values
    std::multiset<std::string> out;
    for (std::string option; !rule.empty();) {
      option += take_until(rule, ' ');
      std::erase(option, '"');
      if (rule.empty() || (option != "!" && (rule.starts_with('-') || rule.starts_with('!'))))
        out.insert(std::exchange(option, {}));
    }
    return out;
  };
  return a == b || options_of(a) == options_of(b);
}

bool are_same_rules(const rule_list& a, const rule_list& b) {
  return std::ranges::equal(a, b, is_same_rule);
}

} // namespace

std::string chain_name(char kind, std::string_view subject) {
  constexpr std::size_t longest = 28;
  return (std::string{own_prefix} + kind + pki::sha256_hex(subject)).substr(0, longest);
}

std::map<std::string, saved_table> read_saved(std::string_view text) {
  std::map<std::string, saved_table> out;
  saved_table* open = nullptr;
  while (!text.empty()) {
    auto line = take_until(text, '\n');
    if (line.starts_with('*'))
      open = &out[std::string{line.substr(1)}];
    if (open == nullptr)
      continue;
    if (line.starts_with(':') && line.substr(1).starts_with(own_prefix))
      open->chains.try_emplace(std::string{take_until(line, ' ').substr(1)});
    else if (!line.starts_with("-A "))
      continue;
    else if (auto rule = line.substr(3); rule.starts_with(own_prefix)) {
      auto& rules = open->chains[std::string{take_until(rule, ' ')}];
      rules.emplace_back(rule);
    } else if (!own_target(rule).empty())
      open->entries.emplace_back(rule);
  }
  return out;
}

void chain_table::touch(const std::string& chain) {
  const auto [at, is_new] = touched_.try_emplace(chain);
  if (const auto had = wanted_.find(chain); is_new && had != wanted_.end())
    at->second = std::move(had->second);
}

void chain_table::set(const std::string& chain, rule_list rules) {
  touch(chain);
  wanted_[chain] = std::move(rules);
}

void chain_table::erase(const std::string& chain) {
  touch(chain);
  wanted_.erase(chain);
}

/// One that is there stays in its place: other programs want to be first too.
rule_list chain_table::entry_orders(rule_list there) const {
  rule_list out;
  for (const auto& one : entries_)
    if (const auto at = std::ranges::find(there, one); at != there.end())
      there.erase(at);
    else
      out.push_back("-I " + one);
  for (const auto& one : there)
    out.push_back("-D " + one);
  return out;
}

void chain_table::found(saved_table there) {
  touched_.clear();
  for (const auto& [chain, rules] : wanted_)
    touched_.emplace_hint(touched_.end(), chain, std::nullopt);
  for (auto& [chain, rules] : there.chains)
    touched_[chain] = std::move(rules);
  entry_orders_ = entry_orders(std::move(there.entries));
}

class chain_table::writer {
public:
  writer(const chain_table& of, std::size_t most_lines) : of_(of), most_lines_(most_lines) {
    for (const auto& [chain, shown] : of.touched_)
      write(chain);
    for (const auto& one : of.entry_orders_)
      orders_.append(one).append("\n");
    std::vector<std::string> unused;
    for (const auto& [chain, shown] : of.touched_)
      if (shown && !of.wanted_.contains(chain))
        declare(unused.emplace_back(chain));
    for (const auto& chain : unused) { // now none leads to another
      count_line();
      orders_.append("-X ").append(chain).append("\n");
    }
    finish();
  }

  std::vector<std::string> scripts;

private:
  /// One before which a script may end.
  void count_line() {
    if (lines_ >= most_lines_)
      finish();
    ++lines_;
  }

  /// Makes the chain, or empties it.
  void declare(const std::string& chain) {
    count_line();
    declarations_.append(":").append(chain).append(" - [0:0]\n");
  }

  void write(const std::string& chain) {
    const auto shown = of_.touched_.find(chain);
    const auto rules = of_.wanted_.find(chain);
    if (shown == of_.touched_.end() || rules == of_.wanted_.end() || !seen_.insert(chain).second
        || (shown->second && are_same_rules(*shown->second, rules->second)))
      return;
    for (const auto& one : rules->second)
      if (const auto target = own_target(one); !target.empty())
        write(std::string{target});
    declare(chain);
    for (const auto& one : rules->second)
      orders_.append("-A ").append(chain).append(" ").append(one).append("\n");
    lines_ += rules->second.size();
  }

  void finish() {
    if (!declarations_.empty() || !orders_.empty())
      scripts.push_back('*' + of_.name_ + '\n' + std::exchange(declarations_, {})
                        + std::exchange(orders_, {}) + "COMMIT\n");
    lines_ = 0;
  }

  const chain_table& of_;
  std::size_t most_lines_;
  std::set<std::string> seen_;
  std::string declarations_;
  std::string orders_;
  std::size_t lines_ = 0;
};

std::vector<std::string> chain_table::scripts(std::size_t most_lines) const {
  return writer{*this, most_lines}.scripts;
}

void chain_table::applied() {
  touched_.clear();
  entry_orders_.clear();
}

bool chain_table::was_given(const saved_table& there) const {
  std::size_t given = 0;
  auto is_there = [&](const std::string& chain, const rule_list& rules) {
    ++given;
    const auto at = there.chains.find(chain);
    return at != there.chains.end() && are_same_rules(at->second, rules);
  };
  for (const auto& [chain, rules] : wanted_)
    if (!touched_.contains(chain) && !is_there(chain, rules))
      return false;
  for (const auto& [chain, shown] : touched_)
    if (shown && !is_there(chain, *shown))
      return false;
  return given == there.chains.size() && entry_orders(there.entries).empty();
}

} // namespace troupe::netd::iptables
