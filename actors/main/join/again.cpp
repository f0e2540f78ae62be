#include "actors/main/join/again.hpp"

#include "actors/main/certificates/disk.hpp"
#include "actors/main/certificates/judge.hpp"
#include "actors/main/join/ask.hpp"
#include "actors/main/up/files.hpp"

#include <iostream>

namespace troupe::join {

result<void> check_same_cluster(const enter_options& o) {
  OR_RETURN(auto with, own_settings<settings::node>(o));
  const auto dir = renewal::keys_dir(with);
  if (auto ca = renewal::read_certificate(dir + "/ca.crt");
      ca && is_ca_hash(o.ca_hash) && ca->public_key().public_hash() != o.ca_hash)
    return failure{.reason = reason::conflict,
                   .message = "join " + o.address + ": the node " + with.name
                              + " belongs to a cluster with another CA. To move it, run `troupe "
                                "reset` first; if that is its cluster restored from a snapshot, "
                                "remove "
                              + o.data_dir + "/config.yaml instead, which keeps the pods' data"};
  return {};
}

result<void> join_again(enter_options o) {
  CHECK_RETURN(check_same_cluster(o));
  OR_RETURN(auto with, own_settings<settings::node>(o));
  const auto dir = renewal::keys_dir(with);
  const auto own = pki::load_credential(dir, up::node_credential_name);
  const auto flaw = own ? renewal::flaw_of(own->cert, own->cert.about(), instant::max(),
                                           std::chrono::system_clock::now())
                        : "cannot be used (" + own.error().message + ")";
  if (flaw.empty()) {
    std::cerr << "troupe: the node " + with.name
                   + " is a member and its certificate is valid, so the token is not used"
              << std::endl;
    return {};
  }
  std::cerr << "troupe: the certificate of the node " + with.name + " " + flaw + "; it joins again"
            << std::endl;
  OR_RETURN(auto door, door_of(o.address));
  if (with.follow_address && !with.address.empty()
      && own_address_towards({with.address, door.port}) != with.address) // it has moved meanwhile
    o.sets.insert(o.sets.begin(), "nodeIP=" + own_address_towards(door));
  o.config = o.data_dir + "/config.yaml";
  CHECK_RETURN(join_as_node(o));
  return {};
}

} // namespace troupe::join
