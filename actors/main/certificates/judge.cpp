#include "actors/main/certificates/judge.hpp"

#include "config/api/object.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>

namespace troupe::renewal {
namespace {

constexpr std::size_t most_former = 64;
constexpr std::size_t longest_host_name = 253;
constexpr duration warn_before = 24h * 365;
constexpr auto set_the_clock = "set the clock (`timedatectl set-ntp true`)";

bool has(const std::vector<std::string>& all, const std::string& one) {
  return std::ranges::find(all, one) != all.end();
}

/// Empty: it is no address.
std::string canonical_address(const std::string& text) {
  std::array<unsigned char, sizeof(in6_addr)> bytes{};
  std::array<char, INET6_ADDRSTRLEN> out{};
  for (int family : {AF_INET, AF_INET6})
    if (inet_pton(family, text.c_str(), bytes.data()) == 1)
      return inet_ntop(family, bytes.data(), out.data(), out.size());
  return {};
}

bool is_host_name(std::string_view text) {
  if (text.starts_with("*."))
    text.remove_prefix(2);
  return !text.empty() && text.size() <= longest_host_name && text.front() != '.'
         && text.back() != '.' && text.find("..") == std::string_view::npos
         && text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-_")
              == std::string_view::npos
         && text.find_first_not_of("0123456789.") != std::string_view::npos;
}

std::string host_in(const std::string& endpoint) {
  auto host = endpoint.substr(0, endpoint.rfind(':'));
  if (host.starts_with('[') && host.ends_with(']'))
    return host.substr(1, host.size() - 2);
  return host.ends_with('.') ? host.substr(0, host.size() - 1) : host;
}

void add_former(std::vector<std::string>& to, const std::vector<std::string>& had) {
  const auto most = to.size() + most_former;
  for (const auto& one : had)
    if (to.size() < most && !has(to, one))
      to.push_back(one);
}

std::string day_of(instant t) { return api::format_time(t).substr(0, 10); }

} // namespace

bool add_name(pki::subject& to, const std::string& name) {
  auto text = canonical_address(name);
  auto& list = text.empty() ? to.dns : to.ips;
  if (text.empty()) {
    for (char c : name)
      text += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
    if (!is_host_name(text))
      return false;
  }
  if (text != "0.0.0.0" && text != "::" && !has(list, text))
    list.push_back(text);
  return true;
}

result<void> check_names(const settings::master& with) {
  pki::subject all;
  for (const auto& name : with.cert_sans)
    if (!add_name(all, name))
      return failure{.reason = reason::bad_request,
                     .message = "read certSANs: '" + name
                                + "' is no host name and no IP address; write it like "
                                  "api.example.com, *.example.com or 192.0.2.7, without a port"};
  return {};
}

pki::subject wanted_of(const std::string& name, const settings::master& with) {
  if (name == proxy_name)
    return {.who = {.name = proxy_name}};
  if (name == peer_name) {
    auto out = pki::master_subject(with.name);
    add_name(out, with.reached_at());
    return out;
  }
  pki::subject out{.who = {.name = "kube-apiserver"}, .use = pki::usage::server};
  for (const auto& one : std::initializer_list<std::string>{
         "kubernetes", "kubernetes.default", "kubernetes.default.svc",
         "kubernetes.default.svc." + with.net.dns_domain, "localhost", with.name, "127.0.0.1",
         "::1", with.reached_at(), settings::first_service_address(with.net), with.virtual_ip,
         host_in(with.public_endpoint)})
    add_name(out, one);
  for (const auto& one : with.cert_sans)
    add_name(out, one);
  return out;
}

pki::subject with_former(pki::subject wanted, const pki::subject& had) {
  add_former(wanted.dns, had.dns);
  add_former(wanted.ips, had.ips);
  return wanted;
}

std::string server_of(const settings::master& with) {
  if (!with.public_endpoint.empty())
    return "https://" + with.public_endpoint;
  auto host = with.virtual_ip.empty() ? with.reached_at() : with.virtual_ip;
  if (host == "0.0.0.0" || host == "::")
    host = "127.0.0.1";
  return "https://" + (host.find(':') == std::string::npos ? host : "[" + host + "]") + ":"
         + std::to_string(with.api_port);
}

instant last_quarter(const pki::certificate& c, duration life) {
  return c.not_after() - std::min(life, pki::life_of(c)) / 4;
}

std::string flaw_of(const pki::certificate& c, const pki::subject& wanted, instant due,
                    instant now) {
  if (now >= c.not_after())
    return "expired at " + api::format_time(c.not_after());
  if (now < c.not_before())
    return "is not valid before " + api::format_time(c.not_before()) + ", and the clock says "
           + day_of(now);
  auto has_now = c.about();
  if (has_now.who != wanted.who)
    return "is for " + has_now.who.name + ", not for " + wanted.who.name;
  std::string lacks;
  for (auto list : {&pki::subject::dns, &pki::subject::ips})
    for (const auto& one : wanted.*list)
      if (!has(has_now.*list, one))
        lacks += (lacks.empty() ? "lacks " : ", ") + one;
  if (lacks.empty() && now >= due)
    return "ends at " + api::format_time(c.not_after());
  return lacks;
}

std::optional<checkup::finding> judge_authority(const std::string& file, const pki::certificate& ca,
                                                instant now) {
  const std::string renew = "run `troupe certificates renew --ca` on a master";
  auto outside = [&](const char* reason, const std::string& what) {
    return checkup::finding{.reason = reason,
                            .found = "the CA " + file + what + ", and this machine's clock says "
                                     + day_of(now) + "; no certificate is issued meanwhile",
                            .fix = std::string{"if that date is wrong, "} + set_the_clock
                                   + "; otherwise " + renew};
  };
  if (now < ca.not_before())
    return outside("ClockBeforeCA", " is not valid before " + api::format_time(ca.not_before()));
  if (now >= ca.not_after())
    return outside("CAExpired", " expired at " + api::format_time(ca.not_after()));
  if (ca.not_after() - now > std::min(warn_before, pki::life_of(ca) / 5))
    return std::nullopt;
  return checkup::finding{.reason = "CAEndsSoon",
                          .found = "the CA " + file + " ends at " + api::format_time(ca.not_after())
                                   + ", and every certificate of the cluster with it",
                          .fix = renew};
}

bool succeeds(const pki::certificate& next, const pki::certificate& old) {
  return next.not_before() <= old.not_before() && next.not_after() >= old.not_after()
         && (next.not_before() < old.not_before() || next.not_after() > old.not_after())
         && next.is_authority() && next.who() == old.who()
         && next.public_key().same_public(old.public_key()) && next.signed_by(old);
}

checkup::finding skew_finding(const std::string& master, const readings& r) {
  return {.reason = "ClockSkew",
          .found = "when this machine's clock said " + api::format_time(r.own)
                   + ", that of the master " + master + " said " + api::format_time(r.theirs)
                   + "; certificates and tokens may be refused",
          .fix = std::string{"on the machine whose time is wrong, "} + set_the_clock};
}

} // namespace troupe::renewal
