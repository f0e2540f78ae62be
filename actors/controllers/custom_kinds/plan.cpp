#include "actors/controllers/custom_kinds/plan.hpp"

#include "actors/controllers/json.hpp"
#include "config/codec/member.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::custom_kinds {
namespace {

using codec::member;
using nlohmann::json;

std::string text(const json& of, const char* key) {
  const auto& at = member(of, key);
  return at.is_string() ? at.get<std::string>() : std::string{};
}

const json* condition(const json& status, const char* type) {
  for (const auto& c : member(status, "conditions"))
    if (text(c, "type") == type)
      return &c;
  return nullptr;
}

struct conflict {
  std::string reason;
  std::string message;
};

/// Takes each name that is free over into `accepted`; the first that is not is told.
class acceptance {
public:
  acceptance(const json& wanted, json had, const taken& others)
      : wanted_(wanted), others_(others), accepted(std::move(had)) {
    take("plural", "PluralConflict", others_.resources);
    take("singular", "SingularConflict", others_.resources);
    take_short_names();
    take("kind", "KindConflict", others_.kinds);
    take("listKind", "ListKindConflict", others_.kinds);
    if (wanted_.contains("categories"))
      accepted["categories"] = wanted_["categories"];
    else
      accepted.erase("categories");
  }

private:
  void take(const char* key, const char* reason, const std::set<std::string, std::less<>>& used) {
    auto name = text(wanted_, key);
    if (!name.empty() && used.contains(name))
      return refuse(reason, name);
    accepted[key] = name;
  }

  void take_short_names() {
    const auto& list = member(wanted_, "shortNames");
    for (const auto& s : list)
      if (auto name = s.get<std::string>(); others_.resources.contains(name))
        return refuse("ShortNamesConflict", name);
    if (list.is_array())
      accepted["shortNames"] = list;
    else
      accepted.erase("shortNames");
  }

  void refuse(const char* reason, const std::string& name) {
    if (!refused)
      refused = conflict{reason, json(name).dump() + " is already in use"};
  }

  const json& wanted_;
  const taken& others_;

public:
  json accepted;
  std::optional<conflict> refused;
};

/// A condition as it should be: as it is when it says the same.
json settled(const json& status_before, const char* type, bool yes, const std::string& reason,
             const std::string& message, instant now) {
  auto status = yes ? "True" : "False";
  auto since = api::format_time(now);
  if (const auto* had = condition(status_before, type); had && text(*had, "status") == status) {
    if (text(*had, "reason") == reason && text(*had, "message") == message)
      return *had;
    since = text(*had, "lastTransitionTime");
  }
  return {{"type", type},
          {"status", status},
          {"lastTransitionTime", since},
          {"reason", reason},
          {"message", message}};
}

/// A merge patch that makes `from` become `to`: members that go are null.
json replacing(const json& from, json to) {
  if (from.is_object())
    for (const auto& [key, value] : from.items())
      if (!to.contains(key))
        to[key] = nullptr;
  return to;
}

} // namespace

control::actions plan(const observed& o) {
  if (o.of.meta.deleted)
    return {};
  auto wanted = json::parse(o.of.names, nullptr, false);
  auto status = json::parse(o.of.status.empty() ? "{}" : o.of.status, nullptr, false);
  const auto& had = member(status, "acceptedNames");
  acceptance names{wanted, had.is_object() ? had : json::object(), o.others};
  auto fine = !names.refused.has_value();
  auto established = o.of.established || fine;
  auto conditions = json::array();
  conditions.push_back(
    fine ? settled(status, "NamesAccepted", true, "NoConflicts", "no conflicts found", o.now)
         : settled(status, "NamesAccepted", false, names.refused->reason, names.refused->message,
                   o.now));
  if (o.of.established)
    conditions.push_back(*condition(status, "Established"));
  else
    conditions.push_back(settled(
      status, "Established", established, established ? "InitialNamesAccepted" : "NotAccepted",
      established ? "the initial names have been accepted" : "not all names are accepted", o.now));
  for (const auto& c : member(status, "conditions"))
    if (auto type = text(c, "type"); type != "NamesAccepted" && type != "Established")
      conditions.push_back(c);
  if (names.accepted == had && conditions == member(status, "conditions"))
    return {};
  json body{{"status",
             {{"acceptedNames", replacing(had, std::move(names.accepted))},
              {"conditions", std::move(conditions)}}}};
  return {control::patch{
    .at = control::exactly(definitions, o.of.meta), .body = body.dump(), .subresource = "status"}};
}

control::patch let_go(const api::metadata& definition) {
  auto rest = definition.finalizers;
  std::erase(rest, cleanup);
  return {.at = control::exactly(definitions, definition), .body = control::finalizers_patch(rest)};
}

} // namespace troupe::custom_kinds
