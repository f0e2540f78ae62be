// The elements in what `nft list` says. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

namespace troupe::netd {

/// Map or set -> key -> value ("" in a set). Without those that packets fill.
using listed_elements = std::map<std::string, std::map<std::string, std::string>>;
listed_elements read_listing(std::string_view text);

} // namespace troupe::netd
