#include "actors/main/upkeep/chores.hpp"

#include "actors/api/auth/authorize.hpp"
#include "actors/kernel/outside.hpp"
#include "actors/kubelet/requests.hpp"
#include "actors/main/process/version.hpp"
#include "actors/main/upkeep/snapshots.hpp"
#include "actors/manifests/keeper.hpp"

namespace troupe::upkeep {
namespace {

constexpr duration store_within = 3s;
constexpr duration apply_within = 40s; // a webhook may take 30 s

result<kernel::process_ptr> process_of(const chore_dependencies& of) {
  if (auto alive = of.process.lock())
    return alive;
  return failure{.reason = reason::unavailable, .message = "the master stops"};
}

result<store::backup_source> open_store(const chore_dependencies& of, const std::string& cluster) {
  OR_RETURN(auto process, process_of(of));
  // Once there is a view, all that was acknowledged is in this replica.
  if (auto view = kernel::ask_and_wait(process, of.replica, storage::get_view{}, store_within);
      !view)
    return view.error();
  OR_RETURN(auto past,
            kernel::ask_and_wait(process, of.replica, storage::get_history{}, store_within));
  return store::backup_source{
    *past.of, {.cluster = cluster, .program = program::server_version(), .taken = process->now()}};
}

result<std::string> call_api(const chore_dependencies& of, api::request what) {
  OR_RETURN(auto process, process_of(of));
  what.from = authz::internal_user("manifests");
  OR_RETURN(auto told,
            kernel::ask_and_wait(process, of.api, client::call{std::move(what)}, apply_within));
  if (auto why = kubelet::failure_in(told.answer))
    return *why;
  return std::string{told.answer.body ? *told.answer.body : std::string_view{}};
}

} // namespace

checkup::checks chores_of(const settings::master& with, const chore_dependencies& of) {
  checkup::checks out;
  if (with.snapshot_interval > 0s && with.etcd_servers.empty())
    out.push_back(
      snapshot_chore(with, {.cluster_id = of.ca_hash.substr(of.ca_hash.find(':') + 1, 8),
                            .open = [of, name = with.cluster] { return open_store(of, name); },
                            .now = [] { return instant{std::chrono::system_clock::now()}; },
                            .stopping = [of] { return !of.pause(0s); }}));
  out.push_back(manifests::chore(
    {.dir = with.manifests_dir.empty() ? with.data_dir + "/manifests" : with.manifests_dir,
     .call = [of](api::request what) { return call_api(of, std::move(what)); },
     .pause = of.pause}));
  return out;
}

} // namespace troupe::upkeep
