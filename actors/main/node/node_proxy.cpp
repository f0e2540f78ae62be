#include "actors/main/node/node_proxy.hpp"

#include "config/pki/files.hpp"
#include "config/settings/families.hpp"

#include <cstdlib>
#include <sstream>

// NOLINTBEGIN(concurrency-mt-unsafe): there is one thread
namespace troupe::program {
namespace {

/// As Go reads it: the name in capitals goes first.
std::string proxy_variable(std::string name) {
  const char* value = std::getenv(name.c_str());
  if (value == nullptr || *value == 0) {
    for (auto& c : name)
      c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    value = std::getenv(name.c_str());
  }
  return value == nullptr ? "" : value;
}

bool has_proxy() {
  return !proxy_variable("HTTP_PROXY").empty() || !proxy_variable("HTTPS_PROXY").empty();
}

} // namespace

result<bool> save_proxy(const std::string& data_dir) {
  if (!has_proxy())
    return false;
  std::string text;
  for (const std::string name : {"HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"}) {
    auto value = proxy_variable(name);
    std::erase(value, '\n');
    text.append(name).append("=").append(value).append("\n");
  }
  CHECK_RETURN(pki::write_file(data_dir + "/proxy.env", text, pki::secrecy::secret));
  return true;
}

void use_saved_proxy(const settings::node& with) {
  if (has_proxy())
    return;
  std::istringstream lines{pki::read_file(with.data_dir + "/proxy.env").value_or({})};
  for (std::string line; std::getline(lines, line);)
    for (const std::string name : {"HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY"})
      if (line.starts_with(name + '='))
        setenv(name.c_str(), line.substr(name.size() + 1).c_str(), 1);
  if (!has_proxy())
    return;
  auto direct = proxy_variable("NO_PROXY"); // also a registry within the cluster
  for (const auto& ranges : {settings::pod_ranges(with.net), settings::service_ranges(with.net)})
    for (const auto& one : ranges)
      direct += (direct.empty() ? "" : ",") + one;
  setenv("NO_PROXY", direct.c_str(), 1);
}

} // namespace troupe::program
// NOLINTEND(concurrency-mt-unsafe)
