// why: reads what the API tells the caller about an object, and explains it (actors/why).
#include "actors/api/http/client.hpp"
#include "actors/main/master/https_get.hpp"
#include "actors/main/program.hpp"
#include "actors/why/inquire.hpp"
#include "config/kubeconfig/kubeconfig.hpp"

#include <cstdlib>
#include <filesystem>
#include <iostream>

namespace troupe::program {
namespace {

using nlohmann::json;

struct why_options {
  std::string object;
  std::string field;
  std::string ns;
  std::string format = "text";
  std::string kubeconfig;
  std::string context;
};

constexpr duration read_deadline = 30s;

/// The caller's own: as kubectl finds it, or that of the cluster in --data-dir.
result<kubeconfig::access> own_access(const common_options& common, const why_options& o) {
  if (!o.kubeconfig.empty())
    return kubeconfig::load(o.kubeconfig, o.context);
  const char* named = std::getenv("KUBECONFIG");
  std::string all = named == nullptr ? "" : named;
  for (std::size_t at = 0; at < all.size();) {
    auto end = std::min(all.find(':', at), all.size());
    auto file = all.substr(at, end - at);
    at = end + 1;
    if (!file.empty() && std::filesystem::exists(file))
      return kubeconfig::load(file, o.context);
  }
  const char* home = std::getenv("HOME");
  for (const auto& file : {common.data_dir + "/kubeconfig",
                           std::string{home == nullptr ? "" : home} + "/.kube/config"})
    if (std::filesystem::exists(file))
      return kubeconfig::load(file, o.context);
  return failure{.reason = reason::not_found,
                 .message = "find a kubeconfig: none is in " + common.data_dir
                            + " nor in ~/.kube/config; name it with --kubeconfig or KUBECONFIG"};
}

/// The API as somebody.
class reader {
public:
  static result<reader> open(const kubeconfig::access& as) {
    OR_RETURN(auto at, kubeconfig::parse_server(as.server));
    std::optional<pki::tls_context> tls;
    if (at.tls) {
      auto bundle = as.ca_pem;
      if (bundle.empty() && !as.insecure) {
        OR_RETURN(bundle, read_ca_bundle());
      }
      OR_RETURN(tls, pki::tls_context::client(
                       {.certificate_pem = as.certificate_pem,
                        .key_pem = as.key_pem,
                        .ca_pem = bundle,
                        .check = as.insecure ? pki::peer_check::none : pki::peer_check::required,
                        .alpn = {"http/1.1"}}));
    }
    reader out;
    out.prefix_ = at.path;
    out.token_ = as.token;
    out.by_ = std::make_shared<http::client>(
      http::client_settings{.host = at.host, .port = at.port, .server_name = as.server_name},
      std::move(tls));
    return out;
  }

  /// A failure is of the connection; what the API refuses is in the reply.
  result<why::reply> ask(const std::string& target, std::string_view accept) {
    http::request what{.method = "GET",
                       .target = prefix_ + target,
                       .fields = {{"Accept", std::string{accept}}, {"User-Agent", "troupe-why"}},
                       .body = {},
                       .from = {}};
    if (!token_.empty())
      what.fields.add("Authorization", "Bearer " + token_);
    OR_RETURN(auto answer, by_->ask(std::move(what), read_deadline));
    return why::read_reply(answer.code, answer.body ? *answer.body : std::string_view{});
  }

private:
  std::shared_ptr<http::client> by_;
  std::string prefix_;
  std::string token_;
};

result<int> run_why(const common_options& common, const why_options& o) {
  OR_RETURN(auto as, own_access(common, o));
  OR_RETURN(auto api, reader::open(as));
  auto get = [&](const std::string& target, std::string_view accept) -> result<why::reply> {
    auto answered = api.ask(target, accept);
    for (int again = 0; !answered && again < 2; ++again) // a master died: the next one answers
      answered = api.ask(target, accept);
    if (answered)
      return answered;
    return failure{.reason = reason::unavailable,
                   .message = "ask " + as.server + ": " + answered.error().message
                              + "; `troupe status` says whether the cluster runs"};
  };
  why::inquiry asked{.object = o.object, .field = o.field, .ns = o.ns, .usual_ns = as.ns};
  OR_RETURN(auto a, why::inquire(asked, get, std::chrono::system_clock::now()));
  auto tree = why::as_json(a).dump(2, ' ', false, json::error_handler_t::replace);
  std::cout << (o.format == "json" ? tree + "\n" : why::as_text(a))
            << std::flush;
  return a.known ? 0 : 1;
}

} // namespace

command why_command(options& line) {
  auto o = std::make_shared<why_options>();
  line
    .add("object", o->object,
         "KIND/NAME or KIND/NAMESPACE/NAME; kinds as kubectl names them: po/web-1; or "
         "request[/AUDIT-ID], election[/TERM]")
    .required();
  line.add("field", o->field, "why this field has its value, as spec.replicas");
  line.add("-n,--namespace", o->ns, "the object's namespace (default: the context's)");
  line.add("-o,--output", o->format, "text or json").one_of({"text", "json"});
  line.add("--kubeconfig", o->kubeconfig,
           "who asks (default: KUBECONFIG, DATA_DIR/kubeconfig, ~/.kube/config)");
  line.add("--context", o->context, "a context of that file");
  return [o](const common_options& common) { return run_why(common, *o); };
}

} // namespace troupe::program
