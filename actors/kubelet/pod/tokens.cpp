#include "actors/kubelet/pod/tokens.hpp"

#include "config/api/peek.hpp"

#include <nlohmann/json.hpp>

namespace troupe::kubelet {

namespace {

using json = nlohmann::json;

constexpr duration longest_use = 24h;
constexpr duration clock_set_back = 1min; // by more than this, and a token's age is unknown

token_wish wish_of(const json& source) {
  return {source.value("audience", std::string()),
          source.value("expirationSeconds", std::int64_t{3600})};
}

} // namespace

token_wish read_wish(std::string_view source) {
  auto tree = json::parse(source, nullptr, false);
  return tree.is_object() ? wish_of(tree) : token_wish{};
}

std::set<token_wish> wished_tokens(const pod& p) {
  std::set<token_wish> out;
  for (const auto& v : p.volumes) {
    if (v.source != "projected")
      continue;
    auto source = json::parse(v.json, nullptr, false);
    if (!source.is_object())
      continue;
    for (const auto& part : source.value("sources", json::array()))
      if (part.contains("serviceAccountToken"))
        out.insert(wish_of(part["serviceAccountToken"]));
  }
  return out;
}

instant due_at(const held_token& t) {
  return t.issued + std::min<duration>((t.expires - t.issued) / 5 * 4, longest_use);
}

bool is_due(const held_token& t, instant now) {
  return t.text.empty() || now >= due_at(t) || now < t.issued - clock_set_back;
}

std::string token_request_body(const pod& p, const token_wish& wish) {
  json spec{{"expirationSeconds", wish.seconds},
            {"boundObjectRef",
             {{"apiVersion", "v1"}, {"kind", "Pod"}, {"name", p.meta.name}, {"uid", p.meta.uid}}}};
  if (!wish.audience.empty())
    spec["audiences"] = {wish.audience};
  return json{
    {"apiVersion", "authentication.k8s.io/v1"}, {"kind", "TokenRequest"}, {"spec", std::move(spec)}}
    .dump();
}

result<held_token> read_token(const api::response& answer, instant now) {
  auto tree = json::parse(answer.body ? *answer.body : std::string(), nullptr, false);
  auto status = tree.is_object() ? tree.value("status", json::object()) : json::object();
  held_token out{.text = status.value("token", std::string()), .issued = now};
  auto ends = api::parse_time(status.value("expirationTimestamp", std::string()));
  if (out.text.empty() || !ends)
    return failure{.reason = reason::internal, .message = "the answer holds no token"};
  // Its life does not depend on how far this node's clock is from the master's.
  const auto seconds = api::peek_text(*answer.body, {"spec", "expirationSeconds"});
  const std::chrono::seconds life{std::min(std::atoll(seconds.c_str()), 1LL << 32U)};
  out.expires = life > 0s ? now + life : *ends;
  return out;
}

} // namespace troupe::kubelet
