// The admission plugins that ask webhooks: mutating ones in turn, validating ones at once.
#include "actors/api/matching/kept.hpp"
#include "actors/api/matching/request.hpp"
#include "actors/api/patch/patch.hpp"
#include "actors/api/pipeline/configured.hpp"
#include "actors/api/webhooks/repair.hpp"
#include "actors/api/webhooks/verdict.hpp"

#include <algorithm>

namespace troupe::webhooks {
namespace {

using pipeline::admission;
using configurations = matching::kept<std::vector<hook>>;

/// A webhook that a request is for.
struct turn {
  const hook& of;
  const schema::resource& as;
  std::size_t index = 0; // among all of its kind
};

/// The key of an audit annotation, as Kubernetes has it.
std::string note_key(const std::string& start, const turn& t, const admission& a) {
  return start + (t.of.mutates ? "mutation" : "validating") + ".webhook.admission.k8s.io/round_"
         + (a.again ? "1" : "0") + "_index_" + std::to_string(t.index);
}

void warn(admission& a, std::string text) {
  if (std::ranges::count(a.warnings, text) == 0)
    a.warnings.push_back(std::move(text));
}

/// By its failure policy.
result<void> go_without(const turn& t, admission& a, const failure& why) {
  if (!t.of.fails_open) {
    if (why.reason != reason::unavailable || !repairs(t.of, a))
      return failure{.message = "Internal error occurred: failed calling webhook \"" + t.of.name
                                + "\": " + why.message};
    warn(a, "webhook \"" + t.of.name + "\" is down and was passed over: this may mend its server");
  }
  a.notes.emplace_back(note_key("failed-open.", t, a), t.of.name);
  return {};
}

result<void> change_object(const turn& t, admission& a, const json& operations) {
  OR_RETURN(auto changed, patch::apply_json(matching::shown(a, a.object, t.as), operations));
  return matching::adopt_shown(a, std::move(changed), t.as);
}

result<void> obey(const turn& t, admission& a, const result<json>& said) {
  auto v = said ? read_verdict(t.of, *said) : result<verdict>{said.error()};
  if (!v)
    return go_without(t, a, v.error());
  for (auto& text : v->warnings)
    warn(a, std::move(text));
  a.notes.insert(a.notes.end(), v->notes.begin(), v->notes.end());
  if (t.of.mutates && a.request.trail) {
    const json note{{"configuration", t.of.configuration},
                    {"webhook", t.of.name},
                    {"mutated", !v->patch.empty()}};
    a.notes.emplace_back(note_key("", t, a), note.dump());
  }
  if (v->refusal) {
    a.in->refusal = std::move(v->refusal);
    return failure{.reason = reason::forbidden, .message = "denied by " + t.of.name};
  }
  if (auto done = v->patch.empty() ? result<void>{} : change_object(t, a, v->patch); !done)
    return failure{.message = "Internal error occurred: the patch of admission webhook \""
                              + t.of.name + "\" cannot be applied: " + done.error().message};
  return {};
}

/// Asks them at once, and obeys them in their order.
result<void> consult(const std::vector<turn>& all, admission& a) {
  std::vector<pipeline::question> questions;
  for (const auto& t : all) {
    OR_RETURN(auto one, question_for(t.of, a, t.as));
    questions.push_back(std::move(one));
  }
  auto answers = a.env.calls->ask(std::move(questions));
  if (answers.size() != all.size())
    return a.env.calls->hopes() ? result<void>{} : pipeline::unanswered();
  for (std::size_t i = 0; i < all.size(); ++i)
    CHECK_RETURN(obey(all[i], a, answers[i]->said()));
  return {};
}

/// The version in which the webhook wants this request; null: not at all.
result<const schema::resource*> wanted_by(const hook& h, const admission& a) {
  const auto* as = pipeline::is_due(a, h.id) ? matching::match(h.about, a) : nullptr;
  auto meant = as ? h.conditions.hold(a, *as) : result<bool>{false};
  if (!meant && !h.fails_open)
    return pipeline::forbidden(*a.in, matching::object_name(a), meant.error().message);
  return meant.value_or(false) ? as : nullptr;
}

result<void> admit(const configurations& known, admission& a) {
  const auto all = known.in(a.view);
  if (all.empty() || matching::is_exempt(a))
    return {};
  std::vector<turn> together;
  std::size_t count = 0;
  for (const auto& configuration : all)
    for (const auto& h : *configuration) {
      auto index = count++;
      OR_RETURN(const auto* as, wanted_by(h, a));
      if (as && !h.unreadable.empty()) {
        if (!h.fails_open && !matching::is_own_event(a))
          return failure{.message = "Internal error occurred: " + h.unreadable};
        a.notes.emplace_back(note_key("failed-open.", {h, *as, index}, a), h.name);
      } else if (as && h.mutates) {
        CHECK_RETURN(consult({turn{h, *as, index}}, a));
        if (h.reinvoked)
          pipeline::note_invoked(a, h.id);
      } else if (as) {
        together.push_back({h, *as, index});
      }
    }
  return consult(together, a);
}

pipeline::admission_act act_on(std::string_view plural) {
  const configurations known{pipeline::prefix_of("admissionregistration.k8s.io", plural),
                             read_hooks, unreadable_hooks};
  return [known](admission& a) { return admit(known, a); };
}

} // namespace
} // namespace troupe::webhooks

namespace troupe::admission {

pipeline::admission_plugin mutating_admission_webhook() {
  return {.name = "MutatingAdmissionWebhook",
          .mutate = webhooks::act_on("mutatingwebhookconfigurations"),
          .configured = true};
}

pipeline::admission_plugin validating_admission_webhook() {
  return {.name = "ValidatingAdmissionWebhook",
          .validate = webhooks::act_on("validatingwebhookconfigurations"),
          .configured = true};
}

} // namespace troupe::admission
