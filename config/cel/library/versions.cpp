// semver('1.2.3-rc.1'). The value is its text without the build.
#include "config/cel/library/shared.hpp"

#include <re2/re2.h>
#include <tuple>

namespace troupe::cel {
namespace {

/// "v1.02" is "1.2.0".
std::string normalized_version(std::string_view text) {
  text.remove_prefix(text.starts_with('v') ? 1 : 0);
  auto bare = text.find_first_of("-+") == text.npos && !text.ends_with('.');
  std::string out;
  for (int i = 0; i < 3; ++i) {
    auto part = text.empty() && bare && i > 0 ? "0" : i < 2 ? cut(text, '.') : text;
    while (part.size() > 1 && part[0] == '0' && is_digit(part[1]))
      part.remove_prefix(1);
    out.append(i > 0 ? "." : "").append(part);
  }
  return out;
}

value to_version(arguments a, evaluation& run) {
  static const re2::RE2 form{[] {
    const std::string number = R"((0|[1-9]\d{0,17}|[1-8]\d{18}))";
    const std::string word = "(" + number + R"(|\d*[-a-zA-Z][-[:alnum:]]*))";
    return number + "(\\." + number + "){2}(-" + word + "(\\." + word + ")*)?"
           + R"((\+[-[:alnum:]]+(\.[-[:alnum:]]+)*)?)";
  }()};
  auto text = a.back().is_true() ? normalized_version(a[0].text()) : std::string{a[0].text()};
  if (!re2::RE2::FullMatch(text, form))
    return run.error(quoted_text(a[0].text()) + " is no semantic version: want Major.Minor.Patch");
  return run.text(text.substr(0, text.find('+')), kind::semver);
}

/// Word by word: numbers by their value and before all others.
int order_of_words(std::string_view a, std::string_view b) {
  auto rank = [](std::string_view word) {
    auto number = std::ranges::all_of(word, is_digit);
    return std::tuple{!number, number ? word.size() : 0, word};
  };
  while (!a.empty() || !b.empty())
    if (auto found = three_way(rank(cut(a, '.')), rank(cut(b, '.'))); found != 0)
      return found;
  return 0;
}

template <int Place> value version_number(arguments a, evaluation&) {
  auto text = a[0].text();
  auto numbers = cut(text, '-');
  for (int i = 0; i < Place; ++i)
    cut(numbers, '.');
  return of_integer(read_whole<std::int64_t>(cut(numbers, '.')).value_or(0));
}

} // namespace

int order_of_versions(const value& a, const value& b) {
  auto x = a.text();
  auto y = b.text();
  if (auto found = order_of_words(cut(x, '-'), cut(y, '-')); found != 0)
    return found;
  return x.empty() || y.empty() ? three_way(x.empty(), y.empty()) : order_of_words(x, y);
}

void add_versions(function_table& to) {
  for (const std::string takes : {"string", "string bool"}) {
    to.add("semver", takes + " -> Semver", to_version, price::read_first);
    to.add("isSemver", takes + " -> bool", succeeds<to_version>, price::read_first);
  }
  to.add(".major", "Semver -> int", version_number<0>);
  to.add(".minor", "Semver -> int", version_number<1>);
  to.add(".patch", "Semver -> int", version_number<2>);
}

} // namespace troupe::cel
