#include "actors/kubelet/pod/environment.hpp"

#include "actors/kubelet/pod/addresses.hpp"
#include "config/api/quantity.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <cctype>

namespace troupe::kubelet {

namespace {

using json = nlohmann::json;

failure unusable(std::string message) {
  return {.reason = reason::invalid, .message = std::move(message)};
}

std::string kind_of(bool secret) { return secret ? "Secret" : "ConfigMap"; }

failure missing(bool secret, const std::string& name) {
  return unusable((secret ? "secret \"" : "configmap \"") + name + "\" not found");
}

std::string upper(std::string_view name) {
  std::string out;
  for (unsigned char c : name)
    out += c == '-' ? '_' : static_cast<char>(std::toupper(c));
  return out;
}

/// metadata.labels['KEY']: KEY, or nothing.
std::optional<std::string> subscript(std::string_view path, std::string_view field) {
  if (!path.starts_with(field))
    return std::nullopt;
  path.remove_prefix(field.size());
  if (path.size() < 4 || !path.starts_with("['") || !path.ends_with("']"))
    return std::nullopt;
  return std::string(path.substr(2, path.size() - 4));
}

/// A map as a downward API file shows it: key="value" per line.
std::string lines_of(const api::string_map& map) {
  std::string out;
  for (const auto& [key, value] : map) {
    if (!out.empty())
      out += '\n';
    out += key + "=" + json(value).dump();
  }
  return out;
}

std::string joined(const std::vector<std::string>& list) {
  std::string out;
  for (const auto& one : list)
    out += (out.empty() ? "" : ",") + one;
  return out;
}

void add_from(references::key_type ref, const json& source, std::set<reference>& to) {
  if (source.is_object())
    ref.name = source.value(ref.secret && source.contains("secretName") ? "secretName" : "name",
                            std::string());
  if (!ref.name.empty())
    to.insert(std::move(ref));
}

void add_volume(const volume& v, std::set<reference>& to) {
  auto source = json::parse(v.json, nullptr, false);
  if (source.is_discarded())
    return;
  if (v.source == "configMap" || v.source == "secret")
    add_from({v.source == "secret", {}}, source, to);
  if (v.source == "projected" && source.contains("sources"))
    for (const auto& part : source["sources"]) {
      if (part.contains("configMap"))
        add_from({false, {}}, part["configMap"], to);
      if (part.contains("secret"))
        add_from({true, {}}, part["secret"], to);
    }
}

/// Adds all of one service's variables, the old Docker links too.
void add_service(const service& s, variables& out) {
  auto name = upper(s.name);
  const auto& first = s.ports.front();
  out.emplace_back(name + "_SERVICE_HOST", s.address);
  out.emplace_back(name + "_SERVICE_PORT", std::to_string(first.port));
  for (const auto& port : s.ports)
    if (!port.name.empty())
      out.emplace_back(name + "_SERVICE_PORT_" + upper(port.name), std::to_string(port.port));
  auto lower = [](std::string text) {
    std::transform(text.begin(), text.end(), text.begin(),
                   [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
    return text;
  };
  auto url = [&](const service_port& port) {
    return lower(port.protocol) + "://"
           + with_port(s.address, static_cast<std::uint16_t>(port.port));
  };
  out.emplace_back(name + "_PORT", url(first));
  for (const auto& port : s.ports) {
    auto prefix = name + "_PORT_" + std::to_string(port.port) + "_" + upper(port.protocol);
    out.emplace_back(prefix, url(port));
    out.emplace_back(prefix + "_PROTO", lower(port.protocol));
    out.emplace_back(prefix + "_PORT", std::to_string(port.port));
    out.emplace_back(prefix + "_ADDR", s.address);
  }
}

result<scope> service_variables(const pod& p, const std::vector<service>& services,
                                allowance& room) {
  scope out;
  for (const auto& s : services) {
    auto api = s.ns == "default" && s.name == "kubernetes";
    auto wanted = api || (p.service_links && s.ns == p.meta.ns);
    if (!wanted || s.ports.empty() || s.address.empty() || s.address == "None")
      continue;
    variables its;
    add_service(s, its);
    auto title = "the variables of Service " + s.name + " (enableServiceLinks)";
    for (auto& [name, value] : its) {
      CHECK_RETURN(room.take(name.size() + value.size(), title));
      if (out.find(name) == nullptr)
        out.set(name, std::move(value));
    }
  }
  return out;
}

} // namespace

std::set<reference> needed(const pod& p) {
  std::set<reference> out;
  for (const auto* list : {&p.init, &p.containers, &p.ephemeral})
    for (const auto& c : *list) {
      for (const auto& from : c.env_from)
        out.insert({from.secret, from.name});
      for (const auto& v : c.env)
        if (const auto* key = std::get_if<from_key>(&v.value))
          out.insert({key->secret, key->name});
    }
  for (const auto& v : p.volumes)
    add_volume(v, out);
  for (const auto& name : p.pull_secrets)
    out.insert({true, name});
  return out;
}

result<std::string> field_of(const pod& p, std::string_view path, const surroundings& around) {
  const std::map<std::string_view, std::string> plain = {
    {"metadata.name", p.meta.name},
    {"metadata.namespace", p.meta.ns},
    {"metadata.uid", p.meta.uid},
    {"spec.nodeName", around.node},
    {"spec.serviceAccountName", p.service_account},
    {"status.hostIP", around.host_address},
    {"status.hostIPs", joined(host_addresses(around.host_address, around.second_host_address))},
    {"status.podIP", around.addresses.empty() ? std::string() : around.addresses.front()},
    {"status.podIPs", joined(around.addresses)},
  };
  if (auto found = plain.find(path); found != plain.end())
    return found->second;
  for (auto [field, map] : {std::pair{"metadata.labels", &p.meta.labels},
                            std::pair{"metadata.annotations", &p.meta.annotations}}) {
    if (path == field)
      return lines_of(*map);
    if (auto key = subscript(path, field)) {
      auto found = map->find(*key);
      return found == map->end() ? std::string() : found->second;
    }
  }
  return unusable("unsupported fieldPath: " + std::string(path));
}

result<std::string> resource_of(const pod& p, const container& c, const from_resource& what,
                                const surroundings& around) {
  const auto* of = what.container.empty() ? &c : p.find(what.container);
  if (of == nullptr)
    return unusable("container " + what.container + " not found");
  auto limits = what.resource.starts_with("limits.");
  const auto& given = limits ? of->limits : of->requests;
  auto in_force = [&](std::int64_t amounts::*part) { // no limit: the pod's, else the node's
    if (given.*part != 0 || !limits)
      return given.*part;
    return p.limits.*part != 0 ? p.limits.*part : around.allocatable.*part;
  };
  auto name = what.resource.substr(what.resource.find('.') + 1);
  api::quantity::wide nano = 0;
  constexpr api::quantity::wide unit = 1'000'000'000;
  if (name == "cpu")
    nano = api::quantity::wide{in_force(&amounts::cpu_milli)} * 1'000'000;
  else if (name == "memory")
    nano = in_force(&amounts::memory_bytes) * unit;
  else if (name == "ephemeral-storage")
    nano = in_force(&amounts::ephemeral_bytes) * unit;
  else if (name.starts_with("hugepages-"))
    nano = given.others.contains(name) ? given.others.at(name) * unit : 0;
  else
    return unusable("unsupported container resource: " + what.resource);
  OR_RETURN(auto divisor, api::quantity::parse(what.divisor.empty() ? "1" : what.divisor));
  auto by = divisor.zero() ? unit : divisor.nano();
  return std::to_string(static_cast<std::int64_t>((nano + by - 1) / by));
}

namespace {

/// The value of one variable; nothing when it is optional and not there.
result<std::optional<std::string>> value_of(const pod& p, const container& c, const env_var& v,
                                            const references& known, const surroundings& around) {
  if (const auto* field = std::get_if<from_field>(&v.value)) {
    OR_RETURN(auto text, field_of(p, field->path, around));
    return std::optional(std::move(text));
  }
  if (const auto* amount = std::get_if<from_resource>(&v.value)) {
    OR_RETURN(auto text, resource_of(p, c, *amount, around));
    return std::optional(std::move(text));
  }
  if (const auto* file = std::get_if<from_file>(&v.value))
    return file->read;
  const auto& key = std::get<from_key>(v.value);
  auto object = known.find({key.secret, key.name});
  if (object == known.end()) {
    if (key.optional)
      return std::optional<std::string>();
    return missing(key.secret, key.name);
  }
  auto found = object->second.find(key.key);
  if (found != object->second.end())
    return std::optional(found->second);
  if (key.optional)
    return std::optional<std::string>();
  return unusable("couldn't find key " + key.key + " in " + kind_of(key.secret) + " " + p.meta.ns
                  + "/" + key.name);
}

} // namespace

result<scope> environment_of(const pod& p, const container& c, const references& known,
                             const std::vector<service>& services, const surroundings& around,
                             allowance& room) {
  scope out;
  for (const auto& from : c.env_from) {
    auto object = known.find({from.secret, from.name});
    if (object == known.end()) {
      if (from.optional)
        continue;
      return missing(from.secret, from.name);
    }
    auto title = "envFrom " + kind_of(from.secret) + " " + from.name;
    for (const auto& [key, value] : object->second) {
      CHECK_RETURN(room.take(from.prefix.size() + key.size() + value.size(), title));
      out.set(from.prefix + key, value);
    }
  }
  OR_RETURN(auto of_services, service_variables(p, services, room));
  const expansion expand{.own = out, .room = room, .others = &of_services};
  for (const auto& v : c.env) {
    auto title = "variable " + v.name;
    if (const auto* literal = std::get_if<std::string>(&v.value)) {
      OR_RETURN(auto text, expand.of(*literal, title));
      out.set(v.name, std::move(text));
      continue;
    }
    OR_RETURN(auto value, value_of(p, c, v, known, around));
    if (!value)
      continue;
    CHECK_RETURN(room.take(value->size(), title));
    out.set(v.name, *std::move(value));
  }
  for (const auto& [name, value] : of_services.all())
    if (out.find(name) == nullptr)
      out.set(name, value);
  return out;
}

} // namespace troupe::kubelet
