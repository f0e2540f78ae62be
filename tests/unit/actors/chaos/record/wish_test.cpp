#include "actors/chaos/record/wish.hpp"

#include <doctest/doctest.h>

namespace troupe::chaos {
namespace {

TEST_CASE("a wish becomes the words of a command") {
  using words = std::vector<std::string>;
  auto words_of = [](const std::string& fields) {
    return read_wish(R"({"confirm": true, )" + fields + "}").value().words;
  };
  CHECK(words_of(R"("scenario": "mixed", "seed": "18446744073709551615", "for": "90s")")
        == words{"mixed", "--for", "1m30s", "--seed", "18446744073709551615"});
  CHECK(words_of(R"("kill": ["actors"], "expect": ["deployment/web"], "seed": 3, "majority": true)")
        == words{"--kill", "actors", "--expect", "deployment/web", "-n", "default", "--seed", "3",
                 "--majority"});
  CHECK(words_of(R"("text": "faults: [{do: kill-actor, every: 1s}]")") == words{"-"});
}

TEST_CASE("a wish with a mistake says which") {
  const std::vector<std::pair<std::string, std::string>> rows{
    {"[]", "is an object"},
    {R"({"scenario": "mixed"})", R"("confirm": true)"},
    {R"({"scenario": "mixed", "confirm": "yes"})", "true or false"},
    {R"({"confirm": true})", "needs one of"},
    {R"({"scenario": "mixed", "kill": []})", "needs one of"},
    {R"({"scenario": "scenario.yaml"})", "there is no scenario"},
    {R"({"scenario": "--keep"})", "must be a name"},
    {R"({"scenario": "mixed", "html": "a"})", "no field 'html'"},
    {R"({"scenario": "mixed", "seed": -1})", "whole number"},
    {R"({"scenario": "mixed", "seed": "010"})", "whole number"},
    {R"({"scenario": "mixed", "seed": "18446744073709551616"})", "whole number"},
    {R"({"scenario": "mixed", "for": "3h"})", "1s to 2h"},
    {R"({"kill": ["actors"], "probes": ["http://a/\u0000"]})", "must be a list"},
    {R"({"kill": ["time"]})", "cannot be killed"},
    {R"({"text": "faults:\n- {do: kill-actr, every: 1s}"})", "scenario:2:"},
    {R"({"text": "workload: {manifests: [a.yaml]}\nfaults: [{do: kill-actor, every: 1s}]"})",
     "file"},
    {std::string(300'000, ' '), "256 KiB"}};
  for (const auto& row : rows) {
    const auto read = read_wish(row.first);
    REQUIRE_MESSAGE(!read, row.first);
    CHECK(read.error().reason == reason::bad_request);
    CHECK_MESSAGE(read.error().message.find(row.second) != std::string::npos, read.error().message);
  }
}

} // namespace
} // namespace troupe::chaos
