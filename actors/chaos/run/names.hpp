// What files and the short form may name. Each check gives the mistake with its fix, or nothing.
#pragma once

#include <string>
#include <string_view>

namespace troupe::chaos {

/// Of a namespace or a scenario: a DNS label.
std::string wrong_label(std::string_view name);
/// KIND/NAME. Brings kubectl's other spellings of the kind into the usual one: deploy,
/// StatefulSets.
std::string wrong_workload(std::string& name);
/// See probe::url.
std::string wrong_url(std::string_view url);

} // namespace troupe::chaos
