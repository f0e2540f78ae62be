// snapshot save and restore: the whole store in a file, and a new cluster from it.
#include "actors/main/commands/cluster.hpp"
#include "actors/main/commands/settings.hpp"
#include "actors/main/commands/start_line.hpp"
#include "actors/main/commands/up_down.hpp"
#include "actors/main/join/enter.hpp"
#include "actors/main/join/fitness.hpp"
#include "actors/main/master/master_parts.hpp"
#include "actors/main/program.hpp"
#include "actors/main/upkeep/new_file.hpp"
#include "actors/storage/restore.hpp"
#include "config/api/peek.hpp"
#include "config/codec/json.hpp"
#include "config/pki/files.hpp"
#include "config/pki/key.hpp"
#include "config/pki/ownership.hpp"
#include "store/mvcc/backup.hpp"

#include <nlohmann/json.hpp>

#include <filesystem>
#include <fstream>
#include <iostream>

namespace troupe::program {
namespace {

namespace fs = std::filesystem;

struct restore_options {
  std::string file;
  std::string name; // of the first master; empty: the setting
  given_settings set;
  std::string pki;                    // directory of the old cluster's CA and keys; empty: new ones
  bool for_up = false;                // into the data directory of a `troupe up`
  std::uint32_t masters = 0;          // of that; 0: the setting
  std::uint64_t jump = 1'000'000'000; // revisions
};

constexpr duration silent_for = 30s; // a master that sends nothing is given up

/// What came is checked before it gets its name.
result<void> save_from(cluster_client& cluster, const up::process_state& master,
                       const std::string& file) {
  upkeep::new_file to{file, file + ".part"};
  CHECK_RETURN(to.open());
  store::backup_reader checks{[](const store::record_ptr&) { return result<void>{}; }};
  result<void> wrong;
  auto streamed = cluster.stream(
    master, "/troupe/snapshot",
    [&](std::string_view piece) {
      wrong = checks.feed(piece);
      if (wrong)
        wrong = to.append(piece);
      return wrong.has_value();
    },
    silent_for);
  CHECK_RETURN(std::move(wrong));
  CHECK_RETURN(std::move(streamed));
  CHECK_RETURN(checks.finish());
  CHECK_RETURN(to.keep());
  std::cout << "saved " << checks.records() << " records at revision "
            << to_string(checks.about().at) << " (" << checks.bytes() << " bytes) from "
            << master.name << " to " << file << std::endl;
  return {};
}

void print_restored(const storage::restored& done, const std::string& next) {
  std::cout << "restored " << done.records << " records of the cluster " << done.about.cluster
            << " as of revision " << to_string(done.about.at) << "; the new one goes on from "
            << to_string(done.last) << "\n"
            << "start it: " << next << std::endl;
}

failure occupied(const std::string& dir) {
  return {.reason = reason::conflict,
          .message = "restore into " + dir
                     + ": a cluster's data is there already; name an empty "
                       "directory with --data-dir"};
}

result<std::optional<pki::shared_secrets>> kept_secrets(const restore_options& o) {
  if (o.pki.empty())
    return std::optional<pki::shared_secrets>{};
  OR_RETURN(auto was, pki::load_shared_secrets(o.pki));
  return std::optional{std::move(was)};
}

/// What a snapshot shows of its cluster's ranges. Each may be empty.
struct snapshot_ranges {
  std::string service;     // the address of the Service `kubernetes`
  std::string pods;        // a Node's subnet
  nlohmann::json services; // the list of the ServiceCIDR
};

/// Restoring says what is wrong with the file.
snapshot_ranges ranges_of_snapshot(const std::string& file) {
  snapshot_ranges out;
  store::backup_reader reader{[&](const store::record_ptr& r) {
    auto take = [&](std::string& into, bool is_it, std::string_view field) {
      if (into.empty() && is_it && codec::validate_json(r->value))
        into = api::peek_text(r->value, {"spec", field});
    };
    take(out.service, r->key == "/registry/core/services/default/kubernetes", "clusterIP");
    take(out.pods, r->key.starts_with("/registry/core/nodes/"), "podCIDR");
    if (r->key == "/registry/networking.k8s.io/servicecidrs/kubernetes"
        && codec::validate_json(r->value))
      out.services = nlohmann::json::parse(
        api::peek_raw(r->value, {"spec", "cidrs"}).value_or("[]"), nullptr, false);
    return result<void>{};
  }};
  std::ifstream in;
  if (std::error_code ignored; fs::is_regular_file(file, ignored)) // a pipe can be read only once
    in.open(file, std::ios::binary);
  std::string piece(1U << 20U, '\0');
  while (in.read(piece.data(), std::ssize(piece)).gcount() > 0
         && reader.feed({piece.data(), static_cast<std::size_t>(in.gcount())})) {
  }
  return out;
}

void warn_of_lost_family(const snapshot_ranges& had, const settings::networks& net) {
  if (had.services.size() > 1 && net.second_service_cidr.empty())
    std::cerr << "troupe: the snapshot is of a dual-stack cluster, whose Services have the ranges "
              << had.services.dump(-1, ' ', true)
              << ", and these settings have one IP family; before the first start, put both ranges "
                 "into clusterCIDR and serviceClusterIPRange"
              << std::endl;
}

result<int> restore_first_master(const common_options& common, const restore_options& o,
                                 std::uint64_t group) {
  if (join::is_member(common.data_dir) || fs::exists(common.data_dir + "/store"))
    return occupied(common.data_dir);
  join::enter_options enters{.data_dir = common.data_dir,
                             .config = o.set.config,
                             .sets = o.set.sets,
                             .address = {},
                             .token = {},
                             .ca_hash = {}};
  if (!o.name.empty())
    enters.sets.push_back("name=" + o.name);
  OR_RETURN(auto secrets, kept_secrets(o));
  storage::restored done;
  auto fill = [&](const settings::master& with) -> result<void> {
    OR_RETURN(done, storage::restore_store({.store = {.directory = with.data_dir + "/store",
                                                      .cluster = with.cluster,
                                                      .member = with.name,
                                                      .founders = founders_of(with)},
                                            .snapshot = o.file,
                                            .group = group,
                                            .jump = o.jump}));
    return {};
  };
  const auto had = ranges_of_snapshot(o.file);
  OR_RETURN(auto with,
            join::found(enters, {.secrets = std::move(secrets),
                                 .fill = fill,
                                 .ranges = join::ranges_holding(had.service, had.pods)}));
  warn_of_lost_family(had, with.net);
  print_restored(done, start_line(with.data_dir));
  return 0;
}

/// All of the masters that `troupe up` will start begin with the same store.
result<int> restore_for_up(const common_options& common, const restore_options& o,
                           std::uint64_t group) {
  if (fs::exists(common.data_dir + "/up.json") || fs::exists(common.data_dir + "/pki"))
    return occupied(common.data_dir);
  OR_RETURN(auto secrets, kept_secrets(o));
  OR_RETURN(auto l, up_layout(common, {.set = o.set, .masters = o.masters}));
  std::vector<std::string> made;
  auto fill = [&]() -> result<storage::restored> {
    storage::restored done;
    for (const auto& m : l.masters) {
      if (fs::exists(m.data_dir))
        return occupied(common.data_dir);
      std::error_code why;
      fs::create_directories(m.data_dir, why);
      if (why)
        return system_failure("make " + m.data_dir, why.value());
      made.push_back(m.data_dir);
      OR_RETURN(done, storage::restore_store({.store = {.directory = m.data_dir + "/store",
                                                        .cluster = m.cluster,
                                                        .member = m.name,
                                                        .founders = founders_of(m)},
                                              .snapshot = o.file,
                                              .group = group,
                                              .jump = o.jump}));
    }
    if (secrets)
      CHECK_RETURN(pki::save(*secrets, common.data_dir + "/pki"));
    return done;
  }();
  std::error_code ignored; // the failure is what matters
  if (!fill)
    for (const auto& dir : made)
      fs::remove_all(dir, ignored);
  CHECK_RETURN(fill ? result<void>{} : result<void>{fill.error()});
  warn_of_lost_family(ranges_of_snapshot(o.file), l.masters.front().net);
  print_restored(*fill, "troupe --data-dir " + common.data_dir + " up --masters "
                          + std::to_string(l.masters.size()));
  return 0;
}

/// Also of one that was cut short, or that a newer program wrote.
bool begins_as_snapshot(std::string_view head) {
  return head.starts_with("troupe-snapshot\n"); // store/mvcc/backup.hpp
}

result<int> save_snapshot(const common_options& common, const std::string& file) {
  for (const auto& name : {file, file + ".part"})
    CHECK_RETURN(pki::check_replaceable(name, "a snapshot", begins_as_snapshot));
  OR_RETURN(auto cluster, cluster_client::open(common));
  failure last{.reason = reason::unavailable,
               .message = "save a snapshot: no master of the cluster runs"};
  for (const auto& p : cluster.state().processes) {
    if (p.kind != "master" || p.pid == 0)
      continue;
    auto done = save_from(cluster, p, file);
    if (done)
      return 0;
    last = std::move(done).error();
    if (last.reason == reason::internal || last.reason == reason::forbidden)
      break; // our own disk, or who we are: the next master changes nothing
  }
  return last;
}

result<int> restore_snapshot(const common_options& common, const restore_options& o) {
  auto group = pki::random_number();
  return o.for_up ? restore_for_up(common, o, group) : restore_first_master(common, o, group);
}

} // namespace

command snapshot_save_command(options& line) {
  auto file = std::make_shared<std::string>();
  line.add("file", *file, "written whole or not at all; replaces only a snapshot").required();
  return [file](const common_options& common) { return save_snapshot(common, *file); };
}

command snapshot_restore_command(options& line) {
  auto o = std::make_shared<restore_options>();
  line.add("file", o->file, "").required().existing_file();
  line.add("--name", o->name, "of the first master");
  take_settings<settings::master>(line, o->set);
  line.add("--pki", o->pki,
           "directory with ca.key, sa.key and the rest of the old cluster's (DIR/pki): keep them, "
           "so that kubeconfigs, nodes and tokens stay good; the old cluster must never run again "
           "then");
  line.add("--for-up", o->for_up, "for `troupe up` instead of `troupe master`");
  line.add("--masters", o->masters, "of `troupe up` (1, 3 or 5)").needs("--for-up");
  line
    .add("--bump-revision", o->jump,
         "how far revisions jump; more than the old cluster made since (1000000000)")
    .within(1, std::uint64_t{1} << 40U);
  return [o](const common_options& common) { return restore_snapshot(common, *o); };
}

} // namespace troupe::program
