// The forms of names that both validation and CEL's `format` know.
#pragma once

#include <string>
#include <string_view>

namespace troupe::schema {

/// Each returns what is wrong, in Kubernetes' words; "" when nothing is.
std::string dns_label(std::string_view s);      // RFC 1123 label
std::string dns_subdomain(std::string_view s);  // RFC 1123 subdomain
std::string dns_1035_label(std::string_view s); // starts with a letter
std::string qualified_name(std::string_view s); // [prefix/]name
std::string label_value(std::string_view s);

/// What other forms are made of too.
inline bool lower(char c) { return c >= 'a' && c <= 'z'; }
inline bool lower_alnum(char c) { return lower(c) || (c >= '0' && c <= '9'); }
inline bool alnum(char c) { return lower_alnum(c) || (c >= 'A' && c <= 'Z'); }
inline std::string longer_than(std::size_t most) {
  return "must be no more than " + std::to_string(most) + " bytes";
}

} // namespace troupe::schema
