// token create: a Secret in kube-system with which a machine may join.
#include "actors/main/commands/token.hpp"

#include "actors/api/http/client.hpp"
#include "actors/main/program.hpp"
#include "config/base/encoding.hpp"
#include "config/kubeconfig/user.hpp"
#include "config/pki/files.hpp"
#include "config/settings/values.hpp"

#include <nlohmann/json.hpp>

#include <iostream>

namespace troupe::program {
namespace {

struct token_options {
  bool master = false;
  std::string ttl = "24h"; // "0": for ever
  std::string name;        // of the one master that may join; empty: any
  bool join = false;
  bool join_command = false;
  bool join_env = false;
};

constexpr duration deadline = 10s;

/// None: for ever.
result<std::optional<instant>> expiry(const std::string& ttl) {
  duration life{};
  if (auto good = settings::read(&life, settings::written_text(ttl)); !good || life < 0s)
    return failure{.reason = reason::bad_request,
                   .message = "read --ttl '" + ttl + "': it must be like 30m or 24h, or 0"};
  if (life == 0s)
    return std::optional<instant>{};
  return std::optional<instant>{std::chrono::system_clock::now() + life};
}

result<void> create(const kubeconfig::access& as, const nlohmann::json& secret) {
  OR_RETURN(auto at, kubeconfig::parse_server(as.server));
  OR_RETURN(auto tls, pki::tls_context::client({.certificate_pem = as.certificate_pem,
                                                .key_pem = as.key_pem,
                                                .ca_pem = as.ca_pem,
                                                .check = pki::peer_check::required,
                                                .alpn = {"http/1.1"}}));
  http::client client{{.host = at.host, .port = at.port, .server_name = as.server_name}, tls};
  OR_RETURN(auto answer, client.ask({.method = "POST",
                                     .target = at.path + "/api/v1/namespaces/kube-system/secrets",
                                     .fields = {{"Content-Type", "application/json"}},
                                     .body = secret.dump(),
                                     .from = {}},
                                    deadline));
  if (answer.code < 300)
    return {};
  auto tree = answer.body ? nlohmann::json::parse(*answer.body, nullptr, false) : nlohmann::json{};
  return failure{.reason = reason_of(answer.code),
                 .message = tree.is_object() ? tree.value("message", "")
                                             : "HTTP code " + std::to_string(answer.code)};
}

/// HOST:PORT as --join takes it.
std::string address_of(const kubeconfig::access& as) {
  auto scheme = as.server.find("://");
  return scheme == std::string::npos ? as.server : as.server.substr(scheme + 3);
}

/// Likewise as a word of a shell, to which an IPv6 address's brackets are a pattern.
std::string address_word(const kubeconfig::access& as) {
  const auto address = address_of(as);
  return address.starts_with('[') ? '\'' + address + '\'' : address;
}

/// Prints a new token, or the whole command that joins with it.
result<int> create_token(const common_options& common, const token_options& o) {
  OR_RETURN(auto expires, expiry(o.ttl));
  auto file = common.data_dir + "/kubeconfig";
  auto as = kubeconfig::load_as_user({file});
  if (!as)
    return failure{.reason = as.error().reason,
                   .message =
                     as.error().message + "; tokens are made where a master's --data-dir is"};
  auto role = o.master ? join::role::master : join::role::node;
  auto t = join::make_token();
  auto secret = join::secret_of(t, role, expires);
  if (!o.name.empty())
    join::reserve_for(secret, o.name);
  if (auto made = create(*as, secret); !made)
    return failure{.reason = made.error().reason,
                   .message = "create the token at " + as->server + ": " + made.error().message};
  if (o.master && !expires)
    std::cerr << "troupe: this token never expires, and whoever has it can get the CA's key; "
                 "revoke it with `kubectl -n kube-system delete secret "
              << t.secret_name() << "`" << std::endl;
  if (o.join) {
    OR_RETURN(auto line, join_line(*as, t, role));
    std::cout << line << (o.name.empty() ? "" : " --set name=" + o.name) << std::endl;
    return 0;
  }
  if (!o.join_command && !o.join_env) {
    std::cout << t.text() << std::endl;
    return 0;
  }
  OR_RETURN(auto ca, pki::certificate::from_pem(as->ca_pem));
  auto rest =
    " --ca-hash " + ca.public_key().public_hash() + (o.name.empty() ? "" : " --set name=" + o.name);
  if (o.join_env)
    std::cout << "TROUPE_TOKEN=" << t.text() << "\nARGS=\"--join " << address_of(*as) << rest
              << "\"" << std::endl;
  else
    std::cout << "troupe " << join::text_of(role) << " --join " << address_word(*as) << " --token "
              << t.text() << rest << std::endl;
  return 0;
}

} // namespace

result<std::string> join_line(const kubeconfig::access& cluster, const join::token& with,
                              join::role as) {
  OR_RETURN(auto ca, pki::certificate::from_pem(cluster.ca_pem));
  return "troupe join " + address_word(cluster) + " --token " + with.text() + " --ca-hash "
         + ca.public_key().public_hash() + (as == join::role::master ? " --master" : "");
}

result<std::string> given_token(const std::string& token, const std::string& file) {
  if (!token.empty() || file.empty())
    return token;
  OR_RETURN(auto bytes, pki::read_secret_file(file));
  return read_text(file, bytes, [](std::string text) -> result<std::string> {
    std::erase_if(text, [](char c) { return c == ' ' || c == '\t' || c == '\r' || c == '\n'; });
    CHECK_RETURN(join::parse_token(text));
    return text;
  });
}

command token_create_command(options& line) {
  auto o = std::make_shared<token_options>();
  line.add("--master", o->master, "a master may: it is handed the CA's key");
  line.add("--ttl", o->ttl, "how long it is good, as 30m or 24h; 0: for ever (24h)");
  line.add("--print-join", o->join, "the whole `troupe join` line, with the CA's hash");
  line.add("--print-join-command", o->join_command, "the same for `troupe master` or `node`");
  line.add("--print-join-env", o->join_env,
           "the same as lines for /etc/troupe/*.env, which keep the token off the command line");
  line.add("--name", o->name, "only the master of this name may join with it").needs("--master");
  return [o](const common_options& common) { return create_token(common, *o); };
}

} // namespace troupe::program
