#include "config/base/ip_range.hpp"

#include <doctest/doctest.h>

#include <tuple>
#include <vector>

namespace troupe {
namespace {

ip_range network(const std::string& text) { return ip_range::parse(text).value(); }

TEST_CASE("ip range: texts are read, and written in their canonical form") {
  const std::vector<std::tuple<std::string, std::string, std::string>> rows{
    {"10.1.2.3", "10.1.2.3", "10.1.2.3/32"},
    {"10.1.2.3/32", "10.1.2.3", "10.1.2.3/32"},
    {"10.111.2.3/12", "10.96.0.0/12", "10.96.0.0/12"},
    {"255.255.255.255/0", "0.0.0.0/0", "0.0.0.0/0"},
    {"FD00:0::0001", "fd00::1", "fd00::1/128"},
    {"fd00::ffff/113", "fd00::8000/113", "fd00::8000/113"}};
  for (const auto& [given, text, cidr] : rows) {
    CHECK(network(given).text() == text);
    CHECK(network(given).cidr() == cidr);
    CHECK(ip_range::parse_address(given).has_value() == (given.find('/') == std::string::npos));
  }
  for (const std::string bad :
       {"", "/8", "10.1.2", "10.1.2.256", "10.0.0.0/", "10.0.0.0/33", "::/129", "10.0.0.0/-1",
        "10.0.0.0/8x", " 10.0.0.1", "[::1]", "fe80::1%eth0"})
    CHECK_MESSAGE(!ip_range::parse(bad), bad);
  CHECK(!ip_range::parse(std::string{"10.0.0.1\0x", 10}));
}

TEST_CASE("ip range: a network holds its parts, sorts before them, and none of the other family") {
  const std::vector<std::tuple<std::string, std::string, bool>> rows{
    {"10.96.0.0/12", "10.111.255.255", true}, {"10.96.0.0/12", "10.112.0.0", false},
    {"10.0.0.0/8", "10.0.0.0/9", true},       {"fd00::/8", "fdff::/64", true},
    {"fd00::/64", "fd00:0:0:1::", false},     {"0.0.0.0/0", "::/0", false}};
  for (const auto& [first, second, holds] : rows) {
    CHECK(network(first).holds(network(second)) == holds);
    CHECK_FALSE(network(second).holds(network(first)));
    CHECK(network(second).overlaps(network(first)) == holds);
    CHECK(network(first) < network(second));
  }
}

TEST_CASE("ip range: parts and addresses are counted from 0, and end with the network") {
  const std::vector<std::tuple<std::string, std::uint64_t, int, std::string>> rows{
    {"10.244.0.0/16", 0, 16, "10.244.0.0/16"},
    {"10.244.0.0/16", 255, 24, "10.244.255.0/24"},
    {"10.244.0.0/16", 5, 26, "10.244.1.64/26"},
    {"10.244.0.0/16", 256, 24, ""},
    {"10.244.0.0/16", 0, 15, ""},
    {"10.244.0.0/16", 0, 33, ""},
    {"fd00::/48", 258, 64, "fd00:0:0:102::/64"},
    {"fd00::/64", UINT64_MAX, 128, "fd00::ffff:ffff:ffff:ffff/128"}};
  for (const auto& [whole, n, length, expected] : rows) {
    const auto part = network(whole).part(n, length);
    CHECK((part ? part->cidr() : "") == expected);
  }
  CHECK(network("10.96.0.0/12").address(266) == "10.96.1.10");
  CHECK(network("10.0.0.0/30").address(4).empty());
  CHECK(with_port("10.0.0.1", 80) == "10.0.0.1:80");
  CHECK(with_port("fd00::1", 80) == "[fd00::1]:80");
}

} // namespace
} // namespace troupe
