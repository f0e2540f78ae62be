// Regular expressions, and the formats that Kubernetes knows by name.
#include "config/cel/library/shared.hpp"
#include "config/cel/utf8.hpp"
#include "config/schema/bounds.hpp"
#include "config/schema/name_forms.hpp"
#include "config/schema/pattern.hpp"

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
    pattern = &fresh.emplace(schema::re2_form(a[1].text()), re2::RE2::Quiet);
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

using name_check = std::string (*)(std::string_view);

template <name_check Check> std::string name_fault(const value& v, evaluation&) {
  return Check(v.text());
}
/// The start of a generated name may end with a dash. Kubernetes hides the letter before it too.
template <name_check Check> std::string prefix_fault(const value& v, evaluation&) {
  auto text = v.text();
  return v.size > 1 && text.ends_with('-') ? Check(std::string{text.substr(0, v.size - 2)} + 'a')
                                           : Check(text);
}
std::string uri_fault(const value& v, evaluation& run) {
  return is_url(v, run) ? "" : "parse " + quoted_text(v.text()) + ": invalid URI for request";
}
std::string uuid_fault(const value& v, evaluation&) {
  return schema::has_format("uuid", v.text()) ? "" : "does not match the UUID format";
}
std::string byte_fault(const value& v, evaluation&) {
  return v.size > 0 && schema::has_format("byte", v.text()) ? "" : "invalid base64";
}
std::string date_fault(const value& v, evaluation&) {
  return schema::has_format("date", v.text()) ? "" : "invalid date";
}
std::string datetime_fault(const value& v, evaluation&) {
  std::string text{v.text()};
  std::ranges::replace(text, 't', 'T');
  std::ranges::replace(text, 'z', 'Z');
  return schema::has_format("datetime", text) ? "" : "invalid datetime";
}

struct named_format {
  std::string_view name;
  std::string (*fault)(const value&, evaluation&); // empty: there is none
};

constexpr auto named_formats = std::to_array<named_format>({
  {"dns1123Label", name_fault<schema::dns_label>},
  {"dns1123Subdomain", name_fault<schema::dns_subdomain>},
  {"dns1035Label", name_fault<schema::dns_1035_label>},
  {"dns1123LabelPrefix", prefix_fault<schema::dns_label>},
  {"dns1123SubdomainPrefix", prefix_fault<schema::dns_subdomain>},
  {"dns1035LabelPrefix", prefix_fault<schema::dns_1035_label>},
  {"qualifiedName", name_fault<schema::qualified_name>},
  {"labelValue", name_fault<schema::label_value>},
  {"uri", uri_fault},
  {"uuid", uuid_fault},
  {"byte", byte_fault},
  {"date", date_fault},
  {"datetime", datetime_fault},
});

value format_by_name(arguments a, evaluation& run) {
  auto at = std::ranges::find(named_formats, a[0].text(), &named_format::name);
  return at == named_formats.end() ? none() : run.some(pointing(kind::format, &*at));
}

value faults_by_format(arguments a, evaluation& run) {
  auto fault = a[0].as<named_format>().fault(a[1], run);
  return fault.empty() ? none() : run.some(run.list(std::array{run.text(fault)}));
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
