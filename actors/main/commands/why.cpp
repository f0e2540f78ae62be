// why: reads what the API tells the caller about an object, and explains it (actors/why).
#include "actors/api/http/client.hpp"
#include "actors/main/commands/cluster.hpp"
#include "actors/main/commands/own_access.hpp"
#include "actors/main/program.hpp"
#include "actors/why/inquire.hpp"
#include "config/kubeconfig/kubeconfig.hpp"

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

/// The API as somebody.
class reader {
public:
  static result<reader> open(const kubeconfig::access& as) {
    OR_RETURN(auto at, kubeconfig::parse_server(as.server));
    reader out;
    out.prefix_ = at.path;
    out.token_ = as.token;
    OR_RETURN(out.by_, client_for(as));
    return out;
  }

  /// A failure is of the connection, or too_large beyond what the client takes at once.
  result<why::fetched> ask(const std::string& target, std::string_view accept) {
    http::request what{.method = "GET",
                       .target = prefix_ + target,
                       .fields = {{"Accept", std::string{accept}}, {"User-Agent", "troupe-why"}},
                       .body = {},
                       .from = {}};
    if (!token_.empty())
      what.fields.add("Authorization", "Bearer " + token_);
    OR_RETURN(auto answer, by_->ask(std::move(what), read_deadline));
    return why::fetched{.http_code = answer.code, .body = answer.body};
  }

private:
  std::shared_ptr<http::client> by_;
  std::string prefix_;
  std::string token_;
};

/// This machine's view of the cluster, if `as` is for the same one.
result<cluster_client> own_masters(const common_options& common, const kubeconfig::access& as) {
  OR_RETURN(const auto own, kubeconfig::load(common.data_dir + "/kubeconfig"));
  if (own.server != as.server)
    return failure{.message = "another cluster"};
  return cluster_client::open_masters(common);
}

result<int> run_why(const common_options& common, const why_options& o) {
  OR_RETURN(auto as, own_access(common, o.kubeconfig, o.context));
  OR_RETURN(auto api, reader::open(as));
  auto get = [&](const std::string& target, std::string_view accept,
                 std::size_t /*most_bytes*/) -> result<why::fetched> {
    auto answered = api.ask(target, accept);
    auto broke = [&] { return !answered && answered.error().reason != reason::too_large; };
    if (broke() || (answered && answered->http_code >= 500)) {
      if (const auto here = own_masters(common, as)) {
        if (!target.starts_with("/troupe/")) // a master serves these alone
          CHECK_RETURN(here->check_majority());
        if (!here->stand_in().empty()) {
          auto local = as;
          local.server = here->stand_in();
          local.server_name = "kubernetes"; // in every master's certificate
          OR_RETURN(api, reader::open(local));
        }
      }
    }
    for (int again = 0; broke() && again < 2; ++again) // a master died: the next one answers
      answered = api.ask(target, accept);
    if (!broke())
      return answered;
    return failure{.reason = reason::unavailable,
                   .message = "ask " + as.server + ": " + answered.error().message
                              + "; `troupe status` says whether the cluster runs"};
  };
  why::inquiry asked{.object = o.object, .field = o.field, .ns = o.ns, .usual_ns = as.ns};
  auto now = []() -> instant { return std::chrono::system_clock::now(); };
  OR_RETURN(auto a, why::inquire(asked, {.get = get, .now = now}, why::in_command));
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
