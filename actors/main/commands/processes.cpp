// The commands that become a long-running process.
#include "actors/main/address/follower.hpp"
#include "actors/main/address/virtual_ip.hpp"
#include "actors/main/certificates/remember.hpp"
#include "actors/main/commands/settings.hpp"
#include "actors/main/commands/token.hpp"
#include "actors/main/join/again.hpp"
#include "actors/main/join/enter.hpp"
#include "actors/main/join/newcomer.hpp"
#include "actors/main/join/original.hpp"
#include "actors/main/master/master.hpp"
#include "actors/main/master/masters.hpp"
#include "actors/main/node/node.hpp"
#include "actors/main/node/node_proxy.hpp"
#include "actors/main/process/enter.hpp"
#include "actors/main/process/version.hpp"
#include "actors/main/program.hpp"
#include "config/pki/files.hpp"
#include "config/settings/settings.hpp"
#include "netd/balancer/balancer.hpp"
#include "runtime/host/open_files.hpp"
#include "runtime/preflight/judge.hpp"
#include "runtime/preflight/survey.hpp"

#include <array>
#include <cstdlib>
#include <iostream>

namespace troupe::program {
namespace {

struct member_options {
  given_settings set;
  bool new_cluster = false; // of a master: found one
  std::string join;         // HOST or HOST:PORT of a master's API; empty: it has joined before
  std::string token;
  std::string token_file; // holds the token instead
  std::string ca_hash;
};

/// Settings that people know by the flags of Kubernetes' kubelet.
constexpr std::array kubelet_flags{std::pair{"--pod-manifest-path", "staticPodPath"},
                                   std::pair{"--file-check-frequency", "fileCheckFrequency"},
                                   std::pair{"--manifest-url", "staticPodURL"},
                                   std::pair{"--http-check-frequency", "httpCheckFrequency"},
                                   std::pair{"--fail-swap-on", "failSwapOn"}};

constexpr auto token_variable = "TROUPE_TOKEN"; // of a node it is also the setting `token`

struct balancer_options {
  std::string listen; // HOST:PORT
  std::vector<std::string> backends;
  std::string ca_file;
};

result<balancer::backend_address> address_of(const std::string& text) {
  auto colon = text.rfind(':');
  if (colon == std::string::npos)
    return failure{.reason = reason::bad_request,
                   .message = "read the address '" + text + "': it must be HOST:PORT"};
  return balancer::backend_address{host_of(text),
                                   static_cast<std::uint16_t>(std::stoul(text.substr(colon + 1)))};
}

template <class T>
result<T> settings_from(const std::string& config, const std::vector<std::string>& sets) {
  return settings::load<T>({.file = config, .environment = settings::environment(), .sets = sets});
}

join::enter_options enter_options_of(const common_options& common, const member_options& o) {
  return {.data_dir = common.data_dir,
          .config = o.set.config,
          .sets = o.set.sets,
          .address = o.join,
          .token = o.token,
          .ca_hash = o.ca_hash};
}

/// Of a node that has not joined yet: what the command line leaves out may be in the settings.
result<join::enter_options> with_settings(join::enter_options o) {
  auto sets = o.sets;
  sets.push_back("dataDir=" + o.data_dir);
  OR_RETURN(auto said, settings_from<settings::node>(o.config, sets));
  auto fill = [](std::string& into, const std::string& from) {
    if (into.empty())
      into = from;
  };
  fill(o.token, said.join_token);
  fill(o.ca_hash, said.join_ca_hash);
  if (!o.token.empty())
    fill(o.address, said.api_endpoint);
  return o;
}

/// A file says everything, as `troupe up` writes it.
bool is_by_config(const member_options& o) {
  return !o.set.config.empty() && !o.new_cluster && o.join.empty();
}

failure not_a_member(const common_options& common, const std::string& mend) {
  return {.reason = reason::bad_request,
          .message = common.data_dir + " belongs to no cluster yet: " + mend};
}

result<void> check_swap(const settings::node& with) {
  auto swap = preflight::judge_swap(preflight::survey_swaps(), with.fail_swap_on);
  if (swap.is == preflight::verdict::ok || with.runtime == settings::runtime_kind::simulated)
    return {};
  return failure{.reason = reason::invalid, .message = "swap is " + swap.found + "; " + swap.mend};
}

/// The default refuses nobody: scripts that join machines with swap must go on working.
result<void> check_swap_if_asked(join::enter_options o) {
  o.sets.push_back("dataDir=" + o.data_dir);
  OR_RETURN(auto asked, settings::load<settings::node>({.given = "failSwapOn: false\n",
                                                        .file = o.config,
                                                        .environment = settings::environment(),
                                                        .sets = o.sets}));
  return check_swap(asked);
}

constexpr int start_again_code = -1; // never an exit code

/// `stored`: the settings are those of DATA_DIR/config.yaml.
result<int> begin(settings::master with, bool stored = true) {
  address::follower own{with, stored};
  OR_RETURN(auto code, run_master(with, true, &own));
  return code == 0 && own.wants_restart() ? start_again_code : code;
}
result<int> begin(settings::node with, bool stored = true) {
  // NOLINTNEXTLINE(concurrency-mt-unsafe): nothing else runs yet
  unsetenv(token_variable); // containerd and its children would inherit it
  use_saved_proxy(with);
  if (auto swap = check_swap(with); !swap) // its settings say true whether anybody asked or not
    std::cerr << "troupe: " << swap.error().message << std::endl;
  address::follower own{with, stored};
  OR_RETURN(auto code, run_node(with, &own));
  return code == 0 && own.wants_restart() ? start_again_code : code;
}

/// A process that has stopped for a new address starts again, as the member that it is by now.
result<int> or_again(result<int> ended, const char* role, const common_options& common,
                     const member_options& o) {
  if (!ended || *ended != start_again_code)
    return ended;
  std::vector<std::string> words{"--data-dir", common.data_dir, role};
  if (!o.set.config.empty())
    words.insert(words.end(), {"--config", o.set.config});
  if (!o.set.config.empty() && !is_by_config(o)) // these keep the file from saying everything
    words.insert(words.end(), {o.new_cluster ? "--new-cluster" : "--join=" + o.join});
  for (const auto& one : o.set.sets)
    if (!one.starts_with("token="))
      words.insert(words.end(), {"--set", one});
  return address::start_again(std::move(words));
}

/// Says so if this is a copy of a member. Starting it again would not help.
template <class T> bool is_copy(const T& with) {
  auto original = join::check_original(with);
  if (!original)
    std::cerr << "troupe: " << original.error().message << std::endl;
  return !original;
}

/// Becomes a member of the cluster if this machine is none yet (kept in --data-dir), then runs.
result<int> start_master(const common_options& common, const member_options& o) {
  auto enters = enter_options_of(common, o);
  if (is_by_config(o)) {
    OR_RETURN(auto with, settings_from<settings::master>(o.set.config, o.set.sets));
    CHECK_RETURN(address::check_new_virtual_ip(with));
    return begin(with, false);
  }
  if (join::is_member(common.data_dir)) {
    OR_RETURN(auto with, join::own_settings<settings::master>(enters));
    CHECK_RETURN(join::check_entered(common.data_dir, with));
    CHECK_RETURN(address::check_new_virtual_ip(with));
    if (!o.new_cluster) // else it was interrupted before its first start
      CHECK_RETURN(join::check_store(with));
    if (is_copy(with))
      return removed_exit_code;
    CHECK_RETURN(renewal::remember_sets(common.data_dir, o.set.sets));
    return begin(with);
  }
  if (o.new_cluster) {
    OR_RETURN(auto with, join::found(enters));
    std::cout << with.data_dir << "/kubeconfig" << std::endl;
    auto ended = begin(with);
    if (!ended)
      join::undo_founding(with);
    return ended;
  }
  if (o.join.empty())
    return not_a_member(common, "found a cluster with --new-cluster, or join one with --join "
                                "ADDRESS --token-file FILE --ca-hash H");
  OR_RETURN(enters.token, given_token(o.token, o.token_file));
  if (enters.token.empty())
    enters.token = settings::environment()[token_variable];
  OR_RETURN(auto with, join::join_as_master(enters));
  join::await_api_port(with);
  std::cout << with.data_dir << "/kubeconfig" << std::endl;
  return begin(with);
}

/// A unit may keep a join command whose token is long gone, so that does not stop the node.
result<void> use_token_again(join::enter_options enters, const member_options& o) {
  enters.token = given_token(o.token, o.token_file).value_or({});
  if (enters.token.empty())
    enters.token = settings::environment()[token_variable];
  CHECK_RETURN(join::check_same_cluster(enters));
  if (auto done = join::join_again(std::move(enters)); !done)
    std::cerr << "troupe: " + done.error().message + "; the node starts as it is" << std::endl;
  return {};
}

result<int> start_node(const common_options& common, const member_options& o) {
  auto enters = enter_options_of(common, o);
  if (is_by_config(o)) {
    OR_RETURN(auto with, settings_from<settings::node>(o.set.config, o.set.sets));
    return begin(with, false);
  }
  if (join::is_member(common.data_dir)) {
    if (!o.join.empty())
      CHECK_RETURN(use_token_again(enters, o));
    OR_RETURN(auto with, join::own_settings<settings::node>(enters));
    if (is_copy(with))
      return removed_exit_code;
    auto ended = begin(with);
    if (!ended) // then this is the cause, and says more than a missing file
      CHECK_RETURN(join::check_entered(common.data_dir, with));
    return ended;
  }
  OR_RETURN(enters.token, given_token(o.token, o.token_file));
  OR_RETURN(enters, with_settings(std::move(enters)));
  if (enters.address.empty())
    return not_a_member(common, "join a cluster with --join ADDRESS --token-file FILE "
                                "--ca-hash H");
  CHECK_RETURN(check_swap_if_asked(enters));
  OR_RETURN(auto with, join::join_as_node(enters));
  return begin(with);
}

result<int> start_balancer(const balancer_options& o) {
  runtime::allow_many_open_files();
  balancer::settings with;
  OR_RETURN(auto listen, address_of(o.listen));
  with.listen_address = listen.address;
  with.listen_port = listen.port;
  for (const auto& b : o.backends) {
    OR_RETURN(auto backend, address_of(b));
    with.backends.push_back(backend);
  }
  OR_RETURN(with.ca_pem, pki::read_file(o.ca_file));
  CHECK_RETURN(balancer::run_balancer(with));
  return 0;
}

std::shared_ptr<member_options> take_joining(options& line) {
  auto o = std::make_shared<member_options>();
  line.add("--join", o->join, "HOST[:PORT] of any master's API");
  line.add("--token", o->token, "as `troupe token create` prints it; or in TROUPE_TOKEN");
  line.add("--token-file", o->token_file, "holds the token, which `ps` then never shows");
  line.add("--ca-hash", o->ca_hash, "sha256:... of the cluster's CA");
  return o;
}

} // namespace

command master_command(options& line) {
  auto o = take_joining(line);
  take_settings<settings::master>(line, o->set);
  line.add("--new-cluster", o->new_cluster, "found a cluster of this one master");
  return [o](const common_options& common) {
    return or_again(start_master(common, *o), "master", common, *o);
  };
}

command node_command(options& line) {
  auto o = take_joining(line);
  take_settings<settings::node>(line, o->set);
  auto flags = std::make_shared<settings::pairs>();
  for (const auto& [flag, key] : kubelet_flags)
    line.add(flag, (*flags)[key], (std::string{"the setting "} + key).c_str());
  return [o, flags](const common_options& common) {
    if (std::error_code none; std::filesystem::is_directory(o->set.config, none))
      o->set.sets.push_back("staticPodPath=" + std::exchange(o->set.config, {}));
    for (const auto& [key, value] : *flags)
      if (!value.empty())
        o->set.sets.push_back(key + "=" + value);
    return or_again(start_node(common, *o), "node", common, *o);
  };
}

command balancer_command(options& line) {
  auto o = std::make_shared<balancer_options>();
  line.add("--listen", o->listen, "").required();
  line.add("--backend", o->backends, "").required();
  line.add("--ca", o->ca_file, "").required();
  return [o](const common_options&) { return start_balancer(*o); };
}

command enter_command(options& line) {
  auto o = std::make_shared<enter_options>();
  line.add("--address", o->address, "");
  line.add("--gateway", o->gateway, "");
  line.add("--machine", o->machine, "");
  line.add("--machine-dir", o->data_dir, "");
  line.add("command", o->command, "").required();
  return [o](const common_options&) { return enter(*o); };
}

command version_command(options&) {
  return [](const common_options&) -> result<int> {
    std::cout << "troupe " << server_version() << std::endl;
    return 0;
  };
}

} // namespace troupe::program
