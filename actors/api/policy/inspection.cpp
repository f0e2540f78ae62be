#include "actors/api/policy/inspection.hpp"

#include "actors/api/auth/rule.hpp"
#include "actors/api/expressions/bound.hpp"
#include "actors/api/fairness/flow.hpp"
#include "actors/api/webhooks/hook.hpp"
#include "config/schema/checked.hpp"
#include "config/schema/definition.hpp"

#include <algorithm>
#include <array>

namespace troupe::policy {
namespace {

using nlohmann::json;

struct inspected {
  const char* plural;
  const char* meanwhile;               // what the API does without it
  void (*read)(const json&) = nullptr; // null: the types of its fields are all that can be wrong
};

template <auto reader> void try_reader(const json& tree) { (void)reader(tree); }
void try_role(const json& tree) { (void)authz::read_rules(tree.value("rules", json::array())); }
void try_definition(const json& tree) {
  if (schema::is_established(tree))
    (void)schema::compile(tree, *schema::built_in());
}

constexpr auto refuses =
  "Requests that it may apply to are refused, unless failurePolicy is Ignore";
constexpr auto grants = "It grants nothing";
constexpr auto sorts = "Requests are classified without it";
constexpr auto inspected_kinds = std::to_array<inspected>({
  {"mutatingwebhookconfigurations", refuses, try_reader<webhooks::read_hooks>},
  {"validatingwebhookconfigurations", refuses, try_reader<webhooks::read_hooks>},
  {"mutatingadmissionpolicies", refuses, try_reader<expressions::read_policy>},
  {"validatingadmissionpolicies", refuses, try_reader<expressions::read_policy>},
  {"mutatingadmissionpolicybindings", refuses, try_reader<expressions::read_binding>},
  {"validatingadmissionpolicybindings", refuses, try_reader<expressions::read_binding>},
  {"initializerconfigurations", "Creations that it may apply to are refused"},
  {"roles", grants, try_role},
  {"clusterroles", grants, try_role},
  {"rolebindings", grants},
  {"clusterrolebindings", grants},
  {"flowschemas", sorts, try_reader<fairness::read_schema>},
  {"prioritylevelconfigurations", sorts, try_reader<fairness::read_level>},
  {"customresourcedefinitions", "Its kind is not served", try_definition},
  {"apiservices", "Its group and version are not served"},
});

const inspected* row_of(std::string_view plural) {
  const auto* found = std::ranges::find_if(
    inspected_kinds, [&](const inspected& row) { return row.plural == plural; });
  return found == inspected_kinds.end() ? nullptr : found;
}

/// Throws what the API's own reading throws, and says what follows from that.
void inspect_object(const inspected& as, const api::object& o) try {
  const auto tree = schema::checked_tree(*o.body);
  if (as.read != nullptr)
    as.read(tree);
} catch (const std::exception& e) {
  constexpr std::size_t longest = 400; // bytes: the Event has room for the rest
  throw std::runtime_error{std::string{e.what()}.substr(0, longest) + ". " + as.meanwhile};
}

} // namespace

control::registration inspection() {
  control::registration out;
  out.name = "api-config";
  out.component = "apiserver";
  std::map<std::string, control::resource> by_plural; // the preferred version comes first
  for (const auto* r : schema::built_in()->resources())
    if (const control::resource of{std::string{r->group}, std::string{r->version},
                                   std::string{r->plural}};
        row_of(of.plural) != nullptr && by_plural.emplace(of.plural, of).second)
      out.reads.push_back(of);
  out.concerns = [](const control::cache&, const control::resource& of, const api::object_ptr& now,
                    const api::object_ptr& before, control::keys& due) {
    due.insert(of.plural + '/' + control::key_of((now ? now : before)->meta));
  };
  out.subject = [by_plural](const std::string& key) {
    auto slash = key.find('/');
    auto [ns, name] = control::parts_of(key.substr(slash + 1));
    return control::target{.of = by_plural.at(key.substr(0, slash)), .ns = ns, .name = name};
  };
  out.plan = [subject = out.subject](const control::cache& c, const std::string& key,
                                     const control::moment&) {
    auto which = subject(key);
    if (auto o = c.get(which.of, which.ns, which.name))
      inspect_object(*row_of(which.of.plural), *o);
    return control::actions{};
  };
  return out;
}

} // namespace troupe::policy
