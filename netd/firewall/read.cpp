// What iptables-save and nft print, as tables.
#include "config/codec/member.hpp"
#include "netd/firewall/table.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iomanip>
#include <set>
#include <sstream>

namespace troupe::firewall {
namespace {

using nlohmann::json;

std::string lowered(std::string text) {
  for (auto& c : text)
    c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  return text;
}

std::optional<hook> hook_named(const std::string& name) {
  const std::map<std::string, hook> all{
    {"input", hook::input}, {"forward", hook::forward}, {"output", hook::output}};
  auto found = all.find(name);
  return found == all.end() ? std::nullopt : std::optional{found->second};
}

/// By iptables' options and nft's keys.
field field_named(const std::string& name) {
  static const std::vector<std::pair<field, std::set<std::string>>> all{
    {field::in, {"-i", "iif", "iifname"}},
    {field::out, {"-o", "oif", "oifname"}},
    {field::source, {"-s", "--src-range", "saddr"}},
    {field::destination, {"-d", "--dst-range", "daddr"}},
    {field::protocol, {"-p", "protocol", "l4proto", "nexthdr"}},
    {field::source_port, {"--sport", "--sports", "sport"}},
    {field::port, {"--dport", "--dports", "dport"}},
    {field::state, {"--ctstate", "--state", "state", "status"}},
    {field::kind, {"--dst-type"}},
    {field::family, {"nfproto"}}};
  auto found = std::ranges::find_if(all, [&](const auto& f) { return f.second.contains(name); });
  return found == all.end() ? field::unknown : found->first;
}

condition condition_of(const std::string& option, bool negated, std::string value) {
  condition out{.of = field_named(option), .negated = negated};
  if (out.of == field::in || out.of == field::out) {
    if (value.ends_with('+'))
      value.back() = '*';
    out.any = {value};
    return out;
  }
  if (out.of == field::port || out.of == field::source_port)
    std::ranges::replace(value, ':', '-');
  std::istringstream parts{lowered(value)};
  for (std::string part; std::getline(parts, part, ',');)
    out.any.push_back(part);
  return out;
}

void take_target(rule& to, const std::string& option, const std::string& name) {
  to.target = name;
  to.logs = name == "LOG" || name == "NFLOG";
  to.does = name == "ACCEPT"                     ? action::accept
            : name == "DROP" || name == "REJECT" ? action::drop
            : name == "RETURN"                   ? action::back
            : option == "-g"                     ? action::go_to
                                                 : action::jump;
}

rule iptables_rule(std::istream& words) {
  rule out;
  bool negated = false;
  for (std::string word; words >> std::quoted(word); negated = word == "!") {
    if (!word.starts_with('-'))
      continue;
    const auto passed_over = word == "-m" || word.starts_with("--limit");
    const auto is_target = word == "-j" || word == "-g";
    if (!passed_over && !is_target && word != "--comment" && field_named(word) == field::unknown) {
      out.all.push_back({});
      continue;
    }
    std::string value;
    words >> std::quoted(value);
    if (is_target) {
      take_target(out, word, value);
      break; // the rest are the target's options
    }
    if (word == "--comment")
      out.comment = value;
    else if (!passed_over)
      out.all.push_back(condition_of(word, negated, value));
  }
  return out;
}

using codec::member;

std::string word_of(const json& value) {
  return value.is_string() ? value.get<std::string>() : value.is_number() ? value.dump() : "";
}

/// False: some cannot be known.
bool add_values(std::vector<std::string>& to, const json& value, int depth = 0) {
  const auto& many = value.is_array() ? value : member(value, "set");
  if (many.is_array() && depth < 2)
    return std::all_of(many.begin(), many.end(),
                       [&](const json& one) { return add_values(to, one, depth + 1); });
  if (const auto& prefix = member(value, "prefix"); prefix.is_object())
    to.push_back(word_of(member(prefix, "addr")) + '/' + word_of(member(prefix, "len")));
  else if (const auto& range = member(value, "range"); range.is_array() && range.size() == 2)
    to.push_back(word_of(range[0]) + '-' + word_of(range[1]));
  else
    to.push_back(word_of(value));
  return !to.back().empty() && !to.back().starts_with('@');
}

void add_match(rule& to, const json& left, const std::string& op, const json& right) {
  const auto& payload = member(left, "payload");
  const auto layer = word_of(member(payload, "protocol"));
  if (layer == "ip6" || layer == "icmpv6")
    to.all.push_back({.of = field::family, .any = {"ipv6"}});
  else if (layer == "ip")
    to.all.push_back({.of = field::family, .any = {"ipv4"}});
  if (!layer.empty() && layer != "ip" && layer != "ip6" && layer != "th" && layer != "ether")
    to.all.push_back({.of = field::protocol, .any = {layer}});
  const auto key = word_of(member(member(left, "meta"), "key"));
  const auto tracked = word_of(member(member(left, "ct"), "key"));
  condition c{.negated = op == "!="};
  if (const auto& fib = member(left, "fib"); word_of(member(fib, "result")) == "type")
    c.of = member(fib, "flags") == json::array({"daddr"}) ? field::kind : field::unknown;
  else if (layer != "ether" && key != "protocol")
    c.of = field_named(word_of(member(payload, "field")) + key + tracked);
  if (!add_values(c.any, right) || (op != "==" && op != "!=" && op != "in"))
    c.of = field::unknown;
  to.all.push_back(std::move(c));
}

void take_verdict(rule& to, const json& said) {
  const std::pair<const char*, action> verdicts[] = {
    {"accept", action::accept}, {"drop", action::drop},  {"reject", action::drop},
    {"jump", action::jump},     {"goto", action::go_to}, {"return", action::back}};
  for (const auto& [word, does] : verdicts)
    if (said.is_object() && said.contains(word)) {
      to.does = does;
      to.target = word_of(member(said[word], "target"));
    }
}

void add_nft_rule(chain& to, const json& said) {
  rule out{.comment = word_of(member(said, "comment"))};
  if (const auto& handle = member(said, "handle"); handle.is_number_unsigned())
    out.handle = handle.get<std::uint64_t>();
  for (const auto& step : member(said, "expr")) {
    if (const auto& match = member(step, "match"); match.is_object())
      add_match(out, member(match, "left"), word_of(member(match, "op")), member(match, "right"));
    if (step.contains("xt") || step.contains("quota") || step.contains("meter")
        || step.contains("ct count") || member(member(step, "limit"), "inv") == true)
      out.all.push_back({});
    out.logs = out.logs || step.contains("log");
    take_verdict(out, step);
    const auto& map = member(step, "vmap");
    if (member(map, "data").is_string()) { // a named one
      out.all.push_back({});
      out.does = action::accept;
    }
    for (const auto& one : member(member(map, "data"), "set")) {
      if (!one.is_array() || one.size() != 2)
        continue;
      auto& single = to.rules.emplace_back(out);
      add_match(single, member(map, "key"), "==", one[0]);
      take_verdict(single, one[1]);
    }
  }
  to.rules.push_back(std::move(out));
}

} // namespace

table read_iptables(dialect speaks, std::string_view text, ip_family of) {
  table out{
    .speaks = speaks, .name = of == ip_family::v4 ? "ip filter" : "ip6 filter", .family = of};
  std::istringstream lines{std::string{text}};
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words{line};
    std::string first;
    std::string second;
    words >> first >> second;
    if (first.starts_with(':') && second == "-")
      out.chains[first.substr(1)];
    else if (first.starts_with(':'))
      out.chains[first.substr(1)] = {hook_named(lowered(first.substr(1))), second == "DROP"};
    else if (first == "-A")
      out.chains[second].rules.push_back(iptables_rule(words));
  }
  return out;
}

std::vector<table> read_nftables(std::string_view text, ip_family of) {
  const auto said = json::parse(text, nullptr, false);
  std::map<std::string, table> all;
  std::set<std::string> dormant;
  auto table_of = [](const json& thing, const char* key = "table") {
    return word_of(member(thing, "family")) + ' ' + word_of(member(thing, key));
  };
  for (const auto& one : member(said, "nftables")) {
    std::vector<std::string> flags;
    add_values(flags, member(member(one, "table"), "flags"));
    if (std::ranges::count(flags, "dormant") != 0)
      dormant.insert(table_of(member(one, "table"), "name"));
    if (const auto& c = member(one, "chain"); c.is_object()) {
      auto& made = all[table_of(c)].chains[word_of(member(c, "name"))];
      if (word_of(member(c, "type")) == "filter")
        made.at = hook_named(word_of(member(c, "hook")));
      made.drops = word_of(member(c, "policy")) == "drop";
    }
    if (const auto& r = member(one, "rule"); r.is_object())
      add_nft_rule(all[table_of(r)].chains[word_of(member(r, "chain"))], r);
  }
  std::vector<table> out;
  for (auto& [name, t] : all) {
    t.name = name;
    t.family = of;
    if ((name.starts_with(of == ip_family::v4 ? "ip " : "ip6 ") || name.starts_with("inet "))
        && !dormant.contains(name)
        && std::ranges::any_of(t.chains, [](const auto& c) { return c.second.at.has_value(); }))
      out.push_back(std::move(t));
  }
  return out;
}

} // namespace troupe::firewall
