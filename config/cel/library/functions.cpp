#include "config/cel/library/functions.hpp"

#include "config/base/invariant.hpp"
#include "config/cel/library/shared.hpp"

namespace troupe::cel {
namespace {

/// Signatures name a type by its last word: Quantity, IP, Duration.
kind kind_in_signature(std::string_view word) {
  for (std::uint8_t i = 0; i <= static_cast<std::uint8_t>(kind::dyn); ++i)
    if (auto name = name_of(kind{i}); name.substr(name.rfind('.') + 1) == word)
      return kind{i};
  invariant(word.size() == 1, "a signature names an unknown type");
  return kind::parameter;
}

/// Takes one type off the text; `each` is what # stands for.
type take_type(std::string_view& text, std::string_view each) {
  auto word = text.substr(0, text.find_first_of(" (,)"));
  text.remove_prefix(word.size());
  auto out = scalar(kind_in_signature(word == "#" ? each : word));
  if (out.is(kind::parameter))
    out.name = word;
  if (out.open() || (out.what >= kind::string && out.what <= kind::map))
    out.most = largest_text;
  if (text.starts_with('(')) {
    while (!text.starts_with(')')) {
      text.remove_prefix(1);
      out.parts.push_back(take_type(text, each));
    }
    text.remove_prefix(1);
  }
  return out;
}

using type_bindings = std::map<std::string, type>;

bool fits(const type& wanted, const type& given, type_bindings& bound) {
  if (wanted.is(kind::parameter)) {
    auto& so_far = bound.try_emplace(wanted.name, given).first->second;
    auto both = join(so_far, given);
    if (both)
      so_far = *both;
    return both.has_value();
  }
  if (!wanted.open() && !given.open() && wanted.what != given.what)
    return false;
  for (std::size_t i = 0; i < wanted.parts.size(); ++i)
    if (!fits(wanted.parts[i], given.open() ? type{} : given.parts[i], bound))
      return false;
  return true;
}

type filled_in(const type& form, const type_bindings& bound) {
  if (form.is(kind::parameter))
    return bound.contains(form.name) ? bound.at(form.name) : type{kind::unset, 0};
  if (form.is(kind::optional))
    return optional_of(filled_in(form.parts[0], bound));
  return form.is(kind::list) ? list_of(filled_in(form.parts[0], bound), form.most) : form;
}

} // namespace

void function_table::add(std::string_view name, std::string_view signature, operation perform,
                         price costs, growth grows) {
  auto form = cut(signature, ';');
  cut(signature, ' ');
  do {
    auto each = cut(signature, ' ');
    overload row{name.starts_with('.'), {}, {}, perform, costs, grows};
    auto rest = form;
    for (auto word = cut(rest, ' '); word != "->"; word = cut(rest, ' '))
      row.takes.push_back(take_type(word, each));
    row.gives = take_type(rest, each);
    invariant(row.takes.size() <= most_arguments, "a signature has too many arguments");
    auto& rows = all[std::string{name.substr(row.on_receiver ? 1 : 0)}];
    rows.push_back(std::move(row));
  } while (!signature.empty());
}

std::optional<type> applied(const overload& called, std::span<const type> given) {
  type_bindings bound;
  for (std::size_t i = 0; i < given.size(); ++i)
    if (!fits(called.takes[i], given[i], bound))
      return std::nullopt;
  return filled_in(called.gives, bound);
}

std::span<const overload> overloads_of(std::string_view name) {
  static const auto table = [] {
    function_table out;
    for (auto* rows : {add_operators, add_conversions, add_strings, add_formatting, add_patterns,
                       add_lists, add_optionals, add_math, add_times, add_addresses, add_urls,
                       add_quantities, add_versions, add_authorizer})
      rows(out);
    return out;
  }();
  auto at = table.all.find(name);
  return at == table.all.end() ? std::span<const overload>{} : at->second;
}

} // namespace troupe::cel
