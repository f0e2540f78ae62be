#include "netd/upkeep/host_ports.hpp"

#include "netd/host/command.hpp"
#include "netd/host/link.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <filesystem>
#include <sstream>

namespace troupe::netd {
namespace {

using nlohmann::json;

struct mapped_pod {
  std::string sandbox;
  std::string address; // as it stands before a port
  std::string config; // for the plugin
};

std::optional<mapped_pod> read_mapped(const podnet_options& o, const std::string& text,
                                      ip_family family) {
  if (text.find("\"portMappings\"") == std::string::npos)
    return std::nullopt;
  auto port = read_port(o, text);
  if (!port || !host::link_exists(port->name))
    return std::nullopt;
  try {
    auto file = json::parse(text);
    const auto& mappings = file.at("capabilityArgs").at("portMappings");
    if (std::none_of(mappings.begin(), mappings.end(), [&](const json& one) {
          const auto at = one.value("HostIP", "");
          return at.empty() || family_of(at) == family;
        }))
      return std::nullopt;
    std::string address;
    for (const auto& ip : file.at("result").at("ips"))
      if (auto one = ip.at("address").get<std::string>(); family_of(one) == family)
        address = one.substr(0, one.find('/'));
    if (address.empty())
      return std::nullopt;
    json config{{"cniVersion", "0.4.0"},
                {"name", "troupe"},
                {"type", "portmap"},
                {"runtimeConfig", {{"portMappings", mappings}}},
                {"prevResult", file.at("result")}};
    return mapped_pod{file.at("containerId"),
                      family == ip_family::v4 ? address : '[' + address + ']', config.dump()};
  } catch (const json::exception&) {
    return std::nullopt;
  }
}

std::vector<std::string> lines_in(const std::string& text) {
  std::vector<std::string> out;
  std::istringstream in{text};
  for (std::string line; std::getline(in, line);)
    out.push_back(line);
  return out;
}

bool has_frame(const std::string& saved) {
  const auto lines = lines_in(saved);
  const std::pair<const char*, const char*> rules[] = {{"-A PREROUTING ", "CNI-HOSTPORT-DNAT"},
                                                       {"-A OUTPUT ", "CNI-HOSTPORT-DNAT"},
                                                       {"-A POSTROUTING ", "CNI-HOSTPORT-MASQ"},
                                                       {"-A CNI-HOSTPORT-MASQ ", ""},
                                                       {"-A CNI-HOSTPORT-SETMARK ", ""}};
  return std::ranges::all_of(rules, [&](const auto& r) {
    return std::ranges::any_of(lines, [&](const auto& line) {
      return line.starts_with(r.first) && line.ends_with(r.second);
    });
  });
}

/// Those that hold an address: from before their rules are written until after they are removed.
std::set<std::string> addressed_sandboxes(const podnet_options& o) {
  std::set<std::string> out;
  std::error_code none;
  for (const auto& file : std::filesystem::directory_iterator(o.ipam_dir + "/troupe", none)) {
    auto note = host::content_of(file.path());
    out.insert(note.substr(0, note.find_first_of("\r\n")));
  }
  return out;
}

result<std::string> run_portmap(const podnet_options& o, const mapped_pod& pod) {
  std::error_code none;
  for (const auto& folder : o.plugins)
    if (std::filesystem::exists(folder + "/portmap", none))
      return host::output_of({folder + "/portmap"}, pod.config,
                             {"CNI_COMMAND=ADD", "CNI_CONTAINERID=" + pod.sandbox,
                              "CNI_NETNS=/none", "CNI_IFNAME=eth0", "CNI_PATH=" + folder});
  return failure{.reason = reason::not_found, .message = "the CNI plugin portmap is not installed"};
}

} // namespace

std::string host_port_removal(const std::string& saved, const std::set<std::string>& staying,
                              bool frame) {
  constexpr std::string_view mark = R"("dnat name: \"troupe\" id: \")";
  const auto lines = lines_in(saved);
  std::string out;
  std::set<std::string> chains;
  for (const auto& line : lines) {
    if (!line.starts_with("-A CNI-HOSTPORT-DNAT "))
      continue;
    auto at = line.find(mark);
    auto id = at == std::string::npos ? "" : line.substr(at + mark.size());
    if (id.empty() || staying.contains(id.substr(0, id.find('\\')))) {
      frame = false;
      continue;
    }
    out += "-D" + line.substr(2) + '\n';
    chains.insert(line.substr(line.rfind(' ') + 1));
  }
  for (const auto& line : lines) {
    if (frame && (line.ends_with("-j CNI-HOSTPORT-DNAT") || line.ends_with("-j CNI-HOSTPORT-MASQ")))
      out += "-D" + line.substr(2) + '\n';
    if (frame && (line.starts_with(":CNI-HOSTPORT-") || line.starts_with(":CNI-DN-")))
      chains.insert(line.substr(1, line.find(' ') - 1));
  }
  for (const char* order : {"-F ", "-X "})
    for (const auto& chain : chains)
      out += order + chain + '\n';
  return out.empty() ? out : "*nat\n" + out + "COMMIT\n";
}

std::string iptables_of(ip_family family) {
  return family == ip_family::v4 ? "iptables" : "ip6tables";
}

result<bool> host_ports::restore() {
  const auto missed = std::exchange(missed_, {});
  bool wrote = false;
  for (const auto& range : pod_ranges(options_)) {
    OR_RETURN(const bool some, restore(family_of(range), missed));
    wrote |= some;
  }
  return wrote;
}

result<bool> host_ports::restore(ip_family family, const std::set<std::string>& missed) {
  std::vector<mapped_pod> wanted;
  std::error_code none; // no folder: no pods
  for (const auto& file : std::filesystem::directory_iterator(options_.results, none))
    if (auto pod = read_mapped(options_, host::content_of(file.path()), family))
      wanted.push_back(std::move(*pod));
  if (wanted.empty() && missed.empty())
    return false;
  OR_RETURN(const auto saved, host::output_of({iptables_of(family) + "-save", "-t", "nat"}));
  auto staying = addressed_sandboxes(options_);
  for (const auto& pod : wanted)
    staying.insert(pod.sandbox);
  if (auto stale = host_port_removal(saved, staying, false); !stale.empty())
    CHECK_RETURN(
      host::output_of({iptables_of(family) + "-restore", "--noflush", "--wait=5"}, stale));
  const auto framed = has_frame(saved);
  bool wrote = false;
  for (const auto& pod : wanted) {
    if (framed && saved.find(pod.sandbox) != std::string::npos
        && saved.find("--to-destination " + pod.address + ':') != std::string::npos)
      continue;
    missed_.insert(pod.sandbox);
    if (framed && !missed.contains(pod.sandbox)) // the runtime may be taking the pod down
      continue;
    CHECK_RETURN(run_portmap(options_, pod));
    wrote = true;
  }
  return wrote;
}

} // namespace troupe::netd
