#include "actors/api/admission/amounts.hpp"

#include "actors/api/rules/checks.hpp"

namespace troupe::admission {
namespace {

using nlohmann::json;
using rules::member;

void raise(amounts& to, const amounts& least) {
  for (const auto& [name, amount] : least)
    if (auto& have = to[name]; have < amount)
      have = amount;
}

} // namespace

amounts amounts_of(const json& map) {
  amounts out;
  if (!map.is_object())
    return out;
  for (const auto& [name, value] : map.items())
    if (auto q = api::quantity::parse(value.is_string() ? value.get<std::string>() : value.dump()))
      out.emplace(name, q->negative() ? api::quantity{} : *q); // it would make room
  return out;
}

json to_json(const amounts& a) {
  auto out = json::object();
  for (const auto& [name, amount] : a)
    out[name] = amount.text();
  return out;
}

void add(amounts& to, const amounts& more) {
  for (const auto& [name, amount] : more) {
    auto [at, fresh] = to.emplace(name, amount);
    if (!fresh)
      at->second += amount;
  }
}

std::string described(const amounts& a) {
  std::string out;
  for (const auto& [name, amount] : a)
    out += (out.empty() ? "" : ",") + name + "=" + amount.text();
  return out;
}

amounts container_amounts(const json& container, const char* kind) {
  return amounts_of(member(member(container, "resources"), kind));
}

amounts pod_amounts(const json& spec, const char* kind) {
  amounts out;
  for (const auto& c : member(spec, "containers"))
    add(out, container_amounts(c, kind));
  amounts sidecars;
  amounts starting; // the most that is needed while init containers run
  for (const auto& c : member(spec, "initContainers")) {
    auto asks = container_amounts(c, kind);
    if (rules::text_of(c, "restartPolicy") == "Always") {
      add(out, asks);
      add(sidecars, asks);
      raise(starting, sidecars);
      continue;
    }
    add(asks, sidecars);
    raise(starting, asks);
  }
  raise(out, starting);
  for (const auto& [name, amount] : amounts_of(member(member(spec, "resources"), kind)))
    out[name] = amount;
  for (const auto& [name, amount] : amounts_of(member(spec, "overhead")))
    if (std::string_view{kind} == "requests")
      add(out, {{name, amount}});
    else if (auto at = out.find(name); at != out.end() && !at->second.zero())
      at->second += amount;
  return out;
}

amounts held_amounts(const json& pod, const char* kind) {
  auto out = pod_amounts(member(pod, "spec"), kind);
  if (rules::number_of(member(pod, "metadata"), "generation").value_or(0) <= 1)
    return out;
  const auto& status = member(pod, "status");
  auto in_force = member(pod, "spec");
  in_force["resources"] = member(status, "resources");
  for (auto [list, statuses] : {std::pair{"containers", "containerStatuses"},
                                std::pair{"initContainers", "initContainerStatuses"}})
    for (auto& c : in_force[list])
      for (const auto& said : member(status, statuses))
        if (member(said, "name") == member(c, "name"))
          c["resources"] = member(said, "resources");
  raise(out, pod_amounts(in_force, kind));
  return out;
}

} // namespace troupe::admission
