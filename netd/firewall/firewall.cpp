#include "netd/firewall/firewall.hpp"

#include "config/base/printable.hpp"
#include "netd/firewall/words.hpp"
#include "netd/host/command.hpp"
#include "netd/model/ranges.hpp"

#include <algorithm>

namespace troupe::firewall {
namespace {

using checkup::severity;

constexpr std::size_t longest_commands = 400; // a longer fix would be cut

std::string legacy_names(ip_family of) {
  return host::content_of(of == ip_family::v4 ? "/proc/net/ip_tables_names"
                                              : "/proc/net/ip6_tables_names");
}

std::string program_of(dialect d, ip_family of) {
  return std::string{of == ip_family::v4 ? "iptables" : "ip6tables"}
         + (d == dialect::iptables ? "-nft" : "-legacy");
}

result<table> load_iptables(dialect d, ip_family of) {
  OR_RETURN(auto text, host::output_of({program_of(d, of) + "-save", "-t", "filter"}));
  return read_iptables(d, text, of);
}

/// The same table with all that it has now.
result<table> load(const table& t) {
  if (t.speaks != dialect::nftables)
    return load_iptables(t.speaks, t.family);
  if (!has_plain_names(t))
    return failure{.message = "the table " + printable_line(t.name) + " has unusual names"};
  OR_RETURN(auto text, host::output_of({"nft", "--json", "--terse", "list table " + t.name}));
  auto all = read_nftables(text, t.family);
  return all.empty() ? table{.name = t.name, .family = t.family} : std::move(all.front());
}

struct loaded {
  std::vector<table> tables;
  std::vector<std::string> failures;
};

loaded load_all(ip_family of) {
  loaded out;
  auto take = [&](result<table> one) {
    if (one)
      out.tables.push_back(std::move(*one));
    else
      out.failures.push_back(one.error().message);
  };
  auto chains = host::output_of({"nft", "--json", "list", "chains"});
  if (!chains)
    out.failures.push_back(chains.error().message);
  for (const auto& t : read_nftables(chains ? *chains : "", of)) {
    const auto name = t.name.starts_with("inet ") ? "" : t.name.substr(t.name.find(' ') + 1);
    auto of_iptables =
      t.chains.contains("INPUT") || t.chains.contains("FORWARD") || t.chains.contains("OUTPUT");
    // iptables gives up a table in which it finds rules of nft, so its own gets none.
    if (name == "filter" && of_iptables)
      if (auto read = load_iptables(dialect::iptables, of); read && !read->chains.empty()) {
        take(std::move(read));
        continue;
      }
    auto not_for_filters = name == "mangle" || name == "raw" || name == "security";
    if (name != "troupe" && t.name != "inet troupe-overlay" && !(of_iptables && not_for_filters))
      take(load(t));
  }
  if (legacy_names(of).find("filter") != std::string::npos)
    take(load_iptables(dialect::iptables_legacy, of));
  return out;
}

result<std::string> run_script(const table& in, const std::string& script) {
  if (in.speaks == dialect::nftables)
    return host::output_of({"nft", "-f", "-"}, script);
  return host::output_of({program_of(in.speaks, in.family) + "-restore", "--noflush", "--wait=5"},
                         script);
}

std::string place_of(const table& t, const std::string& chain) {
  auto in_table = owner_of(t) == "nftables" ? " table " + t.name : "";
  return "the chain " + printable_line(chain) + " of " + owner_of(t) + in_table;
}

std::string purposes_of(const std::vector<need>& some) {
  std::vector<std::string> out;
  for (const auto& n : some)
    if (std::ranges::count(out, n.of) == 0)
      out.push_back(n.of);
  return netd::joined(out);
}

/// Rules that an operator writes once must serve the nodes to come too: they name the segment.
/// Empty: they are too long for a finding.
std::string lasting_commands(const table& t, const std::string& base, std::vector<need> some,
                             const situation& s) {
  std::vector<ip_range> all;
  auto networks = s.members;
  networks.push_back(s.segment);
  for (const auto& one : networks)
    if (auto range = ip_range::parse(one))
      all.push_back(*range);
  for (auto& n : some)
    for (auto* side : {&n.from, &n.to})
      if (!side->empty() && *side == s.members)
        *side = netd::merged(all);
  auto out = commands_for(t, base, some);
  return out.size() <= longest_commands ? out : "";
}

/// Empty unless the machines of the segment are kept from the ports.
std::string commands_for_newcomers(const table& t, const std::string& base, situation s) {
  if (s.segment.empty() || t.chains.at(base).at != hook::input)
    return {};
  const auto pods = std::exchange(s.pods, {});
  s.members = {s.segment};
  s.carriers.clear();
  auto all = needs_of(s);
  std::erase_if(all, [](const need& n) { return n.answers; });
  auto dropped = judge(t, base, all, pods, own_chain(t, hook::input)).dropped;
  return dropped.empty() ? "" : commands_for(t, base, dropped);
}

struct tending {
  const situation& s;
  bool manage;
  std::vector<need> all = needs_of(s);
  checkup::findings out{};

  /// Afterwards `t` is what the kernel has.
  result<void> open(table& t, const std::string& base, hook at) {
    const auto own = own_chain(t, at);
    const auto before = judge(t, base, all, s.pods);
    if (before.dropped.empty()
        && (!t.chains.contains(own) || !s.all_members || has_rules_for(t, at, all)))
      return {};
    const auto bare = judge(t, base, all, s.pods, own);
    auto& rules = t.chains.at(base).rules;
    auto leads_there = std::ranges::count(rules, own, &rule::target) != 0;
    if (bare.dropped.empty() && !leads_there)
      return {};
    auto only_members = leads_there && t.chains.contains(own) && !t.chains.at(own).rules.empty()
                        && !has_rules_for(t, at, all);
    CHECK_RETURN(run_script(t, opening_script(t, base, bare.position, all)));
    OR_RETURN(t, load(t));
    if (only_members || !t.chains.contains(base)) // a new member is no news
      return {};
    auto more = s.ports.size() > 1 ? commands_for_newcomers(t, base, s) : "";
    out.push_back(
      {severity::repaired, "FirewallOpened",
       place_of(t, base) + " dropped " + purposes_of(before.dropped),
       own + " accepts them now" + (more.empty() ? "" : ". To let machines join, run: " + more)});
    return {};
  }

  void look_at(table& t, const std::string& base, hook at) {
    auto opened = manage ? open(t, base, at) : result<void>{};
    if (!t.chains.contains(base))
      return;
    auto now = judge(t, base, all, s.pods);
    for (const auto& [chain, purposes] : now.aimed_at)
      out.push_back({severity::degraded, "FirewallRuleInTheWay",
                     "a rule in " + place_of(t, chain) + " drops " + netd::joined(purposes)
                       + " by their address or port",
                     "Troupe does not override such a rule: delete it, or accept them before it"});
    if (now.dropped.empty())
      return;
    auto why = !manage  ? ", and manageFirewall is false"
               : opened ? std::string{}
                        : ", and Troupe cannot change it: " + opened.error().message;
    auto report = [&](const std::vector<need>& some) {
      auto commands = lasting_commands(t, base, some, s);
      auto unfit = now.unfit && std::ranges::any_of(some, &need::vital);
      out.push_back({unfit ? severity::unfit : severity::degraded, "FirewallDropsPods",
                     place_of(t, base) + " drops " + purposes_of(some) + why,
                     commands.empty() ? "accept them there" : "run: " + commands});
    };
    std::vector<need> together; // as many as one finding has room for
    for (const auto& n : now.dropped) {
      together.push_back(n);
      if (together.size() > 1 && lasting_commands(t, base, together, s).empty()) {
        together.pop_back();
        report(std::exchange(together, {n}));
      }
    }
    report(together);
  }
};

} // namespace

bool has_legacy_tables() {
  return !legacy_names(ip_family::v4).empty() || !legacy_names(ip_family::v6).empty();
}

checkup::findings tend(const situation& s, bool manage) {
  auto there = load_all(family_of(s.address));
  tending work{s, manage};
  for (auto& t : there.tables) {
    std::map<std::string, hook> bases;
    for (const auto& [name, c] : t.chains)
      if (c.at)
        bases.emplace(name, *c.at);
    for (const auto& [name, at] : bases)
      if (t.chains.contains(name))
        work.look_at(t, name, at);
  }
  if (!there.failures.empty())
    work.out.push_back({severity::degraded, "FirewallUnknown",
                        "the firewall cannot be read: " + netd::joined(there.failures, "; "),
                        "install nftables and iptables, and try `nft list ruleset`"});
  return std::move(work.out);
}

checkup::findings look_at_ports(const situation& s) {
  checkup::findings out;
  for (const auto& t : load_all(family_of(s.address)).tables)
    for (const auto& [name, c] : t.chains)
      if (auto commands = commands_for_newcomers(t, name, s);
          !commands.empty() && !t.chains.contains(own_chain(t, hook::input)))
        out.push_back({severity::degraded, "FirewallDropsMembers",
                       place_of(t, name) + " keeps " + s.segment + " from this master's ports",
                       "run: " + commands});
  return out;
}

result<void> remove_rules() {
  result<void> first;
  for (const auto of : {ip_family::v4, ip_family::v6})
    for (const auto& t : load_all(of).tables) // what cannot be read was never written
      if (auto script = removal_script(t); !script.empty())
        if (auto done = run_script(t, script); !done && first)
          first = done.error();
  return first;
}

} // namespace troupe::firewall
