#include "netd/firewall/words.hpp"

#include "netd/model/ranges.hpp"

#include <algorithm>
#include <set>

namespace troupe::firewall {
namespace {

using netd::joined;
using texts = std::vector<std::string>;

std::string ports_of(const need& n) {
  texts out;
  for (auto port : n.ports)
    out.push_back(std::to_string(port));
  return joined(out, ",");
}

std::string nft_words(const table& in, const need& n) {
  const bool six = in.family == ip_family::v6;
  const std::string ip = six ? "ip6" : "ip";
  auto set = [](const texts& all) { return all.size() == 1 ? all[0] : "{ " + joined(all) + " }"; };
  std::string out = n.in.empty() ? "" : "iifname \"" + n.in + "\" ";
  out += n.from.empty() ? "" : ip + " saddr " + set(n.from) + ' ';
  out += n.to.empty() ? "" : ip + " daddr " + set(n.to) + ' ';
  out += n.from.empty() && n.to.empty() ? ip + (six ? " version 6 " : " version 4 ") : "";
  out += n.ports.empty() ? "" : n.protocol + " dport { " + ports_of(n) + " } ";
  out += n.answers ? "ct state established,related " : "";
  out += n.translated ? "ct status dnat " : "";
  out += n.of_ipvs ? "ct label 84 " : "";
  out += n.marked ? "meta mark & 0x4000 != 0 " : "";
  return out + "accept";
}

/// iptables makes a rule of each address.
std::string iptables_words(const need& n) {
  std::string out = n.in.empty() ? "" : "-i " + n.in + ' ';
  out += n.from.empty() ? "" : "-s " + joined(n.from, ",") + ' ';
  out += n.to.empty() ? "" : "-d " + joined(n.to, ",") + ' ';
  out += n.ports.empty() ? "" : "-p " + n.protocol + " -m multiport --dports " + ports_of(n) + ' ';
  out += n.answers ? "-m conntrack --ctstate ESTABLISHED,RELATED " : "";
  out += n.translated ? "-m conntrack --ctstate DNAT " : "";
  out += n.of_ipvs ? "-m connlabel --label 84 " : "";
  out += n.marked ? "-m mark --mark 0x4000/0x4000 " : "";
  return out + "-j ACCEPT";
}

/// Needs with at most one network on each side.
std::vector<need> singles_of(need n) {
  n.samples.clear();
  const auto from = n.from.empty() ? texts{""} : std::exchange(n.from, {});
  const auto to = n.to.empty() ? texts{""} : std::exchange(n.to, {});
  std::vector<need> out;
  for (const auto& source : from)
    for (const auto& destination : to) {
      auto& one = out.emplace_back(n);
      one.from.assign(source.empty() ? 0 : 1, source);
      one.to.assign(destination.empty() ? 0 : 1, destination);
    }
  return out;
}

struct own_rule {
  std::string words;
  std::string comment; // ends in a hash of the words: the programs print them in other ways
};

std::vector<own_rule> own_rules(const table& in, hook at, const std::vector<need>& all) {
  std::vector<own_rule> out;
  auto add = [&](const need& n, const std::string& words) {
    std::uint32_t hash = 0x811c9dc5U; // FNV-1a
    for (unsigned char c : words)
      hash = (hash ^ c) * 0x01000193U;
    out.push_back({words, "troupe: " + n.of + ", " + std::to_string(hash)});
  };
  for (const auto& n : all) {
    if (n.at == at && in.speaks == dialect::nftables)
      add(n, nft_words(in, n));
    else if (n.at == at)
      for (const auto& one : singles_of(n))
        add(one, iptables_words(one));
  }
  return out;
}

std::string jump_removals(const table& in, const std::string& from, const std::string& to) {
  std::string out;
  for (const auto& r : in.chains.at(from).rules)
    if (r.target == to)
      out +=
        in.speaks == dialect::nftables
          ? joined({"delete rule", in.name, from, "handle", std::to_string(r.handle)}, " ") + '\n'
          : joined({"-D", from, "-j", to}, " ") + '\n';
  return out;
}

std::string ufw_command(const need& n) {
  const char* verbs[] = {"ufw allow in", "ufw route allow", "ufw allow out"};
  std::string out = verbs[static_cast<std::size_t>(n.at)];
  out += " from " + (n.from.empty() ? "any" : n.from[0]);
  out += " to " + (n.to.empty() ? "any" : n.to[0]);
  return out + (n.ports.empty() ? "" : " port " + ports_of(n) + " proto " + n.protocol);
}

/// Forwarded packets are a matter of policies, and those to the machine one of its default zone.
void add_firewalld_commands(texts& to, const need& n, ip_family of) {
  const std::string command = "firewall-cmd --permanent ";
  const auto rule = std::string{"--add-rich-rule='rule family=ipv"}
                    + (of == ip_family::v4 ? '4' : '6')
                    + (n.from.empty() ? "" : " source address=" + n.from[0])
                    + (n.to.empty() ? "" : " destination address=" + n.to[0]);
  if (n.at == hook::forward)
    to.insert(to.end(),
              {command + "--new-policy=troupe", command + "--policy=troupe --add-ingress-zone=ANY",
               command + "--policy=troupe --add-egress-zone=ANY",
               command + "--policy=troupe " + rule + " accept'"});
  texts rules;
  for (auto port : n.ports)
    rules.push_back(rule + " port port=" + std::to_string(port) + " protocol=" + n.protocol
                    + " accept'");
  if (!rules.empty())
    to.push_back(command + joined(rules, " "));
}

} // namespace

std::string own_chain(const table& in, hook at) {
  const char* names[2][3] = {{"TROUPE-INPUT", "TROUPE-FORWARD", "TROUPE-OUTPUT"},
                             {"troupe-input", "troupe-forward", "troupe-output"}};
  const bool shared = in.family == ip_family::v6 && in.name.starts_with("inet ");
  return names[in.speaks == dialect::nftables ? 1 : 0][static_cast<std::size_t>(at)]
         + std::string{shared ? "6" : ""};
}

bool has_rules_for(const table& in, hook at, const std::vector<need>& all) {
  auto own = in.chains.find(own_chain(in, at));
  return own != in.chains.end()
         && std::ranges::equal(own->second.rules, own_rules(in, at, all), {}, &rule::comment,
                               &own_rule::comment);
}

std::string opening_script(const table& in, const std::string& base, std::size_t position,
                           const std::vector<need>& all) {
  const auto& c = in.chains.at(base);
  const auto at = c.at.value_or(hook::input);
  const auto own = own_chain(in, at);
  auto is_jump = [&](const rule& r) { return r.target == own; };
  const auto next =
    std::find_if_not(c.rules.begin() + static_cast<long>(position), c.rules.end(), is_jump);
  if (in.speaks != dialect::nftables) {
    auto out = "*filter\n:" + own + " - [0:0]\n";
    for (const auto& r : own_rules(in, at, all))
      out +=
        joined({"-A", own, "-m comment --comment", '"' + r.comment + '"', r.words}, " ") + '\n';
    auto number = 1 + (next - c.rules.begin()) - std::count_if(c.rules.begin(), next, is_jump);
    return out + jump_removals(in, base, own)
           + (next == c.rules.end() ? "-A " + base : "-I " + base + ' ' + std::to_string(number))
           + " -j " + own + "\nCOMMIT\n";
  }
  const auto there = in.name + ' ' + own;
  auto out = "add chain " + there + "\nflush chain " + there + '\n';
  for (const auto& r : own_rules(in, at, all))
    out += joined({"add rule", there, r.words, "comment", '"' + r.comment + '"'}, " ") + '\n';
  const auto rule_in = " rule " + in.name + ' ' + base;
  return out + jump_removals(in, base, own)
         + (next == c.rules.end() ? "add" + rule_in
                                  : "insert" + rule_in + " handle " + std::to_string(next->handle))
         + " jump " + own + '\n';
}

std::string removal_script(const table& in) {
  const auto is_nft = in.speaks == dialect::nftables;
  std::string out;
  for (auto at : {hook::input, hook::forward, hook::output}) {
    const auto own = own_chain(in, at);
    if (!in.chains.contains(own))
      continue;
    for (const auto& [name, c] : in.chains)
      out += jump_removals(in, name, own);
    for (const auto& order :
         is_nft ? texts{"flush chain " + in.name, "delete chain " + in.name} : texts{"-F", "-X"})
      out.append(order).append(" ").append(own).append("\n");
  }
  return is_nft || out.empty() ? out : "*filter\n" + out + "COMMIT\n";
}

std::string commands_for(const table& in, const std::string& base, const std::vector<need>& some) {
  const auto owner = owner_of(in);
  texts out;
  for (const auto& n : some) {
    if (owner == "nftables")
      out.push_back(joined({"nft 'insert rule", in.name, base, nft_words(in, n) + '\''}, " "));
    else if (owner.starts_with("ip"))
      out.push_back(joined({owner, "-I", base, iptables_words(n)}, " "));
    else if (owner == "ufw")
      std::ranges::transform(singles_of(n), std::back_inserter(out), ufw_command);
    else
      for (const auto& one : singles_of(n))
        add_firewalld_commands(out, one, in.family);
  }
  if (owner == "firewalld")
    out.emplace_back("firewall-cmd --reload");
  std::set<std::string> seen;
  texts once;
  std::ranges::copy_if(out, std::back_inserter(once),
                       [&](const std::string& one) { return seen.insert(one).second; });
  return joined(once, "; ");
}

std::string owner_of(const table& t) {
  if (t.speaks == dialect::nftables)
    return t.name == "inet firewalld" ? "firewalld" : "nftables";
  if (t.chains.contains("ufw-user-input")
      || t.chains.contains("ufw6-user-input")) // only while it is enabled
    return "ufw";
  return std::string{t.family == ip_family::v4 ? "iptables" : "ip6tables"}
         + (t.speaks == dialect::iptables ? "" : "-legacy");
}

bool has_plain_names(const table& t) {
  auto is_plain = [](const std::string& name) {
    return !name.empty() && std::ranges::all_of(name, [](unsigned char c) {
      return std::isalnum(c) != 0 || c == '_' || c == '-' || c == '.' || c == '/';
    });
  };
  return is_plain(t.name.substr(t.name.find(' ') + 1))
         && std::ranges::all_of(t.chains,
                                [&](const auto& c) { return !c.second.at || is_plain(c.first); });
}

} // namespace troupe::firewall
