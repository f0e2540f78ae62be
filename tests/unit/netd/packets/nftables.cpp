// Reads the part of nft's language that Troupe writes. All values are text.
#include "tests/unit/netd/packets/kernel.hpp"
#include "tests/unit/netd/packets/words.hpp"

#include <algorithm>

namespace troupe::netd::packets {
namespace {

using expression = std::function<std::string(const sight&)>;

std::vector<std::string> fields_of(const std::string& key) {
  std::vector<std::string> out;
  for (words all{key, ""}; !all.ended(); all.take("."))
    out.push_back(all.next());
  return out;
}

bool covers(const std::string& written, const std::string& value) {
  return written == value || written == '"' + value + '"'
         || (written.find('/') != std::string::npos && holds(written, value));
}

std::optional<std::string> look_up(const sight& s, const std::string& name,
                                   const std::string& key) {
  const auto& in = s.within.sets.at(name);
  if (in.timeout != 0)
    return s.recall({s.within.name + ' ' + name, key}, in.timeout);
  if (auto found = in.elements.find(key); found != in.elements.end())
    return found->second;
  if (in.intervals)
    for (const auto& [written, value] : in.elements)
      if (std::ranges::equal(fields_of(written), fields_of(key), covers))
        return value;
  return std::nullopt;
}

std::optional<step> verdict_in(words& in) {
  using kind = step::kind;
  for (const auto& [word, is] : {std::pair{"jump", kind::jump}, {"goto", kind::go_to}})
    if (in.take(word))
      return step{is, in.next()};
  for (const auto& [word, is] :
       {std::pair{"return", kind::back}, {"accept", kind::accept}, {"drop", kind::drop}})
    if (in.take(word))
      return step{is};
  return std::nullopt;
}

/// Of one rule.
class nft_rule_reader {
public:
  nft_rule_reader(words& in, const table& within, ip_family family)
      : in_(in), within_(within), ip_(family == ip_family::v4 ? "ip" : "ip6") {}

  rule read() {
    while (!in_.ended() && in_.peek() != "\n" && in_.peek() != ";" && in_.peek() != "}")
      made_.statements.push_back(read_statement());
    return std::move(made_);
  }

private:
  /// OFFSET,8 in bits of the IP header.
  expression read_address_byte() {
    const std::size_t size = ip_ == "ip" ? 4 : 16;
    const std::size_t bit = in_.number() - (ip_ == "ip" ? 96 : 64);
    in_.require(bit % 8 == 0 && bit / 8 < 2 * size && in_.take(", 8"), "a byte of an address");
    return [size, at = bit / 8](const sight& s) {
      const auto address = ip_range::parse_address(at < size ? s.sent.source : s.now.to.ip);
      return std::to_string(address.value().base.at(at % size));
    };
  }

  expression read_field() {
    if (in_.take(ip_ + " saddr"))
      return [](const sight& s) { return s.sent.source; };
    if (in_.take(ip_ + " daddr"))
      return [](const sight& s) { return s.now.to.ip; };
    if (in_.take("@nh ,"))
      return read_address_byte();
    if (in_.take("meta l4proto") || in_.take(ip_ == "ip" ? "ip protocol" : "ip6 nexthdr"))
      return [](const sight& s) { return s.sent.protocol_name(); };
    if (in_.take("th dport"))
      return [](const sight& s) { return std::to_string(s.now.to.port); };
    if (in_.take("meta priority"))
      return [](const sight& s) { return s.now.priority; };
    if (in_.take("iifname"))
      return [](const sight& s) { return s.in; };
    if (in_.take("oifname"))
      return [](const sight& s) { return s.out; };
    if (in_.take("fib saddr type"))
      return [](const sight& s) { return s.of.on.has(s.sent.source) ? "local" : "unicast"; };
    if (in_.take("fib daddr type"))
      return [](const sight& s) { return s.of.on.has(s.now.to.ip) ? "local" : "unicast"; };
    if (in_.take("ct original " + ip_ + " daddr"))
      return [](const sight& s) { return s.sent.to.ip; };
    if (in_.take("ct status"))
      return [](const sight& s) { return s.translated() ? "dnat" : ""; };
    if (in_.take("ct direction"))
      return [](const sight&) { return "original"; };
    if (in_.take("ct state"))
      return
        [](const sight& s) { return s.sent.over == transport::solicitation ? "untracked" : "new"; };
    if (in_.take("meta mark &"))
      return [mask = in_.number()](const sight& s) { return std::to_string(s.now.mark & mask); };
    if (in_.take("meta mark"))
      return [](const sight& s) { return std::to_string(s.now.mark); };
    if (in_.take("jhash")) { // one without collisions
      auto of = read_field();
      in_.need("mod 4294967295 seed 0x1");
      return of;
    }
    in_.require(made_.chances.empty() && in_.take("numgen random mod"), "a known expression");
    const auto count = in_.number();
    made_.chances.assign(count, 1.0 / count);
    return [](const sight& s) { return std::to_string(s.drawn); };
  }

  expression read_key() {
    std::vector<expression> parts{read_field()};
    while (in_.take("."))
      parts.push_back(read_field());
    fields_ = parts.size();
    return [parts](const sight& s) {
      std::string out;
      for (const auto& one : parts)
        out.append(&one == parts.data() ? "" : " . ").append(one(s));
      return out;
    };
  }

  /// One that the last key fits.
  std::string read_set_name() {
    auto name = in_.next().substr(1);
    in_.require(within_.sets.contains(name) && within_.sets.at(name).fields == fields_,
                "a set with such keys");
    return name;
  }

  /// KEY map @NAME
  statement with_mapped(std::function<std::optional<step>(const sight&, const std::string&)> use) {
    auto key = read_key();
    in_.need("map");
    return [key, name = read_set_name(), use = std::move(use)](const sight& s) {
      const auto found = look_up(s, name, key(s));
      return found ? use(s, *found) : step{};
    };
  }

  /// As in the kernel, an update renews an element and keeps its value.
  statement read_note(bool keeps) {
    const auto name = in_.next().substr(1);
    in_.need("{");
    auto key = read_key();
    in_.need(":");
    auto value = read_field();
    in_.need("}");
    return [=](const sight& s) -> std::optional<step> {
      const auto noted = look_up(s, name, key(s)).value_or(value(s));
      s.now.notes[{s.within.name + ' ' + name, key(s)}] =
        keeps ? std::optional{noted} : std::nullopt;
      return std::nullopt;
    };
  }

  statement read_match() {
    auto key = read_key();
    if (in_.take("vmap"))
      return [key, name = read_set_name()](const sight& s) {
        words said{look_up(s, name, key(s)).value_or(""), ""};
        return said.ended() ? step{} : verdict_in(said).value();
      };
    const bool wanted = !in_.take("!=");
    if (in_.peek().starts_with('@'))
      return condition([key, name = read_set_name()](
                         const sight& s) { return look_up(s, name, key(s)).has_value(); },
                       wanted);
    const bool several = in_.take("{");
    std::vector<std::string> any{in_.next()};
    while (several && !in_.take("}")) {
      in_.need(",");
      any.push_back(in_.next());
    }
    return condition(
      [key, any](const sight& s) {
        return std::ranges::any_of(any, [value = key(s)](auto& one) { return covers(one, value); });
      },
      wanted);
  }

  /// Those that only the modes ipvs and userspace write. Empty: it is none of them.
  statement read_detour_statement() {
    if (const bool sets = in_.take("ct label set"); sets || in_.take("ct label"))
      return [sets, bit = 1U << in_.number() % 32](const sight& s) {
        s.now.labels |= sets ? bit : 0;
        return (s.now.labels & bit) != 0 ? std::nullopt : std::optional{step{}};
      };
    if (in_.take("meta mark & 0xff000000 =="))
      return condition(
        [high = in_.number() >> 24U](const sight& s) { return s.now.mark >> 24U == high; });
    const auto set_mark = [](const sight& s, const std::string& text) -> std::optional<step> {
      s.now.mark = static_cast<std::uint32_t>(std::stoul(text, nullptr, 0));
      return std::nullopt;
    };
    if (in_.take("meta mark set"))
      return in_.peek().starts_with('0')
               ? [=, text = in_.next()](const sight& s) { return set_mark(s, text); }
               : with_mapped(set_mark);
    if (in_.take("dnat " + ip_ + " to " + ip_ + " daddr ;"))
      return [](const sight& s) { return s.translate(s.now.to); };
    if (in_.take("snat " + ip_ + " to " + ip_ + " saddr ^") && !in_.next().empty())
      return &sight::masquerade;
    return {};
  }

  statement read_statement() {
    if (auto said = verdict_in(in_))
      return [said](const sight&) { return said; };
    if (in_.take("reject with tcp reset") || in_.take("reject"))
      return [](const sight&) { return step{step::kind::reject}; };
    if (in_.take("masquerade"))
      return &sight::masquerade;
    if (in_.take("meta mark set meta mark or"))
      return [bits = in_.number()](const sight& s) {
        s.now.mark |= bits;
        return std::nullopt;
      };
    if (auto of_detours = read_detour_statement())
      return of_detours;
    if (in_.take("meta priority set"))
      return with_mapped([](const sight& s, const std::string& found) {
        s.now.priority = found;
        return std::nullopt;
      });
    const bool translates = in_.take("dnat " + ip_ + " to");
    if (translates && in_.peek().find(':') != std::string::npos)
      return [text = in_.next()](const sight& s) {
        const auto colon = text.rfind(':');
        return s.translate({text[0] == '[' ? text.substr(1, colon - 2) : text.substr(0, colon),
                            static_cast<std::uint16_t>(std::stoi(text.substr(colon + 1)))});
      };
    if (translates)
      return with_mapped([](const sight& s, const std::string& found) {
        const auto parts = fields_of(found);
        return s.translate({parts.at(0), static_cast<std::uint16_t>(std::stoi(parts.at(1)))});
      });
    if (const bool keeps = in_.take("update"); keeps || in_.take("delete"))
      return read_note(keeps);
    return read_match();
  }

  words& in_;
  const table& within_;
  std::string ip_;
  rule made_;
  std::size_t fields_ = 0; // of the last key
};

class nft_reader {
public:
  nft_reader(kernel& into, std::string_view script) : k_(into), in_(script, "{};,\n") {}

  void read() {
    while (skip_ends(), !in_.ended())
      read_command();
  }

private:
  void skip_ends() {
    while (in_.take("\n") || in_.take(";")) {
    }
  }

  std::string read_table_name() {
    const std::string family = k_.on.family == ip_family::v4 ? "ip" : "ip6";
    in_.need(family);
    return family + ' ' + in_.next();
  }

  template <class T> T& named(std::map<std::string, T>& all, const std::string& name) {
    in_.require(all.contains(name), name + " to exist");
    return all.at(name);
  }

  /// Up to the next sign.
  std::string read_text() {
    std::string out;
    while (in_.peek().size() != 1 || std::string_view{":,;}\n"}.find(in_.peek()) > 4)
      out.append(out.empty() ? "" : " ").append(in_.next());
    return out;
  }

  void read_elements(element_set& of, bool adding) {
    in_.need("{");
    do {
      const auto key = read_text();
      const auto value = in_.take(":") ? read_text() : "";
      in_.require(fields_of(key).size() == of.fields, "a key of the set's type");
      if (adding)
        in_.require(of.is_map != value.empty()
                      && of.elements.try_emplace(key, value).first->second == value,
                    "a value that fits, and no other for that key");
      else
        in_.require(of.elements.erase(key) == 1, "an element that exists");
      ++k_.written;
    } while (in_.take(","));
    in_.need("}");
  }

  void read_set(table& t) {
    auto& made = t.sets[in_.next()];
    in_.need("{");
    while (skip_ends(), !in_.take("}")) {
      if (in_.take("typeof @nh , 0 , 8 . @nh , 0 , 8 ; flags constant")) {
        made.fields = 2;
      } else if (in_.take("type") || in_.take("typeof")) {
        const auto key = read_text();
        made.fields = 1 + static_cast<std::size_t>(std::ranges::count(key, '.'));
        made.is_map = in_.take(":") && !read_text().empty();
      } else if (in_.take("flags interval")) {
        made.intervals = true;
      } else if (in_.take("timeout")) {
        made.timeout = in_.number();
      } else if (in_.take("elements =")) {
        read_elements(made, true);
      } else if (in_.take("size")) {
        in_.number();
      } else {
        in_.require(in_.take("auto-merge") || in_.take("flags dynamic , timeout"), "a known flag");
      }
    }
  }

  void read_rule(const table& t, chain& to) {
    to.rules.push_back(nft_rule_reader{in_, t, k_.on.family}.read());
    ++k_.written;
  }

  void read_chain(table& t) {
    static const std::map<std::string, hook> hooks{{"prerouting", hook::prerouting},
                                                   {"input", hook::input},
                                                   {"forward", hook::forward},
                                                   {"output", hook::output},
                                                   {"postrouting", hook::postrouting}};
    auto& made = t.chains[in_.next()];
    if (!in_.take("{"))
      return;
    while (skip_ends(), !in_.take("}")) {
      if (const bool nat = in_.take("type nat hook");
          nat || in_.take("type filter hook") || in_.take("type route hook")) {
        made.nat = nat;
        made.at = hooks.at(in_.next());
        in_.need("priority");
        made.priority = std::stoi(in_.next());
      } else {
        read_rule(t, made);
      }
    }
  }

  void read_table(table& t) {
    while (skip_ends(), !in_.take("}"))
      if (in_.take("set") || in_.take("map")) {
        read_set(t);
      } else {
        in_.need("chain");
        read_chain(t);
      }
  }

  void read_command() {
    auto in_table = [this]() -> table& { return named(k_.tables, read_table_name()); };
    if (in_.take("add table") || in_.take("table")) {
      const auto name = read_table_name();
      k_.tables[name].name = name;
      if (in_.take("{"))
        read_table(k_.tables[name]);
    } else if (in_.take("delete table")) {
      const auto name = in_table().name;
      k_.tables.erase(name);
      std::erase_if(k_.memory,
                    [&](const auto& n) { return n.first.first.starts_with(name + ' '); });
    } else if (in_.take("add chain")) {
      read_chain(in_table());
    } else if (in_.take("add map") || in_.take("add set")) {
      read_set(in_table());
    } else if (const bool first = in_.take("insert rule"); first || in_.take("add rule")) {
      auto& t = in_table();
      auto& to = named(t.chains, in_.next());
      read_rule(t, to);
      if (first)
        std::ranges::rotate(to.rules, to.rules.end() - 1);
    } else {
      const bool adding = in_.take("add element");
      in_.require(adding || in_.take("delete element"), "a known command");
      auto& t = in_table();
      read_elements(named(t.sets, in_.next()), adding);
    }
  }

  kernel& k_;
  words in_;
};

} // namespace

result<void> load_nftables(kernel& into, std::string_view script) {
  try {
    nft_reader{into, script}.read();
    return {};
  } catch (const std::logic_error& e) {
    return failure{.message = std::string{"load nftables rules: "} + e.what()};
  }
}

} // namespace troupe::netd::packets
