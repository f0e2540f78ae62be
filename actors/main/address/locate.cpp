// member locate: tells this machine where a master is now. It needs no running cluster.
#include "actors/main/address/search.hpp"
#include "actors/main/program.hpp"
#include "config/pki/files.hpp"
#include "config/settings/settings.hpp"

#include <algorithm>
#include <iostream>

namespace troupe::program {
namespace {

/// Of the master or node in `dir`.
result<std::string> own_authority(const std::string& dir) {
  auto text = pki::read_file(dir + "/config.yaml").value_or({});
  auto master = settings::parse<settings::master>(text);
  auto keys = master ? master->pki_dir : settings::parse<settings::node>(text).value_or({}).pki_dir;
  auto out = pki::read_file((keys.empty() ? dir + "/pki" : keys) + "/ca.crt");
  if (!out)
    return failure{.reason = reason::bad_request,
                   .message = out.error().message
                              + "; name the directory of a master or node with --data-dir"};
  return out;
}

/// HOST, or HOST:PORT; an IPv6 address with a port stands in brackets.
result<address::place> link_place(const std::string& text) {
  auto colons = std::ranges::count(text, ':');
  if (!text.empty() && colons != 1 && !text.starts_with('['))
    return address::place{text, settings::master{}.link_port};
  if (auto at = address::place_of(text))
    return *at;
  return failure{.reason = reason::bad_request,
                 .message = "read the address '" + text + "': it must be HOST or HOST:LINKPORT"};
}

result<int> locate_masters(const common_options& common, const std::vector<std::string>& given) {
  OR_RETURN(auto ca_pem, own_authority(common.data_dir));
  auto hints = address::read_masters(common.data_dir, address::master_hints);
  std::string said;
  for (const auto& text : given) {
    OR_RETURN(auto at, link_place(text));
    auto name = address::master_at(at, ca_pem);
    if (!name)
      return failure{.reason = reason::unavailable,
                     .message = "find a master at " + address::text_of(at) + ": "
                                + name.error().message
                                + "; start that master first, and check its address and linkPort"};
    std::erase_if(hints, [&](const settings::peer& m) { return m.name == *name; });
    hints.insert(hints.begin(), {*name, address::text_of(at)});
    said += "the master " + *name + " is at " + address::text_of(at) + "\n";
  }
  CHECK_RETURN(address::write_masters(common.data_dir, hints, address::master_hints));
  std::cout << said << std::flush;
  return 0;
}

} // namespace

command member_locate_command(options& line) {
  auto given = std::make_shared<std::vector<std::string>>();
  line.add("address", *given, "HOST or HOST:LINKPORT of a running master; one is enough")
    .required();
  return [given](const common_options& common) { return locate_masters(common, *given); };
}

} // namespace troupe::program
