// '%s has %d'.format([name, count])
#include "config/cel/library/shared.hpp"
#include "config/cel/utf8.hpp"

#include <array>
#include <cctype>
#include <cmath>

namespace troupe::cel {
namespace {

constexpr int most_decimals = 100;
using maybe_text = std::optional<std::string>;

template <class Number, class... How> std::string digits_of(Number number, How... how) {
  if constexpr (std::is_floating_point_v<Number>)
    if (!std::isfinite(number))
      return std::isnan(number) ? "NaN" : number > 0 ? "Infinity" : "-Infinity";
  std::array<char, 400 + most_decimals> room{};
  return {room.data(), std::to_chars(room.begin(), room.end(), number, how...).ptr};
}

maybe_text in_base(const value& v, int base) {
  if (v.is(kind::natural))
    return digits_of(v.natural, base);
  if (v.is(kind::integer) || (base == 2 && v.is(kind::boolean)))
    return digits_of(v.integer, base);
  if (base == 10 && v.is(kind::real))
    return digits_of(v.real, std::chars_format::fixed);
  if (base == 16 && (v.is(kind::string) || v.is(kind::bytes)))
    return hex_text(v.text());
  return std::nullopt;
}

maybe_text described(const value& v, evaluation& run);

/// Kubernetes has the older form, which writes the strings of a list in quotes.
maybe_text described_part(const value& v, evaluation& run) {
  auto out = run.as_kubernetes() && v.is(kind::string) ? quoted_text(v.text()) : described(v, run);
  run.work(out ? 8 + out->size() : 0);
  return out;
}

maybe_text described_whole(const value& v, evaluation& run) {
  const evaluation::descent deeper{run, 4};
  auto pairs = v.is(kind::map) ? entries(v, run) : std::span<const entry>{};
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
  return v.is(kind::map) ? "{" + out + "}" : "[" + out + "]";
}

maybe_text described(const value& v, evaluation& run) {
  switch (v.what) {
  case kind::real: return in_base(v, 10);
  case kind::bytes: return is_utf8(v.text()) ? maybe_text{v.text()} : std::nullopt;
  case kind::list:
  case kind::map: return described_whole(v, run);
  default: return v.what <= kind::type ? maybe_text{plain_text(v)} : std::nullopt;
  }
}

maybe_text clause(char letter, int decimals, const value& v, evaluation& run) {
  if (letter == 's')
    return described(v, run);
  if (letter == 'f' || letter == 'e') {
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
    auto decimals = 6;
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
