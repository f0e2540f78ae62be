// A master starts runs for the console (docs/adr/0039). Failures are a Status.
//
//   GET  /troupe/chaos/scenarios  -> {"scenarios": [{name, about, for, majority, text}]}
//   POST /troupe/chaos/runs       wish.hpp -> 201 {"id", "host"} once the run has its record;
//                                 409 while another hosted run goes on
#pragma once

#include "actors/api/front/page.hpp"
#include "config/pki/certificate.hpp"

namespace troupe::chaos {

struct host_dependencies {
  std::string name;    // of this master
  std::string address; // that its API listens at
  std::uint16_t api_port = 0;
  pki::authority ca;
  std::string ca_pem; // that the masters' APIs are checked against
  /// While this master leads, the hosts of the other voters; else none. A run spares its host, so a
  /// leader hands it on. Called from any thread.
  std::function<std::vector<std::string>()> followers;
};

std::vector<front::page_entry> host_pages(host_dependencies with);

} // namespace troupe::chaos
