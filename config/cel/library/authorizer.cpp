// authorizer.group('').resource('pods').check('get').allowed(). Each step up to check() is an
// access_question that says one thing more.
#include "config/cel/library/shared.hpp"
#include "config/schema/bounds.hpp"

namespace troupe::cel {
namespace {

struct access_decision {
  bool allowed = false;
  value why;
};

template <std::string_view access_question::*Part, kind Gives = kind::resource_check>
value narrowed(arguments a, evaluation& run) {
  auto question = a[0].as<access_question>();
  question.*Part = a[1].text();
  if (a[1].size == 0 && (Part == &access_question::path || Part == &access_question::resource))
    return of_error("a path or resource must not be empty");
  return run.keep(Gives, question);
}

value as_account(arguments a, evaluation& run) {
  if (!schema::has_format("k8s-short-name", a[1].text())
      || !schema::has_format("k8s-long-name", a[2].text()))
    return of_error("invalid service account namespace or name");
  return run.keep(kind::authorizer, access_question{a[1].text(), a[2].text()});
}

value decided(arguments a, evaluation& run) {
  auto question = a[0].as<access_question>();
  question.verb = a[1].text();
  if (question.verb.empty())
    return of_error("a verb must not be empty");
  auto answer = run.given().authorize(question);
  return run.keep(kind::decision, access_decision{answer.allowed, run.text(answer.why)});
}

} // namespace

void add_authorizer(function_table& to) {
  using ask = access_question;
  to.add(".serviceAccount", "Authorizer string string -> Authorizer", as_account);
  to.add(".path", "Authorizer string -> PathCheck", narrowed<&ask::path, kind::path_check>);
  to.add(".group", "Authorizer string -> GroupCheck", narrowed<&ask::group, kind::group_check>);
  to.add(".resource", "GroupCheck string -> ResourceCheck", narrowed<&ask::resource>);
  constexpr auto narrows = "ResourceCheck string -> ResourceCheck";
  to.add(".subresource", narrows, narrowed<&ask::subresource>);
  to.add(".namespace", narrows, narrowed<&ask::ns>);
  to.add(".name", narrows, narrowed<&ask::name>);
  to.add(".fieldSelector", narrows, narrowed<&ask::field_selector>, price::read_second);
  to.add(".labelSelector", narrows, narrowed<&ask::label_selector>, price::read_second);
  to.add(".check", "# string -> Decision; PathCheck ResourceCheck", decided, price::authorization);
  to.add(".allowed", "Decision -> bool",
         [](arguments a, evaluation&) { return of_bool(a[0].as<access_decision>().allowed); });
  to.add(".reason", "Decision -> string",
         [](arguments a, evaluation&) { return a[0].as<access_decision>().why; });
  // the authorizers read memory only, and cannot fail
  to.add(".errored", "Decision -> bool", [](arguments, evaluation&) { return of_bool(false); });
  to.add(".error", "Decision -> string", [](arguments, evaluation&) { return of_text(""); });
}

} // namespace troupe::cel
