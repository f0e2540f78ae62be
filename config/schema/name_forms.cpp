#include "config/schema/name_forms.hpp"

#include <algorithm>

namespace troupe::schema {
namespace {

/// Lower-case alphanumeric at both ends, also '-' between.
bool label_form(std::string_view s) {
  return !s.empty() && lower_alnum(s.front()) && lower_alnum(s.back())
         && std::all_of(s.begin(), s.end(), [](char c) { return lower_alnum(c) || c == '-'; });
}

bool subdomain_form(std::string_view s) {
  while (true) {
    auto dot = s.find('.');
    if (!label_form(s.substr(0, dot)))
      return false;
    if (dot == s.npos)
      return true;
    s.remove_prefix(dot + 1);
  }
}

/// The form of label values and of the name part of keys.
bool name_form(std::string_view s) {
  return !s.empty() && alnum(s.front()) && alnum(s.back())
         && std::all_of(s.begin(), s.end(),
                        [](char c) { return alnum(c) || c == '-' || c == '_' || c == '.'; });
}

} // namespace

std::string dns_label(std::string_view s) {
  if (s.size() > 63)
    return longer_than(63);
  if (label_form(s))
    return {};
  return "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', "
         "and must "
         "start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used "
         "for "
         "validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')";
}

std::string dns_subdomain(std::string_view s) {
  if (s.size() > 253)
    return longer_than(253);
  if (subdomain_form(s))
    return {};
  return "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' "
         "or '.', and "
         "must start and end with an alphanumeric character (e.g. 'example.com', regex used for "
         "validation is "
         "'[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')";
}

std::string dns_1035_label(std::string_view s) {
  if (s.size() > 63)
    return longer_than(63);
  if (label_form(s) && lower(s.front()))
    return {};
  return "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with "
         "an "
         "alphabetic character, and end with an alphanumeric character (e.g. 'my-name',  or "
         "'abc-123', regex "
         "used for validation is '[a-z]([-a-z0-9]*[a-z0-9])?')";
}

std::string qualified_name(std::string_view s) {
  constexpr auto form =
    "must consist of alphanumeric characters, '-', '_' or '.', and must start and end with "
    "an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used "
    "for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')";
  auto slash = s.find('/');
  if (slash != s.npos && s.find('/', slash + 1) != s.npos)
    return std::string{"a qualified name "} + form
           + " with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')";
  auto name = slash == s.npos ? s : s.substr(slash + 1);
  if (slash == 0)
    return "prefix part must be non-empty";
  if (slash != s.npos)
    if (auto why = dns_subdomain(s.substr(0, slash)); !why.empty())
      return "prefix part " + why;
  if (name.empty())
    return "name part must be non-empty";
  if (name.size() > 63)
    return "name part " + longer_than(63);
  return name_form(name) ? std::string{} : std::string{"name part "} + form;
}

std::string label_value(std::string_view s) {
  if (s.size() > 63)
    return longer_than(63);
  if (s.empty() || name_form(s))
    return {};
  return "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or "
         "'.', and "
         "must start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or "
         "'12345', "
         "regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')";
}

} // namespace troupe::schema
