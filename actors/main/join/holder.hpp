// Which machine holds a name: what the door lets in, and the claim that a node keeps on its Node
// (docs/machines.md). Pure.
#pragma once

#include "actors/main/join/protocol.hpp"

#include <optional>

namespace troupe::join {

/// The value is MACHINE/COUNT/RUN.
inline constexpr auto claim_annotation = "troupe.io/machine";

struct claim {
  std::string machine;     // machine_of(its secret)
  std::uint64_t count = 0; // grows with each process that takes the Node; 0: not written yet
  std::string run;         // drawn by that process
  bool operator==(const claim&) const = default;
};
std::string machine_of(const std::string& secret);
std::string claim_text(const claim& c);
/// Of the JSON of a Node. None: it has none, or a malformed one.
std::optional<claim> claim_on(std::string_view node);

enum class holding : std::uint8_t {
  held,     // by this process
  free,     // by nobody, or by an earlier process of this machine
  replaced, // by another machine
  copied,   // by a later process with this machine's secret
};
holding judge_claim(const std::optional<claim>& there, const claim& own);

struct known_node {
  std::string name;
  std::optional<claim> held{};
  bool reported = false; // a kubelet has written its status
  std::string address{};
  std::uint16_t port = 0;
};
/// Of the JSON of a NodeList.
std::vector<known_node> read_nodes(std::string_view list);

/// Whether the request is signed with the key of a certificate that `ca` gave to that node.
bool shows_former_key(const request& r, const pki::certificate& ca);
/// What that key signs.
std::string former_key_text(const request& r);

/// Fails with already_exists when the Node of that name is another machine's, or when a member that
/// is there listens at the same address and port. `masters`: NAME=HOST:LINKPORT.
result<void> check_place(const request& r, bool former_key, const std::vector<known_node>& nodes,
                         const std::vector<known_member>& known,
                         const std::vector<std::string>& masters);

/// Whether, with this member, a master and a node have the same name that concerns it: any such
/// pair concerns a master.
bool meets_namesakes(const request& r, const std::vector<known_node>& nodes,
                     const std::vector<std::string>& masters);

} // namespace troupe::join
