#include "actors/main/join/vacancy.hpp"

#include "actors/main/up/files.hpp"
#include "config/kubeconfig/kubeconfig.hpp"
#include "config/pki/adoption.hpp"
#include "config/pki/files.hpp"
#include "config/pki/ownership.hpp"

#include <filesystem>
#include <vector>

namespace troupe::join {
namespace {

constexpr auto other_data_dir = "name another directory with --data-dir";

/// What a running process replaces or cleans out below its data directory.
std::vector<std::string> managed_by(role r, const std::string& data_dir) {
  if (r == role::master)
    return {"store", "trace", "removed"};
  std::vector<std::string> out{"containerd/config.toml", "trace", "static-pods.yaml",
                               "devices.json", "masters"};
  std::error_code none; // a node removes what looks like the directory of a pod that is gone
  for (const auto& entry : std::filesystem::directory_iterator{data_dir + "/pods", none})
    if (auto name = entry.path().filename().string();
        name.find_first_not_of("0123456789abcdef-") == std::string::npos)
      out.push_back("pods/" + name);
  return out;
}

/// Whether a master or node has run there: then those files are Troupe's.
bool was_used_by_troupe(const std::string& data_dir) {
  return pki::is_taken(data_dir + "/trace/recent") || pki::is_taken(data_dir + "/store/log");
}

} // namespace

bool is_of_former_node(const std::string& pki_dir) {
  auto own = pki::load_credential(pki_dir, up::node_credential_name);
  auto ca = pki::certificate::from_pem(pki::read_file(pki_dir + "/ca.crt").value_or({}));
  return own && ca && own->cert.signed_by(*ca) && own->cert.who().name.starts_with("system:node:")
         && !pki::is_taken(pki_dir + "/ca.key");
}

result<void> check_vacant(role r, const std::string& data_dir, const std::string& pki_dir,
                          const std::string& ca_hash) {
  if (pki::is_taken(data_dir + "/up.lock"))
    return failure{.reason = reason::conflict,
                   .message = data_dir + " holds the cluster of a `troupe up`; " + other_data_dir};
  if (!was_used_by_troupe(data_dir))
    CHECK_RETURN(pki::check_unused(data_dir, managed_by(r, data_dir)));
  if (r == role::node && is_of_former_node(pki_dir))
    return {};
  CHECK_RETURN(pki::check_same_authority(pki_dir, ca_hash));
  if (r == role::master && !kubeconfig::is_replaceable(data_dir + "/kubeconfig", ca_hash))
    return pki::in_the_way(data_dir + "/kubeconfig", "was not written for this cluster",
                           other_data_dir);
  return {};
}

} // namespace troupe::join
