#include "actors/storage/elections.hpp"

#include "actors/kernel/trace/remark.hpp"
#include "actors/storage/replica.hpp"

namespace troupe::election {
struct link_lost {};   // the note names the leader
struct timed_out {};   // likewise; empty: none was known
struct handed_over {}; // likewise
struct resigned {};    // the leader heard no majority
struct won {};         // the note is the term
} // namespace troupe::election

namespace troupe::storage {

void remark_election(const raft::event& by, const raft::leadership& before,
                     const raft::leadership& now, const raft::configuration& members) {
  auto say = [](const std::type_info& what, std::string note) {
    kernel::trace::remark(what, {.object = "elections//store", .by = {.note = std::move(note)}});
  };
  const auto* led = members.find(before.leader);
  auto leader = led ? name_of(led->address) : std::string{};
  const auto* letter = std::get_if<raft::received>(&by);
  if (now.role == raft::role_name::leader)
    say(typeid(election::won), std::to_string(raw(now.term)));
  else if (std::holds_alternative<raft::connection_reset>(by))
    say(typeid(election::link_lost), leader);
  else if (letter && std::holds_alternative<raft::timeout_now>(letter->letter.body))
    say(typeid(election::handed_over), leader);
  else if (std::holds_alternative<raft::tick>(by))
    say(before.role == raft::role_name::leader ? typeid(election::resigned)
                                               : typeid(election::timed_out),
        leader);
}

} // namespace troupe::storage
