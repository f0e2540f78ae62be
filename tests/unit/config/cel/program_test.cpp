#include "config/base/random.hpp"
#include "config/cel/program.hpp"
#include "config/codec/yaml.hpp"
#include "config/schema/structural.hpp"
#include "tests/support/source_dir.hpp"
#include "tests/unit/config/cel/case_files.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <sstream>

namespace troupe::cel {
namespace {

const std::string own_folder = source_dir() + "/tests/unit/config/cel/";

/// The `self` of self.yaml.
struct example final : inputs {
  example() {
    std::ostringstream text;
    text << std::ifstream{own_folder + "self.yaml"}.rdbuf();
    file = codec::read_yaml(text.str()).value();
    const auto* pod = schema::built_in()->find("", "v1", "pods")->of;
    of = schema::type_of_root(held, file["schema"], *pod->find("metadata")->of, "example");
  }
  value variable(std::size_t, evaluation& run) override { return of_tree(file["value"], of, run); }

  result<program> compile(const std::string& source) const {
    return program::compile(source, {.variables = {{"self", type_of(*of)}}, .names_only = true});
  }
  /// As rows.txt says it.
  std::string outcome(const std::string& source) {
    auto made = compile(source);
    if (!made)
      return "refused: " + made.error().message;
    evaluation run;
    auto got = made->evaluate(*this, run);
    return got.failed() ? "fails: " + std::string{got.text()} : got.is_true() ? "true" : "other";
  }

  json file;
  schema::arena held;
  const schema::type* of = nullptr;
};

std::string repeated(const std::string& text, int count) {
  std::string out;
  while (count-- > 0)
    out += text;
  return out;
}

TEST_CASE("cel: each row comes out as it says") {
  example self;
  std::ifstream rows{own_folder + "rows.txt"};
  REQUIRE(rows.good());
  for (std::string row; std::getline(rows, row);) {
    if (row.empty() || row.starts_with('#'))
      continue;
    auto source = row.substr(0, row.find(" ==> "));
    auto wanted = source == row ? "true" : row.substr(source.size() + 5);
    auto words = wanted.substr(wanted.find(' ') + 1);
    auto got = self.outcome(source);
    INFO(row, " gave ", got);
    evaluation run;
    if (wanted.starts_with("estimate")) {
      CHECK(self.compile(source)->estimated_cost() == std::stoull(words));
    } else if (wanted.starts_with("costs")) {
      self.compile(source)->evaluate(self, run);
      CHECK(run.cost() == std::stoull(words));
    } else {
      CHECK((got[0] == wanted[0] && got.find(words) != got.npos));
    }
  }
}

TEST_CASE("cel: the specification's cases") {
  const std::filesystem::path folder = source_dir() + "/../shared/cel";
  if (!std::filesystem::is_directory(folder)) {
    MESSAGE("skipped: there is no " << folder.string());
    return;
  }
  std::size_t passed = 0;
  for (const auto& file : std::filesystem::directory_iterator{folder})
    if (file.path().extension() == ".json") {
      auto tally = run_case_file(file.path()).value();
      passed += tally.passed;
      // Two rows expect a backslash (5C) that their literal, b''' ? " ' ` ''', does not have.
      for (const auto& line : tally.failed)
        CHECK_MESSAGE(
          line.ends_with("gave bytes(203F20222027206020), expected bytes(205C3F20222027206020)"),
          line);
    }
  CHECK(passed > 1000);
}

TEST_CASE("cel: what is too deep or too long is refused, what is only wide is not") {
  example self;
  for (const auto& source :
       {repeated("(", 9000), repeated("[", 9000), repeated("f(", 9000), repeated("1+", 9000) + "1",
        "self" + repeated(".a", 9000), repeated("a?b:", 9000), repeated("a||b&&c<d+e*-{", 900)})
    CHECK(self.outcome(source).find("recursion limit") != std::string::npos);
  CHECK(self.outcome(repeated(" ", 100'001)).find("size exceeds") != std::string::npos);
  CHECK(self.outcome(repeated("false||", 5000) + "true") == "true");
  CHECK(self.outcome(repeated("1+", 239) + "1 == 240") == "true");
}

TEST_CASE("cel: what doubles at no cost ends at the limits of memory and time") {
  example self;
  auto doubled = [&](const std::string& first, const std::string& next, const std::string& last) {
    return self.outcome("cel.bind(a, " + first + ", " + repeated("cel.bind(a, " + next + ", ", 60)
                        + last + repeated(")", 61));
  };
  const auto text = "'" + repeated("x", 50'000) + "'";
  CHECK(doubled("[1]", "a + a", "true").ends_with("more than 128 MiB"));
  CHECK(doubled(text, "[a, a]", "a == a").ends_with("takes too long"));
  CHECK(doubled(text, "[a, a]", "'%s'.format([a])").starts_with("fails: operation cancelled"));
}

TEST_CASE("cel: over budget for certain is only what no input can spare") {
  auto certain = [](std::string source) {
    if (auto at = source.find("DEAR"); at != source.npos)
      source.replace(at, 4, "(size(lists.range(1000001)) > 0)");
    const declarations known{.variables = {{"x"}, {"may", scalar(kind::resource_check)}}};
    evaluation run;
    return program::compile(source, known).value().least_cost(run) > cost_of_one_call;
  };
  for (const std::string source :
       {"DEAR", "DEAR || x", "true && DEAR && x", "x == DEAR", "[x, DEAR]", "true ? DEAR : x",
        "[1].all(i, x == DEAR)", "lists.range(400).map(i, lists.range(400).map(k, x))",
        "['a', 'b', 'c'].map(v, may.check(v))"})
    CHECK_MESSAGE(certain(source), source);
  for (const std::string source :
       {"x && DEAR", "true || DEAR", "x.a == DEAR || true", "x ? DEAR : true", "x.all(i, DEAR)",
        "[].map(i, x == DEAR)", "[1].map(i, x, DEAR)", "x.?a.orValue(DEAR)", "DEAR in []",
        "x.all(i, x.all(k, x.all(l, true)))", "['a', 'b'].map(v, may.check(v))",
        "['a', 'b', 'c'].all(v, may.check(v).allowed())"})
    CHECK_MESSAGE(!certain(source), source);
}

/// An expression of type int, and its value.
std::pair<std::string, std::int64_t> some_number(random_source& chance, int depth) {
  if (depth == 0) {
    auto number = static_cast<std::int64_t>(chance.below(13)) - 6;
    return {number == 3 ? "self.count" : std::to_string(number), number};
  }
  auto [a, x] = some_number(chance, depth - 1);
  auto [b, y] = some_number(chance, depth - 1);
  switch (chance.below(6)) {
  case 0: return {"(" + a + " - " + b + " * 2)", x - y * 2};
  case 1: return {"(" + a + " * " + b + " % 7)", x * y % 7};
  case 2: return {"(" + a + " < 0 ? " + b + " : 1)", x < 0 ? y : 1};
  case 3: return {"[" + a + ", 1].map(v, " + b + " + v).sum()", x + 1 + 2 * y};
  case 4: return {"size(self.few.filter(v, " + a + " > " + b + "))", x > y ? 2 : 0};
  default: return {"{1: " + a + "}[?" + b + "].orValue(5)", y == 1 ? x : 5};
  }
}

TEST_CASE("cel: seeded expressions have their values, and cost no more than estimated") {
  example self;
  random_source chance{20};
  for (int i = 0; i < 300; ++i) {
    auto number = some_number(chance, 1 + i % 4);
    INFO(number.first);
    auto made = self.compile(number.first);
    REQUIRE(made);
    evaluation run;
    auto got = made->evaluate(self, run);
    REQUIRE((got.is(kind::integer) && made->gives().is(kind::integer)));
    CHECK(got.integer == number.second);
    CHECK(run.cost() <= made->estimated_cost());
    evaluation rehearsed;
    CHECK(made->least_cost(rehearsed) <= run.cost());
  }
}

} // namespace
} // namespace troupe::cel
