#include "actors/kernel/protocol.hpp"

#include <doctest/doctest.h>

#include <memory>
#include <string>

namespace troupe::kernel::envelopes {

struct parcel {
  using local_only = void;
  std::shared_ptr<int> content;
};

struct label {
  std::string text;
};
template <class F> auto inspect(F& f, label& m) { return f(caf::meta::type_name("label"), m.text); }

TEST_CASE("envelope: a message is moved or copied as it was given, and ends with its container") {
  auto counted = std::make_shared<int>(7);
  {
    parcel kept{counted};
    auto copied = kernel::make_message(kept);
    CHECK(kept.content == counted);
    auto moved = make_element(nullptr, {}, std::move(kept));
    CHECK(counted.use_count() == 3);
    auto copy = moved->copy_content_to_message();
    auto taken = moved->move_content_to_message();
    CHECK(counted.use_count() == 4);
    CHECK(moved->content().get_as<parcel>(0).content == nullptr);
    for (const auto& one : {copied, copy, taken})
      CHECK(one.get_as<parcel>(0).content == counted);
  }
  CHECK(counted.use_count() == 1);
}

TEST_CASE("envelope: CAF matches and prints it like one of its own") {
  auto ours = kernel::make_message(label{"a"});
  auto its = caf::make_message(label{"a"});
  CHECK(ours.match_elements<label>());
  CHECK_FALSE(ours.match_elements<parcel>());
  CHECK(ours.type_token() == its.type_token());
  CHECK(to_string(ours) == to_string(its));
}

TEST_CASE("envelope: changing a shared message leaves the other holder's as it was") {
  auto one = kernel::make_message(label{"a"});
  auto other = one;
  other.get_mutable_as<label>(0).text = "b";
  CHECK(one.get_as<label>(0).text == "a");
  CHECK(other.get_as<label>(0).text == "b");
}

} // namespace troupe::kernel::envelopes
