// '%s has %d'.format([name, count])
#include "config/cel/library/shared.hpp"
#include "config/cel/utf8.hpp"

#include <array>
#include <bit>
#include <cctype>
#include <cmath>

namespace troupe::cel {
namespace {

constexpr int most_decimals = 100;
constexpr int usual_decimals = 6;
using maybe_text = std::optional<std::string>;

template <class Number, class... How> std::string digits_of(Number number, How... how) {
  if constexpr (std::is_floating_point_v<Number>)
    if (!std::isfinite(number))
      return std::isnan(number) ? "NaN" : number > 0 ? "Infinity" : "-Infinity";
  std::array<char, 400 + most_decimals> room{};
  return {room.data(), std::to_chars(room.begin(), room.end(), number, how...).ptr};
}

/// The fewest digits that tell the number, and no exponent.
std::string in_full(double number) {
  if (!std::isfinite(number) || std::abs(number) < 0x1p53)
    return digits_of(number, std::chars_format::fixed);
  auto out = digits_of(number, std::chars_format::scientific);
  auto digits = std::stoul(out.substr(out.find('e') + 1)) + 1;
  out.erase(out.find('e'));
  std::erase(out, '.');
  out.resize(digits + (number < 0 ? 1 : 0), '0');
  return out;
}

/// Kubernetes prints for American readers: 1,234.50 and 1.234500×10⁰³.
std::string for_readers(char letter, int decimals, double number) {
  if (!std::isfinite(number))
    return std::isnan(number) ? "NaN" : number > 0 ? "∞" : "-∞";
  const std::string sign = number < 0 ? "-" : "";
  if (letter == 'f') {
    auto out = digits_of(std::abs(number), std::chars_format::fixed, decimals);
    for (auto at = std::min(out.find('.'), out.size()); at > 3; at -= 3)
      out.insert(at - 3, ",");
    return sign + out;
  }
  constexpr std::array raised{"⁰", "¹", "²", "³", "⁴", "⁵", "⁶", "⁷", "⁸", "⁹"};
  const auto plain = digits_of(std::abs(number), std::chars_format::scientific, usual_decimals);
  std::string_view exponent = plain;
  auto out = sign + std::string{cut(exponent, 'e')} + "×10";
  for (auto c : exponent)
    out += is_digit(c) ? raised[static_cast<std::size_t>(c - '0')] : c == '-' ? "⁻" : "";
  return out;
}

/// With one U+FFFD for each run of bytes that are no UTF-8.
std::string legible(std::string_view bytes) {
  std::string out;
  for (auto broken = false; !bytes.empty();) {
    auto width = std::max(1, std::countl_one(static_cast<unsigned char>(bytes[0])));
    auto next = bytes.substr(0, static_cast<std::size_t>(width));
    auto again = std::exchange(broken, !is_utf8(next));
    out += !broken ? next : again ? "" : "\ufffd";
    bytes.remove_prefix(broken ? 1 : next.size());
  }
  return out;
}

maybe_text in_base(const value& v, int base) {
  if (v.is(kind::natural))
    return digits_of(v.natural, base);
  if (v.is(kind::integer) || (base == 2 && v.is(kind::boolean)))
    return digits_of(v.integer, base);
  if (base == 10 && v.is(kind::real))
    return in_full(v.real);
  if (base == 16 && (v.is(kind::string) || v.is(kind::bytes)))
    return hex_text(v.text());
  return std::nullopt;
}

maybe_text described(const value& v, evaluation& run);

/// Kubernetes has the older form, which writes what is in a list or map as an expression.
maybe_text as_expression(const value& v, evaluation& run) {
  switch (v.what) {
  case kind::string: return quoted_text(v.text());
  case kind::bytes: return "b" + quoted_text(legible(v.text()));
  case kind::duration:
  case kind::timestamp: return to_string(scalar(v.what)) + "(" + quoted_text(time_text(v)) + ")";
  case kind::real:
    return std::isfinite(v.real) ? digits_of(v.real, std::chars_format::fixed, usual_decimals)
                                 : quoted_text(plain_text(v));
  default: return described(v, run);
  }
}

maybe_text described_part(const value& v, evaluation& run) {
  auto out = run.as_kubernetes() ? as_expression(v, run) : described(v, run);
  run.work(out ? 8 + out->size() : 0);
  return out;
}

maybe_text described_whole(const value& v, evaluation& run) {
  const evaluation::descent deeper{run, 4};
  auto pairs = v.has_keys() ? entries(v, run) : std::span<const entry>{};
  std::vector<std::pair<std::string, std::string>> parts;
  for (std::size_t i = 0; i < v.size; ++i) {
    auto key = pairs.empty() ? "" : described_part(pairs[i].key, run);
    auto part = described_part(pairs.empty() ? element(v, i, run) : pairs[i].mapped, run);
    if (!key || !part)
      return std::nullopt;
    parts.emplace_back(*key, (pairs.empty() ? "" : run.as_kubernetes() ? ":" : ": ") + *part);
  }
  if (!pairs.empty())
    std::sort(parts.begin(), parts.end());
  std::string out;
  for (const auto& part : parts)
    out.append(&part == parts.data() ? "" : ", ").append(part.first).append(part.second);
  return v.has_keys() ? "{" + out + "}" : "[" + out + "]";
}

maybe_text described(const value& v, evaluation& run) {
  switch (v.what) {
  case kind::real: return run.as_kubernetes() ? plain_text(v) : in_full(v.real);
  case kind::bytes: return legible(v.text());
  case kind::timestamp: {
    auto in_utc = v;
    in_utc.zone = 0;
    return time_text(run.as_kubernetes() ? v : in_utc);
  }
  case kind::object:
  case kind::list:
  case kind::map: return described_whole(v, run);
  default: return v.what <= kind::type ? maybe_text{plain_text(v)} : std::nullopt;
  }
}

maybe_text clause(char letter, int decimals, const value& v, evaluation& run) {
  if (letter == 's')
    return described(v, run);
  if (letter == 'f' || letter == 'e') {
    if (run.as_kubernetes() && v.is_number())
      return for_readers(letter, decimals, as_real(v));
    auto form = letter == 'f' ? std::chars_format::fixed : std::chars_format::scientific;
    return v.is_number() ? maybe_text{digits_of(as_real(v), form, decimals)} : std::nullopt;
  }
  auto base = letter == 'd' ? 10 : letter == 'b' ? 2 : letter == 'o' ? 8 : 16;
  auto out = in_base(v, base);
  if (out && base == 16)
    for (auto& c : *out)
      c = static_cast<char>(letter == 'x' ? std::tolower(c) : std::toupper(c));
  return out;
}

value filled(arguments a, evaluation& run) {
  auto rest = a[0].text();
  std::string out;
  for (std::size_t used = 0; rest.find('%') != rest.npos; rest.remove_prefix(1)) {
    out += cut(rest, '%');
    if (rest.starts_with('%')) {
      out += '%';
      continue;
    }
    auto decimals = usual_decimals;
    if (rest.starts_with('.')) {
      auto digits = rest.substr(1, rest.find_first_not_of("0123456789", 1) - 1);
      decimals = read_whole<int>(digits).value_or(most_decimals + 1);
      rest.remove_prefix(digits.size() + 1);
    }
    if (decimals > most_decimals || rest.find_first_of("sdfebxXo") != 0)
      return of_error("could not parse formatting clause: want %s %d %f %.2f %e %b %x %X %o or %%");
    if (used == a[1].size)
      return run.error("index " + std::to_string(used) + " out of range");
    auto given = element(a[1], used++, run);
    auto text = clause(rest[0], decimals, given, run);
    if (!text)
      return run.error("error during formatting: %" + std::string{rest[0]} + " cannot be used on "
                       + std::string{name_of(given.what)});
    run.work(text->size());
    out += *text;
  }
  return run.text(out.append(rest));
}

} // namespace

std::string hex_text(std::string_view bytes) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string out;
  for (const unsigned char byte : bytes)
    out += {digits[byte / 16], digits[byte % 16]};
  return out;
}

void add_formatting(function_table& to) {
  to.add(".format", "string list(dyn) -> string", filled, price::read_first);
}

} // namespace troupe::cel
