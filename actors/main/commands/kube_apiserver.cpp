#include "actors/main/commands/kube_apiserver.hpp"

#include "actors/api/http/server.hpp"
#include "actors/main/join/enter.hpp"
#include "actors/main/master/master.hpp"
#include "config/pki/files.hpp"
#include "config/settings/settings.hpp"

#include <algorithm>
#include <iostream>

namespace troupe::program {
namespace {

using flag_values = std::map<std::string, std::string>;

failure unknown_flag(const std::string& flag) {
  return {.reason = reason::bad_request,
          .message = "read the flag " + flag + ": it is not known; --help says which are"};
}

/// A flag that is repeated makes a list.
result<flag_values> read_flags(const std::vector<std::string>& flags) {
  flag_values out;
  for (const auto& flag : flags) {
    if (!flag.starts_with("--"))
      return unknown_flag(flag);
    auto equals = std::min(flag.find('='), flag.size());
    auto& value = out[flag.substr(2, equals - 2)];
    value.append(value.empty() ? "" : ",")
      .append(equals == flag.size() ? "true" : flag.substr(equals + 1));
  }
  return out;
}

/// kube-apiserver knows no ranges of pods, and Troupe wants one for each family of Services.
std::string pod_ranges_beside(const std::string& services) {
  const std::string four = "10.244.0.0/16";
  const std::string six = "fd00:10:244::/56";
  const auto comma = services.find(',');
  const bool six_first = services.find(':') < comma;
  if (comma == std::string::npos)
    return six_first ? six : four;
  return six_first ? six + ',' + four : four + ',' + six;
}

/// KEY=VALUE of each: --secure-port is securePort.
result<std::vector<std::string>> sets_of_flags(flag_values flags) {
  for (const char* name :
       {"allow-privileged", "authorization-mode", "cert-dir", "client-ca-file", "feature-gates",
        "runtime-config", "service-account-key-file", "service-account-signing-key-file", "v"})
    flags.erase(name);
  auto& servers = flags["etcd-servers"];
  for (const std::string_view scheme : {"http://", "https://"})
    for (auto at = servers.find(scheme); at != std::string::npos; at = servers.find(scheme))
      servers.erase(at, scheme.size());
  // The system finds a free port for the links, which nobody will use.
  OR_RETURN(auto probe, http::server::start({.listen = {{.address = "127.0.0.1", .port = 0}}},
                                            std::nullopt, [](const auto&, const auto&) {}));
  std::vector<std::string> out{"name=envtest", "controllers=", "bindAddress=127.0.0.1",
                               "advertiseAddress=127.0.0.1",
                               "linkPort=" + std::to_string(probe->port())};
  if (auto range = flags.find("service-cluster-ip-range"); range != flags.end())
    out.push_back("clusterCIDR=" + pod_ranges_beside(range->second));
  const auto known = settings::describe<settings::master>();
  for (const auto& flag : flags) {
    auto name = flag.first;
    std::erase(name, '-');
    auto row = std::ranges::find_if(known, [&](auto& s) { return http::same_name(s.key, name); });
    if (row == known.end())
      return unknown_flag("--" + flag.first);
    out.push_back(row->key + "=" + flag.second);
  }
  return out;
}

result<void> copy_pem(const std::string& from, const std::string& to) {
  OR_RETURN(auto pem, pki::read_file(from));
  return pki::write_file(to, pem, pki::secrecy::secret);
}

} // namespace

result<int> run_as_kube_apiserver(const std::vector<std::string>& flags) {
  OR_RETURN(auto given, read_flags(flags));
  if (given.contains("help") || !given.contains("cert-dir")) {
    std::cout << "Troupe for envtest: kube-apiserver --cert-dir=DIR [--client-ca-file=FILE] "
                 "[--SETTING=VALUE]...\nDIR holds apiserver.crt and apiserver.key. A master's "
                 "settings are spelled like --secure-port.\n";
    return given.contains("help") ? 0 : 2;
  }
  const std::string certificates = std::filesystem::absolute(given["cert-dir"]);
  join::enter_options enters;
  enters.data_dir = certificates + "/troupe";
  OR_RETURN(enters.sets, sets_of_flags(given));
  OR_RETURN(auto with, join::is_member(enters.data_dir)
                         ? join::own_settings<settings::master>(enters)
                         : join::found(enters, {.insists = true}));
  auto own = with.pki_dir.empty() ? with.data_dir + "/pki" : with.pki_dir;
  CHECK_RETURN(copy_pem(certificates + "/apiserver.crt", own + "/given-serving.crt"));
  CHECK_RETURN(copy_pem(certificates + "/apiserver.key", own + "/given-serving.key"));
  if (given.contains("client-ca-file"))
    CHECK_RETURN(copy_pem(given["client-ca-file"], own + "/given-client-ca.crt"));
  return run_master(with, given.contains("controllers")); // suites expect nobody else to write
}

} // namespace troupe::program
