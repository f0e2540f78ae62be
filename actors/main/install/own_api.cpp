#include "actors/main/install/own_api.hpp"

#include "actors/main/commands/own_access.hpp"
#include "actors/main/join/ask.hpp"
#include "actors/main/join/enter.hpp"
#include "actors/main/master/masters.hpp"
#include "actors/main/up/files.hpp"
#include "config/pki/adoption.hpp"
#include "config/pki/files.hpp"

#include <nlohmann/json.hpp>

#include <sstream>

namespace troupe::install {
namespace {

using nlohmann::json;

std::string keys_in(const auto& with) {
  return with.pki_dir.empty() ? with.data_dir + "/pki" : with.pki_dir;
}

result<kubeconfig::access> access_with(const std::string& keys, const pki::credential& own) {
  kubeconfig::access out;
  OR_RETURN(out.ca_pem, pki::read_file(keys + "/ca.crt"));
  out.certificate_pem = own.cert.to_pem();
  out.key_pem = own.secret.private_pem();
  return out;
}

result<json> ask_at(kubeconfig::access as, const http::request& what, duration deadline) {
  as.server_name = "kubernetes"; // in every master's certificate
  OR_RETURN(auto client, program::client_for(as));
  OR_RETURN(auto answer, client->ask(what, deadline));
  auto tree = answer.body ? json::parse(*answer.body, nullptr, false) : json{};
  if (answer.code < 300)
    return tree.is_discarded() ? json{} : tree;
  return failure{.reason = reason_of(answer.code),
                 .message = tree.is_object() ? tree.value("message", "")
                                             : what.target + " answers with HTTP code "
                                                 + std::to_string(answer.code)};
}

} // namespace

result<json> own_api::ask(const std::string& method, const std::string& target,
                          const std::string& body, duration deadline) const {
  http::request what{.method = method, .target = target, .body = body};
  what.fields.add("Content-Type",
                  method == "PATCH" ? "application/merge-patch+json" : "application/json");
  if (!as.token.empty())
    what.fields.add("Authorization", "Bearer " + as.token);
  result<json> last = failure{.reason = reason::unavailable, .message = "no master is known"};
  for (const auto& host : hosts) {
    auto there = as;
    there.server = "https://" + (host.find(':') == std::string::npos ? host : "[" + host + "]")
                   + ":" + std::to_string(port);
    last = ask_at(std::move(there), what, deadline);
    if (last || http_code(last.error().reason) < 500)
      break;
  }
  return last;
}

result<own_api> api_of(const settings::master& with) {
  OR_RETURN(auto ca, pki::load_authority(keys_in(with), "ca"));
  OR_RETURN(auto admin, ca.issue(pki::admin_subject(), std::chrono::system_clock::now()));
  OR_RETURN(auto as, access_with(keys_in(with), admin));
  return own_api{std::move(as), {local_host(with.bind_address)}, with.api_port};
}

result<own_api> api_of(const settings::node& with) {
  OR_RETURN(auto own, pki::load_credential(keys_in(with), up::node_credential_name));
  OR_RETURN(auto as, access_with(keys_in(with), own));
  OR_RETURN(auto door, join::door_of(with.api_endpoint));
  own_api out{std::move(as), master_hosts(with), door.port};
  std::erase(out.hosts, door.host);
  out.hosts.insert(out.hosts.begin(), door.host);
  return out;
}

std::vector<std::string> master_hosts(const settings::node& with) {
  std::vector<std::string> out;
  std::istringstream lines{runtime::text_of(with.data_dir + "/masters")};
  for (std::string line; std::getline(lines, line);)
    if (auto one = program::read_peer(line))
      out.push_back(program::host_of(one->address));
  if (out.empty()) // they are still those that it was told when it joined
    for (const auto& one : with.masters)
      out.push_back(program::host_of(one.address));
  return out;
}

template <class T> result<std::string> ca_hash_of(const T& with) {
  OR_RETURN(auto pem, pki::read_file(keys_in(with) + "/ca.crt"));
  OR_RETURN(auto ca, pki::certificate::from_pem(pem));
  return ca.public_key().public_hash();
}
template result<std::string> ca_hash_of(const settings::master&);
template result<std::string> ca_hash_of(const settings::node&);

template <class T> result<T> settings_in(const part& p, const std::vector<std::string>& sets) {
  return join::own_settings<T>({.data_dir = p.dir, .sets = sets});
}
template result<settings::master> settings_in(const part&, const std::vector<std::string>&);
template result<settings::node> settings_in(const part&, const std::vector<std::string>&);

} // namespace troupe::install
