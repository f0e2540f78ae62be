// The admission plugin ValidatingAdmissionPolicy.
#include "actors/api/expressions/bound.hpp"
#include "actors/api/expressions/written.hpp"
#include "config/cel/utf8.hpp"

#include <set>

namespace troupe::expressions {
namespace {

reason reason_named(const std::string& name) {
  return name == "Forbidden"               ? reason::forbidden
         : name == "Unauthorized"          ? reason::unauthorized
         : name == "RequestEntityTooLarge" ? reason::too_large
                                           : reason::invalid;
}

/// Hears all policies on one request: those behind a denial still warn and audit.
class hearing {
public:
  explicit hearing(admission& a) : a_(a), trees_(a) {}

  void hear(const meeting& m) {
    const auto& programs = m.of.programs;
    trial run{trees_, m.as, m.params, programs.variables};
    auto meant = run.all_hold(programs.conditions);
    if (!meant && !m.of.fails_open)
      object_to(m, 0, meant.error());
    if (!meant.value_or(false))
      return;
    for (std::size_t i = 0; i < programs.validations.size(); ++i)
      if (auto fine = run.holds(programs.validations[i]); !fine.value_or(m.of.fails_open))
        object_to(m, i, fine ? objection(m.of, i, run) : fine.error());
    for (std::size_t i = 0; i < programs.annotations.size(); ++i)
      annotate(m, i, run.value_of(programs.annotations[i]));
  }

  /// Leaves the notes for the audit log, and answers the first denial.
  result<void> close() {
    if (!audited_.empty())
      a_.notes.emplace_back("validation.policy.admission.k8s.io/validation_failure",
                            audited_.dump(-1, ' ', false, json::error_handler_t::replace));
    for (const auto& [key, values] : annotations_) {
      auto& joined = a_.notes.emplace_back(key, "").second;
      for (const auto& one : values)
        joined += (joined.empty() ? "" : ", ") + one;
    }
    return verdict_;
  }

private:
  static failure objection(const policy& of, std::size_t index, trial& run) {
    const auto& written = of.spec["validations"][index];
    auto message = rules::message_from(run.value_of(of.programs.messages[index]).value_or({}))
                     .value_or(rules::stripped(text_of(written, "message")));
    if (message.empty())
      message = "failed expression: " + of.programs.validations[index].source;
    return {reason_named(text_of(written, "reason")), message};
  }

  void object_to(const meeting& m, std::size_t index, const failure& why) {
    constexpr std::size_t most_audited = 50;
    const auto& actions = member(m.by.spec, "validationActions");
    for (const auto& action : actions)
      if (action == "Deny" && verdict_)
        verdict_ = denial(a_, m.of, m.by, why);
      else if (action == "Warn")
        warn_client(a_, "Validation failed for ValidatingAdmissionPolicy '" + m.of.name
                          + "' with binding '" + m.by.name + "': " + why.message);
      else if (action == "Audit" && audited_.size() < most_audited)
        audited_.push_back({{"message", why.message},
                            {"policy", m.of.name},
                            {"binding", m.by.name},
                            {"expressionIndex", index},
                            {"validationActions", actions}});
  }

  void annotate(const meeting& m, std::size_t index, const result<cel::value>& said) {
    constexpr std::int64_t longest = 10240; // characters
    if (!said && !m.of.fails_open && verdict_)
      verdict_ = denial(a_, m.of, m.by, said.error());
    auto text = said && said->is(cel::kind::string) ? rules::stripped(said->text()) : "";
    if (!text.empty())
      annotations_[m.of.name + "/" + text_of(m.of.spec["auditAnnotations"][index], "key")].insert(
        text.substr(0, cel::offset_of_character(text, longest)));
  }

  admission& a_;
  request_trees trees_;
  result<void> verdict_;
  json audited_;
  std::map<std::string, std::set<std::string>> annotations_;
};

result<void> validate_by(const bound_policies& all, admission& a) {
  CHECK_RETURN(admit_written(a, "validating"));
  hearing court{a};
  auto bound = all.each(a, [&](const meeting& m) {
    court.hear(m);
    return result<void>{};
  });
  CHECK_RETURN(court.close());
  return bound;
}

} // namespace
} // namespace troupe::expressions

namespace troupe::admission {

pipeline::admission_plugin validating_admission_policy() {
  const expressions::bound_policies all{"validating"};
  return {.name = "ValidatingAdmissionPolicy",
          .validate = [all](pipeline::admission& a) { return expressions::validate_by(all, a); },
          .configured = true};
}

} // namespace troupe::admission
