#include "actors/main/join/newcomer.hpp"

#include "actors/main/master/masters.hpp"
#include "config/base/ip_range.hpp"
#include "runtime/host/resolv.hpp"
#include "runtime/preflight/survey.hpp"

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <iostream>
#include <poll.h>

namespace troupe::join {
namespace {

constexpr auto no_name = "unusable.invalid"; // in place of such a host name, for --set to replace

template <class T> constexpr bool of_master = std::is_same_v<T, settings::master>;
template <class T> constexpr auto address_key = of_master<T> ? "advertiseAddress" : "nodeIP";

std::string given_address(const settings::master& with) { return with.advertise_address; }
std::string given_address(const settings::node& with) { return with.address; }
std::string given_interface(const settings::master&) { return {}; }
std::string given_interface(const settings::node& with) { return with.fabric_interface; }

std::string yaml_of(const proposal& all) {
  std::string out;
  for (const auto& [key, value] : all)
    out.append(key).append(": \"").append(value).append("\"\n"); // names and addresses only
  return out;
}

template <class T> proposal usual(bool dots = true) {
  auto name = host_name();
  if (!dots)
    name = name.substr(0, name.find('.'));
  proposal out{{"name", check_host_name(name) ? name : no_name}, {"bindAddress", "0.0.0.0"}};
  if (!of_master<T>)
    out["balancerAddress"] = "127.0.0.1:6443";
  return out;
}

template <class T>
result<std::string> address_for(const T& first, const host::surroundings& here,
                                const std::string& routed, ip_family family) {
  if (!given_address(first).empty())
    return given_address(first);
  if (!is_wildcard(first.bind_address) && !(is_loopback(first.bind_address) && !of_master<T>))
    return first.bind_address;
  OR_RETURN(auto chosen, choose_address(here, routed, given_interface(first), family));
  if (chosen != routed && given_interface(first).empty())
    std::cerr << "troupe: this machine goes by the address " << chosen << ", because "
              << (routed.empty() ? "it has no other" : "other machines cannot reach " + routed)
              << "; --set " << address_key<T> << "=ADDRESS names another" << std::endl;
  return chosen;
}

bool is_on_link(const host::surroundings& here, const std::string& address) {
  const auto one = ip_range::parse(address);
  return one && std::ranges::any_of(here.routes, [&](const auto& route) {
           const auto network = ip_range::parse(route.to);
           return !route.by_gateway && network && network->bits > 0 && network->holds(*one);
         });
}

template <class T> result<void> check_own_address(const T& with, const host::surroundings& here) {
  const auto address = given_address(with);
  if (!is_wildcard(address)
      && (!is_address(address) || has_address(here, address) || !with.follow_address))
    return {};
  if (!is_wildcard(address) && !is_on_link(here, address)) { // such as a cloud's public one
    std::cerr << "troupe: " << address_key<T> << " " << address
              << " is not an address of this machine; that works only if a NAT forwards it here"
              << std::endl;
    return {};
  }
  return failure{
    .reason = reason::invalid,
    .message =
      address_key<T> + (" " + address)
      + " is not an address of this machine; give one that `ip -br address` lists, or, if a NAT "
        "forwards it to this machine, add --set followAddress=false"};
}

std::vector<std::pair<std::string, kernel::endpoint>> masters_in(const answer& told) {
  std::vector<std::pair<std::string, kernel::endpoint>> out;
  for (const auto& text : told.masters)
    if (auto m = program::read_peer(text)) {
      std::uint16_t port = 0;
      std::from_chars(text.data() + text.rfind(':') + 1, text.data() + text.size(), port);
      out.push_back({m->name, {program::host_of(m->address), port}});
    }
  return out;
}

/// Whether this machine answers there, through a master or a balancer.
bool is_here(const kernel::endpoint& door, const host::surroundings& here) {
  const auto source = own_address_towards(door);
  return source == door.host || is_loopback(source) || has_address(here, door.host);
}

/// `routed`, unless the door is of another IP family than all masters go by.
std::string in_family_of_masters(const std::string& routed, const answer& told) {
  std::string other;
  for (const auto& [name, at] : masters_in(told)) {
    if (!is_address(at.host) || family_of(at.host) == family_of(routed))
      return routed;
    if (other.empty())
      other = own_address_towards(at);
  }
  return other.empty() || is_loopback(other) ? routed : other;
}

void tell_of_change(const char* key, const std::string& was, const std::string& is,
                    const host::surroundings& here) {
  if (const auto found = host::collisions(was, here);
      was != is && family_of(was) == family_of(is) && !found.empty())
    std::cerr << "troupe: " << key << " is " << is << ", because " << was << " collides with "
              << found.front().with << std::endl;
}

} // namespace

result<host::surroundings> look_around(const std::string& resolv_conf) {
  OR_RETURN(auto out, host::survey_surroundings());
  out.name_servers = runtime::read_resolv(resolv_conf).servers;
  return out;
}

template <class T> result<T> first_settings(const loader<T>& load) {
  OR_RETURN(auto out, load(yaml_of(usual<T>())));
  if (out.name == no_name)
    CHECK_RETURN(check_host_name(host_name()));
  return out;
}

result<settings::master> settle_founder(const loader<settings::master>& load, const proposal& kept,
                                        bool insists) {
  OR_RETURN(auto here, look_around());
  auto proposed = usual<settings::master>();
  OR_RETURN(auto first, first_settings(load));
  const auto family = founding_family(first.net, here);
  OR_RETURN(auto address, address_for(first, here, own_address(family), family));
  proposed["advertiseAddress"] = address;
  if (!insists) {
    const auto free =
      avoid_collisions(kept.empty() ? ranges_for(first.net, address) : first.net, here);
    proposed.insert({{"clusterCIDR", free.pod_cidr},
                     {"serviceClusterIPRange", free.service_cidr},
                     {"clusterDNS", free.dns_address}});
  }
  for (const auto& [key, value] : kept)
    proposed[key] = value;
  if (!load(yaml_of(proposed))) { // one of these two is given, and the other must not move
    proposed.erase("serviceClusterIPRange");
    proposed.erase("clusterDNS");
  }
  if (family_of(address) == ip_family::v6 && !load(yaml_of(proposed))) // the given one is IPv4
    proposed.erase("clusterCIDR");
  OR_RETURN(auto with, load(yaml_of(proposed)));
  if (insists)
    return with;
  CHECK_RETURN(check_own_address(with, here));
  auto fits =
    check_ranges(with.net, here,
                 kept.empty() ? "give unused ranges with --set clusterCIDR=RANGE, or --set "
                                "serviceClusterIPRange=RANGE and --set clusterDNS=ADDRESS"
                              : "the snapshot needs its ranges, so no node can run here");
  if (!fits && kept.empty())
    return fits.error();
  if (!fits)
    std::cerr << "troupe: " << fits.error().message << std::endl;
  if (family_of(address) != family_of(with.net.service_cidr) && is_address(address))
    std::cerr << "troupe: pods will not reach the Service `kubernetes`: " << address
              << " is of another IP family than " << with.net.service_cidr
              << "; found the cluster with an address and first ranges of one family" << std::endl;
  tell_of_change("clusterCIDR", first.net.pod_cidr, with.net.pod_cidr, here);
  tell_of_change("serviceClusterIPRange", first.net.service_cidr, with.net.service_cidr, here);
  return with;
}

template <class T>
result<std::string> propose(const T& first, const kernel::endpoint& door, const answer* told) {
  OR_RETURN(auto here, look_around());
  auto routed = own_address_towards(door);
  if (told != nullptr && is_here(door, here))
    for (const auto& [name, at] : masters_in(*told))
      if (auto other = own_address_towards(at);
          !other.empty() && (is_loopback(routed) || name == first.name))
        routed = has_address(here, at.host) && !is_loopback(at.host) ? at.host : other;
  if (told != nullptr)
    routed = in_family_of_masters(routed, *told);
  auto out = usual<T>(told != nullptr);
  OR_RETURN(out[address_key<T>], address_for(first, here, routed, family_of(routed)));
  return yaml_of(out);
}

template <class T>
result<void> check_fit(const T& with, const kernel::endpoint& door, const answer& told) {
  auto refusal = [&](const std::string& why) {
    return failure{.reason = reason::invalid, .message = "join " + door.host + ": " + why};
  };
  OR_RETURN(auto here, look_around());
  CHECK_RETURN(check_own_address(with, here));
  for (const auto& [name, at] : masters_in(told)) {
    if (is_loopback(given_address(with)) && !is_loopback(at.host))
      return refusal(address_key<T> + (" " + given_address(with))
                     + " is a loopback address, which other machines cannot reach; give one that "
                       "`ip -br address` lists");
    if (name != with.name && !is_here(door, here) && has_address(here, at.host)
        && preflight::try_to_bind({.address = at.host, .port = at.port}) == 0)
      return refusal(
        "the master " + name + " goes by " + at.host
        + ", and this machine has that address too, so it would call itself; start that master "
          "with --set advertiseAddress=ADDRESS, giving an address that others reach");
  }
  auto fits = check_ranges(
    with.net, here, "move this machine to another network, or found the cluster with other ranges");
  if (!fits)
    return refusal("the cluster's " + fits.error().message);
  return {};
}

void await_api_port(const settings::master& with) {
  auto is_taken = [&](const std::string& address) {
    return preflight::try_to_bind({.address = address, .port = with.api_port}) == EADDRINUSE;
  };
  for (int i = 0; i < 150 && is_taken(with.bind_address) && !is_taken(with.reached_at()); ++i)
    poll(nullptr, 0, 100);
}

template result<settings::master> first_settings(const loader<settings::master>&);
template result<settings::node> first_settings(const loader<settings::node>&);
template result<std::string> propose(const settings::master&, const kernel::endpoint&,
                                     const answer*);
template result<std::string> propose(const settings::node&, const kernel::endpoint&, const answer*);
template result<void> check_fit(const settings::master&, const kernel::endpoint&, const answer&);
template result<void> check_fit(const settings::node&, const kernel::endpoint&, const answer&);

} // namespace troupe::join
