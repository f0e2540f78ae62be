#include "actors/main/up/files.hpp"

#include "config/kubeconfig/kubeconfig.hpp"
#include "config/pki/adoption.hpp"
#include "config/pki/files.hpp"
#include "config/pki/ownership.hpp"
#include "config/settings/settings.hpp"

#include <filesystem>
#include <iostream>

namespace troupe::up {
namespace {

namespace fs = std::filesystem;

/// Whether there is a certificate that will do until its process renews it.
bool is_good(const std::string& dir, std::string_view name, instant now) {
  auto there = pki::load_credential(dir, name);
  return there && there->cert.valid_at(now + pki::life_of(there->cert) / 10);
}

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
    if (is_good(dir, "apiserver", now) && is_good(dir, "peer", now))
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
    if (is_good(dir, node_credential_name, now))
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

/// What somebody has edited, or what leads to another cluster, is kept as FILE.1, FILE.2...
result<void> keep_copy(const std::string& file) {
  int number = 1;
  while (pki::is_taken(file + "." + std::to_string(number)))
    ++number;
  auto copy = file + "." + std::to_string(number);
  std::error_code why;
  fs::rename(file, copy, why);
  if (why)
    return system_failure("keep " + file + " as " + copy, why.value());
  std::cerr << "troupe: " << file << " is written again; the old one is " << copy << std::endl;
  return {};
}

result<void> prepare_kubeconfig(const layout& l, const pki::shared_secrets& shared, instant now) {
  auto server = "https://127.0.0.1:" + std::to_string(l.api_port);
  if (fs::exists(l.kubeconfig())) {
    auto there = kubeconfig::load(l.kubeconfig());
    auto own = there ? pki::certificate::from_pem(there->certificate_pem)
                     : result<pki::certificate>{there.error()};
    if (own && own->valid_at(now) && there->server == server
        && there->ca_pem == shared.ca.cert().to_pem())
      return {};
  }
  if (!kubeconfig::is_replaceable(l.kubeconfig(), shared.ca.hash()))
    CHECK_RETURN(keep_copy(l.kubeconfig()));
  OR_RETURN(auto admin, shared.ca.issue(pki::admin_subject(), now));
  kubeconfig::access access;
  access.server = server;
  access.ca_pem = shared.ca.cert().to_pem();
  access.certificate_pem = admin.cert.to_pem();
  access.key_pem = admin.secret.private_pem();
  return kubeconfig::save(access, l.kubeconfig());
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
