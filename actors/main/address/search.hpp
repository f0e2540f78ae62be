// Looks for masters that are no longer where they were. A master is known by its certificate, so a
// wrong guess does no harm, and the one who looks needs no valid certificate of its own.
#pragma once

#include "actors/main/address/masters_file.hpp"
#include "config/pki/certificate.hpp"

#include <functional>
#include <stop_token>

namespace troupe::address {

/// Who serves TLS there with a certificate of this CA. Sends nothing but the handshake. Blocks for
/// up to 1 s where nobody is, and 3 s in all.
result<pki::identity> server_at(const place& at, const std::string& ca_pem,
                                const std::stop_token& stop = {});
/// The name of the master that has its link port there.
result<std::string> master_at(const place& at, const std::string& ca_pem,
                              const std::stop_token& stop = {});

/// The addresses of `masters` in their order, then `hosts` with each of their ports; each once.
std::vector<place> places_to_try(const std::vector<settings::peer>& masters,
                                 const std::vector<std::string>& hosts);

/// Tells `found` the first place of each master that answers, for as long as it returns true.
void search(const std::vector<place>& places, const std::string& ca_pem,
            const std::stop_token& stop, const std::function<bool(const settings::peer&)>& found);

} // namespace troupe::address
