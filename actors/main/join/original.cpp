#include "actors/main/join/original.hpp"

#include "actors/api/http/client.hpp"
#include "actors/main/join/ask.hpp"
#include "actors/main/master/masters.hpp"
#include "actors/main/up/files.hpp"
#include "config/pki/files.hpp"
#include "runtime/preflight/survey.hpp"

#include <condition_variable>
#include <fstream>
#include <linux/magic.h>
#include <list>
#include <poll.h>
#include <set>
#include <sstream>
#include <sys/vfs.h>

namespace troupe::join {
namespace {

constexpr duration masters_patience = 1s;
constexpr int ask_again_ms = 250;
constexpr auto for_a_copy = "To make this machine a member of its own, run `troupe reset`, give it "
                            "a host name of its own and join again";

/// Empty: none of the files says anything.
std::string hash_of_first(std::initializer_list<const char*> files) {
  for (const auto* file : files)
    if (std::string line; std::getline(std::ifstream{file}, line) && !line.empty())
      return pki::sha256_hex("troupe: " + line);
  return {};
}

std::vector<std::string> machine_ids() {
  struct statfs on {};
  const bool lasts = statfs("/etc/machine-id", &on) == 0 && on.f_type != TMPFS_MAGIC;
  return {hash_of_first({"/sys/class/dmi/id/product_uuid", "/proc/device-tree/serial-number"}),
          lasts ? hash_of_first({"/etc/machine-id"}) : ""};
}

/// What the first master that answers says; false if none does.
bool is_linked(const std::set<std::string>& hosts, std::uint16_t port,
               const pki::tls_context& tls) {
  std::mutex lock;
  std::condition_variable came;
  std::optional<bool> said;
  auto open = hosts.size();
  std::list<http::client> clients; // end first, and with them their calls
  for (const auto& host : hosts)
    clients
      .emplace_back(http::client_settings{.host = host, .port = port, .server_name = "kubernetes"},
                    tls)
      .send({.method = "GET", .target = std::string{path} + linked_query}, masters_patience,
            [&](const result<http::response>& r) {
              const std::lock_guard guard{lock};
              --open;
              if (r && r->code == 200 && r->body && !said)
                said = *r->body == "true";
              came.notify_all();
            });
  std::unique_lock guard{lock};
  came.wait_for(guard, masters_patience, [&] { return said || open == 0; });
  return said.value_or(false);
}

result<void> check_alone(const auto& with, const char* credential,
                         const std::set<std::string>& hosts, std::uint16_t port) {
  const auto dir = with.pki_dir.empty() ? with.data_dir + "/pki" : with.pki_dir;
  const auto own = pki::load_credential(dir, credential);
  if (!own)
    return {}; // the start says why
  const auto tls = pki::tls_context::client({.certificate_pem = own->cert.to_pem(),
                                             .key_pem = own->secret.private_pem(),
                                             .ca_pem = pki::read_file(dir + "/ca.crt").value_or({}),
                                             .check = pki::peer_check::required,
                                             .alpn = {"http/1.1"}});
  // The link of this machine's last process may not have timed out yet.
  const auto until = std::chrono::steady_clock::now() + 2 * with.link.dead_after + 3s;
  while (tls && is_linked(hosts, port, *tls)) {
    if (std::chrono::steady_clock::now() > until)
      return failure{.reason = reason::conflict,
                     .message = "another machine is running as " + with.name
                                + ": it has replaced this one, or one is a copy of the other. "
                                + for_a_copy};
    poll(nullptr, 0, ask_again_ms);
  }
  return {};
}

std::set<std::string> hosts_of(const std::vector<settings::peer>& masters) {
  std::set<std::string> out;
  for (const auto& m : masters)
    out.insert(program::host_of(m.address));
  return out;
}

} // namespace

std::string machine_secret(const std::string& data_dir) {
  return pki::read_file(data_dir + "/machine-secret")
    .value_or(pki::sha256_hex(pki::random_bytes(32)));
}

result<void> keep_secret(const std::string& data_dir, const std::string& secret) {
  if (machine_secret(data_dir) == secret)
    return {};
  return pki::write_file(data_dir + "/machine-secret", secret, pki::secrecy::secret);
}

result<void> check_same_machine(const std::string& data_dir) {
  const auto file = data_dir + "/machine-ids";
  const auto before = pki::read_file(file).value_or({});
  std::istringstream lines{before};
  std::string now;
  for (const auto& id : machine_ids()) {
    std::string was;
    std::getline(lines, was);
    if (!was.empty() && !id.empty() && was != id)
      return failure{.reason = reason::conflict,
                     .message =
                       data_dir
                       + " comes from another machine: the hardware's id or /etc/machine-id "
                         "differs. If it was moved here and will never run there again, remove "
                       + file + ". " + for_a_copy};
    now += (id.empty() ? was : id) + "\n";
  }
  if (now != before) // a full disk must not keep a member from starting: the next start tries again
    std::ignore = pki::write_file(file, now, pki::secrecy::open);
  return {};
}

result<void> check_original(const settings::master& with) {
  CHECK_RETURN(check_same_machine(with.data_dir));
  if (preflight::try_to_bind({.address = with.bind_address, .port = with.link_port}) != 0)
    return {}; // it runs here, as the start will say
  auto hosts = hosts_of(with.masters);
  hosts.insert(with.reached_at()); // the original has it, if this machine has not
  return check_alone(with, "peer", hosts, with.api_port);
}

result<void> check_original(const settings::node& with) {
  CHECK_RETURN(check_same_machine(with.data_dir));
  const auto door = door_of(with.api_endpoint);
  if (!door || preflight::try_to_bind({.address = with.bind_address, .port = with.port}) != 0)
    return {};
  auto hosts = hosts_of(with.masters);
  hosts.insert(door->host);
  return check_alone(with, up::node_credential_name, hosts, door->port);
}

} // namespace troupe::join
