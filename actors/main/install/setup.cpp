// `troupe init` and `troupe join`: what an operator would do with `troupe master` and `troupe node`
// (docs/adr/0040). Each step looks at what is there, so a second run goes on where the first ended.
#include "actors/main/commands/preflight.hpp"
#include "actors/main/commands/token.hpp"
#include "actors/main/install/own_api.hpp"
#include "actors/main/install/runner.hpp"
#include "actors/main/install/service.hpp"
#include "actors/main/install/split.hpp"
#include "actors/main/install/units.hpp"
#include "actors/main/join/again.hpp"
#include "actors/main/join/enter.hpp"
#include "actors/main/join/machine.hpp"
#include "actors/main/node/node_proxy.hpp"
#include "actors/main/program.hpp"
#include "config/base/encoding.hpp"
#include "config/pki/files.hpp"
#include "config/settings/settings.hpp"

#include <nlohmann/json.hpp>

#include <filesystem>
#include <set>
#include <sys/mman.h>
#include <unistd.h>

namespace troupe::install {
namespace {

namespace fs = std::filesystem;

constexpr duration own_token_life = 10min;
constexpr duration master_token_life = 2h;
constexpr duration node_token_life = 24h;
/// Port 6443 is the master's.
constexpr auto balancer_beside_master = "127.0.0.1:6444";

struct setup_options {
  program::given_settings set;
  bool master = false;
  bool no_node = false;
  std::string address; // empty: found a cluster
  std::string token;
  std::string token_file;
  std::string ca_hash;
};

/// One of the two while it is set up. Its share of --config is a file in memory.
struct newcomer {
  part is;
  told given;
  runtime::descriptor file{-1};

  [[nodiscard]] bool names(const std::string& key) const {
    return std::ranges::count(given.keys, key) > 0;
  }
  /// Holds unless the user says otherwise.
  void propose(const std::string& key, const std::string& value) {
    if (!names(key) && !is.is_member())
      given.yaml += key + ": " + nlohmann::json(value).dump() + "\n";
  }
  result<join::enter_options> options() {
    file = runtime::descriptor{memfd_create("settings", MFD_CLOEXEC)};
    if (write(file.get(), given.yaml.data(), given.yaml.size()) != std::ssize(given.yaml))
      return system_failure("keep the settings in memory", errno);
    return join::enter_options{
      .data_dir = is.dir,
      .config = given.yaml.empty() ? "" : "/proc/self/fd/" + std::to_string(file.get()),
      .sets = given.sets};
  }
};

failure taken(const std::string& why) {
  return {.reason = reason::conflict,
          .message = why + "; `troupe reset` gives this machine back first"};
}

/// A member stays what it is: its cluster and its settings must be those that are asked for.
template <class T> result<void> check_same(newcomer& who, const std::string& ca_hash) {
  OR_RETURN(auto saved, settings_in<T>(who.is));
  OR_RETURN(auto hash, ca_hash_of(saved));
  if (!ca_hash.empty() && hash != ca_hash)
    return taken("the " + who.is.word() + " in " + who.is.dir + " belongs to another cluster");
  if (who.is.has("removed"))
    return taken("this machine's master was removed from its cluster");
  OR_RETURN(auto given, who.options());
  OR_RETURN(auto asked, join::own_settings<T>(given));
  if (asked == saved)
    return {};
  return failure{.reason = reason::conflict,
                 .message = "the " + who.is.word()
                            + " is set up already, with other settings; "
                              "change them in "
                            + who.is.dir + "/config.yaml and run `troupe restart`"};
}

class setup {
public:
  explicit setup(setup_options o) : o_(std::move(o)) {}

  result<void> run() {
    CHECK_RETURN(read_settings());
    CHECK_RETURN(check_members());
    CHECK_RETURN(check_machine());
    OR_RETURN(const auto lock, lock_machine());
    if (wanted_.master) {
      CHECK_RETURN(enter_master());
      CHECK_RETURN(bring_up(master_.is));
    }
    if (wanted_.node) {
      CHECK_RETURN(enter_node());
      OR_RETURN(const auto has_proxy, program::save_proxy(node_.is.dir));
      if (has_proxy)
        std::cout << "The node pulls images through this shell's HTTP proxy, which is saved in "
                  << node_.is.dir << "/proxy.env." << std::endl;
      CHECK_RETURN(bring_up(node_.is));
    }
    return tell_next_steps();
  }

private:
  result<void> read_settings() {
    std::string yaml;
    if (!o_.set.config.empty()) {
      OR_RETURN(auto bytes, pki::read_file(o_.set.config));
      OR_RETURN(yaml, to_utf8(bytes));
    }
    wanted_ = {.master = o_.master, .node = !o_.no_node};
    OR_RETURN(auto all, split(yaml, o_.set.sets, wanted_));
    master_.given = std::move(all.master);
    node_.given = std::move(all.node);
    node_.propose("failSwapOn", "false");
    node_.propose("podLogsDir", pod_logs);
    if (wanted_.master || master_.is.is_member())
      node_.propose("balancerAddress", balancer_beside_master);
    if (wanted_.master && node_.names("nodeIP")) { // a machine has one address
      OR_RETURN(auto given, node_.options());
      given.sets.push_back("dataDir=" + node_.is.dir);
      OR_RETURN(auto node,
                settings::load<settings::node>({.file = given.config, .sets = given.sets}));
      master_.propose("advertiseAddress", node.address);
    }
    return {};
  }

  result<void> check_members() {
    auto hash = o_.ca_hash;
    if (master_.is.is_member()) {
      CHECK_RETURN(check_same<settings::master>(master_, hash));
      OR_RETURN(auto with, settings_in<settings::master>(master_.is));
      OR_RETURN(hash, ca_hash_of(with));
    }
    if (!node_.is.is_member())
      return {};
    if (hash.empty())
      return taken("this machine is a node of a cluster already");
    return check_same<settings::node>(node_, hash);
  }

  /// A node that gets a master beside it must leave it the API's port.
  [[nodiscard]] bool node_has_api_port() const {
    auto with = settings_in<settings::node>(node_.is);
    return with && with->balancer.ends_with(":6443");
  }

  result<void> check_machine() {
    std::vector<preflight::finding> all;
    std::set<std::string> said;
    for (auto* who : {&master_, &node_}) {
      if (who->is.is_member() || !(who == &master_ ? wanted_.master : wanted_.node))
        continue;
      OR_RETURN(auto given, who->options());
      OR_RETURN(auto found, program::preflight_findings({.data_dir = who->is.dir}, who->is.word(),
                                                        {given.config, given.sets}));
      for (auto& one : found)
        if (one.is != preflight::verdict::ok && said.insert(one.found).second
            && !(one.found.find("(securePort)") != std::string::npos && node_has_api_port()))
          all.push_back(std::move(one));
    }
    program::print_findings(all);
    if (std::ranges::count(all, preflight::verdict::fail, &preflight::finding::is) > 0)
      return failure{.reason = reason::invalid,
                     .message = "this machine is not ready, and nothing was changed"};
    if (has_systemd() && !has_packaged_unit(role::node))
      CHECK_RETURN(unit_text(role::node, own_program()));
    return {};
  }

  result<join::enter_options> at_door(newcomer& who) const {
    OR_RETURN(auto out, who.options());
    out.address = o_.address;
    out.ca_hash = o_.ca_hash;
    OR_RETURN(out.token, program::given_token(o_.token, o_.token_file));
    if (out.token.empty())
      out.token = settings::environment()["TROUPE_TOKEN"];
    return out;
  }

  result<void> enter_master() {
    if (!master_.is.is_member()) {
      OR_RETURN(auto given, at_door(master_));
      // A member without this directory counts as one that has lost its store.
      const auto store = master_.is.dir + "/store";
      std::error_code error;
      fs::create_directories(store, error);
      auto entered = o_.address.empty() ? join::found(given) : join::join_as_master(given);
      if (!entered) {
        rmdir(store.c_str());
        rmdir(master_.is.dir.c_str());
        return std::move(entered).error();
      }
    }
    if (!node_has_api_port() || !processes_of(master_.is).empty())
      return {};
    CHECK_RETURN(stop(node_.is));
    OR_RETURN(auto with,
              settings_in<settings::node>(
                node_.is, {std::string{"balancerAddress="} + balancer_beside_master, "token="}));
    CHECK_RETURN(
      pki::write_file(node_.is.dir + "/config.yaml", settings::dump(with), pki::secrecy::secret));
    return start(node_.is);
  }

  result<void> enter_node() {
    if (!node_.is.is_member()) {
      CHECK_RETURN(master_.is.is_member() ? join_own_master() : join_other_master());
      if (symlink((node_.is.dir + "/kubelet").c_str(), kubelet_link) != 0)
        std::cerr << "troupe: " << kubelet_link << " is there already: CSI drivers and device "
                  << "plugins work only if it is a link to " << node_.is.dir << "/kubelet"
                  << std::endl;
    } else if (!o_.address.empty()) {
      OR_RETURN(auto given, at_door(node_));
      return join::join_again(std::move(given));
    }
    return {};
  }

  result<void> join_other_master() {
    OR_RETURN(auto given, at_door(node_));
    CHECK_RETURN(join::join_as_node(given));
    return {};
  }

  /// With a token of its own: the one that admitted the master may be spent or over by now.
  result<void> join_own_master() {
    OR_RETURN(auto with, settings_in<settings::master>(master_.is));
    OR_RETURN(auto api, api_of(with));
    OR_RETURN(auto token, make_token(api, role::node, own_token_life));
    OR_RETURN(auto given, node_.options());
    auto host = with.reached_at(); // which becomes the node's address
    if (join::own_address_towards({host, with.api_port}) != host) // a name, or behind a NAT
      host = join::is_wildcard(with.bind_address)
               ? join::own_address(family_of(with.net.service_cidr))
               : with.bind_address;
    given.address = (host.find(':') == std::string::npos ? host : "[" + host + "]") + ":"
                    + std::to_string(with.api_port);
    given.token = token.text();
    OR_RETURN(given.ca_hash, ca_hash_of(with));
    auto joined = join::join_as_node(given);
    (void)api.ask("DELETE", secrets + "/" + token.secret_name()); // else it expires
    CHECK_RETURN(std::move(joined));
    return {};
  }

  static result<join::token> make_token(const own_api& api, role permits, duration life) {
    auto out = join::make_token();
    const auto secret = join::secret_of(out, permits, std::chrono::system_clock::now() + life);
    CHECK_RETURN(api.ask("POST", secrets, secret.dump(), 30s));
    return out;
  }

  [[nodiscard]] result<void> bring_up(const part& p) const {
    CHECK_RETURN(start(p));
    if (auto ready = await(p); !ready) {
      auto why = std::move(ready).error();
      if (nothing_to_lose_)
        why.message += ", or begin anew after `troupe reset`";
      return why;
    }
    std::cout << "The " << p.word() << " is ready." << std::endl;
    return {};
  }

  [[nodiscard]] result<void> tell_next_steps() const {
    if (!has_systemd())
      std::cout << "\nThere is no systemd here. Have this machine start at boot:\n  "
                << own_program() << " run\n";
    if (wanted_.master)
      std::cout << "\nTo use kubectl:\n  export KUBECONFIG=" << master_.is.dir << "/kubeconfig\n";
    if (!o_.address.empty())
      return {};
    OR_RETURN(auto with, settings_in<settings::master>(master_.is));
    OR_RETURN(auto api, api_of(with));
    OR_RETURN(auto admin, kubeconfig::load(master_.is.dir + "/kubeconfig"));
    OR_RETURN(auto for_masters, make_token(api, role::master, master_token_life));
    OR_RETURN(auto for_nodes, make_token(api, role::node, node_token_life));
    OR_RETURN(auto master_line, program::join_line(admin, for_masters, role::master));
    OR_RETURN(auto node_line, program::join_line(admin, for_nodes, role::node));
    std::cout
      << "\nFor high availability, run on two more machines (within 2 hours; keep it secret):\n  "
      << master_line << "\n\nTo add a node (within 24 hours):\n  " << node_line
      << "\n\nNew lines: troupe token create --print-join [--master]" << std::endl;
    return {};
  }

  static inline const std::string secrets = "/api/v1/namespaces/kube-system/secrets";
  setup_options o_;
  roles wanted_;
  bool nothing_to_lose_ = installed_members().empty(); // before this command
  newcomer master_{.is = installed(role::master)};
  newcomer node_{.is = installed(role::node)};
};

result<int> set_up(const program::common_options& common, const setup_options& o) {
  if (common.named)
    return failure{.reason = reason::bad_request,
                   .message = std::string{"the data goes to "} + data_root
                              + "; for another --data-dir use `troupe master` and `troupe node`"};
  CHECK_RETURN(need_root("set up this machine"));
  const bool fresh = access(data_root, F_OK) != 0;
  auto done = setup{o}.run();
  if (done)
    return 0;
  if (fresh)
    rmdir(data_root); // if nothing was written
  auto why = std::move(done).error();
  if (why.message.starts_with("/proc/self/fd/"))
    why.message.replace(0, why.message.find(':'), o.set.config);
  return why;
}

void take_machine_settings(program::options& line, setup_options& into) {
  line.add("--config", into.set.config, "settings file (YAML) for master and node");
  line.add("--set", into.set.sets, "a setting: KEY=VALUE");
  line.explain([] {
    return "\nA setting goes to the master and the node, as far as they know its key; master.KEY\n"
           "and node.KEY go to one. `troupe master --help` and `troupe node --help` list them.\n";
  });
}

} // namespace
} // namespace troupe::install

namespace troupe::program {

command init_command(options& line) {
  auto o = std::make_shared<install::setup_options>();
  o->master = true;
  install::take_machine_settings(line, *o);
  line.add("--no-node", o->no_node, "only a master: no pods run here");
  return [o](const common_options& common) { return install::set_up(common, *o); };
}

command join_command(options& line) {
  auto o = std::make_shared<install::setup_options>();
  line.add("address", o->address, "HOST[:PORT] of any master's API").required();
  line.add("--token", o->token, "as `troupe token create` prints it; or in TROUPE_TOKEN");
  line.add("--token-file", o->token_file, "holds the token, which `ps` then never shows");
  line.add("--ca-hash", o->ca_hash, "sha256:... of the cluster's CA").required();
  line.add("--master", o->master, "become a master too");
  install::take_machine_settings(line, *o);
  line.add("--no-node", o->no_node, "only a master: no pods run here").needs("--master");
  return [o](const common_options& common) -> result<int> {
    if (o->address.empty() || !join::is_ca_hash(o->ca_hash))
      return failure{.reason = reason::bad_request,
                     .message = "join needs an address, and --ca-hash with sha256: and 64 hex "
                                "digits; `troupe token create --print-join` prints the line"};
    return install::set_up(common, *o);
  };
}

} // namespace troupe::program
