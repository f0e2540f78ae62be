#include "runtime/host/resolv.hpp"

#include <doctest/doctest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

using namespace troupe;

TEST_CASE("resolv: pods are not sent to an address that only the node has") {
  std::string directory = "/tmp/troupe-resolv-XXXXXX";
  REQUIRE(mkdtemp(directory.data()) != nullptr);
  auto put = [&](const std::string& name, const std::string& text) {
    std::ofstream(directory + name) << text;
    return directory + name;
  };
  auto stub = put("/stub", "nameserver 127.0.0.53\noptions edns0\nsearch a.example\n");
  auto real = put("/real", "nameserver 192.0.2.1\nsearch a.example b.example\n");
  using dns = runtime::dns_config;
  CHECK(runtime::read_resolv(stub, real) == dns{{"192.0.2.1"}, {"a.example", "b.example"}, {}});
  CHECK(runtime::read_resolv(real, stub).servers == std::vector<std::string>{"192.0.2.1"});
  CHECK(runtime::read_resolv(stub, directory + "/none").servers
        == std::vector<std::string>{"127.0.0.53"});
  std::filesystem::remove_all(directory);
}

TEST_CASE("resolv: the file is read as glibc reads it") {
  const std::pair<std::string, runtime::dns_config> rows[] = {
    {"nameserver 192.0.2.54 # set by hand\n", {{"192.0.2.54"}, {}, {}}},
    {"#nameserver 192.0.2.1\n;search a\n nameserver 192.0.2.2\nnameservers 192.0.2.3", {}},
    {"nameserver\t192.0.2.1 192.0.2.2\r\nsearch a. b ; c\r\n", {{"192.0.2.1"}, {"a", "b"}, {}}},
    {"nameserver dns.example\nnameserver\nnameserver 10.1\nnameserver FE80::0:1%eth0",
     {{"10.0.0.1", "fe80::1%eth0"}, {}, {}}},
    {"nameserver 1.0.0.1\nnameserver 1.0.0.2\nnameserver 1.0.0.3\nnameserver 1.0.0.4",
     {{"1.0.0.1", "1.0.0.2", "1.0.0.3"}, {}, {}}},
    {"search a b\ndomain c d\nsearch\n", {{}, {"c"}, {}}},
    {"domain c\nsearch .\n", {}},
    {"options ndots:2 rotate\noptions ndots:3", {{}, {}, {"rotate", "ndots:3"}}}};
  for (const auto& row : rows)
    CHECK_MESSAGE(runtime::parse_resolv(row.first) == row.second, row.first);
  CHECK(runtime::read_resolv("/no/such/file") == runtime::dns_config{});
}
