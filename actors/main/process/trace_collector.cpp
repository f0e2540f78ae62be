#include "actors/main/process/trace_collector.hpp"

#include "actors/api/http/client.hpp"
#include "actors/main/master/https_get.hpp"
#include "actors/main/process/trace_spans.hpp"
#include "config/kubeconfig/kubeconfig.hpp"

#include <nlohmann/json.hpp>

namespace troupe::program {

result<void> send_to_collector(const std::string& endpoint, const trace_events& chain) {
  auto failed = [&](reason how, const std::string& why) {
    return failure{.reason = how,
                   .message = "send the trace to " + endpoint + ": " + why
                              + "; name a collector's OTLP/HTTP port, as HOST:4318 or a URL"};
  };
  auto at =
    kubeconfig::parse_server((endpoint.find("://") == endpoint.npos ? "http://" : "") + endpoint);
  if (!at)
    return failed(reason::bad_request, "it is no address");
  std::optional<pki::tls_context> tls;
  if (at->tls) {
    OR_RETURN(auto bundle, read_ca_bundle());
    OR_RETURN(tls, pki::tls_context::client({.ca_pem = bundle, .alpn = {"http/1.1"}}));
  }
  http::client to{{.host = at->host, .port = at->port, .max_answer = 1U << 20}, std::move(tls)};
  auto answer = to.ask({.method = "POST",
                        .target = at->path.empty() ? "/v1/traces" : at->path,
                        .fields = {{"Content-Type", "application/json"}},
                        .body = as_otlp(chain).dump()},
                       10s);
  if (!answer)
    return failed(reason::unavailable, answer.error().message);
  if (answer->code >= 300)
    return failed(reason::unavailable, "it answered HTTP code " + std::to_string(answer->code));
  return {};
}

} // namespace troupe::program
