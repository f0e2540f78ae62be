// Regular expressions, and the formats that Kubernetes knows by name.
#include "config/cel/library/shared.hpp"
#include "config/cel/utf8.hpp"
#include "config/schema/bounds.hpp"

#include <array>
#include <re2/re2.h>

namespace troupe::cel {
namespace {

re2::StringPiece piece_of(std::string_view text) { return {text.data(), text.size()}; }

using pattern_use = value (*)(const re2::RE2&, arguments, evaluation&);

template <pattern_use Use> value with_pattern(arguments a, evaluation& run) {
  std::optional<re2::RE2> fresh;
  const auto* pattern = static_cast<const re2::RE2*>(a[1].beside);
  if (!pattern) {
    constexpr std::uint64_t steps_to_give_up = 1'000'000;
    pattern = &fresh.emplace(piece_of(a[1].text()), re2::RE2::Quiet);
    run.work(pattern->ok() ? 100 + 10 * std::uint64_t(pattern->ProgramSize()) : steps_to_give_up);
  }
  if (!pattern->ok())
    return run.error("error parsing regexp: " + pattern->error());
  run.work(std::uint64_t{a[0].size} * pattern->ProgramSize() / 64);
  return Use(*pattern, a, run);
}

value matches(const re2::RE2& pattern, arguments a, evaluation&) {
  return of_bool(re2::RE2::PartialMatch(piece_of(a[0].text()), pattern));
}

std::vector<value> matches_in(std::string_view text, const re2::RE2& pattern, std::size_t most,
                              evaluation& run) {
  std::vector<value> out;
  re2::StringPiece found;
  auto last_end = text.npos;
  for (std::size_t at = 0; out.size() < most && at <= text.size();) {
    run.work(8 + (text.size() - at) / 64);
    if (!pattern.Match(piece_of(text), at, text.size(), re2::RE2::UNANCHORED, &found, 1))
      break;
    auto end = static_cast<std::size_t>(found.data() - text.data()) + found.size();
    if (std::exchange(last_end, end) != end && is_utf8({found.data(), found.size()}))
      out.push_back(of_text({found.data(), found.size()}));
    at = found.empty() ? behind_character(text, end) : end;
  }
  return out;
}

value first_match(const re2::RE2& pattern, arguments a, evaluation& run) {
  auto all = matches_in(a[0].text(), pattern, 1, run);
  return all.empty() ? of_text("") : all[0];
}

value all_matches(const re2::RE2& pattern, arguments a, evaluation& run) {
  auto most = a.size() == 3 && a[2].integer >= 0 ? a[2].integer : INT64_MAX;
  return run.list(matches_in(a[0].text(), pattern, most, run));
}

bool is_label(std::string_view text) { return schema::has_format("k8s-short-name", text); }
bool is_subdomain(std::string_view text) { return schema::has_format("k8s-long-name", text); }
bool is_1035_label(std::string_view text) { return is_label(text) && !is_digit(text[0]); }
bool is_label_value(std::string_view text) {
  static const re2::RE2 form{"([[:alnum:]]([-_.[:alnum:]]{0,61}[[:alnum:]])?)?"};
  return re2::RE2::FullMatch(piece_of(text), form);
}
bool is_qualified(std::string_view text) {
  return (text.find('/') == text.npos || is_subdomain(cut(text, '/'))) && !text.empty()
         && is_label_value(text);
}
/// The start of a generated name may end with a dash.
template <bool (*Whole)(std::string_view)> bool is_start_of(std::string_view text) {
  return text.size() > 1 && text.ends_with('-')
           ? Whole(std::string{text.substr(0, text.size() - 1)} + 'a')
           : Whole(text);
}

struct named_format {
  std::string_view name;
  bool (*holds)(std::string_view); // null: it is a schema's format of that name
  std::string_view demand;
};

constexpr auto label_demand = "must be a lowercase RFC 1123 label: at most 63 of a-z, 0-9 and '-', "
                              "with no '-' at either end";
constexpr auto subdomain_demand = "must be a lowercase RFC 1123 subdomain: labels of a-z, 0-9 and "
                                  "'-', joined by '.', at most 253 characters";
constexpr auto label_1035_demand = "must be a DNS-1035 label: at most 63 of a-z, 0-9 and '-', with "
                                   "a letter first and no '-' last";

constexpr auto named_formats = std::to_array<named_format>({
  {"dns1123Label", is_label, label_demand},
  {"dns1123Subdomain", is_subdomain, subdomain_demand},
  {"dns1035Label", is_1035_label, label_1035_demand},
  {"dns1123LabelPrefix", is_start_of<is_label>, label_demand},
  {"dns1123SubdomainPrefix", is_start_of<is_subdomain>, subdomain_demand},
  {"dns1035LabelPrefix", is_start_of<is_1035_label>, label_1035_demand},
  {"qualifiedName", is_qualified, "must be a qualified name, such as 'example.com/My-name'"},
  {"labelValue", is_label_value,
   "must be at most 63 letters, digits, '-', '_' and '.', with a letter or digit at both ends"},
  {"uri", nullptr, "invalid URI"},
  {"uuid", nullptr, "does not match the UUID format"},
  {"byte", nullptr, "invalid base64"},
  {"date", nullptr, "invalid date"},
  {"datetime", nullptr, "invalid datetime"},
});

value format_by_name(arguments a, evaluation& run) {
  auto at = std::ranges::find(named_formats, a[0].text(), &named_format::name);
  return at == named_formats.end() ? none() : run.some(pointing(kind::format, &*at));
}

value faults_by_format(arguments a, evaluation& run) {
  const auto& format = a[0].as<named_format>();
  if (format.holds ? format.holds(a[1].text()) : schema::has_format(format.name, a[1].text()))
    return none();
  return run.some(run.list(std::array{of_text(format.demand)}));
}

template <std::size_t Row = 0> void add_named_formats(function_table& to) {
  to.add("format." + std::string{named_formats[Row].name}, "-> NamedFormat",
         [](arguments, evaluation&) { return pointing(kind::format, &named_formats[Row]); });
  if constexpr (Row + 1 < named_formats.size())
    add_named_formats<Row + 1>(to);
}

} // namespace

void add_patterns(function_table& to) {
  for (const auto* name : {"matches", ".matches"})
    to.add(name, "string string -> bool", with_pattern<matches>, price::pattern);
  to.add(".find", "# # -> #; string", with_pattern<first_match>, price::pattern, growth::same);
  for (const auto* form : {"# # -> list(#); string", "# # int -> list(#); string"})
    to.add(".findAll", form, with_pattern<all_matches>, price::pattern, growth::pieces);
  add_named_formats(to);
  to.add("format.named", "string -> optional_type(NamedFormat)", format_by_name);
  to.add(".validate", "NamedFormat string -> optional_type(list(string))", faults_by_format,
         price::named_pattern);
}

} // namespace troupe::cel
