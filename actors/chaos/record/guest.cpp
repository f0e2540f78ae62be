#include "actors/chaos/record/guest.hpp"

#include "actors/api/auth/session.hpp"
#include "actors/api/http/credentials.hpp"
#include "config/api/object.hpp"

namespace troupe::chaos {
namespace {

using nlohmann::json;

std::string claim_path() { return std::string{record::maps} + "/hosted"; }

failure taken_by(const std::string& run) {
  return {.reason = reason::conflict,
          .message =
            "masters host one run at a time, and " + run + "; stop it or wait for its end"};
}

} // namespace

result<kubeconfig::access> access_of(const host_dependencies& with, const http::request& what,
                                     const api::user& who, instant now, duration life) {
  OR_RETURN(auto shown, http::credentials_of(what));
  if (shown.as || !what.from.proxy.empty() || (!what.from.who && shown.token.empty()))
    return failure{.reason = reason::forbidden,
                   .message = "a master hosts runs for the holder of a certificate or a token, "
                              "without impersonation or a proxy; use `troupe chaos run`"};
  kubeconfig::access out;
  out.user = "guest";
  out.ca_pem = with.ca_pem;
  if (!shown.token.empty() && !shown.token.starts_with(authn::session_prefix)) {
    out.token = shown.token;
    return out;
  }
  if (shown.until && *shown.until < now + life)
    life = std::max<duration>(*shown.until - now, 0s);
  pki::subject subject{.who = {who.name, who.groups}, .dns = {}, .ips = {}};
  std::erase(subject.who.groups, "system:authenticated"); // every certificate's
  OR_RETURN(auto made, with.ca.issue(subject, now, life));
  out.certificate_pem = made.cert.to_pem();
  out.key_pem = made.secret.private_pem();
  return out;
}

result<guest> guest::at(const kubeconfig::access& as, const std::string& host, std::uint16_t port) {
  OR_RETURN(auto tls, pki::tls_context::client({.certificate_pem = as.certificate_pem,
                                                .key_pem = as.key_pem,
                                                .ca_pem = as.ca_pem,
                                                .alpn = {"http/1.1"}}));
  guest out;
  out.client_ = std::make_unique<http::client>(
    http::client_settings{
      .host = host, .port = port, .server_name = as.server_name, .connect_deadline = 2s},
    std::move(tls));
  out.token_ = as.token;
  return out;
}

result<json> guest::ask(std::string method, std::string target, std::string body,
                        duration deadline) {
  http::request what{
    .method = std::move(method),
    .target = std::move(target),
    .fields = {{"Content-Type", "application/json"}, {"User-Agent", "troupe-chaos"}},
    .body = std::move(body),
    .from = {}};
  if (!token_.empty())
    what.fields.add("Authorization", "Bearer " + token_);
  OR_RETURN(auto got, client_->ask(std::move(what), deadline));
  auto tree = got.body ? json::parse(*got.body, nullptr, false) : json{};
  if (got.code < 300)
    return tree;
  return failure{.reason = reason_of(got.code, record::text_at(tree, "/reason")),
                 .message = record::text_at(tree, "/message")};
}

result<void> guest::claim(const std::string& id, instant now) {
  json mine{{"metadata", {{"name", "hosted"}}},
            {"data", {{"run", id}, {"since", api::format_time(now)}}}};
  auto old = ask("GET", claim_path());
  if (!old && old.error().reason != reason::not_found)
    return old.error();
  if (old) {
    const auto other = record::text_at(*old, "/data/run");
    const auto since = api::parse_time(record::text_at(*old, "/data/since"));
    auto head = ask("GET", record::head_path(other));
    if (!head && head.error().reason != reason::not_found)
      return head.error();
    if (head ? record::read_head(*head).is_alive(now)
             : since && std::chrono::abs(now - *since) < record::abandoned_after)
      return taken_by("the run " + other + " goes on");
    mine["metadata"]["resourceVersion"] = record::text_at(*old, "/metadata/resourceVersion");
  }
  auto made = ask(old ? "PUT" : "POST", old ? claim_path() : record::maps, mine.dump());
  if (!made && made.error().reason == reason::not_found) {
    auto ns = ask("POST", "/api/v1/namespaces", record::namespace_body);
    if (!ns && ns.error().reason != reason::already_exists)
      return ns.error();
    mine["metadata"].erase("resourceVersion");
    made = ask("POST", record::maps, mine.dump());
  }
  if (!made)
    return http_code(made.error().reason) == 409 ? taken_by("another has just begun")
                                                 : made.error();
  claimed_ = record::text_at(*made, "/metadata/resourceVersion");
  return {};
}

void guest::release() {
  const json only_mine{{"preconditions", {{"resourceVersion", claimed_}}}};
  // If this fails, the claim lapses by itself.
  static_cast<void>(ask("DELETE", claim_path(), only_mine.dump()));
}

} // namespace troupe::chaos
