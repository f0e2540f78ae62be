#include "config/base/result.hpp"

#include <doctest/doctest.h>

#include <memory>

#include <string>

namespace troupe {
namespace {

result<int> digits(std::string_view text) {
  int sum = 0;
  for (char c : text) {
    if (c < '0' || c > '9')
      return failure{.reason = reason::invalid, .message = "not a number"};
    sum = sum * 10 + (c - '0');
  }
  return sum;
}

result<std::string> doubled(std::string_view text) {
  OR_RETURN(auto n, digits(text));
  return std::to_string(2 * n);
}

result<void> check(std::string_view text) {
  OR_RETURN([[maybe_unused]] auto n, digits(text));
  return {};
}

result<int> checked(std::string_view text) {
  CHECK_RETURN(check(text));
  return 1;
}

TEST_CASE("result: OR_RETURN hands on the value or the failure") {
  CHECK(*doubled("21") == "42");
  CHECK(doubled("x").error().reason == reason::invalid);
}

TEST_CASE("result: CHECK_RETURN stops at the first failure") {
  CHECK(checked("1").has_value());
  CHECK(checked("x").error().message == "not a number");
}

TEST_CASE("result: taking the value of a failure breaks an invariant") {
  auto r = digits("x");
  CHECK_THROWS_AS((void)r.value(), broken_invariant);
}

TEST_CASE("failure: every reason maps to its Kubernetes name and code and back") {
  for (int i = 0; i <= static_cast<int>(reason::timeout); ++i) {
    auto r = static_cast<reason>(i);
    CHECK(reason_of(http_code(r), status_reason(r)) == r);
  }
  CHECK(http_code(reason::expired) == 410);
  CHECK(reason_of(409) == reason::already_exists);
}

TEST_CASE("result: copies, moves and assignments keep the content, and end each value once") {
  auto counted = std::make_shared<int>(7);
  const failure why{.reason = reason::conflict, .message = std::string(100, 'x'), .causes = {{"f"}}};
  using shared = result<std::shared_ptr<int>>;
  auto make = [&](bool good) { return good ? shared{counted} : shared{why}; };
  for (bool first : {true, false})
    for (bool second : {true, false}) {
      const auto original = make(second);
      auto copied = make(first);
      auto moved = make(first);
      copied = original;
      moved = shared{original};
      for (const auto& one : {shared{copied}, std::move(moved)})
        CHECK((second ? one.value() == counted : one.error() == why));
      CHECK(counted.use_count() == (second ? 3 : 1));
    }
  CHECK(counted.use_count() == 1);
  static_assert(!std::is_copy_constructible_v<result<std::unique_ptr<int>>>);
}

TEST_CASE("result: it can be assigned a part of itself") {
  result<std::vector<std::string>> list{std::vector<std::string>{std::string(100, 'x')}};
  list = failure{.message = list->front()};
  list = list.error();
  CHECK(list.error().message == std::string(100, 'x'));
}

} // namespace
} // namespace troupe
