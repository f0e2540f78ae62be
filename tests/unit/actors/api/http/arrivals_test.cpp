#include "actors/api/http/arrivals.hpp"
#include "actors/api/http/parser.hpp"

#include <doctest/doctest.h>

namespace troupe::http::detail {
namespace {

TEST_CASE("arrivals: one client is refused at its limit, and many lose their oldest requests") {
  arrivals all{{.of_one = 10, .of_all = 20}};
  std::vector<arrivals::ticket> given_up;
  auto begin = [&] { return all.begin([&](arrivals::ticket t) { given_up.push_back(t); }); };
  auto first = begin();
  CHECK(all.hold(first, std::nullopt, 3));
  CHECK(all.hold(first, 1, 8));
  CHECK_FALSE(all.hold(begin(), 1, 3));
  auto second = begin();
  CHECK(all.hold(second, 2, 10));
  CHECK(given_up.empty());
  auto newcomer = begin();
  CHECK(all.hold(newcomer, 3, 5));
  CHECK(given_up == std::vector{first});
  CHECK_FALSE(all.hold(first, 1, 1));
  all.end(first);
  all.end(newcomer);
  CHECK(all.hold(begin(), 1, 10));
  CHECK(given_up.size() == 1);
}

TEST_CASE("arrivals: a request counts with what it holds, not with what it announces") {
  auto held_after = [](const std::string& bytes) {
    request_parser parser{{.header = 65536, .body = 3U << 20U}};
    REQUIRE(parser.feed("POST / HTTP/1.1\r\n" + bytes) == parsed::need_more);
    return parser.held();
  };
  const std::string announced = "Content-Length: 3000000\r\n\r\n";
  CHECK(held_after(announced + "x") < 1000);
  CHECK(held_after(announced + std::string(50'000, 'x')) > 50'000);
  CHECK(held_after("A: " + std::string(50'000, 'x')) > 50'000);
  std::string fields;
  for (int i = 0; i < 5000; ++i)
    fields += "a:\r\n";
  CHECK(held_after(fields + announced) > 400'000);
}

TEST_CASE("arrivals: the size line of a chunk has an end") {
  request_parser parser{{.header = 1000, .body = 3U << 20U}};
  CHECK(parser.feed("POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1;a=")
        == parsed::need_more);
  CHECK(parser.feed(std::string(2000, 'x')) == parsed::header_too_large);
}

} // namespace
} // namespace troupe::http::detail
