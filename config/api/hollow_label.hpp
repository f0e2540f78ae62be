// How a hollow node is recognized (docs/adr/0031).
#pragma once

namespace troupe::api {

/// Every hollow Node has this label, with the value "true".
inline constexpr auto hollow_label = "troupe.io/hollow";

} // namespace troupe::api
