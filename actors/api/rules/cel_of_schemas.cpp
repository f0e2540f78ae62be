// Rules are compiled, and judged before a definition is stored.
#include "actors/api/rules/cel_rules.hpp"
#include "config/schema/definition.hpp"
#include "config/schema/rule_list.hpp"

#include <array>
#include <cstdio>

namespace troupe::rules {
namespace {

constexpr std::uint64_t estimate_of_one_rule = 10'000'000;
constexpr std::uint64_t estimate_of_one_schema = 100'000'000;

cel::declarations self_and_old(const schema::type& of, bool optional_old) {
  auto self = cel::type_of(of);
  return {.variables = {{"self", self}, {"oldSelf", optional_old ? cel::optional_of(self) : self}},
          .names_only = true};
}

std::string over_budget(const std::string& what, std::uint64_t cost, std::uint64_t limit) {
  auto factor = static_cast<double>(cost) / static_cast<double>(limit);
  std::array<char, 32> said{"more than 100"};
  if (factor <= 100)
    std::snprintf(said.data(), said.size(), "%.*f", factor < 1.5 ? 6 : 1, factor);
  return what + " exceeds budget by factor of " + said.data()
         + "x (try simplifying the rule, or adding maxItems, maxProperties, and maxLength where "
           "arrays, maps, and strings are declared)";
}

/// Where a type stands in its schema.
struct schema_place {
  field_path at;
  std::optional<std::uint64_t> values = 1; // how many an object can have; nothing: no bound
  std::string unkeyed_list{};              // the outermost list around it that is no map
};

class rule_examiner {
public:
  explicit rule_examiner(field_errors& out) : out_(out) {}

  void examine(const schema::type& of, const schema_place& place) {
    const auto* all = schema::rules_in(of);
    if (!all)
      return;
    for (std::size_t i = 0; i < all->written.size(); ++i)
      examine_rule({all->written[i], of}, of, place, (place.at / "x-kubernetes-validations")[i]);
    for (const auto& f : all->fields)
      examine(*f.of, {(place.at / "properties").key(f.name), place.values, place.unkeyed_list});
    if (!of.element)
      return;
    auto list = of.what == schema::shape::array;
    schema_place inner{place.at / (list ? "items" : "additionalProperties"), std::nullopt,
                       place.unkeyed_list};
    if (auto most = list ? of.within->max_items : of.within->max_properties; most && place.values)
      inner.values = cel::times(*place.values, std::max<std::int64_t>(*most, 0));
    if (list && of.list != schema::list_kind::map && inner.unkeyed_list.empty())
      inner.unkeyed_list = place.at.text();
    examine(*of.element, inner);
  }

  void examine_total(const field_path& root) {
    constexpr std::size_t most_named = 4;
    if (total_ <= estimate_of_one_schema)
      return;
    std::ranges::sort(dear_, std::greater<>{});
    for (const auto& one : std::span{dear_}.first(std::min(dear_.size(), most_named)))
      out_.forbidden(field_path{one.second}, "contributed to estimated rule cost total exceeding "
                                             "cost limit for entire OpenAPIv3 schema");
    out_.forbidden(root, over_budget("x-kubernetes-validations estimated rule cost total for "
                                     "entire OpenAPIv3 schema",
                                     total_, estimate_of_one_schema));
  }

private:
  void examine_rule(const cel_rule& rule, const schema::type& of, const schema_place& place,
                    const field_path& at) {
    constexpr std::array<std::string_view, 4> reasons{"FieldValueDuplicate", "FieldValueForbidden",
                                                      "FieldValueInvalid", "FieldValueRequired"};
    const auto& written = rule.written;
    check_rule_message(written, at, out_);
    check_one_of(written, "reason", reasons, at, out_);
    if (!path_of_rule(written, of, at))
      out_.invalid(at / "fieldPath", member(written, "fieldPath"), "must be a valid path");
    auto values = place.values.value_or(cel::largest_request / (cel::least_bytes(of) + 1));
    examine_program(rule.test, written, "rule", values, at);
    if (rule.message)
      examine_program(*rule.message, written, "messageExpression", 1, at);
    if (rule.transition && !place.unkeyed_list.empty())
      out_.invalid(at / "rule", member(written, "rule"),
                   "oldSelf cannot be used on the uncorrelatable portion of the schema within "
                     + place.unkeyed_list);
    if (rule.test && !rule.transition && rule.optional_old)
      out_.invalid(at / "optionalOldSelf", true, "may not be set if oldSelf is not used in rule");
  }

  void examine_program(const result<cel::program>& made, const json& rule, const std::string& key,
                       std::uint64_t runs, const field_path& at) {
    if (stripped(text_of(rule, key)).empty())
      return out_.required(at / key, key + " is not specified");
    if (!made)
      return out_.invalid(at / key, member(rule, key), made.error().message);
    auto cost = cel::times(made->estimated_cost(), runs);
    if (cost > estimate_of_one_rule)
      out_.forbidden(at / key,
                     over_budget("estimated " + key + " cost", cost, estimate_of_one_rule));
    total_ = cel::plus(total_, cost);
    if (cost >= estimate_of_one_schema / 100)
      dear_.emplace_back(cost, (at / key).text());
  }

  field_errors& out_;
  std::uint64_t total_ = 0;
  std::vector<std::pair<std::uint64_t, std::string>> dear_; // cost and path
};

} // namespace

result<cel::program> compile_as(cel::kind wanted, std::string_view source,
                                const cel::declarations& known) {
  auto made = cel::program::compile(source, known);
  if (!made)
    return failure{reason::invalid, "compilation failed: " + made.error().message};
  const auto& gives = made->gives();
  if (wanted == cel::kind::dyn || gives.is(wanted) || gives.open()
      || (wanted == cel::kind::string && gives.is(cel::kind::null)))
    return made;
  return failure{reason::invalid, "must evaluate to " + std::string{cel::name_of(wanted)}
                                    + " but got " + cel::to_string(gives)};
}

std::string stripped(std::string_view text) {
  constexpr auto blanks = " \t\r\n";
  text = text.substr(0, text.find_last_not_of(blanks) + 1);
  return std::string{text.empty() ? text : text.substr(text.find_first_not_of(blanks))};
}

std::optional<std::string> message_from(const cel::value& said) {
  constexpr std::size_t longest = 5120;
  auto out = said.is(cel::kind::string) && said.size <= longest ? stripped(said.text()) : "";
  return out.empty() || out.find('\n') != out.npos ? std::nullopt : std::optional{out};
}

void check_rule_message(const json& rule, const field_path& at, field_errors& out) {
  auto message = text_of(rule, "message");
  if (!message.empty() && stripped(message).empty())
    out.invalid(at / "message", message, "must be non-empty if specified");
  else if (stripped(message).find_first_of("\r\n") != message.npos)
    out.invalid(at / "message", message, "must not contain line breaks");
}

cel_rule::cel_rule(const json& rule, const schema::type& of)
    : written(rule)
    , optional_old(member(rule, "optionalOldSelf") == true)
    , test(compile_as(cel::kind::boolean, text_of(rule, "rule"), self_and_old(of, optional_old)))
    , transition(test && test->uses(1)) {
  if (auto source = text_of(rule, "messageExpression"); !source.empty())
    message = compile_as(cel::kind::string, source, self_and_old(of, optional_old));
}

std::optional<field_path> path_of_rule(const json& rule, const schema::type& of, field_path at) {
  auto written = text_of(rule, "fieldPath");
  auto names = written.empty() ? std::vector<std::string>{} : schema::member_path(written);
  if (!names)
    return std::nullopt;
  const auto* now = &of;
  for (const auto& name : *names) {
    const auto* named = now->find(name);
    if (!named && now->what != schema::shape::map)
      return std::nullopt;
    at = named ? at / name : at.key(name);
    now = named ? named->of : now->element;
  }
  return at;
}

void check_rules_of_schema(const schema::type& root, const field_path& at, field_errors& out) {
  rule_examiner all{out};
  all.examine(root, {at});
  all.examine_total(at);
}

} // namespace troupe::rules
