#include "actors/names/start.hpp"

#include "config/settings/families.hpp"

#include <iterator>
#include <sstream>

namespace troupe::names {
namespace {

constexpr std::uint16_t dns_port = 53;
using forwards = std::map<dns::name, std::vector<dns::upstream>>;

failure wrong(const std::string& key, const std::string& why) {
  return {.reason = reason::invalid, .message = key + ": " + why};
}

result<std::vector<dns::upstream>> servers_of(const std::string& key, const settings::list& given,
                                              const settings::node& with) {
  std::vector<dns::upstream> out;
  for (const auto& text : given) {
    auto one = dns::parse_upstream(text);
    if (!one)
      return wrong(key, one.error().message);
    if (*one == dns::upstream{with.net.dns_address, dns_port})
      return wrong(key, text + " is the cluster's DNS itself: name another server");
    out.push_back(*one);
  }
  return out;
}

result<forwards> forwards_of(const settings::node& with) {
  forwards out;
  OR_RETURN(out[dns::name{}], servers_of("upstreamNameservers", with.dns_upstreams, with));
  for (const auto& [text, servers] : with.stub_domains) {
    std::istringstream words{servers};
    settings::list given(std::istream_iterator<std::string>{words}, {});
    auto domain = dns::parse_name(text);
    if (!domain || given.empty())
      return wrong("stubDomains", "'" + text + '=' + servers + "' must be DOMAIN=SERVER");
    OR_RETURN(out[*domain], servers_of("stubDomains", given, with));
  }
  return out;
}

std::vector<netd::service_route> routes_to(const netd::endpoint& at,
                                           const settings::networks& net) {
  std::vector<netd::service_route> out;
  for (auto over : {netd::protocol::udp, netd::protocol::tcp})
    out.push_back(
      {.name = "this node's DNS",
       .over = over,
       .ways =
         {{.address = net.dns_address, .port = dns_port, .endpoints = {at}},
          {.address = at.ip, .port = at.port, .endpoints = {at}, .allowed = {net.pod_cidr, at.ip}}},
       .family = family_of(net.dns_address)});
  return out;
}

started without(const std::string& why) {
  return {.server = {}, .routes = {}, .remark = "pods get no cluster DNS: " + why};
}

result<started> start_server(const settings::node& with) {
  OR_RETURN(auto forwarded, forwards_of(with));
  if (!with.cluster_dns || with.runtime == settings::runtime_kind::simulated)
    return started{};
  if (with.proxy == settings::proxy_mode::none)
    return without("with proxyMode none no rule leads to it");
  auto domain = dns::parse_name(with.net.dns_domain);
  if (!domain)
    return without("clusterDomain is no DNS name");
  const auto family = family_of(with.net.dns_address); // no rule leads from one to the other
  const auto address = settings::of_family({with.address, with.second_address}, family);
  if (address.empty())
    return without("set nodeIP or secondaryNodeIP to an " + std::string{name_of(family)}
                   + " address of this machine");
  auto seconds = [](duration d) { return static_cast<std::uint32_t>(d / 1s); };
  dns::server_options options{
    .address = address,
    .port = with.dns_port,
    .pods = with.net.pod_cidr,
    .own = {dns::lowered(*domain), with.net.dns_address, seconds(with.dns_ttl)},
    .others = {with.dns_cache_bytes, seconds(with.dns_cache_ttl)}};
  started out;
  auto server = dns::server_apart::start(options, meeting_of(with));
  if (!server) { // pods do not see the port: any will do
    out.remark = server.error().message + "; another port is used";
    options.port = 0;
    server = dns::server_apart::start(options, meeting_of(with));
  }
  if (!server)
    return without(server.error().message);
  out.server = *server;
  out.routes = routes_to({address, out.server->port()}, with.net);
  for (const auto& [within, servers] : forwarded)
    out.server->forward(within, servers);
  return out;
}

} // namespace

std::string meeting_of(const settings::node& with) { return with.data_dir + "/dns.sock"; }

result<started> start(const settings::node& with) {
  OR_RETURN(auto out, start_server(with));
  if (!out.server) // an earlier start may have left one
    CHECK_RETURN(dns::stop_apart(meeting_of(with)));
  auto as_wanted = out.server || with.proxy == settings::proxy_mode::none;
  out.follower = std::make_shared<follower>(with, out.server, as_wanted ? "" : out.remark);
  return out;
}

} // namespace troupe::names
