#include "actors/main/up/files.hpp"

#include "actors/main/certificates/judge.hpp"
#include "actors/main/certificates/master_files.hpp"
#include "config/pki/adoption.hpp"
#include "config/pki/files.hpp"
#include "config/pki/ownership.hpp"
#include "config/settings/settings.hpp"

#include <filesystem>
#include <iostream>

namespace troupe::up {
namespace {

namespace fs = std::filesystem;

result<pki::shared_secrets> shared_secrets(const layout& l, instant now) {
  auto dir = l.dir + "/pki";
  if (auto whole = pki::load_shared_secrets(dir))
    return whole;
  if (fs::exists(dir + "/ca.key") && fs::exists(l.pki_dir(l.masters.front().name)))
    return pki::load_shared_secrets(dir); // new keys would not be those that the masters have
  OR_RETURN(auto made, pki::adopt_shared_secrets(dir, now));
  CHECK_RETURN(pki::add(made, dir));
  return made;
}

result<void> prepare_masters(const layout& l, const pki::shared_secrets& shared, instant now) {
  for (const auto& who : l.certificates.masters) {
    auto dir = l.pki_dir(who.name);
    if (fs::exists(dir + "/peer.crt")) // from then on it looks after them itself
      continue;
    auto life = l.masters.front().certificate_duration;
    OR_RETURN(auto made, pki::make_master(shared, who, l.certificates, now, life));
    CHECK_RETURN(pki::save(shared, dir));
    CHECK_RETURN(pki::save(made, dir));
  }
  for (const auto& m : l.masters)
    CHECK_RETURN(pki::write_file(l.config_file(m.name), settings::dump(m), pki::secrecy::open));
  return {};
}

result<void> prepare_nodes(const layout& l, const pki::shared_secrets& shared, instant now) {
  for (const auto& who : l.certificates.nodes) {
    auto dir = l.pki_dir(who.name);
    auto there = pki::load_credential(dir, node_credential_name);
    // A good one is kept until its process renews it, and so is any while the clock seems wrong.
    if (there
        && (there->cert.valid_at(now + pki::life_of(there->cert) / 10)
            || !shared.ca.cert().valid_at(now)))
      continue;
    auto life = l.masters.front().certificate_duration;
    OR_RETURN(auto made, pki::make_node(shared.ca, who, now, life));
    CHECK_RETURN(pki::write_file(dir + "/ca.crt", shared.ca.cert().to_pem(), pki::secrecy::open));
    CHECK_RETURN(pki::save(made, dir, node_credential_name));
  }
  for (const auto& n : l.nodes)
    CHECK_RETURN(pki::write_file(l.config_file(n.name), settings::dump(n), pki::secrecy::open));
  return {};
}

result<void> prepare_kubeconfig(const layout& l, const pki::shared_secrets& shared, instant now) {
  const auto& first = l.masters.front();
  const bool is_new = !fs::exists(l.kubeconfig());
  const renewal::admin_file file{l.kubeconfig(), first.cluster, renewal::server_of(first), true};
  for (const auto& one : renewal::keep_admin_file(file, shared.ca, renewal::occasion::start, now)) {
    if (one.is != checkup::severity::repaired)
      return failure{.message = one.found + "; " + one.fix};
    if (!is_new)
      std::cerr << "troupe: " << one.found << "; " << one.fix << std::endl;
  }
  return {};
}

} // namespace

result<void> check_directory(const layout& l, instant now) {
  auto has_run = fs::exists(l.dir + "/up.lock")
                 || (fs::exists(l.dir + "/pki/ca.key")
                     && fs::exists(l.pki_dir(l.masters.front().name) + "/ca.key"));
  if (has_run)
    return {};
  std::vector<std::string> written{"kubeconfig", "up.json", "up.sock"};
  for (const auto& p : l.processes)
    for (const char* name : {"config.yaml", "pki", "containerd/config.toml"})
      written.push_back(p.name + "/" + name);
  CHECK_RETURN(pki::check_unused(l.dir, written));
  OR_RETURN(auto shared, pki::adopt_shared_secrets(l.dir + "/pki", now));
  return pki::check_same_secrets(shared, l.dir + "/pki");
}

result<void> prepare_files(const layout& l, instant now) {
  CHECK_RETURN(renewal::check_names(l.masters.front()));
  std::error_code why;
  for (const auto& p : l.processes)
    fs::create_directories(l.dir + "/" + p.name, why);
  if (why)
    return failure{.message =
                     "create the directories of the cluster in " + l.dir + ": " + why.message()};
  OR_RETURN(auto shared, shared_secrets(l, now));
  CHECK_RETURN(prepare_masters(l, shared, now));
  CHECK_RETURN(prepare_nodes(l, shared, now));
  return prepare_kubeconfig(l, shared, now);
}

} // namespace troupe::up
