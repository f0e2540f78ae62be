#include "actors/client/kept_views.hpp"
#include "actors/client/shelf.hpp"
#include "actors/client/snapshot.hpp"
#include "actors/client/wire.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace troupe::client {
namespace {

struct name_view {
  std::string name;
  static result<name_view> from(const api::object& o) { return name_view{o.meta.name}; }
};

api::object_ptr stored(std::size_t number) {
  return read_object(share(R"({"kind":"Pod","metadata":{"labels":{"a":"b"},"name":"p)"
                           + std::to_string(number) + R"(","namespace":"d"}})"),
                     revision{number + 1}, cause_id{7});
}

TEST_CASE("shelf: only so many objects stay parsed, and the others come back as they were") {
  snapshot pods;
  pods.index(true);
  auto by_hand = std::make_shared<api::object>();
  by_hand->meta = {.name = "by-hand", .ns = "d"};
  by_hand->body = share("{}");
  pods.put(std::move(by_hand));
  for (std::size_t i = 0; i < 2; ++i)
    pods.put(stored(i), true);
  const auto held = pods.get("d", "p0");
  const auto lent = view_of(pods.get("d", "p1"), read_as<name_view>).view;

  std::vector<std::weak_ptr<const api::object>> parsed;
  while (parsed.size() < shelved::most_parsed + 1000) {
    auto o = stored(parsed.size() + 2);
    parsed.push_back(o);
    pods.put(o, true);
  }
  CHECK(std::ranges::count_if(parsed, [](const auto& o) { return o.expired(); }) >= 1000);
  REQUIRE(parsed.front().expired());
  CHECK_FALSE(parsed.back().expired());

  const auto again = pods.get("d", "p2");
  CHECK(again->meta == stored(2)->meta);
  CHECK(again->cause == cause_id{7});
  CHECK(pods.get("d", "p2") == again);
  CHECK(pods.get("d", "p0") == held);
  CHECK(view_of(pods.get("d", "p1"), read_as<name_view>).view == lent);
  CHECK(pods.get("d", "by-hand")->meta.name == "by-hand");

  REQUIRE(parsed[1].expired());
  CHECK(pods.erase("d", "p3")->meta == stored(3)->meta);
  CHECK(pods.selected("d", api::parse_label_selector("a=b").value(), false).size()
        == parsed.size() + 1);
}

} // namespace
} // namespace troupe::client
