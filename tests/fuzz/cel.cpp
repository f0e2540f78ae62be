// Expressions in CEL: the parser, and the checker with the evaluator.
#include "config/cel/program.hpp"
#include "config/cel/syntax.hpp"
#include "config/cel/utf8.hpp"
#include "tests/fuzz/surfaces.hpp"

#include <nlohmann/json.hpp>

namespace troupe::fuzz {
namespace {

struct one_object final : cel::inputs {
  cel::value variable(std::size_t, cel::evaluation& run) override {
    static const auto tree = nlohmann::json::parse(
      R"({"n":3,"r":0.5,"s":"aä,b","z":null,"l":[2,1,"x",[]],"m":{"a":{"b":true}}})");
    return cel::of_tree(tree, nullptr, run);
  }
};

} // namespace

void run_cel_syntax(std::string_view bytes) {
  cel::evaluation constants;
  auto tree = cel::parse(bytes, constants);
  if (!tree)
    return expect(cel::is_utf8(tree.error().message), "a complaint is UTF-8");
  auto wrapped = cel::parse("(" + std::string{bytes} + "\n)", constants);
  expect(wrapped ? wrapped->what == tree->what && wrapped->height == tree->height
                 : wrapped.error().message.find("limit") != std::string::npos,
         "brackets around an expression change nothing");
}

void run_cel_programs(std::string_view bytes) {
  one_object given;
  std::vector<std::optional<nlohmann::json>> results;
  for (auto checked : {true, false}) {
    auto made = cel::program::compile(bytes, {.variables = {{"self"}}, .checked = checked});
    if (!made)
      continue;
    cel::evaluation run;
    auto got = made->evaluate(given, run);
    expect(run.cost() <= cel::cost_of_one_call || got.failed(), "what costs too much fails");
    cel::evaluation rehearsed;
    expect(made->least_cost(rehearsed) <= run.cost() || got.failed(),
           "no value costs less than the least");
    if (got.is(cel::kind::string) || got.failed())
      expect(cel::is_utf8(got.text()), "strings and errors are UTF-8");
    if (!got.failed())
      results.push_back(cel::to_tree(got, run));
  }
  if (bytes.find("sum") == bytes.npos) // only its type says which zero an empty list sums to
    expect(results.size() < 2 || results[0] == results[1], "the checker changes no value");
}

} // namespace troupe::fuzz
