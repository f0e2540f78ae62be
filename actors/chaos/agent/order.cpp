#include "actors/chaos/agent/order.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>

namespace troupe::chaos {
namespace {

using nlohmann::json;

constexpr std::array<std::string_view, 5> verb_names{"look", "prepare", "strike", "withdraw",
                                                     "heal"};
constexpr std::size_t longest_fault_text = 16U << 10; // bytes

std::string dumped(const json& tree) {
  return tree.dump(-1, ' ', false, json::error_handler_t::replace);
}

json list_of(const std::vector<fault>& faults) {
  auto out = json::array();
  for (const auto& f : faults)
    out.push_back(json_of(f));
  return out;
}

/// Without those of a later version.
std::vector<fault> faults_in(const json& list) {
  std::vector<fault> out;
  for (const auto& one : list)
    if (auto f = read_fault(one))
      out.push_back(std::move(*f));
  return out;
}

/// Up to a second. Throws json::exception.
duration span_in(const json& tree, const char* key) {
  return 1ms * std::clamp(tree.value(key, 0), 0, 1000);
}

result<json> small_tree(std::string_view text, std::size_t most) {
  if (text.size() > most)
    return failure{.reason = reason::bad_request, .message = "a fault may have 16 KiB at most"};
  auto tree = json::parse(text, nullptr, false);
  if (tree.is_discarded())
    return failure{.reason = reason::bad_request,
                   .message = R"(the body is no JSON; a fault is an object such as )"
                              R"({"do": "cut-link", "process": "master-1"})"};
  return tree;
}

} // namespace

std::string text_of(const order& o) {
  json out{{"order", verb_names.at(static_cast<std::size_t>(o.what))},
           {"id", o.id},
           {"actors", o.actors},
           {"graceMs", o.grace / 1ms}};
  if (o.what == order::verb::prepare)
    out["fault"] = json_of(o.of);
  return dumped(out);
}

result<order> read_order(std::string_view text) try {
  OR_RETURN(auto tree, small_tree(text, 2 * longest_fault_text));
  const auto* verb = std::ranges::find(verb_names, tree.at("order").get<std::string>());
  if (verb == verb_names.end())
    return failure{.reason = reason::bad_request,
                   .message = "the process does not know this order; upgrade it"};
  order out{.what = static_cast<order::verb>(verb - verb_names.begin()),
            .id = tree.at("id").get<std::uint64_t>(),
            .actors = tree.value("actors", false),
            .grace = span_in(tree, "graceMs")};
  if (out.what == order::verb::prepare) {
    OR_RETURN(out.of, read_fault(tree.at("fault")));
  }
  return out;
} catch (const json::exception& why) {
  return failure{.reason = reason::bad_request,
                 .message = std::string{"read an order: "} + why.what()};
}

std::string text_of(const result<agent_report>& r) {
  if (!r)
    return dumped({{"code", http_code(r.error().reason)}, {"refused", r.error().message}});
  return dumped({{"seen", json_of(r->seen)},
                 {"coming", list_of(r->coming)},
                 {"healed", list_of(r->healed)},
                 {"beginsInMs", r->begins_in / 1ms}});
}

result<agent_report> read_report(std::string_view text) try {
  auto tree = json::parse(text);
  if (tree.contains("refused")) {
    auto code = tree.at("code").get<int>();
    return failure{.reason = code == 409 ? reason::conflict : reason_of(code),
                   .message = tree.at("refused").get<std::string>()};
  }
  OR_RETURN(auto seen, read_process(tree.at("seen")));
  return agent_report{.seen = std::move(seen),
                      .coming = faults_in(tree.at("coming")),
                      .healed = faults_in(tree.at("healed")),
                      .begins_in = span_in(tree, "beginsInMs")};
} catch (const json::exception& why) {
  return failure{.reason = reason::internal,
                 .message = std::string{"read its answer: "} + why.what()};
}

result<fault> read_fault_text(std::string_view text) {
  OR_RETURN(auto tree, small_tree(text, longest_fault_text));
  return read_fault(tree);
}

} // namespace troupe::chaos
