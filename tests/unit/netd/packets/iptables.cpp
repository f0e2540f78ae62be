// Reads the part of iptables-restore's language that Troupe writes.
#include "tests/unit/netd/packets/kernel.hpp"
#include "tests/unit/netd/packets/words.hpp"

#include <algorithm>
#include <set>
#include <sstream>

namespace troupe::netd::packets {
namespace {

using sight_test = std::function<bool(const sight&)>;
constexpr const char* recent_list = "recent "; // in the kernel's memory, before its name

/// Of one rule.
class iptables_rule_reader {
public:
  iptables_rule_reader(const std::string& text, const table& within, ip_family family)
      : in_(text, ""), within_(within), family_(family), made_{.text = text} {}

  rule read() {
    while (in_.peek() != "-j") {
      if (in_.take("-m")) {
        read_module();
        continue;
      }
      const bool wanted = !in_.take("!");
      made_.statements.push_back(condition(read_test(), wanted));
    }
    in_.need("-j");
    made_.statements.push_back(read_target());
    in_.require(in_.ended(), "the end of the rule");
    return std::move(made_);
  }

private:
  std::string read_range() {
    auto text = in_.next();
    in_.require(ip_range::parse(text) && family_of(text) == family_, "a network of the family");
    return text;
  }

  void read_module() {
    module_ = in_.next();
    if (module_ == "comment") {
      in_.need("--comment");
      in_.next();
    } else if (module_ == "statistic") {
      in_.need("--mode random --probability");
      const auto chance = std::stod(in_.next());
      made_.chances = {chance, 1 - chance};
      made_.statements.push_back(condition([](const sight& s) { return s.drawn == 0; }));
    } else if (module_ == "recent") {
      read_recent();
    }
  }

  void read_recent() {
    const bool updates = in_.take("--update --seconds");
    const auto seconds = updates ? in_.number() : 0;
    in_.need(updates ? "--reap --name" : "--set --name");
    const auto list = recent_list + in_.next();
    in_.need(family_ == ip_family::v4 ? "--mask 255.255.255.255 --rsource"
                                      : "--mask ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff --rsource");
    made_.statements.push_back(condition([=](const sight& s) {
      if (updates && !s.recall({list, s.sent.source}, seconds))
        return false;
      s.now.notes[{list, s.sent.source}] = "";
      return true;
    }));
  }

  sight_test read_test() {
    if (in_.take("-s"))
      return [range = read_range()](const sight& s) { return holds(range, s.sent.source); };
    if (in_.take("-d"))
      return [range = read_range()](const sight& s) { return holds(range, s.now.to.ip); };
    if (in_.take("-i"))
      return [name = in_.next()](const sight& s) { return s.in == name; };
    if (in_.take("-o"))
      return [name = in_.next()](const sight& s) { return s.out == name; };
    if (in_.take("-p")) {
      over_ = in_.next();
      return [name = over_](const sight& s) { return s.sent.protocol_name() == name; };
    }
    if (!over_.empty() && module_ == over_ && in_.take("--dport")) {
      const auto& ports = in_.next();
      return [first = std::stoi(ports), last = std::stoi(ports.substr(ports.find(':') + 1))](
               const sight& s) { return first <= s.now.to.port && s.now.to.port <= last; };
    }
    if (module_ == "addrtype" && in_.take("--src-type LOCAL"))
      return [](const sight& s) { return s.of.on.has(s.sent.source); };
    if (module_ == "addrtype" && in_.take("--dst-type LOCAL"))
      return [](const sight& s) { return s.of.on.has(s.now.to.ip); };
    if (module_ == "mark" && in_.take("--mark 0x4000/0x4000"))
      return [](const sight& s) { return (s.now.mark & 0x4000U) != 0; };
    in_.require(module_ == "conntrack", "a known match");
    if (in_.take("--ctorigdst"))
      return [range = read_range()](const sight& s) { return holds(range, s.sent.to.ip); };
    if (in_.take("--ctstate DNAT"))
      return &sight::translated;
    if (in_.take("--ctstate INVALID"))
      return [](const sight&) { return false; };
    in_.need("--ctstate INVALID,NEW");
    return [](const sight& s) { return s.sent.over != transport::solicitation; };
  }

  statement read_target() {
    auto always = [](step said) { return [said](const sight&) { return said; }; };
    const bool nat = within_.name == "iptables nat";
    if (in_.take("ACCEPT"))
      return always({step::kind::accept});
    if (in_.take("RETURN"))
      return always({step::kind::back});
    if (!nat && in_.take("DROP"))
      return always({step::kind::drop});
    if (!nat && in_.take("REJECT --reject-with")) {
      if (over_ != "tcp" || !in_.take("tcp-reset"))
        in_.need(family_ == ip_family::v4 ? "icmp-port-unreachable" : "icmp6-port-unreachable");
      return always({step::kind::reject});
    }
    if (in_.take("MARK --set-xmark 0x4000/0x4000"))
      return [](const sight& s) {
        s.now.mark |= 0x4000U;
        return step{};
      };
    if (nat && in_.take("MASQUERADE"))
      return &sight::masquerade;
    if (nat && !over_.empty() && in_.take("DNAT --to-destination")) {
      const auto& text = in_.next();
      const auto colon = text.rfind(':');
      const endpoint to{family_ == ip_family::v4 ? text.substr(0, colon)
                                                 : text.substr(1, colon - 2),
                        static_cast<std::uint16_t>(std::stoi(text.substr(colon + 1)))};
      in_.require(with_port(to.ip, to.port) == text, "an endpoint of the family");
      return [to](const sight& s) { return s.translate(to); };
    }
    const auto& name = in_.next();
    in_.require(within_.chains.contains(name), "a known target");
    return always({step::kind::jump, name});
  }

  words in_;
  const table& within_;
  ip_family family_;
  rule made_;
  std::string module_; // the last one
  std::string over_;
};

table& iptables_table(kernel& k, const std::string& name) {
  auto& t = k.tables["iptables " + name];
  t.name = "iptables " + name;
  const bool nat = name == "nat";
  invariant(nat || name == "filter", "a table of iptables is nat or filter");
  t.chains.try_emplace("OUTPUT", chain{hook::output, nat ? -100 : 0, nat});
  t.chains.try_emplace(nat ? "PREROUTING" : "INPUT",
                       chain{nat ? hook::prerouting : hook::input, nat ? -100 : 0, nat});
  t.chains.try_emplace(nat ? "POSTROUTING" : "FORWARD",
                       chain{nat ? hook::postrouting : hook::forward, nat ? 100 : 0, nat});
  return t;
}

void change_iptables(kernel& k, table& t, const std::string& line) {
  words in{line, ""};
  const auto order = in.next();
  if (order.starts_with(':')) { // makes the chain, or empties it
    in.need("- [0:0]");
    t.chains[order.substr(1)].rules.clear();
    return;
  }
  const auto name = in.next();
  in.require(t.chains.contains(name), "a chain that exists");
  auto& rules = t.chains.at(name).rules;
  const auto text = line.substr(std::min(line.size(), order.size() + name.size() + 2));
  if (order == "-A" || order == "-I") {
    auto made = iptables_rule_reader{text, t, k.on.family}.read();
    rules.insert(order == "-A" ? rules.end() : rules.begin(), std::move(made));
  } else if (order == "-D") {
    const auto found = std::ranges::find(rules, text, &rule::text);
    in.require(found != rules.end(), "a rule that exists");
    rules.erase(found);
  } else {
    in.require(order == "-X" && rules.empty(), "a known command");
    for (const auto& [other, c] : t.chains)
      for (const auto& r : c.rules)
        in.require(!r.text.ends_with("-j " + name), "a chain that nothing leads to");
    t.chains.erase(name);
  }
  ++k.written;
}

/// A list lives as long as a rule names it.
void forget_unused_lists(kernel& k, const table& t) {
  std::erase_if(k.memory, [&](const auto& noted) {
    const auto& list = noted.first.first;
    if (!list.starts_with(recent_list))
      return false;
    const auto named = "--name " + list.substr(list.find(' ') + 1) + ' ';
    for (const auto& [name, c] : t.chains)
      for (const auto& r : c.rules)
        if (r.text.find(named) != std::string::npos)
          return false;
    return true;
  });
}

} // namespace

result<void> load_iptables(kernel& into, std::string_view script) {
  try {
    std::istringstream lines{std::string{script}};
    table* open = nullptr;
    for (std::string line; std::getline(lines, line);) {
      invariant(line.starts_with('*') == (open == nullptr), "rules stand within a table");
      if (open == nullptr)
        open = &iptables_table(into, line.substr(1));
      else if (line != "COMMIT")
        change_iptables(into, *open, line);
      else if (const auto* done = std::exchange(open, nullptr); done->name == "iptables nat")
        forget_unused_lists(into, *done);
    }
    invariant(open == nullptr, "a table ends in COMMIT");
    return {};
  } catch (const std::logic_error& e) {
    return failure{.message = std::string{"load iptables rules: "} + e.what()};
  }
}

std::string saved_iptables(const kernel& of, const std::string& name) {
  const auto found = of.tables.find("iptables " + name);
  if (found == of.tables.end())
    return {};
  std::string chains;
  std::string rules;
  for (const auto& [chain_name, c] : found->second.chains) {
    chains += ':' + chain_name + (c.at ? " ACCEPT [0:0]\n" : " - [0:0]\n");
    for (const auto& r : c.rules)
      rules += "-A " + chain_name + ' ' + r.text + '\n';
  }
  return '*' + name + '\n' + chains + rules + "COMMIT\n";
}

} // namespace troupe::netd::packets
