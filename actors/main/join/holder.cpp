#include "actors/main/join/holder.hpp"

#include "config/api/peek.hpp"
#include "config/codec/base64.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <charconv>

namespace troupe::join {
namespace {

template <class Number> Number number_in(std::string_view text) {
  Number out = 0;
  std::from_chars(text.data(), text.data() + text.size(), out);
  return out;
}

std::string name_before_address(const std::string& master) {
  return master.substr(0, master.find('='));
}

} // namespace

std::string machine_of(const std::string& secret) { return pki::sha256_hex(secret).substr(0, 32); }

std::string claim_text(const claim& c) {
  return c.machine + "/" + std::to_string(c.count) + "/" + c.run;
}

std::optional<claim> claim_on(std::string_view node) {
  const auto text = api::peek_text(node, {"metadata", "annotations", claim_annotation});
  const auto first = text.find('/');
  const auto last = text.rfind('/');
  if (first == last)
    return std::nullopt;
  return claim{text.substr(0, first), number_in<std::uint64_t>(text.substr(first + 1)),
               text.substr(last + 1)};
}

holding judge_claim(const std::optional<claim>& there, const claim& own) {
  if (!there)
    return holding::free;
  if (there->machine != own.machine)
    return holding::replaced;
  if (there->run == own.run)
    return holding::held;
  // A lower count comes from a restored snapshot.
  return own.count != 0 && there->count >= own.count ? holding::copied : holding::free;
}

std::vector<known_node> read_nodes(std::string_view list) {
  std::vector<known_node> out;
  const auto items = api::peek_raw(list, {"items"}).value_or("[]");
  for (auto at = items.find('{'); at != std::string_view::npos; at = items.find('{', at)) {
    const auto end = api::skip_value(items, at);
    const auto node = items.substr(at, end - at);
    at = end;
    known_node one{
      .name = api::peek_text(node, {"metadata", "name"}),
      .held = claim_on(node),
      .reported = !api::peek_text(node, {"status", "nodeInfo", "kubeletVersion"}).empty(),
      .port = number_in<std::uint16_t>(
        api::peek_text(node, {"status", "daemonEndpoints", "kubeletEndpoint", "Port"}))};
    const auto addresses = nlohmann::json::parse(
      api::peek_raw(node, {"status", "addresses"}).value_or("[]"), nullptr, false);
    for (const auto& a : addresses)
      if (a.is_object() && a.value("type", "") == "InternalIP" && one.address.empty())
        one.address = a.value("address", "");
    out.push_back(std::move(one));
  }
  return out;
}

std::string former_key_text(const request& r) {
  return "troupe: this node joins again\n" + r.certificate_request;
}

bool shows_former_key(const request& r, const pki::certificate& ca) {
  const auto old = pki::certificate::from_pem(r.former_certificate);
  return old && old->signed_by(ca) && old->who() == pki::node_subject(r.name).who
         && old->public_key().verify(former_key_text(r),
                                     codec::from_base64(r.former_signature).value_or(""));
}

result<void> check_place(const request& r, bool former_key, const std::vector<known_node>& nodes,
                         const std::vector<known_member>& known,
                         const std::vector<std::string>& masters) {
  auto refusal = [&](const std::string& why) {
    return failure{.reason = reason::already_exists, .message = "join as " + r.name + ": " + why};
  };
  auto is_other_one_there = [&](const std::string& name) {
    return name != r.name && std::ranges::any_of(known, [&](const known_member& k) {
             return k.linked && k.role == r.role && k.name == name;
           });
  };
  auto taken = [&](const std::string& by, const std::string& key) {
    return refusal("the " + by + " has the address " + r.address
                   + " already; give this machine one of its own with --set " + key + "=ADDRESS");
  };
  if (r.role == role::master) {
    const auto host = r.address.find(':') == std::string::npos ? r.address : "[" + r.address + "]";
    for (const auto& m : masters)
      if (m.ends_with("=" + host + ":" + std::to_string(r.link_port))
          && is_other_one_there(name_before_address(m)))
        return taken("master " + name_before_address(m), "advertiseAddress");
    return {};
  }
  for (const auto& n : nodes) {
    if (n.name == r.name
        && (n.held ? n.held->machine != machine_of(r.secret) : n.reported && !former_key))
      return refusal("the Node " + r.name
                     + " is another machine's. If this machine replaces that one or was "
                       "reinstalled, run `kubectl delete node "
                     + r.name
                     + "` and join again; otherwise choose another name with --set name=NAME");
    if (n.address == r.address && n.port == r.port && is_other_one_there(n.name))
      return taken("node " + n.name, "nodeIP");
  }
  return {};
}

bool meets_namesakes(const request& r, const std::vector<known_node>& nodes,
                     const std::vector<std::string>& masters) {
  auto is_master = [&](const std::string& name) {
    return std::ranges::count(masters, name, name_before_address) > 0;
  };
  if (r.role == role::node)
    return is_master(r.name);
  return std::ranges::any_of(
    nodes, [&](const known_node& n) { return n.name == r.name || is_master(n.name); });
}

} // namespace troupe::join
