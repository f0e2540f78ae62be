#include "actors/usage/resources.hpp"

#include "config/api/quantity.hpp"
#include "config/api/views/reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::usage {
namespace {

using nlohmann::json;
using transform = decltype(api::wanted::transform);

constexpr std::uint64_t page_size = 500;
constexpr auto group_version = "metrics.k8s.io/v1beta1";

template <class Consumer>
void add_figures(json& to, const std::string& id, const std::vector<Consumer>& parts) {
  json list;
  duration window{};
  for (const consumer& c : parts) {
    if (c.window == 0s)
      return;
    window = std::max(window, c.window);
    list.push_back({{"name", c.name}, {"cpu", c.nanocores}, {"memory", c.used->working_set}});
  }
  if (!list.empty())
    to[id] = {{"window", window.count()}, {"parts", std::move(list)}};
}

json usage_of(const std::vector<figures::part>& parts) {
  using api::quantity;
  quantity::wide cpu = 0;
  quantity::wide bytes = 0;
  for (const auto& p : parts) {
    cpu += p.nanocores;
    bytes += p.working_set;
  }
  return {{"cpu", quantity::of_nano(cpu).text()},
          {"memory", quantity::of_nano(bytes * 1'000'000'000, quantity::form::binary_si).text()}};
}

std::string seconds_text(duration d) {
  return std::to_string(d / 1s) + '.' + std::to_string(1000 + d % 1s / 1ms).substr(1) + 's';
}

json metadata_of(const subject& s, instant now) {
  json out{{"name", s.name}, {"creationTimestamp", api::format_time(now)}};
  if (!s.ns.empty())
    out["namespace"] = s.ns;
  if (!s.labels.empty())
    out["labels"] = s.labels;
  return out;
}

json item_of(const subject& s, const figures& f, instant at, instant now) {
  json out{{"apiVersion", group_version},
           {"kind", s.ns.empty() ? "NodeMetrics" : "PodMetrics"},
           {"metadata", metadata_of(s, now)},
           {"timestamp", api::format_time(at)},
           {"window", seconds_text(f.window)}};
  if (s.ns.empty())
    out["usage"] = usage_of(f.parts);
  else
    for (const auto& p : f.parts)
      out["containers"].push_back({{"name", p.name}, {"usage", usage_of({p})}});
  return out;
}

json row_of(const subject& s, const figures& f, instant now) {
  auto sum = usage_of(f.parts);
  return {{"cells", {s.name, sum["cpu"], sum["memory"], seconds_text(f.window)}},
          {"object",
           {{"apiVersion", "meta.k8s.io/v1"},
            {"kind", "PartialObjectMetadata"},
            {"metadata", metadata_of(s, now)}}}};
}

std::string table_of(const std::string& rows) {
  return R"({"kind":"Table","apiVersion":"meta.k8s.io/v1","metadata":{},"columnDefinitions":[)"
         R"({"name":"Name","type":"string","format":"name"},)"
         R"({"name":"cpu","type":"string","format":"quantity"},)"
         R"({"name":"memory","type":"string","format":"quantity"},)"
         R"({"name":"Window","type":"string","format":"duration"}],"rows":[)"
         + rows + "]}";
}

std::string list_of(const api::request& asked, const std::string& items) {
  return R"({"kind":")" + std::string{asked.resource == "pods" ? "Pod" : "Node"}
         + R"(MetricsList","apiVersion":")" + group_version + R"(","metadata":{},"items":[)" + items
         + "]}";
}

} // namespace

std::string discovery_document() {
  auto resource = [](const char* name, const char* kind, bool namespaced) {
    return json{{"name", name},
                {"singularName", ""},
                {"namespaced", namespaced},
                {"kind", kind},
                {"verbs", {"get", "list"}}};
  };
  return json{
    {"kind", "APIResourceList"},
    {"apiVersion", "v1"},
    {"groupVersion", group_version},
    {"resources", {resource("nodes", "NodeMetrics", false), resource("pods", "PodMetrics", true)}}}
    .dump();
}

std::string write_report(const reading& r) {
  json out{{"at", api::format_time(r.at)}};
  add_figures(out["figures"], {}, std::vector{r.node});
  for (const auto& p : r.pods)
    add_figures(out["figures"], p.id, p.containers);
  return out.dump();
}

result<report> read_report(std::string_view text) {
  OR_RETURN(auto root, views::reader::of(text));
  auto count = [](views::reader n) { return std::max<std::int64_t>(n.number(), 0); };
  report out{.at = root["at"].time().value_or(instant{}), .by_id = {}};
  root["figures"].fields([&](std::string_view id, views::reader one) {
    auto& f = out.by_id[std::string{id}];
    f.window = duration{count(one["window"])};
    one["parts"].each([&](views::reader p) {
      f.parts.push_back({p["name"].text(), count(p["cpu"]), count(p["memory"])});
    });
  });
  return out;
}

result<api::request> subjects_request(const api::request& asked) {
  auto is_get = asked.verb == api::verb::get;
  auto known = asked.resource == "pods" ? !(is_get && asked.ns.empty())
                                        : asked.resource == "nodes" && asked.ns.empty();
  if (!known || !asked.subresource.empty())
    return failure{.reason = reason::not_found,
                   .message = "the server could not find the requested resource"};
  if (!is_get && asked.verb != api::verb::list)
    return failure{.reason = reason::method_not_allowed,
                   .message = asked.resource + '.' + api_group + " can only be got and listed"};
  api::request out{
    .verb = api::verb::list, .version = "v1", .resource = asked.resource, .ns = asked.ns};
  out.options.limit = page_size;
  out.options.label_selector = asked.options.label_selector;
  out.options.field_selector =
    is_get ? "metadata.name=" + asked.name : asked.options.field_selector;
  return out;
}

result<std::string> read_subjects(std::string_view page, std::vector<subject>& to) {
  OR_RETURN(auto root, views::reader::of(page));
  root["items"].each([&](views::reader item) {
    auto meta = item["metadata"];
    auto is_pod = static_cast<bool>(meta["namespace"]);
    subject s{.ns = meta["namespace"].text(),
              .name = meta["name"].text(),
              .id = is_pod ? meta["uid"].text() : "",
              .node = (is_pod ? item["spec"]["nodeName"] : meta["name"]).text(),
              .labels = meta["labels"].strings()};
    if (!s.node.empty())
      to.push_back(std::move(s));
  });
  return root["metadata"]["continue"].text();
}

api::response answer_of(const api::request& asked, const std::vector<subject>& subjects,
                        const reports& known, instant now) {
  auto is_get = asked.verb == api::verb::get;
  auto is_table = asked.answer.transform == transform::table;
  std::string items;
  for (const auto& s : subjects) {
    auto of = known.find(s.node);
    if (of == known.end() || !of->second || !of->second->by_id.contains(s.id)
        || (is_get && s.name != asked.name))
      continue;
    const auto& f = of->second->by_id.at(s.id);
    items += (items.empty() ? "" : ",")
             + (is_table ? row_of(s, f, now) : item_of(s, f, of->second->at, now)).dump();
  }
  if (is_get && items.empty())
    return api::status_of(
      {.reason = reason::not_found,
       .message =
         asked.resource + '.' + api_group + " \"" + asked.name + "\" not found"
         + (subjects.empty() ? "" : ": " + subjects.front().node + " gives no figures of it")},
      asked);
  return {.body = share(is_table ? table_of(items) : is_get ? items : list_of(asked, items))};
}

} // namespace troupe::usage
