#include "actors/controllers/aggregated/survey.hpp"

#include "actors/controllers/aggregated/local.hpp"
#include "config/api/views/reader.hpp"

#include <algorithm>
#include <set>

namespace troupe::aggregated {
namespace {

using views::reader;

constexpr duration discovery_within = 5s;

struct server {
  std::string group;
  std::string version;
  std::int64_t priority = 0;
  std::optional<result<shared_bytes>> said{}; // of its resources; nothing: not yet
};

/// The best versions first.
result<std::vector<server>> servers_in(const result<shared_bytes>& listed) {
  if (!listed)
    return listed.error();
  OR_RETURN(auto root, reader::of(**listed));
  std::vector<server> out;
  root["items"].each([&](reader item) {
    auto spec = item["spec"];
    server one{spec["group"].text(), spec["version"].text(), spec["versionPriority"].number()};
    if (spec["service"] && !one.group.empty() && !("." + one.group).ends_with(".metrics.k8s.io")
        && !built_in_versions().contains(service_name(one.group, one.version)))
      out.push_back(std::move(one));
  });
  std::ranges::stable_sort(out, std::greater{}, &server::priority);
  return out;
}

result<void> add_kinds(const server& from, const result<shared_bytes>& said,
                       std::vector<kind>& to) {
  if (!said)
    return said.error();
  OR_RETURN(auto root, reader::of(**said));
  root["resources"].each([&](reader r) {
    auto verbs = r["verbs"].texts();
    auto can = [&](const char* verb) { return std::ranges::count(verbs, verb) > 0; };
    auto plural = r["name"].text();
    if (!plural.empty() && plural.find('/') == std::string::npos && can("list") && can("delete"))
      to.push_back({.of = {from.group, from.version, plural},
                    .name = r["kind"].text(),
                    .namespaced = r["namespaced"].flag(),
                    .watched = can("watch"),
                    .all_at_once = can("deletecollection")});
  });
  return {};
}

/// Nothing while an answer is missing.
std::optional<findings> findings_of(const std::vector<server>& all) {
  findings out;
  for (const auto& one : all) {
    if (!one.said)
      return std::nullopt;
    if (auto added = add_kinds(one, *one.said, out.kinds); !added)
      out.silent[service_name(one.group, one.version)] = added.error().message;
  }
  std::set<std::pair<std::string, std::string>> seen;
  std::erase_if(out.kinds,
                [&](const kind& k) { return !seen.emplace(k.of.group, k.of.plural).second; });
  return out;
}

} // namespace

void survey(const asker& ask, const std::function<void(const result<findings>&)>& then) {
  const api::request list{.verb = api::verb::list,
                          .group = services.group,
                          .version = services.version,
                          .resource = services.plural};
  ask(list, [ask, then](const result<shared_bytes>& listed) {
    auto found = servers_in(listed);
    if (!found)
      return then(found.error());
    if (found->empty())
      return then(findings{});
    auto all = std::make_shared<std::vector<server>>(std::move(*found));
    for (auto& one : *all)
      ask({.verb = api::verb::document,
           .path = "/apis/" + one.group + "/" + one.version,
           .options = {.timeout = discovery_within}},
          [all, &one, then](const result<shared_bytes>& said) {
            one.said = said;
            if (auto whole = findings_of(*all))
              then(*whole);
          });
  });
}

} // namespace troupe::aggregated
