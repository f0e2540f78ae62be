#include "store/watch/history_budget.hpp"

#include <doctest/doctest.h>

namespace troupe::store {
namespace {

TEST_CASE("history budget: a namespace pays for all its kinds, a kind for the watches of all") {
  const std::vector<std::pair<std::string, std::string>> rows{
    {"/registry/core/pods/a/", "a/"},
    {"/registry/apps/deployments/a/web", "a/"},
    {"/registry/core/pods/", "/registry/core/pods/"},
    {"/registry/core/nodes/n1", "/registry/core/nodes/"},
    {"/registry/core/", "/registry/core/"},
    {"/bench/1/2/3/4", "/bench/1/2/3/4"},
    {"", ""}};
  for (const auto& row : rows)
    CHECK(history_budget::account_of(row.first) == row.second);
}

TEST_CASE("history budget: a record counts until its last holder lets go") {
  history_budget budget{{.of_one = 250'000, .of_all = 350'000, .assured = 20'000}};
  auto read = [&](const std::string& account, std::size_t bytes) {
    const std::string value(bytes, 'x');
    std::vector<change_ptr> page{std::make_shared<const change>(
      change{.at = revision{1}, .now = make_record({.key = "k", .value = value}), .before = {}})};
    return budget.charge(account, page) ? shared_value(page[0]->now) : nullptr;
  };
  auto first = read("a", 200'000);
  REQUIRE(first);
  CHECK(first->size() == 200'000);
  budget.tidy();
  CHECK_FALSE(read("a", 100'000));
  auto second = read("b", 145'000);
  CHECK(second);
  CHECK_FALSE(read("c", 30'000));
  CHECK(read("c", 10'000)); // is assured
  first = nullptr;
  CHECK(read("a", 200'000));
}

} // namespace
} // namespace troupe::store
