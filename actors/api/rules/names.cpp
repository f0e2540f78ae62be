#include "actors/api/rules/names.hpp"

#include "config/batch/cron.hpp"
#include "config/schema/name_forms.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <charconv>
#include <cstring>
#include <vector>

namespace troupe::rules {
namespace {

using text = std::string_view;

using schema::alnum;
using schema::longer_than;
using schema::lower;
using schema::lower_alnum;

bool number_within(text s, int low, int high) {
  int value = 0;
  auto [end, error] = std::from_chars(s.data(), s.data() + s.size(), value);
  return error == std::errc{} && end == s.data() + s.size() && value >= low && value <= high;
}

} // namespace

std::string dns_label(text s) { return schema::dns_label(s); }

std::string dns_subdomain(text s) { return schema::dns_subdomain(s); }

std::string dns_1035_label(text s) { return schema::dns_1035_label(s); }

std::string path_segment(text s) {
  if (s == "." || s == "..")
    return "may not be '" + std::string{s} + "'";
  if (s.find('/') != s.npos)
    return "may not contain '/'";
  if (s.find('%') != s.npos)
    return "may not contain '%'";
  return s.size() > 253 ? longer_than(253) : std::string{};
}

std::string qualified_name(text s) { return schema::qualified_name(s); }

std::string sysctl_name(text s) {
  auto segment = [](text part) {
    return !part.empty() && lower_alnum(part.front()) && lower_alnum(part.back())
           && std::all_of(part.begin(), part.end(),
                          [](char c) { return lower_alnum(c) || c == '-' || c == '_'; });
  };
  auto good = s.size() <= 253;
  for (auto rest = s; good;) {
    auto end = rest.find_first_of("./");
    good = segment(rest.substr(0, end));
    if (end == rest.npos)
      break;
    rest.remove_prefix(end + 1);
  }
  return good ? std::string{}
              : "must have at most 253 characters and match regex "
                "([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?";
}

std::string label_value(text s) { return schema::label_value(s); }

std::string port_name(text s) {
  if (s.size() > 15)
    return longer_than(15);
  if (s.empty()
      || !std::all_of(s.begin(), s.end(), [](char c) { return lower_alnum(c) || c == '-'; }))
    return "must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)";
  if (std::none_of(s.begin(), s.end(), lower))
    return "must contain at least one letter (a-z)";
  if (s.find("--") != s.npos)
    return "must not contain consecutive hyphens";
  return s.front() == '-' || s.back() == '-' ? "must not begin or end with a hyphen"
                                             : std::string{};
}

std::string header_name(text s) {
  auto good =
    !s.empty() && std::all_of(s.begin(), s.end(), [](char c) { return alnum(c) || c == '-'; });
  return good ? std::string{}
              : "a valid HTTP header must consist of alphanumeric characters or '-' (e.g. "
                "'X-Header-Name', regex used for validation is '[-A-Za-z0-9]+')";
}

std::string env_name(text s) {
  auto good = !s.empty() && std::all_of(s.begin(), s.end(), [](char c) {
    return c >= ' ' && c <= '~' && c != '=';
  });
  return good ? std::string{}
              : "a valid environment variable name must consist only of printable ASCII characters "
                "other than '='";
}

std::string config_key(text s) {
  if (s.size() > 253)
    return longer_than(253);
  auto good = !s.empty() && std::all_of(s.begin(), s.end(), [](char c) {
    return alnum(c) || c == '-' || c == '_' || c == '.';
  });
  if (!good)
    return "a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. "
           "'key.name',  or "
           "'KEY_NAME',  or 'key-name', regex used for validation is '[-._a-zA-Z0-9]+')";
  if (s == ".")
    return "must not be '.'";
  return s.substr(0, 2) == ".." ? "must not start with '..'" : std::string{};
}

std::string ip_address(text s) {
  std::array<unsigned char, 16> buffer{};
  std::string copy{s};
  if (inet_pton(AF_INET, copy.c_str(), buffer.data()) == 1
      || inet_pton(AF_INET6, copy.c_str(), buffer.data()) == 1)
    return {};
  return "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)";
}

std::string cidr(text s) {
  auto slash = s.find('/');
  auto six = s.find(':') != s.npos;
  if (slash == s.npos || !ip_address(s.substr(0, slash)).empty()
      || !number_within(s.substr(slash + 1), 0, six ? 128 : 32))
    return "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";
  return {};
}

std::string cron_schedule(text s) {
  auto parsed = batch::schedule::parse(s);
  return parsed ? std::string{} : parsed.error().message;
}

} // namespace troupe::rules
