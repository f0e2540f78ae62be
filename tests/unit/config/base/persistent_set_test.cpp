#include "config/base/persistent_set.hpp"
#include "config/base/random.hpp"

#include <doctest/doctest.h>

#include <map>
#include <string>
#include <vector>

namespace troupe {
namespace {

using keyed = std::pair<std::string, int>;
struct key_of_keyed {
  std::string_view operator()(const keyed& k) const { return k.first; }
};
using keyed_set = persistent_set<keyed, key_of_keyed>;
using keyed_list = std::vector<keyed>;

keyed_list listed_from(const keyed_set& set, std::string_view from, std::size_t most = 1'000'000) {
  keyed_list out;
  set.each(from, [&](const keyed& k) {
    out.push_back(k);
    return out.size() < most;
  });
  return out;
}

TEST_CASE("persistent set: each visits in order from a key, until it is told to stop") {
  keyed_set set;
  CHECK(listed_from(set, "").empty());
  for (const auto* key : {"d", "b", "", "f", "bb"})
    set.put({key, 0});
  struct row {
    std::string_view from;
    std::size_t most;
    std::string_view expected;
  };
  for (auto [from, most, expected] : {row{"", 9, ",b,bb,d,f,"},
                                      {"b", 9, "b,bb,d,f,"},
                                      {"c", 9, "d,f,"},
                                      {"f", 9, "f,"},
                                      {"g", 9, ""},
                                      {"", 1, ","},
                                      {"ba", 2, "bb,d,"}}) {
    std::string keys;
    for (const auto& k : listed_from(set, from, most))
      keys += k.first + ",";
    CHECK(keys == std::string{expected});
  }
}

TEST_CASE("persistent set: agrees with std::map, and no copy changes with another") {
  struct version {
    keyed_set set;
    std::map<std::string, int> model;
  };
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    random_source random{seed};
    auto any_key = [&] { return std::to_string(random.below(seed * 8)); };
    std::vector<version> all(1);
    for (int step = 0; step < 600; ++step) {
      if (random.chance(1, 30))
        all.push_back(version{all[random.below(all.size())]});
      if (all.size() > 1 && random.chance(1, 60)) // the others may become a node's only holder
        all.erase(all.begin() + static_cast<std::ptrdiff_t>(random.below(all.size())));
      auto& [set, model] = all[random.below(all.size())];
      if (auto key = any_key(); random.chance(2, 3)) {
        set.put({key, step});
        model[key] = step;
      } else {
        set.erase(key);
        model.erase(key);
      }
      const auto& other = all[random.below(all.size())];
      auto key = any_key();
      const auto* found = other.set.find(key);
      REQUIRE((found != nullptr) == other.model.contains(key));
      REQUIRE((found == nullptr || found->second == other.model.at(key)));
      REQUIRE(other.set.size() == other.model.size());
      REQUIRE(other.set.empty() == other.model.empty());
      REQUIRE((listed_from(other.set, key)
               == keyed_list(other.model.lower_bound(key), other.model.end())));
    }
    for (const auto& one : all)
      CHECK((listed_from(one.set, "") == keyed_list(one.model.begin(), one.model.end())));
  }
}

TEST_CASE("persistent set: a change copies few values, also after keys came in order") {
  keyed_set set;
  for (int i = 0; i < 10'000; ++i)
    set.put({std::to_string(100'000 + i), i});
  const auto before = set;
  set.put({"105000", -1});
  set.erase("109999");
  int copied = 0;
  set.each("", [&](const keyed& k) {
    copied += before.find(k.first) != &k ? 1 : 0;
    return true;
  });
  CHECK(copied >= 1);
  CHECK(copied < 100);
  CHECK(before.find("105000")->second == 5000);
  CHECK(before.size() == 10'000);
}

} // namespace
} // namespace troupe
