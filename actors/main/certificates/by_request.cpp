#include "actors/main/certificates/by_request.hpp"

#include "actors/main/commands/own_access.hpp"
#include "config/api/peek.hpp"
#include "config/codec/base64.hpp"

#include <nlohmann/json.hpp>

#include <poll.h>

namespace troupe::renewal {
namespace {

constexpr auto requests_path = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
constexpr int signer_looks = 150;
constexpr int signer_pause_ms = 200;

struct requests_api {
  std::shared_ptr<http::client> client;
  std::string base;
  std::string token;

  result<std::string> call(const std::string& method, const std::string& rest,
                           const nlohmann::json& body = {}) const {
    http::request what{.method = method, .target = base + rest};
    if (!body.is_null()) {
      what.body = body.dump();
      what.fields.add("Content-Type",
                      method == "PATCH" ? "application/merge-patch+json" : "application/json");
    }
    if (!token.empty())
      what.fields.add("Authorization", "Bearer " + token);
    OR_RETURN(auto answer, client->ask(std::move(what), 10s));
    auto text = answer.body ? std::string{*answer.body} : std::string{};
    if (answer.code < 300)
      return text;
    auto said = api::peek_text(text, {"message"});
    return failure{.message = said.empty() ? "HTTP code " + std::to_string(answer.code) : said};
  }
};

result<pki::certificate> approve_and_fetch(const requests_api& at, const std::string& name) {
  const nlohmann::json approved{{"type", "Approved"},
                                {"status", "True"},
                                {"reason", "TroupeKubeconfig"},
                                {"message", "by troupe kubeconfig"}};
  CHECK_RETURN(at.call("PATCH", "/" + name + "/approval",
                       {{"status", {{"conditions", nlohmann::json::array({approved})}}}}));
  for (int i = 0; i < signer_looks; ++i) {
    OR_RETURN(auto now, at.call("GET", "/" + name));
    if (auto made = api::peek_text(now, {"status", "certificate"}); !made.empty())
      return pki::certificate::from_pem(codec::from_base64(made).value_or(""));
    poll(nullptr, 0, signer_pause_ms);
  }
  return failure{.reason = reason::timeout,
                 .message = "the request was approved, but no signer has answered it in 30 s"};
}

} // namespace

result<pki::credential> issue_by_request(const kubeconfig::access& as, const pki::identity& who,
                                         duration life) {
  OR_RETURN(auto server, kubeconfig::parse_server(as.server));
  OR_RETURN(auto client, program::client_for(as));
  const requests_api at{client, server.path + requests_path, as.token};
  OR_RETURN(auto secret, pki::key::generate());
  OR_RETURN(auto asks, pki::signing_request::make(secret, {.who = who}));
  const auto seconds = std::min<std::int64_t>(life / 1s, std::numeric_limits<std::int32_t>::max());
  OR_RETURN(auto made, at.call("POST", "",
                               {{"apiVersion", "certificates.k8s.io/v1"},
                                {"kind", "CertificateSigningRequest"},
                                {"metadata", {{"generateName", "kubeconfig-"}}},
                                {"spec",
                                 {{"request", codec::to_base64(asks.to_pem())},
                                  {"signerName", "kubernetes.io/kube-apiserver-client"},
                                  {"expirationSeconds", seconds},
                                  {"usages", nlohmann::json::array({"client auth"})}}}}));
  const auto name = api::peek_text(made, {"metadata", "name"});
  if (name.empty())
    return failure{.message = "the server's answer is no CertificateSigningRequest"};
  auto cert = approve_and_fetch(at, name);
  if (cert && cert->public_key().same_public(secret))
    return pki::credential{*cert, secret};
  (void)at.call("DELETE", "/" + name); // else it is cleaned up within a day
  return cert ? failure{.message = "the answer holds another's certificate"} : cert.error();
}

} // namespace troupe::renewal
