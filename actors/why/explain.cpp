#include "actors/why/explain.hpp"

#include "actors/why/field.hpp"
#include "actors/why/messages.hpp"
#include "actors/why/situations.hpp"

#include <algorithm>

namespace troupe::why {
namespace {

std::string name_in_words(const question& q) {
  return lower(q.kind.name) + " " + (q.ns.empty() ? "" : q.ns + "/") + q.name;
}

void take(finding found, const situation& row, answer& out) {
  out.situation = row.id;
  out.says = std::move(found.says);
  out.evidence = std::move(found.evidence);
  out.change = std::move(found.change);
}

/// What the caller may not read is said, not guessed.
std::vector<std::string> unread(const facts& f) {
  std::vector<std::string> out;
  for (const auto& [r, answered] : f.replies)
    if (answered.refused && answered.refused->reason != reason::not_found)
      out.push_back(r.plural + ": " + cut(answered.refused->message, 200));
  return out;
}

/// How many letters have to be changed; more than 2 counts as many.
std::size_t distance(std::string_view a, std::string_view b) {
  if (a.size() > b.size() + 2 || b.size() > a.size() + 2)
    return 3;
  std::vector<std::size_t> row(b.size() + 1);
  for (std::size_t j = 0; j < row.size(); ++j)
    row[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    auto corner = std::exchange(row[0], i);
    for (std::size_t j = 1; j <= b.size(); ++j) {
      auto kept = corner + (a[i - 1] == b[j - 1] ? 0 : 1);
      corner = std::exchange(row[j], std::min({kept, row[j] + 1, row[j - 1] + 1}));
    }
  }
  return row.back();
}

std::vector<std::string> similar_names(const facts& f) {
  std::vector<std::string> out;
  for (const auto* o : all(f, f.about.kind.plural, f.about.ns))
    if (auto name = name_of(*o); name.starts_with(f.about.name) || f.about.name.starts_with(name)
                                 || distance(name, f.about.name) <= 2)
      out.push_back(name);
  return out;
}

answer explain_missing(const facts& f) {
  const auto& q = f.about;
  auto asked = f.replies.find(read_of(q));
  answer out{.known = false,
             .about = name_in_words(q),
             .situation = "object-missing",
             .says = "does not exist"};
  if (asked == f.replies.end() || asked->second.refused->reason != reason::not_found) {
    out.situation = "object-unread";
    out.says = "could not be read";
    out.unread = unread(f);
    return out;
  }
  if (is_missing(f, "namespaces", "", q.ns) && !q.ns.empty()) {
    out.says = "does not exist: there is no namespace " + q.ns;
    return out;
  }
  json gone{{"kind", q.kind.name}, {"metadata", {{"name", q.name}, {"namespace", q.ns}}}};
  if (auto events = events_of(f, gone); !events.empty()) {
    out.situation = "object-gone";
    out.says = "does not exist any more";
    for (const auto* e : events)
      if (out.evidence.size() < 5)
        out.evidence.push_back(told(f, *e));
  }
  if (auto like = similar_names(f); !like.empty())
    out.change.push_back("there is " + listed(like, 5));
  else
    out.change.push_back("see what there is: kubectl get " + q.kind.plural
                         + (q.ns.empty() ? "" : " -n " + q.ns));
  out.unread = unread(f);
  return out;
}

/// All causes that apply, the first as the answer; else the state; else what it is not.
void explain_object(const facts& f, const json& o, answer& out) {
  auto of = subject_of_kind(f.about.kind);
  for (auto w : {weight::cause, weight::state})
    for (const auto& row : situations()) {
      if (!row.is_of(of) || row.weight != w || (w == weight::state && !out.situation.empty()))
        continue;
      auto found = row.tell(f, o);
      if (!found)
        continue;
      if (out.situation.empty())
        take(std::move(*found), row, out);
      else if (of != subject::pod) // of a pod the first cause has the others as its consequences
        out.also.push_back("it " + found->says);
    }
  if (!out.situation.empty())
    return;
  out.known = false;
  out.says = "shows nothing that would explain it";
  for (const auto& row : situations())
    if (row.of == of && !row.otherwise.empty())
      out.ruled_out.emplace_back(row.otherwise);
  for (const auto* e : events_of(f, o))
    if (out.evidence.size() < 3)
      out.evidence.push_back(told(f, *e));
}

} // namespace

answer explain(const facts& f) {
  if (f.about.what != matter::object)
    return f.about.what == matter::request ? explain_request(f) : explain_election(f);
  const auto* o = subject_of(f);
  if (o == nullptr)
    return explain_missing(f);
  answer out{.about = name_in_words(f.about)};
  if (f.about.field.empty())
    explain_object(f, *o, out);
  else
    out = explain_field(f, *o);
  out.unread = unread(f);
  return out;
}

} // namespace troupe::why
