// JSON Schema's formats of strings, those that Kubernetes checks.
#include "config/api/object.hpp"
#include "config/schema/bounds.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <charconv>
#include <re2/re2.h>

namespace troupe::schema {
namespace {

using text = std::string_view;
using test = bool (*)(text);

bool matches(text s, const re2::RE2& form) {
  return re2::RE2::FullMatch(re2::StringPiece{s.data(), s.size()}, form);
}

bool is_address(int family, text s) {
  std::array<unsigned char, 16> bytes{};
  return inet_pton(family, std::string{s}.c_str(), bytes.data()) == 1;
}
bool is_ipv4(text s) { return is_address(AF_INET, s); }
bool is_ipv6(text s) { return is_address(AF_INET6, s); }

bool is_cidr(text s) {
  auto slash = s.find('/');
  if (slash == s.npos)
    return false;
  auto length = s.substr(slash + 1);
  int bits = -1;
  auto [end, error] = std::from_chars(length.data(), length.data() + length.size(), bits);
  auto address = s.substr(0, slash);
  auto most = is_ipv4(address) ? 32 : is_ipv6(address) ? 128 : -1;
  return error == std::errc{} && end == length.data() + length.size() && bits >= 0 && bits <= most;
}

bool is_date_time(text s) { return api::parse_time(s).has_value(); }
bool is_date(text s) { return api::parse_time(std::string{s} + "T00:00:00Z").has_value(); }

bool is_duration(text s) {
  static const re2::RE2 form{R"([-+]?(0|(([0-9]+(\.[0-9]*)?|\.[0-9]+) ?)"
                             R"((ns|us|µs|μs|ms|s|m|h|d|w|[a-z]+) ?)+))"};
  return matches(s, form);
}
bool is_uuid(text s) {
  static const re2::RE2 form{
    "(?i)[0-9a-f]{8}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{12}"};
  return matches(s, form);
}
bool is_uuid3(text s) {
  static const re2::RE2 form{
    "(?i)[0-9a-f]{8}-?[0-9a-f]{4}-?3[0-9a-f]{3}-?[0-9a-f]{4}-?[0-9a-f]{12}"};
  return matches(s, form);
}
bool is_uuid4(text s) {
  static const re2::RE2 form{
    "(?i)[0-9a-f]{8}-?[0-9a-f]{4}-?4[0-9a-f]{3}-?[89ab][0-9a-f]{3}-?[0-9a-f]{12}"};
  return matches(s, form);
}
bool is_uuid5(text s) {
  static const re2::RE2 form{
    "(?i)[0-9a-f]{8}-?[0-9a-f]{4}-?5[0-9a-f]{3}-?[89ab][0-9a-f]{3}-?[0-9a-f]{12}"};
  return matches(s, form);
}
bool is_hostname(text s) {
  static const re2::RE2 form{R"([a-zA-Z0-9]([-a-zA-Z0-9]{0,61}[a-zA-Z0-9])?)"
                             R"((\.[a-zA-Z0-9]([-a-zA-Z0-9]{0,61}[a-zA-Z0-9])?)*\.?)"};
  return s.size() <= 255 && matches(s, form);
}
bool is_email(text s) {
  static const re2::RE2 form{R"([^\s@<>]+@[^\s@<>]+)"};
  return matches(s, form);
}
bool is_uri(text s) {
  static const re2::RE2 form{R"(([a-zA-Z][a-zA-Z0-9+.-]*:[^\s]+)|(/[^\s]*))"};
  return matches(s, form);
}
bool is_mac(text s) {
  static const re2::RE2 form{"([0-9A-Fa-f]{2}[:-]){5}([0-9A-Fa-f]{2})"};
  return matches(s, form);
}
bool is_base64(text s) {
  static const re2::RE2 form{"([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?"};
  return matches(s, form);
}
bool is_hex_color(text s) {
  static const re2::RE2 form{"#?([0-9a-fA-F]{3}|[0-9a-fA-F]{6})"};
  return matches(s, form);
}
bool is_object_id(text s) {
  static const re2::RE2 form{"[0-9a-fA-F]{24}"};
  return matches(s, form);
}
bool is_short_name(text s) {
  static const re2::RE2 form{"[a-z0-9]([-a-z0-9]*[a-z0-9])?"};
  return s.size() <= 63 && matches(s, form);
}
bool is_long_name(text s) {
  static const re2::RE2 form{R"([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)"};
  return s.size() <= 253 && matches(s, form);
}

constexpr std::array<std::pair<text, test>, 21> table{{
  {"bsonobjectid", is_object_id},
  {"byte", is_base64},
  {"cidr", is_cidr},
  {"date", is_date},
  {"date-time", is_date_time},
  {"datetime", is_date_time},
  {"duration", is_duration},
  {"email", is_email},
  {"hexcolor", is_hex_color},
  {"hostname", is_hostname},
  {"ipv4", is_ipv4},
  {"ipv6", is_ipv6},
  {"k8s-long-name", is_long_name},
  {"k8s-short-name", is_short_name},
  {"mac", is_mac},
  {"uri", is_uri},
  {"uuid", is_uuid},
  {"uuid3", is_uuid3},
  {"uuid4", is_uuid4},
  {"uuid5", is_uuid5},
  {"bson-object-id", is_object_id},
}};

} // namespace

bool has_format(text format, text given) {
  auto at =
    std::find_if(table.begin(), table.end(), [&](auto& row) { return row.first == format; });
  return at == table.end() || at->second(given);
}

} // namespace troupe::schema
