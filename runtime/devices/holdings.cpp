#include "runtime/devices/holdings.hpp"

#include <nlohmann/json.hpp>

namespace troupe::devices {

offer offer_for(const claim& wanted, const holdings& held, const ids& healthy) {
  ids own;
  ids passed_on;
  ids taken;
  for (const auto& [who, one] : held) {
    auto* into = &taken;
    if (who.first == wanted.pod && who.second == wanted.container)
      into = &own;
    else if (who.first == wanted.pod && one.ends)
      into = &passed_on;
    into->insert(one.devices.begin(), one.devices.end());
  }
  offer out;
  for (const auto& id : healthy)
    if (own.contains(id))
      out.first.insert(id);
    else if (!taken.contains(id))
      (own.empty() && passed_on.contains(id) ? out.first : out.free).insert(id);
  return out;
}

result<ids> choose(std::size_t count, const offer& from, const ids& preferred) {
  ids out;
  for (const auto* some : {&from.first, &preferred, &from.free})
    for (const auto& id : *some)
      if (out.size() < count && (some != &preferred || from.free.contains(id)))
        out.insert(id);
  if (out.size() < count)
    return failure{reason::unavailable, std::to_string(count) + " wanted, "
                                          + std::to_string(out.size()) + " healthy and free"};
  return out;
}

std::string to_text(const std::map<std::string, holdings>& all) {
  auto out = nlohmann::json::object();
  for (const auto& [resource, held] : all) {
    auto& rows = out[resource] = nlohmann::json::array();
    for (const auto& [who, one] : held)
      rows.push_back(
        {{"pod", who.first}, {"container", who.second}, {"ids", one.devices}, {"init", one.ends}});
  }
  return out.dump();
}

result<std::map<std::string, holdings>> from_text(std::string_view text) {
  try {
    std::map<std::string, holdings> out;
    const auto read = nlohmann::json::parse(text);
    for (const auto& [resource, rows] : read.get_ref<const nlohmann::json::object_t&>()) {
      auto& held = out[resource];
      for (const auto& row : rows)
        held[{row.at("pod").get<std::string>(), row.at("container").get<std::string>()}] = {
          row.at("ids").get<ids>(), row.at("init").get<bool>()};
    }
    return out;
  } catch (const nlohmann::json::exception& why) {
    return failure{reason::invalid, why.what()};
  }
}

} // namespace troupe::devices
