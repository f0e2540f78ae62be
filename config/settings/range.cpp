#include "config/settings/range.hpp"

#include "config/base/dns_names.hpp"
#include "config/settings/addresses.hpp"
#include "config/settings/values.hpp"

#include <algorithm>

namespace troupe::settings {
namespace {

std::uint64_t count_of(const value& of) {
  return std::visit(
    [](const auto* field) -> std::uint64_t {
      using type = std::remove_cvref_t<decltype(*field)>;
      if constexpr (std::is_same_v<type, duration>)
        return static_cast<std::uint64_t>(field->count()); // no text makes a negative one
      else if constexpr (std::is_integral_v<type>)
        return *field;
      else
        return 0;
    },
    of);
}

/// The text, or the items of a list.
list texts_of(const value& of) {
  if (const auto* const* text = std::get_if<std::string*>(&of))
    return {**text};
  if (const auto* const* all = std::get_if<list*>(&of))
    return **all;
  return {};
}

range number_that(std::string rule, std::function<bool(std::uint64_t)> holds) {
  return {std::move(rule),
          [holds = std::move(holds)](const value& v) { return holds(count_of(v)); }};
}

range text_that(std::string rule, std::function<bool(const std::string&)> holds) {
  return {std::move(rule), [holds = std::move(holds)](const value& v) {
            auto all = texts_of(v);
            return std::all_of(all.begin(), all.end(), holds);
          }};
}

/// "a, b or c"
template <class Items> std::string joined(const Items& all, std::string_view last) {
  std::string out;
  std::size_t i = 0;
  for (const auto& item : all) {
    if (i > 0)
      out += i + 1 == all.size() ? last : ", ";
    out += item;
    ++i;
  }
  return out;
}

std::function<bool(const std::string&)> among(std::initializer_list<std::string_view> all) {
  return [known = std::vector<std::string_view>{all}](const std::string& text) {
    return std::find(known.begin(), known.end(), text) != known.end();
  };
}

bool is_cidr(const std::string& text) { return parse_cidr(text).has_value(); }

} // namespace

limit::limit(duration span) : count(static_cast<std::uint64_t>(span.count())), text(show(span)) {}

range within(const limit& low, const limit& high) {
  return number_that("must be within " + low.text + " and " + high.text,
                     [a = low.count, b = high.count](auto n) { return n >= a && n <= b; });
}
range at_least(const limit& low) {
  return number_that("must be at least " + low.text, [a = low.count](auto n) { return n >= a; });
}
range at_most(const limit& high) {
  return number_that("must be at most " + high.text, [b = high.count](auto n) { return n <= b; });
}
range one_of_numbers(std::initializer_list<unsigned> all) {
  list names;
  for (auto n : all)
    names.push_back(std::to_string(n));
  return number_that("must be " + joined(names, " or "),
                     [known = std::vector<std::uint64_t>{all.begin(), all.end()}](auto n) {
                       return std::find(known.begin(), known.end(), n) != known.end();
                     });
}
range one_of(std::initializer_list<std::string_view> all) {
  return text_that("must be " + joined(all, " or "), among(all));
}
range each_of(std::initializer_list<std::string_view> all) {
  return text_that("must be of " + joined(all, ", "), among(all));
}
range network_like(std::string_view example) {
  auto rule = std::string{"must be a network"};
  if (!example.empty())
    rule += " such as " + std::string{example};
  return text_that(rule, is_cidr);
}
range or_empty(range of) {
  return {of.rule, [holds = of.holds](const value& v) {
            return texts_of(v) == list{std::string{}} || holds(v);
          }};
}

const range any{};
const range not_zero = number_that("must not be 0", [](auto n) { return n > 0; });
const range given = text_that("must be given", [](const auto& text) { return !text.empty(); });
const range dns_name = text_that("must be a DNS name in lower case", is_member_name);
const range address = text_that(
  "must be an address", [](const auto& text) { return ip_range::parse_address(text).has_value(); });
const range networks_only = text_that("must be networks", is_cidr);
const range host_ports = text_that("must be HOST:PORT,HOST:PORT,...", is_host_and_port);
const range first_to_last = {"must be FIRST-LAST with 0 < FIRST <= LAST", [](const value& v) {
                               const auto& ports = *std::get<port_range*>(v);
                               return ports.first > 0 && ports.first <= ports.last;
                             }};
const range path_prefix = text_that("must be a path such as /troupe", [](const auto& text) {
  return text.size() >= 2 && text.front() == '/' && text.back() != '/';
});
const range a_header = {"must name a header", [](const value& v) { return !texts_of(v).empty(); }};
const range a_token =
  text_that("must be ID.SECRET", [](const auto& text) { return text.find('.') == 6; });
const range a_hash =
  text_that("must be sha256:HEX", [](const auto& text) { return text.starts_with("sha256:"); });

} // namespace troupe::settings
