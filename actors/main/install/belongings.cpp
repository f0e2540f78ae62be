#include "actors/main/install/belongings.hpp"

#include "actors/main/install/clear.hpp"

#include <algorithm>
#include <filesystem>
#include <fnmatch.h>
#include <unistd.h>

namespace troupe::install {
namespace {

namespace fs = std::filesystem;

/// Below the data directory; only the last part is a pattern.
std::vector<fs::path> made_by(role r) {
  std::vector<fs::path> out{"trace", "chaos-down", "pki", "machine-ids", "machine-secret"};
  if (r == role::master)
    out.insert(out.end(), {"store", "removed", "kubeconfig", "audit*.log*", "snapshots"});
  else
    out.insert(out.end(),
               {"containerd", "kubelet", "mounts", "cni", "masters", "devices.json", "cordoned",
                "static-pods.yaml", "logs/pods", "logs/containers", "pods/[0-9a-f]*[0-9a-f]"});
  out.insert(out.end(), {"host-name", "addresses", "master-hints", "dns.sock", "proxy[46].sock"});
  return out;
}

} // namespace

std::optional<role> role_in(const std::string& dir) {
  const part it{role::node, dir};
  const auto settings = "\n" + runtime::text_of(dir + "/config.yaml");
  const auto says = [&](const std::string& key) {
    return settings.find("\n" + key + ":") != std::string::npos;
  };
  if (it.has("store/log") || (says("memberNumber") && says("dataDir")))
    return role::master;
  if ((says("nodeIP") && says("dataDir"))
      || (it.has("trace/recent") && it.has("kubelet/plugins_registry")))
    return role::node;
  return std::nullopt;
}

std::vector<std::string> claims_of(const part& p) {
  auto out = entries(p.dir + "/volumes");
  std::erase_if(out, [](const std::string& one) {
    return !part{role::node, one}.has("made-by-troupe");
  });
  return out;
}

std::vector<std::string> belongings_of(const part& p) {
  auto out = claims_of(p);
  if (p.dir == installed(p.is).dir) {
    std::ranges::copy(entries(p.dir), std::back_inserter(out));
    std::erase(out, p.dir + "/config.yaml");
  } else {
    for (const auto& pattern : made_by(p.is))
      for (const auto& one : entries((p.dir / pattern).parent_path()))
        if (fnmatch(pattern.filename().c_str(), fs::path{one}.filename().c_str(), 0) == 0)
          out.push_back(one);
  }
  if (p.is_member())
    out.push_back(p.dir + "/config.yaml");
  return out;
}

result<std::vector<std::string>> erase_belongings(const part& p) {
  for (const auto& path : belongings_of(p))
    CHECK_RETURN(erase(path));
  for (const char* below : {"/pods", "/logs", "/volumes", "/images", "/manifests", ""})
    rmdir((p.dir + below).c_str());
  return entries(p.dir);
}

} // namespace troupe::install
