// Functions of strings. Indexes count code points.
#include "config/cel/library/shared.hpp"
#include "config/cel/utf8.hpp"

#include <array>
#include <cstring>

namespace troupe::cel {
namespace {

constexpr auto nowhere = std::string_view::npos;

/// Linear, whatever the texts are.
std::size_t find_text(std::string_view in, std::string_view wanted, std::size_t from = 0) {
  if (wanted.empty() || from >= in.size())
    return wanted.empty() && from <= in.size() ? from : nowhere;
  const auto* at = memmem(in.data() + from, in.size() - from, wanted.data(), wanted.size());
  return at ? static_cast<std::size_t>(static_cast<const char*>(at) - in.data()) : nowhere;
}

value out_of_range(const value& index, evaluation& run) {
  return run.error("index out of range: " + plain_text(index));
}

value size_of(arguments a, evaluation& run) {
  if (!a[0].is(kind::string))
    return of_size(a[0].size);
  run.work(a[0].size / 16);
  return of_size(count_characters(a[0].text()));
}

value concatenated(arguments a, evaluation& run) {
  return run.text(std::string{a[0].text()}.append(a[1].text()), a[0].what);
}
value contains_text(arguments a, evaluation&) {
  return of_bool(find_text(a[0].text(), a[1].text()) != nowhere);
}
value starts(arguments a, evaluation&) { return of_bool(a[0].text().starts_with(a[1].text())); }
value ends(arguments a, evaluation&) { return of_bool(a[0].text().ends_with(a[1].text())); }

value character_at(arguments a, evaluation& run) {
  auto text = a[0].text();
  run.work(text.size() / 16);
  auto at = offset_of_character(text, a[1].integer);
  return at == nowhere ? out_of_range(a[1], run)
                       : of_text(text.substr(at, behind_character(text, at) - at));
}

template <bool Last> value index_in_text(arguments a, evaluation& run) {
  auto text = a[0].text();
  auto from = a.size() == 3 ? offset_of_character(text, a[2].integer) : Last ? text.size() : 0;
  if (a.size() == 3 && run.as_kubernetes()) {
    if (a[1].size == 0)
      return a[2];
    if (a[2].integer >= 0 && from >= text.size())
      return of_integer(-1);
  }
  if (from == nowhere)
    return out_of_range(a[2], run);
  run.work(Last ? text.size() * a[1].size / 1024 : 0);
  auto at = Last ? text.rfind(a[1].text(), from) : find_text(text, a[1].text(), from);
  return at == nowhere ? of_integer(-1) : of_size(count_characters(text.substr(0, at)));
}

template <char From, char To> value recased(arguments a, evaluation& run) {
  std::string out{a[0].text()};
  for (auto& c : out)
    if (c >= From && c < From + 26)
      c = static_cast<char>(c - From + To);
  return run.text(out);
}

value replaced(arguments a, evaluation& run) {
  auto text = a[0].text();
  auto left = a.size() == 4 && a[3].integer >= 0 ? a[3].integer : INT64_MAX;
  std::string out;
  std::size_t done = 0;
  for (auto at = find_text(text, a[1].text()); at != nowhere && left > 0; --left) {
    run.expect(out.size() + a[2].size);
    out.append(text.substr(done, at - done)).append(a[2].text());
    done = at + a[1].size;
    at = find_text(text, a[1].text(), a[1].size == 0 ? behind_character(text, at) : done);
  }
  return run.text(out.append(text.substr(done)));
}

value split(arguments a, evaluation& run) {
  auto text = a[0].text();
  auto left = a.size() == 3 && a[2].integer >= 0 ? a[2].integer : INT64_MAX;
  std::vector<value> out;
  for (; left > 0 && !(text.empty() && a[1].size == 0); --left) {
    auto at = left == 1        ? nowhere
              : a[1].size == 0 ? behind_character(text, 0)
                               : find_text(text, a[1].text());
    out.push_back(of_text(text.substr(0, at)));
    if (at == nowhere)
      break;
    text.remove_prefix(at + a[1].size);
  }
  return run.list(out);
}

value substring(arguments a, evaluation& run) {
  auto text = a[0].text();
  auto from = offset_of_character(text, a[1].integer);
  auto end = a.size() == 3 ? offset_of_character(text, a[2].integer) : text.size();
  if (from == nowhere || end == nowhere)
    return out_of_range(a[from == nowhere ? 1 : 2], run);
  if (from > end)
    return run.error("invalid substring range. start: " + plain_text(a[1])
                     + ", end: " + plain_text(a[2]));
  return of_text(text.substr(from, end - from));
}

value trimmed(arguments a, evaluation&) {
  constexpr std::string_view blanks = " \t\n\v\f\r\xc2\x85\u00a0\u1680\u2000\u2001\u2002\u2003"
                                      "\u2004\u2005\u2006\u2007\u2008\u2009\u200a\u2028\u2029"
                                      "\u202f\u205f\u3000";
  auto text = a[0].text();
  auto from = text.size();
  auto end = text.size();
  for (std::size_t at = 0, next = 0; at < text.size(); at = next) {
    next = behind_character(text, at);
    if (blanks.find(text.substr(at, next - at)) == nowhere) {
      from = std::min(from, at);
      end = next;
    }
  }
  return of_text(text.substr(from, end - from));
}

value joined(arguments a, evaluation& run) {
  std::string out;
  std::string_view between;
  for (const auto& one : elements(a[0], run)) {
    if (!one.is(kind::string))
      return refusal_of(one);
    run.expect(out.size() + between.size() + one.size);
    out.append(between).append(one.text());
    between = a.size() == 2 ? a[1].text() : "";
  }
  run.charge(out.size() / 10);
  return run.text(out);
}

value reversed_text(arguments a, evaluation& run) {
  auto text = a[0].text();
  std::string out{text};
  for (std::size_t at = 0, next = 0; at < text.size(); at = next) {
    next = behind_character(text, at);
    text.copy(&out[text.size() - next], next - at, at);
  }
  return run.text(out);
}

value in_quotes(arguments a, evaluation& run) { return run.text(quoted_text(a[0].text())); }

value pointer_key(arguments a, evaluation& run) {
  auto half = replaced(std::array{a[0], of_text("~"), of_text("~0")}, run);
  return replaced(std::array{half, of_text("/"), of_text("~1")}, run);
}

} // namespace

std::string quoted_text(std::string_view text) {
  constexpr std::string_view special = "\a\b\f\n\r\t\v\\\"";
  constexpr std::string_view letters = "abfnrtv\\\"";
  std::string out = "\"";
  for (auto c : text)
    if (auto which = special.find(c); which != nowhere)
      out += {'\\', letters[which]};
    else
      out += c;
  return out + '"';
}

void add_strings(function_table& to) {
  for (const auto* name : {"size", ".size"})
    for (const auto* form : {"# -> int; string bytes", "list(T) -> int", "map(K,V) -> int"})
      to.add(name, form, size_of);
  to.add("_+_", "# # -> #; string bytes", concatenated, price::read_both, growth::sum);
  to.add(".contains", "string string -> bool", contains_text, price::search);
  to.add(".startsWith", "string string -> bool", starts, price::read_shorter);
  to.add(".endsWith", "string string -> bool", ends, price::read_shorter);
  to.add(".charAt", "string int -> string", character_at, price::one, growth::printed);
  for (const auto* form : {"string string -> int", "string string int -> int"}) {
    to.add(".indexOf", form, index_in_text<false>, price::read_each);
    to.add(".lastIndexOf", form, index_in_text<true>, price::read_each);
  }
  for (const auto* form : {"# # # -> #; string", "# # # int -> #; string"})
    to.add(".replace", form, replaced, price::read_twice, growth::replaced);
  for (const auto* form : {"# # -> list(#); string", "# # int -> list(#); string"})
    to.add(".split", form, split, price::read_twice, growth::pieces);
  for (const auto* form : {"string int -> string", "string int int -> string"})
    to.add(".substring", form, substring, price::read_first, growth::same);
  for (const auto* form : {"list(string) -> string", "list(string) string -> string"})
    to.add(".join", form, joined, price::own, growth::joined);
  auto changes = [&](std::string_view name, operation perform) {
    to.add(name, "string -> string", perform, price::read_first, growth::same);
  };
  changes(".lowerAscii", recased<'A', 'a'>);
  changes(".upperAscii", recased<'a', 'A'>);
  changes(".trim", trimmed);
  changes(".reverse", reversed_text);
  changes("strings.quote", in_quotes);
  changes("jsonpatch.escapeKey", pointer_key);
}

} // namespace troupe::cel
