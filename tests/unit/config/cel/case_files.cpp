#include "tests/unit/config/cel/case_files.hpp"

#include "config/base/encoding.hpp"
#include "config/cel/library/shared.hpp"
#include "config/cel/program.hpp"

#include <nlohmann/json.hpp>

#include <fstream>
#include <sstream>

namespace troupe::cel {
namespace {

/// Throws for what is no tagged value.
value read_tagged(const json& tagged, evaluation& run) {
  if (!tagged.is_object() || tagged.size() != 1)
    throw std::invalid_argument{"a value has one tagged member"};
  const auto tag = tagged.begin().key();
  const auto& said = tagged.front();
  if (tag == "list") {
    std::vector<value> all;
    for (const auto& one : said)
      all.push_back(read_tagged(one, run));
    return run.list(all);
  }
  if (tag == "map") {
    auto all = run.make<entry>(said.size());
    for (std::size_t i = 0; i < all.size(); ++i)
      all[i] = {read_tagged(said.at(i).at(0), run), read_tagged(said.at(i).at(1), run)};
    return of_map(all, run);
  }
  if (tag == "null" || tag == "bool")
    return tag == "null" ? value{} : of_bool(said.get<bool>());
  auto text = said.is_string() ? said.get<std::string>() : said.dump();
  if (tag == "string" || tag == "type")
    return run.text(text, tag == "type" ? kind::type : kind::string);
  auto out = tag == "int"         ? of_integer(std::stoll(text))
             : tag == "uint"      ? of_natural(std::stoull(text))
             : tag == "double"    ? read_real(text)
             : tag == "bytes"     ? read_base64(text, run)
             : tag == "duration"  ? read_lenient_duration(text)
             : tag == "timestamp" ? read_timestamp(text)
                                  : no_overload();
  if (out.failed())
    throw std::invalid_argument{"no value: " + tagged.dump()};
  return out;
}

/// The same text only for the same value of the same type.
std::string spelled(const value& v, evaluation& run) {
  std::string inner;
  if (v.is(kind::list))
    for (const auto& one : elements(v, run))
      inner += spelled(one, run) + ",";
  else if (v.is(kind::map))
    for (const auto& one : entries(v, run))
      inner += spelled(one.key, run) + ":" + spelled(one.mapped, run) + ",";
  else if (v.is(kind::string) || v.failed())
    inner = quoted_text(v.text());
  else if (v.is(kind::timestamp)) // in whichever zone
    inner = std::to_string(v.integer) + "s " + std::to_string(v.size) + "ns";
  else if (v.is(kind::real) && v.real == 0)
    inner = "0"; // of either sign
  else
    inner = v.is(kind::bytes) ? hex_text(v.text()) : plain_text(v);
  return std::string{name_of(v.what)} + "(" + inner + ")";
}

struct bound_values final : inputs {
  value variable(std::size_t place, evaluation&) override { return all[place]; }
  std::vector<value> all;
};

/// Empty: it passes.
std::string fault_of(const json& row) {
  evaluation run{dialect::specification};
  declarations known{.spoken = dialect::specification, .checked = !row.value("unchecked", false)};
  bound_values given;
  const auto bindings = row.value("bindings", json::object());
  for (const auto& [name, tagged] : bindings.items()) {
    known.variables.push_back({name});
    given.all.push_back(read_tagged(tagged, run));
  }
  auto source = row.at("expr").get<std::string>();
  auto made = program::compile(source, known);
  auto got = made ? made->evaluate(given, run) : run.error(made.error().message);
  auto fails = row.value("error", false);
  auto wanted = fails ? "an error" : spelled(read_tagged(row.at("value"), run), run);
  if (fails ? got.failed() : spelled(got, run) == wanted)
    return {};
  return quoted_text(source) + ": gave " + spelled(got, run) + ", expected " + wanted;
}

} // namespace

result<case_tally> run_case_file(const std::string& path) {
  const std::ifstream in{path, std::ios::binary};
  if (!in)
    return system_failure("reading " + path, errno);
  std::ostringstream bytes;
  bytes << in.rdbuf();
  return read_text(path, bytes.str(), [](const std::string& text) -> result<case_tally> {
    auto rows = json::parse(text, nullptr, false);
    if (!rows.is_array())
      return failure{reason::invalid, "it is no JSON array of cases"};
    case_tally out;
    for (const auto& row : rows)
      try {
        if (auto fault = fault_of(row); fault.empty())
          ++out.passed;
        else
          out.failed.push_back(row.value("name", "") + ": " + fault);
      } catch (const std::exception& why) {
        out.failed.push_back(row.dump() + ": is no case: " + why.what());
      }
    return out;
  });
}

} // namespace troupe::cel
