// What a certificate must cover, what is wrong with one, and what a clock has to do with it. Pure.
#pragma once

#include "config/base/finding.hpp"
#include "config/pki/certificate.hpp"
#include "config/settings/master.hpp"

#include <optional>
#include <string>

namespace troupe::renewal {

/// The names of a master's certificate files.
inline constexpr auto api_name = "apiserver";
inline constexpr auto peer_name = "peer";
inline constexpr auto proxy_name = "front-proxy-client";

/// Adds a host name or an address, spelled as a certificate gives it back. False: it is neither.
bool add_name(pki::subject& to, const std::string& name);
/// Fails with bad_request on an entry of certSANs that is no host name and no address.
result<void> check_names(const settings::master& with);
/// What the settings ask of the certificate with that file name.
pki::subject wanted_of(const std::string& name, const settings::master& with);
/// `wanted`, and the first 64 names and 64 addresses that only `had` has.
pki::subject with_former(pki::subject wanted, const pki::subject& had);
/// https://HOST:PORT for clients: publicEndpoint, else virtualIP, else the master's own address.
std::string server_of(const settings::master& with);

/// When a quarter of `life` is left, or of the certificate's own life if that is shorter.
instant last_quarter(const pki::certificate& c, duration life);
/// Why it must be issued again, as the rest of a sentence: "expired at ...". Empty: it is good.
std::string flaw_of(const pki::certificate& c, const pki::subject& wanted, instant due,
                    instant now);

/// A CA that ends within a year (or a fifth of its life), has ended, or has not begun.
std::optional<checkup::finding> judge_authority(const std::string& file, const pki::certificate& ca,
                                                instant now);
/// Whether `next` is the same CA as `old`, valid whenever that is and longer.
bool succeeds(const pki::certificate& next, const pki::certificate& old);

/// Two clocks, read at the same moment.
struct readings {
  instant own{};
  instant theirs{};
  duration skew() const { return theirs - own; }
};
inline constexpr duration tolerated_skew = pki::backdated;
checkup::finding skew_finding(const std::string& master, const readings& r);

} // namespace troupe::renewal
