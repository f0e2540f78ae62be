#include "actors/main/master/https_get.hpp"

#include "actors/api/http/client.hpp"
#include "actors/main/join/ask.hpp"
#include "config/pki/files.hpp"

#include <array>
#include <map>
#include <memory>
#include <mutex>

namespace troupe::program {
namespace {

// Of Debian, Arch and Alpine; of Fedora and Red Hat; of SUSE.
constexpr std::array system_bundles{"/etc/ssl/certs/ca-certificates.crt",
                                    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
                                    "/etc/ssl/ca-bundle.pem"};
constexpr std::size_t most_bytes = 1U << 20;
constexpr duration within = 10s;
constexpr std::uint16_t https_port = 443;

struct location {
  kernel::endpoint at;
  std::string target;
};

result<location> parse(const std::string& url) {
  constexpr std::string_view scheme = "https://";
  failure wrong{.reason = reason::bad_request, .message = "'" + url + "' is no https URL"};
  if (!url.starts_with(scheme))
    return wrong;
  auto rest = url.substr(scheme.size());
  auto slash = rest.find('/');
  auto host = rest.substr(0, slash);
  if (host.empty() || host.find('@') != host.npos)
    return wrong;
  auto named = host.find(':', host.front() == '[' ? host.find(']') : 0) != host.npos;
  OR_RETURN(auto at, join::door_of(named ? host : host + ":" + std::to_string(https_port)));
  return location{std::move(at), slash == rest.npos ? "/" : rest.substr(slash)};
}

/// Clients are kept: none may be destroyed on its own thread, where answers come.
class getter {
public:
  explicit getter(pki::tls_context tls) : tls_(std::move(tls)) {}

  void get(const std::string& url, std::function<void(result<std::string>)> then) {
    auto where = parse(url);
    if (!where)
      return then(where.error());
    http::request what{.method = "GET",
                       .target = where->target,
                       .fields = {{"Accept", "application/json"}},
                       .body = {},
                       .from = {}};
    client(where->at).send(
      std::move(what), within, [url, then = std::move(then)](result<http::response> r) {
        if (!r)
          return then(r.error());
        if (r->code != 200 || !r->body)
          return then(failure{.message = url + " answered HTTP code " + std::to_string(r->code)});
        then(std::string{*r->body});
      });
  }

private:
  http::client& client(const kernel::endpoint& at) {
    std::lock_guard guard{lock_};
    auto& known = clients_[at.host + " " + std::to_string(at.port)];
    if (!known)
      known = std::make_unique<http::client>(
        http::client_settings{.host = at.host, .port = at.port, .max_answer = most_bytes}, tls_);
    return *known;
  }

  pki::tls_context tls_;
  std::mutex lock_;
  std::map<std::string, std::unique_ptr<http::client>> clients_;
};

} // namespace

result<std::string> read_ca_bundle(const std::string& file) {
  if (!file.empty())
    return pki::read_file(file);
  for (const char* path : system_bundles)
    if (auto bundle = pki::read_file(path))
      return bundle;
  return pki::read_file(system_bundles.front());
}

result<api_worker::https_get> make_https_get(const std::string& ca_file) {
  OR_RETURN(auto bundle, read_ca_bundle(ca_file));
  OR_RETURN(auto tls, pki::tls_context::client({.ca_pem = bundle, .alpn = {"http/1.1"}}));
  auto by = std::make_shared<getter>(std::move(tls));
  return api_worker::https_get{
    [by](const std::string& url, std::function<void(result<std::string>)> then) {
      by->get(url, std::move(then));
    }};
}

} // namespace troupe::program
