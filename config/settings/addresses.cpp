#include "config/settings/addresses.hpp"

#include <charconv>

namespace troupe::settings {
namespace {

constexpr int dns_number = 10; // as kubeadm and k3s have it

std::string without_blanks(const std::string& text) {
  const auto first = text.find_first_not_of(' ');
  return first == std::string::npos ? ""
                                    : text.substr(first, text.find_last_not_of(' ') - first + 1);
}

void respell(std::string& text) {
  if (const auto range = ip_range::parse(text); range && range->family == ip_family::v6)
    text = text.find('/') == std::string::npos ? range->text() : range->cidr();
}

result<void> split_pair(const std::string& key, std::string& first, const std::string& second_key,
                        std::string& second) {
  respell(second);
  if (const auto comma = first.find(','); comma != std::string::npos) {
    auto rest = without_blanks(first.substr(comma + 1));
    first = without_blanks(first.substr(0, comma));
    respell(rest);
    std::string wrong;
    if (rest.empty() || rest.find(',') != std::string::npos)
      wrong = "must be one value, or two of different IP families with a comma between them";
    else if (!second.empty() && second != rest)
      wrong = "has another second value than " + second_key + "; give only one of them";
    if (!wrong.empty())
      return failure{.reason = reason::invalid,
                     .message = key + " " + wrong,
                     .causes = {{key, "FieldValueInvalid", wrong}}};
    second = std::move(rest);
  }
  respell(first);
  return {};
}

result<void> complete_networks(networks& net) {
  CHECK_RETURN(
    split_pair("clusterCIDR", net.pod_cidr, "secondaryClusterCIDR", net.second_pod_cidr));
  CHECK_RETURN(split_pair("serviceClusterIPRange", net.service_cidr,
                          "secondaryServiceClusterIPRange", net.second_service_cidr));
  respell(net.dns_address);
  if (const auto services = parse_cidr(net.service_cidr); services && net.dns_address.empty()) {
    const auto usual = networks{}.dns_address; // released versions took it in any range
    net.dns_address =
      services->holds(*ip_range::parse_address(usual)) ? usual : services->address(dns_number);
  }
  return {};
}

void widen(std::string& bind_address, const std::string& own) {
  respell(bind_address);
  if (const auto one = ip_range::parse_address(own);
      one && one->family == ip_family::v6 && bind_address == "0.0.0.0")
    bind_address = "::";
}

} // namespace

std::optional<ip_range> parse_cidr(const std::string& text) {
  return text.find('/') == std::string::npos ? std::nullopt : ip_range::parse(text);
}

bool is_host_and_port(const std::string& text) {
  auto colon = text.rfind(':');
  std::uint16_t port = 0;
  if (colon == std::string::npos || colon == 0 || text.find('/') != std::string::npos)
    return false;
  const auto* end = text.data() + text.size();
  auto [stop, error] = std::from_chars(text.data() + colon + 1, end, port);
  return error == std::errc{} && stop == end && port > 0;
}

std::string first_service_address(const networks& net) {
  if (!parse_cidr(net.service_cidr))
    return {};
  // Host bits count, since stored Services and certificates have that address.
  auto first = *ip_range::parse_address(net.service_cidr.substr(0, net.service_cidr.find('/')));
  first.base.at(static_cast<std::size_t>(width_of(first.family) / 8 - 1)) |= 1;
  return first.text();
}

void leave_open(master& what) { what.net.dns_address.clear(); }
void leave_open(node& what) { what.net.dns_address.clear(); }
void leave_open(up& what) {
  leave_open(what.master);
  leave_open(what.node);
}

result<void> complete(master& what) {
  respell(what.advertise_address);
  widen(what.bind_address, what.advertise_address);
  return complete_networks(what.net);
}

result<void> complete(node& what) {
  CHECK_RETURN(split_pair("nodeIP", what.address, "secondaryNodeIP", what.second_address));
  widen(what.bind_address, what.address);
  return complete_networks(what.net);
}

result<void> complete(up& what) {
  CHECK_RETURN(complete(what.master));
  return complete(what.node);
}

} // namespace troupe::settings
