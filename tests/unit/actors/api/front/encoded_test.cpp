#include "actors/api/front/encoded.hpp"
#include "config/api/object.hpp"
#include "config/schema/schema.hpp"

#include <doctest/doctest.h>

using namespace troupe;

namespace {

using kind = api::event::kind;

api::event event(const char* name, std::uint64_t version, kind what = kind::modified) {
  auto body = R"({"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":")" + std::string{name}
              + R"(","namespace":"default"}})";
  auto read = api::parse_object(share(std::move(body)), revision{version});
  REQUIRE(read);
  return {.what = what, .of = std::make_shared<const api::object>(std::move(*read)), .why = {}};
}

} // namespace

TEST_CASE("api edge: an event is encoded once for all watches that want the same form") {
  auto kinds = schema::built_in();
  pipeline::watch_plan json;
  json.held = kinds;
  json.of = kinds->find("", "v1", "configmaps");
  REQUIRE(json.of);
  auto metadata = json;
  metadata.answer.transform = api::wanted::transform::partial_metadata;

  front::encoded_events all;
  auto first = event("one", 7);
  auto text = all.get(first, json, {}, true);
  CHECK(*text == pipeline::encode_event(first, json));
  CHECK(all.get(first, json, {}, false) == text); // headers are of Tables
  CHECK(all.made() == 1);
  CHECK(*all.get(first, metadata, {}, true) == pipeline::encode_event(first, metadata));
  auto gone = first;
  gone.what = kind::deleted;
  CHECK(*all.get(gone, json, {}, true) == pipeline::encode_event(gone, json));
  CHECK(all.get(event("one", 8), json, {}, true) != text);
  CHECK(all.made() == 4);
}

TEST_CASE("api edge: a row of a Table says the object's age as it is now") {
  auto kinds = schema::built_in();
  pipeline::watch_plan rows;
  rows.held = kinds;
  rows.of = kinds->find("", "v1", "configmaps");
  rows.answer.transform = api::wanted::transform::table;
  front::encoded_events all;
  auto what = event("one", 7);
  auto now = instant{} + 100s;
  auto with_headers = all.get(what, rows, now, true);
  CHECK(all.get(what, rows, now, true) == with_headers);
  CHECK(all.get(what, rows, now, false) != with_headers);
  CHECK(all.get(what, rows, now + 1s, true) != with_headers);
}

TEST_CASE("api edge: encoded events are forgotten, oldest first") {
  auto kinds = schema::built_in();
  pipeline::watch_plan json;
  json.held = kinds;
  json.of = kinds->find("", "v1", "configmaps");
  front::encoded_events all;
  auto first = event("first", 1);
  all.get(first, json, {}, true);
  for (std::uint64_t i = 2; i < 3000; ++i)
    all.get(event("next", i), json, {}, true);
  auto made = all.made();
  all.get(first, json, {}, true);
  CHECK(all.made() == made + 1);
}

TEST_CASE("api edge: an encoded event that a connection still holds is not made again") {
  auto kinds = schema::built_in();
  pipeline::watch_plan json;
  json.held = kinds;
  json.of = kinds->find("", "v1", "configmaps");
  front::encoded_events all;
  auto first = event("first", 1);
  auto unread = all.get(first, json, {}, true);
  for (std::uint64_t i = 2; i < 6000; ++i)
    all.get(event("next", i), json, {}, true);
  CHECK(all.get(first, json, {}, true) == unread);
}
