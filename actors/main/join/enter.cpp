#include "actors/main/join/enter.hpp"

#include "actors/main/address/virtual_ip.hpp"
#include "actors/main/certificates/judge.hpp"
#include "actors/main/certificates/master_files.hpp"
#include "actors/main/join/ask.hpp"
#include "actors/main/join/machine.hpp"
#include "actors/main/join/newcomer.hpp"
#include "actors/main/join/original.hpp"
#include "actors/main/join/vacancy.hpp"
#include "actors/main/master/masters.hpp"
#include "actors/main/up/files.hpp"
#include "config/base/ip_range.hpp"
#include "config/kubeconfig/kubeconfig.hpp"
#include "config/pki/adoption.hpp"
#include "config/pki/files.hpp"
#include "config/pki/ownership.hpp"
#include "config/settings/settings.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>

namespace troupe::join {
namespace {

namespace fs = std::filesystem;

instant now() { return std::chrono::system_clock::now(); }

std::string config_file(const std::string& dir) { return dir + "/config.yaml"; }

/// NAME=HOST:PORT,... of the others: who is named among the masters founds the cluster.
std::string others(const std::vector<std::string>& all, const std::string& own) {
  std::string out;
  for (const auto& one : all)
    if (!one.starts_with(own + "="))
      out += (out.empty() ? "" : ",") + one;
  return out;
}

template <class T>
result<T> load(const enter_options& o, const std::string& given,
               std::vector<std::string> decided = {}) {
  auto sets = o.sets;
  sets.push_back("dataDir=" + o.data_dir);
  sets.insert(sets.end(), decided.begin(), decided.end());
  return settings::load<T>({.given = given,
                            .file = o.config,
                            .environment = settings::environment(),
                            .sets = std::move(sets)});
}

template <class T> result<void> remember(const T& what) {
  std::ignore = check_same_machine(what.data_dir); // notes it; a start refuses a copy
  return pki::write_file(config_file(what.data_dir), settings::dump(what), pki::secrecy::secret);
}

std::string pki_dir(const auto& with) {
  return with.pki_dir.empty() ? with.data_dir + "/pki" : with.pki_dir;
}

result<void> check_options(const enter_options& o) {
  auto wrong = [](std::string why) {
    return failure{.reason = reason::bad_request, .message = std::move(why)};
  };
  if (o.token.empty() || o.ca_hash.empty())
    return wrong("join " + o.address
                 + ": --join needs --token (or --token-file, or TROUPE_TOKEN) and --ca-hash, as "
                   "`troupe token create --print-join-command` prints them");
  if (auto t = parse_token(o.token); !t)
    return wrong(t.error().message);
  if (!is_ca_hash(o.ca_hash))
    return wrong("read --ca-hash: it must be sha256: and 64 hex digits, as `troupe token create` "
                 "prints it");
  return {};
}

request request_of(const settings::master& wanted) {
  return {.role = role::master,
          .name = wanted.name,
          .address = wanted.reached_at(),
          .link_port = wanted.link_port,
          .number = wanted.number,
          .certificate_request = {}};
}
request request_of(const settings::node& wanted) {
  return {.role = role::node,
          .name = wanted.name,
          .address = wanted.address,
          .link_port = 0,
          .number = 0,
          .certificate_request = {},
          .port = wanted.port,
          .secret = machine_secret(wanted.data_dir)};
}

template <class T> loader<T> loader_of(const enter_options& o) {
  return [&o](const std::string& given) { return load<T>(o, given); };
}

/// What the cluster answered.
struct admission {
  kernel::endpoint door;
  std::string given; // what this machine proposes for itself
  entered in;
  std::string masters; // the setting
  std::string secret;  // of a node
};
template <class T> result<admission> ask_for(role r, const enter_options& o) {
  CHECK_RETURN(check_options(o));
  OR_RETURN(auto door, door_of(o.address));
  OR_RETURN(auto first, first_settings(loader_of<T>(o)));
  CHECK_RETURN(check_vacant(r, first.data_dir, pki_dir(first), o.ca_hash));
  entry e{.at = door, .token = o.token, .ca_hash = o.ca_hash, .asks = {.role = r}};
  OR_RETURN(auto told, look_in(e));
  OR_RETURN(auto given, propose(first, door, told ? &*told : nullptr));
  if (r == role::master)
    given += "memberNumber: " + std::to_string(pki::random_number()) + "\n";
  OR_RETURN(auto wanted, load<T>(o, told.value_or(answer{}).settings + given));
  if constexpr (std::is_same_v<T, settings::master>)
    CHECK_RETURN(renewal::check_names(wanted));
  if (told)
    CHECK_RETURN(check_fit(wanted, door, *told));
  e.asks = request_of(wanted);
  if (auto former = pki::load_credential(pki_dir(wanted), up::node_credential_name);
      former && r == role::node)
    e.former = std::move(*former);
  OR_RETURN(auto in, ask_to_enter(e));
  if (!told) {
    OR_RETURN(auto known, load<T>(o, in.said.settings + given));
    CHECK_RETURN(check_fit(known, door, in.said));
  }
  auto masters = "masters=" + others(in.said.masters, r == role::master ? wanted.name : "");
  return admission{std::move(door), std::move(given), std::move(in), std::move(masters),
                   e.asks.secret};
}

} // namespace

bool is_member(const std::string& data_dir) { return fs::exists(config_file(data_dir)); }

result<void> check_store(const settings::master& with) {
  auto store = with.data_dir + "/store";
  if (fs::exists(store) || !with.etcd_servers.empty())
    return {};
  return failure{.reason = reason::conflict,
                 .message =
                   "start the master " + with.name + ": " + store
                   + " is gone, and with an empty one it would forget what it has promised "
                     "the others; bring it back, or `troupe member remove "
                   + with.name + "` through another master, remove " + with.data_dir
                   + " and join again"};
}

template <class T> result<void> check_entered(const std::string& data_dir, const T& with) {
  if (fs::exists(pki_dir(with)) || fs::exists(data_dir + "/store"))
    return {};
  return failure{.reason = reason::conflict,
                 .message = config_file(data_dir) + " is there, but " + pki_dir(with)
                            + " is not. If you wrote that file, move it out of the data directory "
                              "and name it with --config: Troupe keeps its own settings there"};
}
template result<void> check_entered(const std::string&, const settings::master&);
template result<void> check_entered(const std::string&, const settings::node&);

template <class T> result<T> own_settings(const enter_options& o) {
  OR_RETURN(auto was, pki::read_file(config_file(o.data_dir)));
  auto out = load<T>(o, was);
  if (out)
    return out;
  auto why = std::move(out).error();
  if (constexpr std::string_view given = "the given settings"; why.message.starts_with(given))
    why.message.replace(0, given.size(), config_file(o.data_dir));
  return why;
}
template result<settings::master> own_settings(const enter_options& o);
template result<settings::node> own_settings(const enter_options& o);

result<settings::master> found(const enter_options& o, founding begins) {
  OR_RETURN(auto with,
            settle_founder(loader_of<settings::master>(o), begins.ranges, begins.insists));
  CHECK_RETURN(address::check_new_virtual_ip(with));
  with.masters = {{with.name, with_port(with.reached_at(), with.link_port)}};
  CHECK_RETURN(renewal::check_names(with));
  if (!begins.secrets) {
    OR_RETURN(begins.secrets, pki::adopt_shared_secrets(pki_dir(with), now()));
  }
  CHECK_RETURN(
    check_vacant(role::master, with.data_dir, pki_dir(with), begins.secrets->ca.hash()));
  CHECK_RETURN(pki::check_same_secrets(*begins.secrets, pki_dir(with)));
  if (begins.fill) {
    std::error_code why;
    fs::create_directories(with.data_dir, why);
    if (why)
      return system_failure("make " + with.data_dir, why.value());
    CHECK_RETURN(begins.fill(with));
  }
  CHECK_RETURN(renewal::write_master(with, *begins.secrets, std::nullopt, now()));
  CHECK_RETURN(remember(with));
  return with;
}

void undo_founding(const settings::master& with) {
  std::error_code ignored; // the failure of the start is what the user must see
  if (with.etcd_servers.empty() && !fs::exists(with.data_dir + "/store"))
    fs::remove(config_file(with.data_dir), ignored);
}

std::string member_address(const settings::master& with) {
  return with.name + "=" + with_port(with.reached_at(), with.link_port);
}

result<void> remember_alone(settings::master with) {
  with.masters = {{with.name, with_port(with.reached_at(), with.link_port)}};
  return remember(with);
}

result<settings::master> join_as_master(const enter_options& o) {
  OR_RETURN(auto a, ask_for<settings::master>(role::master, o));
  OR_RETURN(auto shared, from_files(a.in.said));
  OR_RETURN(auto with, load<settings::master>(o, a.in.said.settings + a.given, {a.masters}));
  CHECK_RETURN(renewal::write_master(with, shared, a.in.own, now()));
  CHECK_RETURN(remember(with));
  return with;
}

result<settings::node> join_as_node(const enter_options& o) {
  OR_RETURN(auto a, ask_for<settings::node>(role::node, o));
  OR_RETURN(auto with,
            load<settings::node>(
              o, a.in.said.settings + a.given,
              {a.masters, "token=", "apiEndpoint=" + with_port(a.door.host, a.door.port)}));
  auto dir = pki_dir(with);
  auto again = is_of_former_node(dir);
  CHECK_RETURN(keep_secret(with.data_dir, a.secret));
  if (again || !pki::is_taken(dir + "/ca.crt"))
    CHECK_RETURN(pki::write_file(dir + "/ca.crt", a.in.said.ca, pki::secrecy::open));
  CHECK_RETURN(again ? pki::replace(a.in.own, dir, up::node_credential_name)
                     : pki::add(a.in.own, dir, up::node_credential_name));
  CHECK_RETURN(remember(with));
  return with;
}

} // namespace troupe::join
