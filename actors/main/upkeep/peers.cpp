#include "actors/main/upkeep/peers.hpp"

#include "actors/checkup/profile.hpp"
#include "actors/kernel/actor.hpp"
#include "actors/kernel/outside.hpp"
#include "actors/kernel/supervision/stable.hpp"
#include "actors/main/upkeep/judges.hpp"
#include "config/settings/settings.hpp"

namespace troupe::upkeep {
namespace {

constexpr duration answer_within = 1s;

std::optional<opinion> ask_master(const kernel::process_ptr& process, kernel::links& links,
                                  const std::string& master) {
  const auto asked = process->now();
  const auto told = kernel::ask_and_wait(
    process, links.import <checkup::profile_actor>(master, checkup::profile_portal),
    checkup::get_profile{}, answer_within);
  if (!told)
    return std::nullopt;
  const instant theirs{duration{told->now}};
  const auto answered = std::max(asked, process->now());
  return opinion{master, values_in(told->settings), theirs - std::clamp(theirs, asked, answered)};
}

} // namespace

kernel::child profile_child(const kernel::process_ptr& process, kernel::links& links,
                            const settings::master& with) {
  using checkup::profile_actor;
  const kernel::stable<profile_actor> it{process};
  kernel::portal portal{checkup::profile_portal, it.handle()};
  portal.accept<checkup::get_profile>({kernel::role::master, kernel::role::node});
  links.offer(std::move(portal));
  auto behavior = [](kernel::self_ptr<profile_actor, kernel::stateless> self,
                     const std::string& shared) -> profile_actor::behavior_type {
    return {[self, shared](const checkup::get_profile&) -> kernel::reply<checkup::profile> {
      return checkup::profile{shared, self->now().time_since_epoch().count()};
    }};
  };
  return {.name = "profile",
          .spawn =
            [behavior, shared = settings::shared_with_nodes(with)](const kernel::place& at) {
              return kernel::spawn<profile_actor, kernel::stateless>(at, behavior, shared);
            },
          .slot = it.slot()};
}

namespace {

checkup::check compare_with_masters(kernel::process_ptr process, kernel::links& links,
                                    const settings::master& like, bool is_master) {
  // What was found stays while no master answers.
  return {"peers", [process = std::weak_ptr{process}, &links, is_master,
                    own = values_in(settings::shared_with_nodes(like)),
                    file = like.data_dir + "/config.yaml", last = checkup::findings{}]() mutable {
            std::vector<opinion> others;
            if (const auto alive = process.lock())
              for (const auto& link : links.status())
                if (link.up && link.peer.role == kernel::role::master)
                  if (auto one = ask_master(alive, links, link.peer.name))
                    others.push_back(std::move(*one));
            if (!others.empty() || is_master)
              last = judge_peers(own, is_master, others, file);
            return last;
          }};
}

} // namespace

checkup::check peers_check(kernel::process_ptr process, kernel::links& links,
                           const settings::master& with) {
  return compare_with_masters(std::move(process), links, with, true);
}

checkup::check peers_check(kernel::process_ptr process, kernel::links& links,
                           const settings::node& with) {
  settings::master like;
  like.data_dir = with.data_dir;
  like.net = with.net;
  like.link = with.link;
  return compare_with_masters(std::move(process), links, like, false);
}

} // namespace troupe::upkeep
