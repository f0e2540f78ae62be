#include "actors/main/certificates/remember.hpp"

#include "actors/main/certificates/judge.hpp"
#include "config/pki/files.hpp"
#include "config/settings/settings.hpp"

#include <iostream>

namespace troupe::renewal {

result<void> remember_sets(const std::string& data_dir, const std::vector<std::string>& sets) {
  const auto file = data_dir + "/config.yaml";
  OR_RETURN(auto text, pki::read_file(file));
  auto was = settings::parse<settings::master>(text);
  if (!was) // it needs today's settings to be usable, so they are given at each start
    return {};
  auto next = *was;
  std::string said;
  for (const auto& one : sets)
    for (const std::string key :
         {"certSANs", "publicEndpoint", "virtualIP", "clusterName", "certificateDuration"})
      if (one.starts_with(key + "=")) {
        CHECK_RETURN(settings::set(next, key, one.substr(key.size() + 1)));
        said += " " + one;
      }
  if (next == *was)
    return {};
  CHECK_RETURN(check_names(next));
  CHECK_RETURN(settings::check(next));
  if (auto written = pki::write_file(file, settings::dump(next), pki::secrecy::secret); !written)
    std::cerr << "troupe: not remembered:" << said << ": " << written.error().message << std::endl;
  else
    std::cerr << "troupe: remembered in " << file << ":" << said << std::endl;
  return {};
}

} // namespace troupe::renewal
