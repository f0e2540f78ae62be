// What a definition's rules in CEL cost for one object.
//   bench_custom_rules DEFINITIONS.yaml OBJECT.yaml
#include "actors/api/rules/cel_rules.hpp"
#include "config/codec/yaml.hpp"
#include "config/schema/definition.hpp"
#include "config/schema/rule_list.hpp"
#include "config/schema/walk.hpp"

#include <chrono>
#include <fstream>
#include <iostream>
#include <sstream>

namespace troupe::rules {
namespace {

std::vector<json> documents_in(const char* path) {
  std::ostringstream text;
  text << std::ifstream{path}.rdbuf();
  return codec::read_yaml_documents(text.str()).value_or({});
}

std::size_t rules_met(const schema::type& of, const json& value) {
  const auto* all = schema::rules_in(of);
  if (!all || value.is_null())
    return 0;
  auto out = all->written.size();
  for (const auto& f : all->fields)
    out += rules_met(*f.of, member(value, f.name));
  if (of.element)
    for (const auto& one : value)
      out += rules_met(*of.element, one);
  return out;
}

int measure(const schema::type& of, json object) {
  schema::apply_defaults(of, object);
  field_errors wrong;
  auto microseconds_each = [&](int rounds) {
    auto began = std::chrono::steady_clock::now();
    for (int i = 0; i < rounds && wrong.empty(); ++i)
      check_by_rules(of, object, nullptr, wrong);
    const std::chrono::duration<double, std::micro> took = std::chrono::steady_clock::now() - began;
    return took.count() / rounds;
  };
  auto first = microseconds_each(1);
  auto each = microseconds_each(5000);
  if (!wrong.empty()) {
    std::cerr << "the object is refused: " << wrong.causes()[0].message << '\n';
    return 1;
  }
  auto count = static_cast<double>(rules_met(of, object));
  std::cout << count << " rules run: " << each << " us an object, " << 1000 * each / count
            << " ns a rule; the first object, which compiles them: " << first << " us\n";
  return 0;
}

int measure_files(const char* definitions, const char* objects) {
  for (const auto& object : documents_in(objects))
    for (const auto& one : documents_in(definitions))
      if (member(member(member(one, "spec"), "names"), "kind") == text_of(object, "kind")) {
        auto made = schema::compile(one, *schema::built_in());
        for (const auto* version : made->served)
          if (version->api_version() == text_of(object, "apiVersion"))
            return measure(*version->of, object);
      }
  std::cerr << definitions << " defines no object of " << objects << '\n';
  return 1;
}

} // namespace
} // namespace troupe::rules

int main(int count, char** words) {
  if (count == 3)
    return troupe::rules::measure_files(words[1], words[2]);
  std::cerr << "usage: bench_custom_rules DEFINITIONS.yaml OBJECT.yaml\n";
  return 2;
}
