#include "actors/main/certificates/plea.hpp"

#include "actors/main/master/renewal/plan.hpp"
#include "config/api/object.hpp"
#include "config/api/peek.hpp"
#include "config/codec/json.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>

namespace troupe::renewal {
namespace {

constexpr std::size_t longest_plea = 16U << 10U;
constexpr std::string_view node_prefix = "system:node:";

/// Nothing else that the key signs begins so.
std::string signed_text(const std::string& request) {
  return "troupe: the next certificate of this node\n" + request;
}

std::string to_hex(std::string_view bytes) {
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out;
  for (const unsigned char c : bytes)
    out += {digits[c >> 4U], digits[c & 15U]};
  return out;
}

/// Empty: it is not hex.
std::string from_hex(std::string_view text) {
  std::string out;
  for (; text.size() >= 2; text.remove_prefix(2)) {
    unsigned char byte = 0;
    if (std::from_chars(text.data(), text.data() + 2, byte, 16).ptr != text.data() + 2)
      return {};
    out += static_cast<char>(byte);
  }
  return text.empty() ? out : std::string{};
}

failure refusal(const std::string& why) { return {.reason = reason::forbidden, .message = why}; }

} // namespace

result<std::string> write_plea(const pki::credential& old, const std::string& request) {
  OR_RETURN(auto signature, old.secret.sign(signed_text(request)));
  return nlohmann::json{{"certificate", old.cert.to_pem()},
                        {"certificateRequest", request},
                        {"signature", to_hex(signature)}}
    .dump();
}

result<plea> read_plea(std::string_view body, const pki::certificate& ca) {
  if (body.size() > longest_plea)
    return failure{.reason = reason::bad_request, .message = "the request is too large"};
  OR_RETURN(auto tree, codec::read_json(body));
  auto text = [&](const char* key) {
    auto found = tree.find(key);
    return found != tree.end() && found->is_string() ? found->get<std::string>() : std::string{};
  };
  OR_RETURN(auto old, pki::certificate::from_pem(text("certificate")));
  const auto who = old.who();
  const auto node = who.name.substr(std::min(who.name.size(), node_prefix.size()));
  if (!old.signed_by(ca) || node.empty() || who != pki::node_subject(node).who
      || old.about().use != pki::usage::both)
    return refusal("the old certificate is not one that this cluster gave to a node");
  const auto request = text("certificateRequest");
  if (!old.public_key().verify(signed_text(request), from_hex(text("signature"))))
    return refusal("the request is not signed with the key of the old certificate");
  OR_RETURN(auto asks, pki::signing_request::from_pem(request));
  return plea{node, std::move(old), std::move(asks)};
}

instant last_heard_of(std::string_view node, std::string_view lease) {
  instant out{};
  auto take = [&](const std::string& text) {
    if (auto at = api::parse_time(text))
      out = std::max(out, *at);
  };
  take(api::peek_text(node, {"metadata", "creationTimestamp"}));
  take(api::peek_text(lease, {"spec", "renewTime"}));
  const auto tree = nlohmann::json::parse(node, nullptr, false);
  const nlohmann::json::json_pointer conditions{"/status/conditions"};
  if (tree.contains(conditions))
    for (const auto& one : tree[conditions])
      if (const auto text = one.dump(); api::peek_text(text, {"type"}) == "Ready")
        take(api::peek_text(text, {"lastHeartbeatTime"}));
  return out;
}

result<pki::subject> grant(const plea& p, const standing& known) {
  if (!known.last_heard)
    return refusal("there is no Node " + p.node);
  // A link that stands outlives its certificate for a moment, and clocks differ.
  const auto slack = std::min<duration>(pki::backdated, pki::life_of(p.old) / 2);
  if (*known.last_heard > p.old.not_after() + slack)
    return refusal("the name " + p.node + " was in use after this certificate ended");
  std::set<std::string> taken;
  const auto had = p.old.about().ips;
  for (const auto& [address, master] : known.reserved)
    if (master != p.node && std::ranges::count(had, address) == 0)
      taken.insert(address);
  return subject_for(p.node, p.asks, taken);
}

} // namespace troupe::renewal
