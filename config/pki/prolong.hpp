// A CA's next certificate, for the same key: all that the CA has signed stays valid.
#pragma once

#include "config/pki/certificate.hpp"

namespace troupe::pki {

/// With the name and the extensions of the old one. Valid whenever that is, and from `now` for
/// authority_life.
result<certificate> prolong(const authority& ca, instant now);

} // namespace troupe::pki
