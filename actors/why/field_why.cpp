// Why a field has its value: back through the controllers to whoever wrote it.
#include "actors/why/field.hpp"
#include "actors/why/pods.hpp"
#include "config/schema/schema.hpp"

#include <algorithm>

namespace troupe::why {
namespace {

std::string named(const json& object) {
  auto ns = namespace_of(object);
  auto kind = lower(text(object, {"kind"})); // none where only the metadata was read
  return (kind.empty() ? "" : kind + " ") + (ns.empty() ? "" : ns + "/") + name_of(object);
}

std::string in_words(const json& value) {
  return cut(value.is_string() ? "\"" + value.get<std::string>() + "\"" : value.dump(), 120);
}

/// "kubectl apply", where the manager's name says less than it could.
std::string who(const writer& w) {
  bool by_kubectl = w.manager.starts_with("kubectl");
  auto out = w.manager;
  if (w.manager == "kubectl-client-side-apply")
    out = "kubectl apply";
  else if (by_kubectl && w.subresource == "scale")
    out = "kubectl scale";
  else if (w.manager.starts_with("kubectl-"))
    out = "kubectl " + w.manager.substr(8);
  else if (w.operation == "Apply")
    out += " (server-side apply)";
  return out == w.manager || !by_kubectl ? out : out + " (manager " + w.manager + ")";
}

std::string line_of(const facts& f, const json& object, const field_path& p, const writer& w) {
  return named(object) + " " + to_text(p) + ": written by " + who(w) + " " + ago(f, w.time)
         + (w.subresource.empty() ? "" : ", through its " + w.subresource);
}

/// What the schema fills in; empty: nothing.
std::string default_of(const facts& f, const field_path& p) {
  auto kinds = schema::built_in();
  const auto* r = kinds->by_kind(f.about.kind.group, f.about.kind.version, f.about.kind.name);
  const auto* here = r == nullptr ? nullptr : r->of;
  std::string out;
  for (const auto& s : p) {
    if (here == nullptr)
      return {};
    const auto* member =
      s.entry || here->what != schema::shape::object ? nullptr : here->find(s.key);
    out = member == nullptr ? std::string{} : std::string{member->default_json};
    here = member == nullptr ? here->element : member->of;
  }
  return out;
}

/// kubectl apply keeps what it was given: what is not in there, nobody asked for.
bool was_asked_for(const json& object, const field_path& p) {
  auto given = json::parse(
    text(object, {"metadata", "annotations", "kubectl.kubernetes.io/last-applied-configuration"}),
    nullptr, false);
  return !given.is_object() || !value_at(given, p).is_null();
}

answer absent(const facts& f, const json& object, const field_path& p) {
  answer out{.known = false,
             .about = named(object),
             .situation = "field-absent",
             .says = "has no " + to_text(p)};
  auto above = p;
  while (!above.empty() && value_at(object, above).is_null())
    above.pop_back();
  const auto& there = value_at(object, above);
  std::vector<std::string> names;
  if (there.is_object())
    for (const auto& [key, value] : there.items())
      names.push_back(key);
  auto where = above.empty() ? std::string{"the object"} : to_text(above);
  if (there.is_array())
    out.evidence.push_back(where + " has " + std::to_string(there.size()) + " entries");
  else
    out.evidence.push_back(where + " has " + (names.empty() ? "nothing" : listed(names, 12)));
  out.change.push_back("which fields there may be: kubectl explain " + f.about.kind.plural
                       + (above.empty() ? "" : "." + above.front().key));
  return out;
}

/// Fields that no manager owns: the scheduler's choice, the API's doing.
void tell_unowned(const facts& f, const json& object, const field_path& p, answer& out) {
  auto field = to_text(p);
  if (text(object, {"kind"}) == "Pod" && field == "spec.nodeName") {
    out.situation = "field-by-scheduler";
    out.says += " because the scheduler chose it";
    finding place;
    add_place(f, object, place);
    out.evidence = std::move(place.evidence);
    out.change = {
      "delete the pod: its successor is placed anew; nodeSelector and affinity say where"};
    return;
  }
  out.situation = "field-unowned";
  out.says += " from the API itself: nobody wrote it";
  out.evidence.push_back("no entry of metadata.managedFields has " + field);
  if (default_of(f, p) == value_at(object, p).dump())
    out.evidence.push_back("it is the field's default");
  if (field.starts_with("spec."))
    out.change.push_back("write " + field + " yourself, if it may be changed");
}

} // namespace

answer explain_field(const facts& f, const json& object) {
  auto path = read_field(f.about.field);
  if (!path)
    return {.known = false, .about = named(object), .situation = {}, .says = path.error().message};
  json secret; // its managed fields tell who wrote what, and are not shown themselves
  if (read_of(f.about).of_secrets()) {
    secret = object;
    secret["metadata"]["managedFields"] = hidden_value;
  }
  const auto& shown = secret.is_null() ? object : secret;
  const auto& value = value_at(shown, *path);
  if (value.is_null() && writers_of(object, *path).empty())
    return absent(f, shown, *path);
  answer out{.about = named(object),
             .situation = "field-written",
             .says =
               "has " + to_text(*path)
               + (value.is_null() ? " (of Secrets no value is read)" : " " + in_words(value))};
  const auto* at_hand = &object;
  auto here = *path;
  auto writers = writers_of(object, here);
  for (const auto& w : writers)
    out.evidence.push_back(line_of(f, object, here, w));
  for (const auto& owner : owners_of(f, object)) {
    const auto* above = owner.object;
    auto from = above == nullptr ? field_path{} : field_of_owner(*at_hand, *above, here);
    if (from.empty())
      break;
    at_hand = above;
    here = std::move(from);
    writers = writers_of(*above, here);
    out.situation = "field-from-owner";
    for (const auto& w : writers)
      out.evidence.push_back(line_of(f, *above, here, w));
  }
  if (writers.empty()) {
    tell_unowned(f, *at_hand, here, out);
    return out;
  }
  const auto& last = writers.front();
  if (at_hand != &object)
    out.says += " through " + named(*at_hand) + ": its " + to_text(here);
  else
    out.says += ":";
  if (!was_asked_for(*at_hand, here) && default_of(f, *path) == value.dump()) {
    out.situation = "field-default";
    out.says += " it is the default: " + who(last) + " did not say anything else";
  } else {
    out.says += std::string{at_hand != &object ? " was" : ""} + " written by " + who(last) + " "
                + ago(f, last.time);
  }
  if (last.subresource == "status")
    out.change.push_back("nothing: it says what " + last.manager
                         + " has seen, and is written again");
  else
    out.change.push_back("change it in " + named(*at_hand) + ": "
                         + (last.manager.starts_with("kubectl")
                              ? "kubectl edit, or the manifest that was applied"
                              : "where " + last.manager + " has it from, or it is set back"));
  return out;
}

} // namespace troupe::why
