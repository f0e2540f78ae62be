// Troupe's chains in one table of iptables, and how they differ from what the kernel has. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::netd::iptables {

/// Of all chains of this mode. Those that open a firewall begin with "TROUPE-".
inline constexpr std::string_view own_prefix = "TROUPE_";
/// A name for the chain of that kind and subject. Nobody can find two subjects with one name.
std::string chain_name(char kind, std::string_view subject);

/// Each as iptables-save prints it, without "-A CHAIN ".
using rule_list = std::vector<std::string>;

struct saved_table {
  std::map<std::string, rule_list> chains{}; // Troupe's
  rule_list entries{}; // "CHAIN RULE": rules of other chains that lead to those
};
/// By table, from what iptables-save prints.
std::map<std::string, saved_table> read_saved(std::string_view text);

class chain_table {
public:
  /// `entries`: as in saved_table. One that is missing is put first in its chain.
  chain_table(std::string name, rule_list entries)
      : name_(std::move(name)), entries_(std::move(entries)) {}

  const std::string& name() const { return name_; }
  void set(const std::string& chain, rule_list rules);
  void erase(const std::string& chain);

  /// The kernel has this, whatever it was told.
  void found(saved_table there);
  /// For `iptables-restore --noflush`, in turn; none when nothing differs. Each is a transaction.
  /// A second one begins only after `most_lines`; then chains come before those that lead to them.
  std::vector<std::string> scripts(std::size_t most_lines = SIZE_MAX) const;
  /// The kernel has taken all scripts.
  void applied();
  /// Whether that is what the kernel was given.
  bool was_given(const saved_table& there) const;

private:
  class writer;
  void touch(const std::string& chain);
  rule_list entry_orders(rule_list there) const;

  std::string name_;
  rule_list entries_;
  std::map<std::string, rule_list> wanted_;
  std::map<std::string, std::optional<rule_list>> touched_; // with what the kernel has
  rule_list entry_orders_;                                  // whole lines
};

} // namespace troupe::netd::iptables
