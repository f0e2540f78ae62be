#include "actors/main/certificates/holdings.hpp"

#include "config/pki/files.hpp"
#include "config/pki/ownership.hpp"
#include "config/settings/settings.hpp"

#include <filesystem>
#include <set>

namespace troupe::renewal {
namespace {

result<void> add_member(const std::string& dir, holdings& to) {
  const auto file = dir + "/config.yaml";
  OR_RETURN(auto text, pki::read_file(file));
  const settings::sources from{.given = text, .sets = {"dataDir=" + dir}};
  auto master = settings::load<settings::master>(from);
  auto node = settings::load<settings::node>(from);
  if (master)
    to.masters.push_back(std::move(*master));
  else if (node)
    to.nodes.push_back(std::move(*node));
  else
    return failure{.reason = reason::invalid,
                   .message =
                     "read " + file + ": "
                     + (pki::is_taken(dir + "/store") ? master.error() : node.error()).message};
  return {};
}

} // namespace

result<holdings> holdings_of(const std::string& data_dir) {
  std::set<std::string> dirs;
  std::error_code why;
  if (pki::is_taken(data_dir + "/config.yaml") && !pki::is_taken(data_dir + "/up.lock"))
    dirs.insert(data_dir);
  else
    for (const auto& entry : std::filesystem::directory_iterator{data_dir, why})
      if (pki::is_taken(entry.path() / "config.yaml"))
        dirs.insert(entry.path());
  if (dirs.empty())
    return failure{.reason = reason::not_found,
                   .message = data_dir + " holds no master and no node"
                              + (why ? " (" + why.message() + ")" : "")
                              + "; name the directory with --data-dir, as the user who owns it"};
  holdings out;
  for (const auto& dir : dirs)
    CHECK_RETURN(add_member(dir, out));
  return out;
}

} // namespace troupe::renewal
