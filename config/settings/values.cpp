#include "config/settings/values.hpp"

#include "config/api/quantity.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <concepts>
#include <limits>
#include <utility>

namespace troupe::settings {
namespace {

failure expected(std::string_view what, std::string_view got) {
  return {.reason = reason::invalid,
          .message = "expected " + std::string{what} + ", got \"" + std::string{got} + "\""};
}

result<std::string> scalar(std::string_view what, const written& from) {
  if (from.is_list || from.items.size() > 1)
    return expected(what, "a list");
  return from.items.empty() ? std::string{} : from.items.front();
}

template <class Number> result<Number> number(std::string_view text) {
  Number out{};
  auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
  if (error != std::errc{} || end != text.data() + text.size())
    return expected("a number up to " + std::to_string(std::numeric_limits<Number>::max()), text);
  return out;
}

template <class Number> result<void> read_number(Number& into, const written& from) {
  OR_RETURN(auto text, scalar("a number", from));
  if (auto amount = api::quantity::parse(text);
      !number<Number>(text) && amount && amount->whole()
      && amount->units() < std::numeric_limits<std::int64_t>::max()
      && text.find_first_of("0123456789") != std::string::npos)
    if (auto digits = std::to_string(amount->units()); number<Number>(digits))
      text = digits; // 10Mi, 1e3
  OR_RETURN(into, number<Number>(text));
  return {};
}

struct unit {
  std::string_view name;
  duration size;
};
constexpr std::array units = {unit{"h", 1h},   unit{"m", 1min}, unit{"s", 1s},
                              unit{"ms", 1ms}, unit{"us", 1us}, unit{"ns", 1ns}};

/// As Go reads them, 1.5h too. A bare number counts seconds.
result<duration> parse_duration(std::string_view text) {
  constexpr std::string_view digits = "0123456789.";
  const auto wrong = expected("a duration such as 250ms, 10s or 1m30s", text);
  const bool bare = text.find_first_not_of(digits) == std::string_view::npos;
  api::quantity::wide sum = 0;
  do {
    const auto number = text.substr(0, text.find_first_not_of(digits));
    text.remove_prefix(number.size());
    const auto name = text.substr(0, text.find_first_of(digits));
    text.remove_prefix(name.size());
    const auto count = api::quantity::parse(number);
    const auto* of = std::ranges::find(units,
                                       bare                ? "s"
                                       : name == "\u00b5s" ? "us"
                                                           : name,
                                       &unit::name);
    if (number.find_first_of("0123456789") == std::string_view::npos || !count || of == units.end()
        || count->units() > duration::max() / of->size)
      return wrong;
    sum += count->nano() * of->size.count() / 1'000'000'000;
  } while (!text.empty());
  if (sum > duration::max().count())
    return wrong;
  return duration{static_cast<duration::rep>(sum)};
}

template <class Enum> using names = std::vector<std::pair<std::string_view, Enum>>;

const names<runtime_kind>& names_of(runtime_kind) {
  static const names<runtime_kind> all = {{"containerd", runtime_kind::containerd},
                                          {"simulated", runtime_kind::simulated}};
  return all;
}
const names<proxy_mode>& names_of(proxy_mode) {
  static const names<proxy_mode> all = {{"nftables", proxy_mode::nftables},
                                        {"iptables", proxy_mode::iptables},
                                        {"ipvs", proxy_mode::ipvs},
                                        {"userspace", proxy_mode::userspace},
                                        {"none", proxy_mode::none}};
  return all;
}
const names<pod_network>& names_of(pod_network) {
  // Of two names for one, the first is written: released nodes know host-gw, not routes.
  static const names<pod_network> all = {
    {"vxlan", pod_network::vxlan},    {"host-gw", pod_network::host_gw},
    {"routes", pod_network::host_gw}, {"bgp", pod_network::bgp},
    {"udp", pod_network::udp},        {"tun", pod_network::udp},
    {"none", pod_network::none}};
  return all;
}

template <class Enum> result<void> read_enum(Enum& into, const written& from) {
  OR_RETURN(auto text, scalar("one name", from));
  std::string known;
  for (const auto& [name, value] : names_of(into)) {
    if (name == text) {
      into = value;
      return {};
    }
    known += (known.empty() ? "" : ", ") + std::string{name};
  }
  return expected("one of " + known, text);
}

template <class Enum> std::string show_enum(Enum value) {
  for (const auto& [name, one] : names_of(value))
    if (one == value)
      return std::string{name};
  return {};
}

std::vector<std::string> split(std::string_view text) {
  std::vector<std::string> out;
  while (!text.empty()) {
    auto end = std::min(text.find(','), text.size());
    if (end > 0)
      out.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return out;
}

std::vector<std::string> items_of(const written& from) {
  if (from.is_list)
    return from.items;
  return from.items.empty() ? std::vector<std::string>{} : split(from.items.front());
}

result<std::pair<std::string, std::string>> pair(std::string_view what, const std::string& text) {
  auto at = text.find('=');
  if (at == std::string::npos || at == 0)
    return expected(what, text);
  return std::pair{text.substr(0, at), text.substr(at + 1)};
}

result<void> take(std::string& into, const written& from) {
  if (from.is_list && from.items.size() == 1 && from.items.front().find('=') == std::string::npos) {
    into = from.items.front(); // the kubelet's clusterDNS: [ADDRESS]
    return {};
  }
  OR_RETURN(into, scalar("text", from));
  return {};
}

result<void> take(bool& into, const written& from) {
  OR_RETURN(auto text, scalar("true or false", from));
  // YAML 1.1, as Kubernetes reads files, and what its flags take.
  constexpr std::array yes{"true", "True", "TRUE", "yes", "Yes", "YES", "on",
                           "On",   "ON",   "y",    "Y",   "t",   "T",   "1"};
  constexpr std::array no{"false", "False", "FALSE", "no", "No", "NO", "off",
                          "Off",   "OFF",   "n",     "N",  "f",  "F",  "0"};
  const bool is = std::ranges::count(yes, text) > 0;
  if (!is && std::ranges::count(no, text) == 0)
    return expected("true or false", text);
  into = is;
  return {};
}

result<void> take(std::uint8_t& into, const written& from) { return read_number(into, from); }
result<void> take(std::uint16_t& into, const written& from) { return read_number(into, from); }
result<void> take(std::uint32_t& into, const written& from) { return read_number(into, from); }
result<void> take(std::uint64_t& into, const written& from) { return read_number(into, from); }

result<void> take(duration& into, const written& from) {
  OR_RETURN(auto text, scalar("a duration", from));
  OR_RETURN(into, parse_duration(text));
  return {};
}

result<void> take(runtime_kind& into, const written& from) { return read_enum(into, from); }
result<void> take(proxy_mode& into, const written& from) { return read_enum(into, from); }
result<void> take(pod_network& into, const written& from) { return read_enum(into, from); }

result<void> take(std::vector<std::string>& into, const written& from) {
  into = items_of(from);
  return {};
}

result<void> take(std::vector<peer>& into, const written& from) {
  std::vector<peer> out;
  for (const auto& item : items_of(from)) {
    OR_RETURN(auto parts, pair("NAME=HOST:PORT", item));
    out.push_back({std::move(parts.first), std::move(parts.second)});
  }
  into = std::move(out);
  return {};
}

result<void> take(std::map<std::string, std::string>& into, const written& from) {
  std::map<std::string, std::string> out;
  for (const auto& item : items_of(from)) {
    OR_RETURN(auto parts, pair("KEY=VALUE", item));
    out.insert_or_assign(std::move(parts.first), std::move(parts.second));
  }
  into = std::move(out);
  return {};
}

result<void> take(port_range& into, const written& from) {
  OR_RETURN(auto text, scalar("FIRST-LAST", from));
  auto at = text.find('-');
  if (at == std::string::npos)
    return expected("FIRST-LAST", text);
  OR_RETURN(auto first, number<std::uint16_t>(std::string_view{text}.substr(0, at)));
  OR_RETURN(auto last, number<std::uint16_t>(std::string_view{text}.substr(at + 1)));
  into.first = first;
  into.last = last;
  return {};
}

std::string text_of(const std::string& value) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out = "\"";
  for (char c : value) {
    if (c == '"' || c == '\\') {
      out += '\\';
      out += c;
    } else if (static_cast<unsigned char>(c) < 0x20) {
      out += "\\x";
      out += digits[static_cast<unsigned char>(c) >> 4];
      out += digits[static_cast<unsigned char>(c) & 15];
    } else {
      out += c;
    }
  }
  return out + '"';
}

template <class Items> std::string show_list(const Items& items) {
  std::string out = "[";
  for (const auto& item : items)
    out += (out.size() > 1 ? ", " : "") + text_of(item);
  return out + "]";
}

std::string text_of(bool value) { return value ? "true" : "false"; }
template <std::unsigned_integral Number>
requires(!std::is_same_v<Number, bool>) std::string text_of(Number value) {
  return std::to_string(value);
}

std::string text_of(duration value) {
  std::string out;
  for (const auto& u : units) {
    if (auto count = value / u.size; count > 0) {
      out += std::to_string(count) + std::string{u.name};
      value -= count * u.size;
    }
  }
  return out.empty() ? "0s" : out;
}

std::string text_of(runtime_kind value) { return show_enum(value); }
std::string text_of(proxy_mode value) { return show_enum(value); }
std::string text_of(pod_network value) { return show_enum(value); }
std::string text_of(const std::vector<std::string>& value) { return show_list(value); }

std::string text_of(const std::vector<peer>& value) {
  std::vector<std::string> items;
  for (const auto& one : value)
    items.push_back(one.name + "=" + one.address);
  return show_list(items);
}

std::string text_of(const std::map<std::string, std::string>& value) {
  std::string out = "{";
  for (const auto& [key, one] : value)
    out += (out.size() > 1 ? ", " : "") + text_of(key) + ": " + text_of(one);
  return out + "}";
}

std::string text_of(const port_range& value) {
  return std::to_string(value.first) + "-" + std::to_string(value.last);
}

template <class Enum> std::string names_text(Enum of) {
  std::string out;
  for (const auto& [name, one] : names_of(of))
    out += (out.empty() ? "" : ", ") + std::string{name};
  return out;
}

} // namespace

written written_text(std::string_view text) { return {.items = {std::string{text}}}; }

result<void> read(const value& into, const written& from) {
  return std::visit([&](auto* field) { return take(*field, from); }, into);
}

std::string show(const value& of) {
  return std::visit([](const auto* field) { return text_of(*field); }, of);
}

std::string show(duration span) { return text_of(span); }
std::string show(const std::string& text) { return text_of(text); }

std::string kind_of(const value& of) {
  return std::visit(
    [](const auto* field) -> std::string {
      using type = std::remove_cvref_t<decltype(*field)>;
      if constexpr (std::is_same_v<type, std::string>)
        return "text";
      else if constexpr (std::is_same_v<type, bool>)
        return "true, false";
      else if constexpr (std::is_integral_v<type>)
        return "number";
      else if constexpr (std::is_same_v<type, duration>)
        return "duration";
      else if constexpr (std::is_enum_v<type>)
        return names_text(*field);
      else if constexpr (std::is_same_v<type, port_range>)
        return "FIRST-LAST";
      else if constexpr (std::is_same_v<type, list>)
        return "list";
      else
        return "list of KEY=VALUE";
    },
    of);
}

} // namespace troupe::settings
