// A custom object is judged by the rules of its schema.
#include "actors/api/rules/cel_rules.hpp"
#include "config/schema/rule_list.hpp"

#include <algorithm>
#include <map>

namespace troupe::rules {
namespace {

const std::vector<cel_rule>& programs_of(const schema::rule_list& all, const schema::type& of) {
  std::call_once(all.compiling, [&] {
    auto& made = all.compiled.emplace<std::vector<cel_rule>>();
    for (const auto& one : all.written)
      made.emplace_back(one, of);
  });
  return std::any_cast<const std::vector<cel_rule>&>(all.compiled);
}

/// A value within the object. Its path is spelled only when something is wrong.
struct judged_value {
  const schema::type& of;
  const json& now;
  const json& old; // null: it had none, or none that can be told to be the same
  const judged_value* parent = nullptr;
  std::string_view name{}; // within an object or map; of the root, its path
  std::size_t index = 0;   // within a list

  field_path path() const {
    if (!parent)
      return field_path{name};
    return parent->now.is_array()                  ? parent->path()[index]
           : parent->of.what == schema::shape::map ? parent->path().key(name)
                                                   : parent->path() / name;
  }
};

class self_inputs final : public cel::inputs {
public:
  self_inputs(const judged_value& self, bool optional_old)
      : self_(self), optional_old_(optional_old) {}

  cel::value variable(std::size_t place, cel::evaluation& run) override {
    auto out = cel::of_tree(place == 0 ? self_.now : self_.old, &self_.of, run);
    return place == 0 || !optional_old_ ? out : self_.old.is_null() ? cel::none() : run.some(out);
  }

private:
  const judged_value& self_;
  bool optional_old_;
};

std::string keys_of_entry(const schema::type& list, const json& entry) {
  std::string out;
  for (auto key : list.list_keys)
    out += member(entry, key).dump(-1, ' ', false, json::error_handler_t::replace) + ",";
  return out;
}

class rule_judge {
public:
  explicit rule_judge(field_errors& out) : out_(out) {}

  void judge(const judged_value& v, bool unchanged) {
    const auto* all = schema::rules_in(v.of);
    if (!all || v.now.is_null() || over_ || (unchanged && v.old.is_null()))
      return;
    unchanged = unchanged || v.now == v.old;
    for (const auto& rule : programs_of(*all, v.of))
      if (!over_ && (rule.transition ? rule.optional_old || !v.old.is_null() : !unchanged))
        judge_by(rule, v);
    for (const auto& f : all->fields)
      judge({*f.of, member(v.now, f.name), member(v.old, f.name), &v, f.name}, unchanged);
    if (!v.of.element || !schema::rules_in(*v.of.element))
      return;
    if (v.now.is_array())
      judge_entries(v, unchanged);
    else if (const auto* map = v.now.get_ptr<const json::object_t*>())
      for (const auto& [key, one] : *map)
        judge({*v.of.element, one, member(v.old, key), &v, key}, unchanged);
  }

private:
  void judge_entries(const judged_value& v, bool unchanged) {
    const json none;
    std::map<std::string, const json*> before;
    if (v.of.list == schema::list_kind::map)
      for (const auto& one : v.old)
        before.emplace(keys_of_entry(v.of, one), &one);
    for (std::size_t i = 0; i < v.now.size(); ++i) {
      auto was = before.empty() ? before.end() : before.find(keys_of_entry(v.of, v.now[i]));
      judge({*v.of.element, v.now[i], was == before.end() ? none : *was->second, &v, {}, i},
            unchanged);
    }
  }

  void judge_by(const cel_rule& rule, const judged_value& v) {
    if (!rule.test)
      return complain(v, v.path(), "rule compile error: " + rule.test.error().message);
    self_inputs given{v, rule.optional_old};
    auto verdict = rule.test->evaluate(given, run_);
    over_ = run_.ended() || run_.cost() > cel::cost_of_one_object;
    if (verdict.is_true() && !over_)
      return;
    auto message = stripped(text_of(rule.written, "message"));
    auto called = message.empty() ? stripped(text_of(rule.written, "rule")) : message;
    if (verdict.failed() && over_)
      return complain(v, v.path(),
                      "'" + std::string{verdict.text()}
                        + "': no further validation rules will be run due to call cost exceeds "
                          "limit for rule: "
                        + called);
    if (over_)
      return complain(v, v.path(),
                      "validation failed due to running out of cost budget, no further validation "
                      "rules will be run");
    if (verdict.failed())
      return complain(v, v.path(), std::string{verdict.text()} + " evaluating rule: " + called);
    if (message.empty())
      message = "failed rule: " + called;
    if (rule.message && *rule.message)
      message = message_from((*rule.message)->evaluate(given, run_)).value_or(message);
    complain(v, path_of_rule(rule.written, v.of, v.path()).value_or(v.path()), message,
             text_of(rule.written, "reason"));
  }

  void complain(const judged_value& v, const field_path& where, const std::string& message,
                const std::string& why = {}) {
    constexpr std::size_t most_complaints = 100;
    auto at = where.text().empty() ? field_path{"<nil>"} : where;
    if (why == "FieldValueRequired")
      out_.required(at, message);
    else if (why == "FieldValueForbidden")
      out_.forbidden(at, message);
    else if (why == "FieldValueDuplicate")
      out_.add({at.text(), why, "Duplicate value: " + message});
    else if (v.now.is_structured())
      out_.add({at.text(), "FieldValueInvalid", "Invalid value: " + message});
    else
      out_.invalid(at, v.now, message);
    over_ = over_ || run_.ended() || out_.causes().size() >= most_complaints;
  }

  field_errors& out_;
  cel::evaluation run_;
  bool over_ = false;
};

/// Rules and their estimates count on types, sizes and required fields.
bool keeps_rules_from_running(const cause& c) {
  return c.type == "FieldValueNotSupported" || c.type == "FieldValueRequired"
         || c.type == "FieldValueTypeInvalid" || c.type.starts_with("FieldValueToo");
}

} // namespace

void check_by_rules(const schema::type& of, const json& tree, const json* old, field_errors& out,
                    const field_path& at) {
  if (!schema::rules_in(of))
    return;
  if (std::ranges::any_of(out.causes(), keeps_rules_from_running))
    return out.invalid(field_path{"<nil>"}, nullptr,
                       "some validation rules were not checked because the object was invalid; "
                       "correct the existing errors to complete validation");
  const json none;
  rule_judge{out}.judge({of, tree, old ? *old : none, nullptr, at.text()}, false);
}

} // namespace troupe::rules
