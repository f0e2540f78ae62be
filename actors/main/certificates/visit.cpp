#include "actors/main/certificates/visit.hpp"

#include "actors/api/http/client.hpp"
#include "config/api/peek.hpp"

#include <ctime>
#include <future>
#include <openssl/ssl.h>

namespace troupe::renewal {
namespace {

constexpr duration visit_within = 2s;
constexpr duration plea_within = 5s;
constexpr std::size_t longest_answer = 64U << 10U;

/// The dates of the master's certificate do not count: the caller checks the CA's signature on all
/// that it keeps, and sends no secret.
result<http::response> call(const master_at& m, const pki::certificate& ca, http::request what,
                            duration within) {
  OR_RETURN(auto tls, pki::tls_context::client({.ca_pem = ca.to_pem(), .alpn = {"http/1.1"}}));
  X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(tls.native()), X509_V_FLAG_NO_CHECK_TIME);
  http::client client{
    {.host = m.host, .port = m.port, .server_name = "kubernetes", .max_answer = longest_answer},
    tls};
  return client.ask(std::move(what), within);
}

std::optional<visited> visit_one(const master_at& m, const pki::certificate& ca) {
  auto answer = call(m, ca, {.target = authorities_path}, visit_within);
  if (!answer)
    return std::nullopt;
  std::tm parts{};
  const std::string date{answer->fields.get("Date")};
  constexpr int last_year = 2200 - 1900; // an instant ends in 2262
  if (strptime(date.c_str(), "%a, %d %b %Y %H:%M:%S GMT", &parts) == nullptr || parts.tm_year < 0
      || parts.tm_year > last_year)
    return std::nullopt;
  visited out{.master = m.name,
              .skew = std::chrono::system_clock::from_time_t(timegm(&parts))
                      - std::chrono::system_clock::now(),
              .authorities = {}};
  if (answer->code == 200 && answer->body)
    out.authorities = pki::read_bundle(*answer->body).value_or({});
  return out;
}

} // namespace

std::vector<visited> visit(const std::vector<master_at>& masters, const pki::certificate& ca) {
  std::vector<std::future<std::optional<visited>>> under_way;
  under_way.reserve(masters.size());
  for (const auto& m : masters)
    under_way.push_back(std::async(std::launch::async, visit_one, m, ca));
  std::vector<visited> out;
  for (auto& one : under_way)
    if (auto seen = one.get())
      out.push_back(std::move(*seen));
  return out;
}

result<std::string> send_plea(const std::vector<master_at>& masters, const pki::certificate& ca,
                              const std::string& plea) {
  failure last{.reason = reason::unavailable, .message = "no master is known"};
  for (const auto& m : masters) {
    auto answer = call(m, ca, {.method = "POST", .target = plea_path, .body = plea}, plea_within);
    auto body = answer && answer->body ? std::string{*answer->body} : std::string{};
    if (answer && answer->code == 200)
      return body;
    last.message = "the master " + m.name + " at " + m.host + ": ";
    if (!answer)
      last.message += answer.error().message;
    else if (answer->code == 401 || answer->code == 404)
      last.message += "its version cannot do that";
    else
      last.message += api::peek_text(body, {"message"});
    if (answer && answer->code == 403)
      return failure{.reason = reason::forbidden, .message = last.message};
  }
  return last;
}

} // namespace troupe::renewal
