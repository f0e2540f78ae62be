#include "actors/bench/kubernetes.hpp"

#include "config/kubeconfig/kubeconfig.hpp"
#include "config/pki/files.hpp"

#include <cstdio>
#include <cstdlib>

namespace troupe::bench {
namespace {

constexpr auto how_to_install =
  "; set KUBE_BIN to a folder that has it (scripts/install-kubernetes makes one and prints it)";

failure unfit_peer(const std::string& why) {
  return {.reason = reason::not_found, .message = "start Kubernetes: " + why + how_to_install};
}

result<std::string> kubernetes_program(const std::string& name) {
  const char* given = std::getenv("KUBE_BIN");
  auto path = find_program(name, std::string{given ? given : ""} + ":" + program_folders());
  if (path.empty())
    return unfit_peer("there is no program '" + name + "' in KUBE_BIN or the PATH");
  return path;
}

result<std::string> version_of_etcd(const std::string& program, const std::string& directory) {
  const auto log = directory + "/etcd-version";
  OR_RETURN(auto asked, runtime::process::start({program, "--version"}, log));
  asked.wait(30s);
  OR_RETURN(auto said, pki::read_file(log));
  int first = 0;
  int second = 0;
  int third = 0;
  if (std::sscanf(said.c_str(), "etcd Version: %4d.%4d.%4d", &first, &second, &third) != 3)
    return unfit_peer(program + " --version names no version of etcd");
  auto version = std::to_string(first) + "." + std::to_string(second) + "." + std::to_string(third);
  if (std::pair{first, second} < std::pair{3, 5})
    return unfit_peer(program + " is etcd " + version + ", and a fair race needs 3.5 or newer");
  return version;
}

std::string kubeconfig_of(const std::string& directory, std::size_t master) {
  return directory + "/kubeconfig-" + std::to_string(master + 1);
}

std::vector<std::string> api_server_command(const std::string& program,
                                            const std::string& directory, std::uint16_t port,
                                            std::uint16_t etcd_port) {
  const auto keys = directory + "/kubernetes/";
  return {program,
          "--etcd-servers=" + local_url(etcd_port),
          "--etcd-cafile=" + directory + "/pki/ca.crt",
          "--etcd-certfile=" + keys + "etcd-client.crt",
          "--etcd-keyfile=" + keys + "etcd-client.key",
          "--bind-address=127.0.0.1",
          "--advertise-address=127.0.0.1",
          "--endpoint-reconciler-type=none", // it refuses addresses of the loopback
          "--secure-port=" + std::to_string(port),
          "--service-cluster-ip-range=10.96.0.0/12",
          "--tls-cert-file=" + keys + "apiserver.crt",
          "--tls-private-key-file=" + keys + "apiserver.key",
          "--client-ca-file=" + keys + "ca.crt",
          "--service-account-key-file=" + keys + "sa.pub",
          "--service-account-signing-key-file=" + keys + "sa.key",
          "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
          "--authorization-mode=Node,RBAC",
          "--enable-admission-plugins=NodeRestriction",
          "--max-requests-inflight=4000",
          "--max-mutating-requests-inflight=2000",
          "--delete-collection-workers=32"}; // for cleaning up between cases
}

} // namespace

result<kubernetes_programs> find_kubernetes(const std::string& directory) {
  kubernetes_programs out;
  OR_RETURN(out.api_server, kubernetes_program("kube-apiserver"));
  OR_RETURN(out.controller_manager, kubernetes_program("kube-controller-manager"));
  OR_RETURN(out.scheduler, kubernetes_program("kube-scheduler"));
  OR_RETURN(out.etcd, kubernetes_program("etcd"));
  OR_RETURN(out.etcd_version, version_of_etcd(out.etcd, directory));
  return out;
}

result<control_plane> start_kubernetes(const kubernetes_programs& programs,
                                       const std::string& directory, instant now) {
  pki::cluster_plan plan;
  plan.masters.push_back({.name = "api", .dns = {"localhost"}, .ips = {"127.0.0.1"}});
  OR_RETURN(auto made, pki::make_cluster(plan, now));
  OR_RETURN(auto etcd, start_etcd(directory, now, programs.etcd));
  const auto keys = directory + "/kubernetes";
  CHECK_RETURN(pki::save(made.shared, keys));
  CHECK_RETURN(pki::save(made.masters.at("api"), keys));
  CHECK_RETURN(pki::save(etcd.client.own, keys, "etcd-client"));
  const auto stores = etcd.all;
  control_plane out{.common = std::move(etcd), .admin = made.admin, .api_ports = {}};
  out.common.system = "kubernetes";
  out.common.ca_pem = made.shared.ca.cert().to_pem();
  for (std::size_t i = 0; i < stores.size(); ++i) {
    OR_RETURN(auto api, plan_member("kube-apiserver-" + std::to_string(i + 1)));
    CHECK_RETURN(kubeconfig::save({.server = local_url(api.client_port),
                                   .ca_pem = out.common.ca_pem,
                                   .certificate_pem = out.admin.cert.to_pem(),
                                   .key_pem = out.admin.secret.private_pem()},
                                  kubeconfig_of(directory, i)));
    CHECK_RETURN(out.common.add(api, api_server_command(programs.api_server, directory,
                                                        api.client_port, stores[i].client_port)));
    out.api_ports.push_back(api.client_port);
  }
  return out;
}

result<void> start_controllers(control_plane& of, const kubernetes_programs& programs,
                               std::size_t master) {
  const auto& directory = of.common.directory;
  const auto keys = directory + "/kubernetes/";
  const auto number = std::to_string(master + 1);
  std::vector<std::string> command{
    programs.scheduler,    "--kubeconfig=" + kubeconfig_of(directory, master),
    "--secure-port=0",     "--leader-elect",
    "--kube-api-qps=5000", "--kube-api-burst=5000"};
  CHECK_RETURN(of.common.add({.name = "kube-scheduler-" + number}, command));
  command.front() = programs.controller_manager;
  command.insert(command.end(),
                 {"--use-service-account-credentials", "--root-ca-file=" + keys + "ca.crt",
                  "--service-account-private-key-file=" + keys + "sa.key",
                  "--cluster-signing-cert-file=" + keys + "ca.crt",
                  "--cluster-signing-key-file=" + keys + "ca.key",
                  "--flex-volume-plugin-dir=" + directory + "/flex", // else it makes one in /usr
                  "--node-monitor-grace-period=24h"});
  return of.common.add({.name = "kube-controller-manager-" + number}, std::move(command));
}

} // namespace troupe::bench
