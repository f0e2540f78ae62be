#include "actors/chaos/run/read.hpp"

#include "actors/chaos/model/span.hpp"
#include "actors/chaos/run/field.hpp"
#include "actors/chaos/run/names.hpp"
#include "actors/chaos/run/schedule.hpp"
#include "config/base/printable.hpp"
#include "config/codec/yaml.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>

namespace troupe::chaos {
namespace {

using nlohmann::json;

constexpr std::size_t largest_scenario = 1U << 20; // bytes
constexpr std::size_t most_entries = 100;          // of a list
constexpr std::size_t most_manifests = 1000;
constexpr duration longest_run = 24h * 7;

std::vector<field> entries_of(const std::optional<field>& list) {
  if (!list)
    return {};
  auto out = list->items();
  if (out.size() > most_entries)
    out[most_entries].refuse("the list is too long; keep it to " + std::to_string(most_entries)
                             + " entries");
  return out;
}

/// The text of `given`, unless `wrong` objects to it.
template <class Check> std::string checked(const field& given, Check wrong) {
  auto text = given.text();
  if (const auto why = wrong(text); !why.empty())
    given.refuse(why);
  return text;
}

void add_manifest(const field& at, const json& object, const std::string& whose, workload& to) {
  auto has = [&](const char* path) {
    const json::json_pointer place{path};
    return object.contains(place) && object.at(place).is_string();
  };
  if (has("/kind") && object["kind"] == "List" && object.contains("items")) {
    for (const auto& item : object["items"])
      add_manifest(at, item, whose, to);
    return;
  }
  if (!has("/apiVersion") || !has("/kind") || !has("/metadata/name"))
    at.refuse(whose + " is no Kubernetes object; give it apiVersion, kind and metadata.name");
  if (to.manifests.size() == most_manifests)
    at.refuse("there are too many objects; keep them to " + std::to_string(most_manifests));
  to.manifests.push_back(object.dump());
}

/// `values` is the same list as Kubernetes reads it.
void read_manifests(const field& list, const json& values, const file_reader& files, workload& to) {
  for (std::size_t i = 0; const auto& entry : entries_of(list)) {
    const auto& value = values.is_array() ? values.at(i++) : values;
    if (entry.is_map()) {
      add_manifest(entry, value, "the manifest", to);
      continue;
    }
    const auto name = entry.text();
    if (!files)
      entry.refuse("the file " + name
                   + " cannot be read from here; write its objects in its place");
    const auto text = files(name);
    const auto objects = text ? codec::read_yaml_documents(*text) : text.error();
    if (!objects || objects->empty())
      entry.refuse("read " + name + ": " + (objects ? "it is empty" : objects.error().message)
                   + "; name a YAML file of objects, by its path from the scenario");
    for (const auto& object : *objects)
      add_manifest(entry, object, "a document of " + name, to);
  }
}

workload workload_in(const field& given, const json& values, const file_reader& files) {
  // In the order of `application`.
  static constexpr std::array<std::string_view, 5> applications{"deployment", "statefulset",
                                                                "daemonset", "jobs", "services"};
  given.allow({"clients", "pace", "applications", "replicas", "changeEvery", "image", "manifests"});
  workload out;
  if (const auto f = given["clients"])
    out.clients = f->number(0, 64);
  if (const auto f = given["pace"])
    out.pace = f->span(1ms, 1min);
  for (const auto& one : entries_of(given["applications"])) {
    const auto which = static_cast<application>(one.one_of(applications));
    if (std::ranges::count(out.applications, which) > 0)
      one.refuse("`" + one.text() + "` is in the list already; remove one of the two");
    out.applications.push_back(which);
  }
  if (const auto f = given["replicas"])
    out.replicas = f->number(1, 10'000);
  if (const auto f = given["changeEvery"])
    out.change_every = f->text() == "never" ? 0s : f->span(100ms, 1h);
  if (const auto f = given["image"])
    out.image = f->text();
  if (const auto f = given["manifests"])
    read_manifests(*f, values.at("manifests"), files, out);
  return out;
}

probe probe_in(const field& given) {
  if (!given.is_map())
    return {.url = checked(given, wrong_url)};
  given.allow({"url", "every", "deadline", "budget", "longestOutage", "exceptInFlight"});
  const auto url = given["url"];
  if (!url)
    given.refuse("the probe has no address; add one such as `url: service/web`");
  probe out{.url = checked(*url, wrong_url)};
  if (const auto f = given["every"])
    out.every = f->span(1ms, 1min);
  if (const auto f = given["deadline"])
    out.deadline = f->span(1ms, 30s);
  if (const auto f = given["budget"])
    out.budget = f->share();
  if (const auto f = given["longestOutage"])
    out.longest_outage = f->span(1ms, 1h);
  if (const auto f = given["exceptInFlight"])
    out.except_in_flight = f->flag();
  return out;
}

expectations expectations_in(const field& given, const workload& load) {
  given.allow({"ready", "probes", "namespace", "settleWithin", "writeWithin"});
  expectations out;
  if (const auto f = given["namespace"])
    out.ns = checked(*f, wrong_label);
  for (const auto& one : entries_of(given["ready"]))
    out.ready.push_back(checked(one, wrong_workload));
  for (const auto& one : entries_of(given["probes"]))
    out.probes.push_back(probe_in(one));
  if (const auto f = given["settleWithin"])
    out.settle_within = f->span(2s, 1h);
  if (const auto f = given["writeWithin"]) {
    out.write_within = f->span(1ms, 1h);
    if (load.clients == 0)
      f->refuse("nobody writes; add `clients: 2` to `workload`");
  }
  return out;
}

void read_needs(const field& given, scenario& into) {
  given.allow({"masters", "nodes", "majority"});
  if (const auto f = given["masters"])
    into.least_masters = f->number(1, 99);
  if (const auto f = given["nodes"])
    into.least_nodes = f->number(0, 10'000);
  if (const auto f = given["majority"])
    into.majority = f->flag();
}

/// All else of `into` is read.
void read_faults(const field& top, scenario& into) {
  const bool has_pods = !into.workload.applications.empty() || !into.workload.manifests.empty()
                        || !into.expect.ready.empty();
  for (const auto& entry : entries_of(top["faults"])) {
    const auto& rule = into.faults.emplace_back(rule_in(entry));
    if (rule.process == "all-masters" && !into.majority)
      entry.refuse("all-masters takes the majority; add `majority: true` to `needs`");
    if (rule.at && *rule.at >= into.lasts)
      entry.refuse("the run is over after " + span_text(into.lasts)
                   + "; choose an earlier `at`, or a longer `for` at the top");
    if (facts_of(rule.like.kind).strikes == target::pod && !has_pods
        && (rule.pods.empty() || into.expect.ns.empty()))
      entry.refuse("there are no pods to strike; add `applications` or `manifests` to `workload`, "
                   "or `namespace` and `ready` to `expect`");
  }
  const auto list = top["faults"].value_or(top);
  if (into.faults.empty())
    list.refuse("there are no faults; add some, such as `faults: [{do: kill-actor}]`");
  if (const auto all = schedule_of(into, 1); !all)
    list.refuse(all.error().message);
}

std::string name_of_file(std::string_view file) {
  file.remove_prefix(file.rfind('/') + 1);
  file = file.substr(0, file.find('.'));
  return wrong_label(file).empty() ? std::string{file} : "scenario";
}

scenario scenario_in(const field& top, const json& values, std::string_view file,
                     const file_reader& files) {
  top.check_doubles();
  top.allow({"faults", "name", "about", "for", "needs", "workload", "expect"});
  const auto name = top["name"];
  scenario out{.name = name ? checked(*name, wrong_label) : name_of_file(file)};
  if (const auto f = top["about"])
    out.about = f->text();
  if (const auto f = top["for"])
    out.lasts = f->span(1s, longest_run);
  if (const auto f = top["needs"])
    read_needs(*f, out);
  if (const auto f = top["workload"])
    out.workload = workload_in(*f, values.at("workload"), files);
  if (const auto f = top["expect"])
    out.expect = expectations_in(*f, out.workload);
  read_faults(top, out);
  return out;
}

/// The codec's complaint, which names a line where it knows one.
mistake syntax_mistake(std::string said) {
  mistake out;
  if (const auto at = said.find("line "); at != std::string::npos) {
    std::from_chars(said.data() + at + 5, said.data() + said.size(), out.line);
    said = "the text is not valid YAML" + said.substr(std::min(said.find(':', at), said.size()));
  }
  const bool of_star = said.find("anchor") != std::string::npos || said.ends_with("alias");
  out.text = said
             + (of_star ? "; put a pattern that begins with * in quotes"
                        : "; check its indentation, brackets and quotes");
  return out;
}

scenario scenario_in(const std::string& text, std::string_view file, const file_reader& files) {
  if (text.size() > largest_scenario)
    throw mistake{.text = "the scenario has more than 1 MiB; move its manifests into files"};
  // The codec bounds depth and aliases, so that all later walks end.
  const auto values = codec::read_yaml_documents(text);
  if (!values)
    throw syntax_mistake(values.error().message);
  std::vector<field> documents;
  for (const auto& node : YAML::LoadAll(text))
    if (!node.IsNull())
      documents.emplace_back("a scenario", node, node.Mark().line + 1);
  if (documents.size() > 1)
    documents[1].refuse("a second document begins; put objects under `manifests` in `workload`");
  if (values->empty())
    throw mistake{.text = "the scenario is empty; `troupe chaos show leader-kills` prints one"};
  return scenario_in(documents.at(0), values->front(), file, files);
}

} // namespace

result<scenario> read_scenario(std::string_view text, std::string_view file,
                               const file_reader& files) try {
  return scenario_in(std::string{text}, file, files);
} catch (const mistake& wrong) {
  return failure{.reason = reason::bad_request,
                 .message = printable_line(std::string{file} + ":" + std::to_string(wrong.line)
                                           + ": " + wrong.text)};
}

} // namespace troupe::chaos
