#include "actors/main/upkeep/snapshots.hpp"

#include "actors/main/upkeep/judges.hpp"
#include "actors/main/upkeep/new_file.hpp"
#include "actors/main/upkeep/snapshot_plan.hpp"
#include "config/base/printable.hpp"

#include <algorithm>
#include <fstream>
#include <iostream>
#include <sys/stat.h>
#include <sys/statvfs.h>

namespace troupe::upkeep {
namespace {

namespace fs = std::filesystem;

constexpr duration longest_pause = 10min; // between tries
constexpr duration election_lasts = 1min; // a store that has no leader for less is no finding

store::backup_reader checking_reader() {
  return store::backup_reader{[](const store::record_ptr&) { return result<void>{}; }};
}

/// Nothing unless it is a regular file that begins as a snapshot does.
std::optional<snapshot_file> read_head(const std::string& path) {
  struct stat found {};
  if (lstat(path.c_str(), &found) != 0 || !S_ISREG(found.st_mode))
    return std::nullopt;
  std::string head(4096, '\0');
  std::ifstream in{path, std::ios::binary};
  in.read(head.data(), static_cast<std::streamsize>(head.size()));
  head.resize(static_cast<std::size_t>(in.gcount()));
  if (!head.starts_with("troupe-snapshot\n"))
    return std::nullopt;
  auto reader = checking_reader();
  (void)reader.feed(head); // then `about` stays empty
  return snapshot_file{path, reader.about(), static_cast<std::uint64_t>(found.st_size)};
}

result<std::vector<std::string>> file_names(const std::string& dir) {
  std::vector<std::string> out;
  std::error_code why;
  for (fs::directory_iterator at{dir, why}, end; !why && at != end; at.increment(why))
    out.push_back(at->path().filename());
  if (why && why != std::errc::no_such_file_or_directory)
    return system_failure("read " + dir, why.value());
  return out;
}

/// The CA's certificate is written when a master founds or joins.
instant set_up_at(const settings::master& with) {
  const auto ca = (with.pki_dir.empty() ? with.data_dir + "/pki" : with.pki_dir) + "/ca.crt";
  struct stat found {};
  return instant{std::chrono::seconds{stat(ca.c_str(), &found) == 0 ? found.st_mtime : 0}};
}

class snapshot_keeper {
public:
  snapshot_keeper(const settings::master& with, snapshot_dependencies from)
      : from_(std::move(from))
      , rules_{"auto-" + with.name.substr(0, 128) + "-" + from_.cluster_id, with.snapshot_interval,
               with.snapshot_retention}
      , dir_(snapshot_dir(with))
      , reserve_(with.store_reserve)
      , set_up_(set_up_at(with)) {}

  checkup::findings operator()() {
    const auto now = from_.now();
    // The longer it fails, the rarer the tries: each may write a whole snapshot.
    if (failing_ && now >= tried_
        && now - tried_ < std::min({tried_ - failing_since_, longest_pause, rules_.interval}))
      return found_;
    tried_ = now;
    const auto done = keep(now);
    if (!std::exchange(failing_, !done))
      failing_since_ = now;
    if (done)
      return found_ = {};
    const auto why = done.error().reason;
    const bool leaderless = why == reason::unavailable || why == reason::timeout;
    if (from_.stopping() || (leaderless && now - failing_since_ < election_lasts))
      return found_;
    return found_ = {
             {checkup::severity::degraded, "SnapshotFailed",
              "timed snapshots fail: "
                + (leaderless ? "the store has no leader" : done.error().message),
              leaderless
                ? "start the other masters"
                : "make " + dir_ + " a writable directory with room, or set snapshotDir to one"}};
  }

private:
  result<void> keep(instant now) {
    OR_RETURN(auto names, file_names(dir_));
    if (snapshot_due(rules_, names, set_up_, now)) {
      names.push_back(snapshot_name(rules_, now));
      const auto path = dir_ + "/" + names.back();
      if (std::ranges::count(names, names.back()) > 1)
        return {}; // one in a second
      CHECK_RETURN(save(path));
      std::cerr << "troupe: saved the snapshot " + printable_line(path) + '\n';
    } else if (!failing_) {
      return {};
    }
    std::erase_if(names, [&](const std::string& name) {
      return !time_in_name(rules_, name) || !read_head(dir_ + "/" + name);
    });
    for (const auto& name : surplus(rules_, names, now))
      if (unlink((dir_ + "/" + name).c_str()) != 0 && errno != ENOENT)
        return system_failure("delete " + dir_ + "/" + name, errno);
    return {};
  }

  /// What is written is checked before it gets its name.
  result<void> save(const std::string& path) const {
    std::error_code why;
    if (fs::create_directories(dir_, why))
      fs::permissions(dir_, fs::perms::owner_all, why);
    if (why)
      return system_failure("make " + dir_, why.value());
    new_file to{path, dir_ + "/" + rules_.prefix + ".part"}; // also replaces that of a crash
    CHECK_RETURN(to.open());
    OR_RETURN(auto source, from_.open());
    auto checks = checking_reader();
    while (!from_.stopping()) {
      OR_RETURN(auto piece, source.next());
      if (!piece) {
        CHECK_RETURN(checks.finish());
        return to.keep();
      }
      CHECK_RETURN(check_room(piece->size()));
      CHECK_RETURN(checks.feed(*piece));
      CHECK_RETURN(to.append(*piece));
    }
    return failure{.reason = reason::unavailable, .message = "the master stops"};
  }

  /// The store may be on the same disk.
  result<void> check_room(std::uint64_t bytes) const {
    struct statvfs disk {};
    if (statvfs(dir_.c_str(), &disk) != 0)
      return system_failure("measure " + dir_, errno);
    const auto kept = least_free(disk.f_blocks * disk.f_frsize) + reserve_;
    if (disk.f_blocks == 0 || disk.f_bavail * disk.f_frsize >= kept + bytes) // 0: it does not tell
      return {};
    return failure{.reason = reason::storage_full,
                   .message = "another one would leave less than " + std::to_string(kept >> 20U)
                              + " MiB free in " + dir_};
  }

  snapshot_dependencies from_;
  snapshot_rules rules_;
  std::string dir_;
  std::uint64_t reserve_;
  instant set_up_;
  instant tried_{};
  bool failing_ = false;
  instant failing_since_{};
  checkup::findings found_;
};

} // namespace

std::string snapshot_dir(const settings::master& with) {
  return with.snapshot_dir.empty() ? with.data_dir + "/snapshots" : with.snapshot_dir;
}

result<std::vector<snapshot_file>> snapshots_in(const std::string& dir) {
  OR_RETURN(auto names, file_names(dir));
  std::ranges::sort(names);
  std::vector<snapshot_file> out;
  for (const auto& name : names)
    if (auto one = read_head(fs::path{dir} / name); one && !name.ends_with(".part"))
      out.push_back(std::move(*one));
  std::ranges::stable_sort(out, {}, [](const snapshot_file& f) { return f.about.taken; });
  return out;
}

checkup::check snapshot_chore(const settings::master& with, snapshot_dependencies from) {
  return {"snapshots", snapshot_keeper{with, std::move(from)}};
}

} // namespace troupe::upkeep
