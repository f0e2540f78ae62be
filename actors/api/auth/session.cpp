#include "actors/api/auth/session.hpp"

#include "config/api/peek.hpp"
#include "config/codec/base64.hpp"

#include <nlohmann/json.hpp>

namespace troupe::authn {
namespace {

constexpr std::size_t hash_digits = 40; // of a pass in its Secret's name: 160 bits

failure no_pass(pass_use use) {
  return {.reason = reason::unauthorized,
          .message = std::string{use == pass_use::code ? "the code was used or has expired"
                                                       : "the session has ended"}
                     + ": `troupe console` prints a new address"};
}

} // namespace

std::string secret_name(const pass& of) {
  return (of.use == pass_use::code ? "console-code-" : "console-session-")
         + pki::sha256_hex(of.text).substr(0, hash_digits);
}

result<std::string> secret_for(const token_authority& by, const pass& of,
                               const pass_holder& holder) {
  using nlohmann::json;
  // Without `iss` and `sub`: nobody takes this statement for a token.
  json statement{{"pass", secret_name(of)},
                 {"user", holder.who.name},
                 {"groups", holder.who.groups},
                 {"until", api::format_time(holder.until)},
                 {"sessionEnds", api::format_time(holder.session_ends)}};
  auto text = statement.dump(-1, ' ', false, json::error_handler_t::replace);
  if (json::parse(text) != statement)
    return failure{.reason = reason::bad_request,
                   .message = "sign in to the console: the certificate's names are no UTF-8"};
  OR_RETURN(auto proof, pki::sign_jwt(by.signs, text));
  return json{{"apiVersion", "v1"},
              {"kind", "Secret"},
              {"type", "troupe.io/console"},
              {"metadata",
               {{"name", secret_name(of)},
                {"namespace", pass_namespace},
                {"annotations", {{"troupe.io/user", holder.who.name}}}}},
              {"data",
               {{"proof", codec::to_base64(proof)},
                {"expiration", codec::to_base64(api::format_time(holder.until))}}}}
    .dump();
}

result<pass_holder> holder_of(const token_authority& by, const pass& shown, std::string_view secret,
                              instant now) {
  if (secret.empty() || !api::peek_text(secret, {"metadata", "deletionTimestamp"}).empty())
    return no_pass(shown.use);
  auto proof = codec::from_base64(api::peek_text(secret, {"data", "proof"}));
  auto text = pki::verify_jwt(proof.value_or(""), by.verifies);
  if (!text || api::peek_text(*text, {"pass"}) != secret_name(shown))
    return no_pass(shown.use);
  auto statement = nlohmann::json::parse(*text); // of secret_for: nothing else names a pass
  auto until = api::parse_time(statement.value("until", ""));
  auto ends = api::parse_time(statement.value("sessionEnds", ""));
  if (!until || !ends || *until <= now)
    return no_pass(shown.use);
  return pass_holder{.who = {.name = statement.value("user", ""),
                             .groups = statement.value("groups", std::vector<std::string>{}),
                             .uid = {}},
                     .until = *until,
                     .session_ends = *ends};
}

result<pass_holder> session_of(const token_authority& by, const std::string& token, instant now,
                               const store::view& view) {
  pass shown{pass_use::session, token};
  auto record =
    view.get(std::string{"/registry/core/secrets/"} + pass_namespace + "/" + secret_name(shown));
  if (!record)
    return no_pass(shown.use);
  return holder_of(by, shown, record->value, now);
}

} // namespace troupe::authn
