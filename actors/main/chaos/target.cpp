#include "actors/main/chaos/target.hpp"

#include "actors/main/commands/own_access.hpp"

#include <algorithm>
#include <iostream>
#include <unistd.h>

namespace troupe::program {

void chaos_wishes::add_access(options& line) {
  line.add("--kubeconfig", kubeconfig,
           "the cluster and the user (default: KUBECONFIG, DATA_DIR/kubeconfig, ~/.kube/config)");
  line.add("--context", context, "a context of that file");
}

void chaos_wishes::add_all(options& line) {
  add_access(line);
  line.add("-y,--yes", yes, "do not ask before breaking a cluster that `troupe up` did not start");
  line.add("--majority", majority, "faults may take a majority of the masters, or the only one");
}

result<chaos_target> find_target(const common_options& common, const chaos_wishes& wishes) {
  OR_RETURN(auto as, own_access(common, wishes.kubeconfig, wishes.context));
  OR_RETURN(auto at, kubeconfig::parse_server(as.server));
  OR_RETURN(auto tls, tls_for(as));
  while (as.server.ends_with('/'))
    as.server.pop_back();
  std::error_code unreadable; // then it is somebody else's
  const auto own = kubeconfig::load(common.data_dir + "/kubeconfig");
  return chaos_target{
    .reach = {.server = {.host = at.host, .port = at.port, .server_name = as.server_name},
              .tls = tls,
              .token = as.token},
    .server = as.server,
    .ns = as.ns.empty() ? "default" : as.ns,
    .started_here = own && own->ca_pem == as.ca_pem && own->server == as.server
                    && std::filesystem::exists(common.data_dir + "/up.json", unreadable)};
}

result<void> confirm(const chaos_target& on, const chaos_wishes& wishes, const chaos::picture& now,
                     const std::string& deed) {
  if (wishes.yes || on.started_here)
    return {};
  const auto masters =
    static_cast<std::size_t>(std::ranges::count(now.processes, true, &chaos::seen_process::master));
  const auto what = "this will " + deed + " on the cluster at " + on.server
                    + " (masters: " + std::to_string(masters)
                    + ", nodes: " + std::to_string(now.processes.size() - masters) + ")";
  if (isatty(STDIN_FILENO) == 0)
    return failure{.reason = reason::bad_request,
                   .message = what + ", and there is no terminal to ask; add --yes to agree"};
  std::cerr << "troupe: " + what + ". Type yes to go on: " << std::flush;
  if (std::string said; !std::getline(std::cin, said) || said != "yes")
    return failure{.reason = reason::forbidden, .message = "nothing was done"};
  return {};
}

} // namespace troupe::program
