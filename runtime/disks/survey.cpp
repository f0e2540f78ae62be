#include "runtime/disks/survey.hpp"

#include "runtime/disks/parts.hpp"
#include "runtime/disks/quota.hpp"

#include <sys/stat.h>
#include <sys/statvfs.h>

namespace troupe::disks {
namespace {

constexpr duration pressed_for = 1s; // an eviction waits so long for the thread, and for walks

duration steady_time() { return std::chrono::steady_clock::now().time_since_epoch(); }

bool on_one_device(const std::string& a, const std::string& b) {
  struct stat first {};
  struct stat second {};
  return stat(a.c_str(), &first) == 0 && stat(b.c_str(), &second) == 0
         && first.st_dev == second.st_dev;
}

bool is_directory(const holding& h) { return h.from == source::directory; }

} // namespace

void survey::follow(const std::vector<local_claim>& all) {
  std::lock_guard lock(mutex_);
  auto before = std::exchange(all_, {});
  for (const auto& claim : all) {
    auto& now = all_[claim.directory] = std::move(before[claim.directory]);
    now.touched = now.touched || now.use.of != claim;
    now.use.of = claim;
  }
}

void survey::touch(const std::string& directory) {
  std::lock_guard lock(mutex_);
  if (auto at = all_.find(directory); at != all_.end())
    at->second.touched = true;
}

/// The cheapest first.
std::vector<local_claim> survey::take_due(urgency how) {
  std::set<std::string> used;
  for (const auto& h : held_.where(is_directory))
    used.insert(h.handle);
  std::lock_guard lock(mutex_);
  std::multimap<duration, entry*> changing;
  double sum_of_roots = 0;
  for (auto& [directory, e] : all_)
    if (e.touched || used.contains(directory) || !e.use.trouble.empty()) {
      changing.emplace(e.walk, &e);
      sum_of_roots += root_of(e.walk);
    }
  std::vector<local_claim> out;
  duration spent{};
  for (const auto& [walk, e] : changing) {
    auto pause = std::max(pause_after_walk(walk, sum_of_roots), with_.measure_every);
    if (how == urgency::pressed) {
      if (spent += walk; e->measured && spent < pressed_for)
        out.push_back(e->use.of);
    } else if (!e->measured || steady_time() - *e->measured >= pause) {
      e->touched = false;
      out.push_back(e->use.of);
    }
  }
  return out;
}

void survey::measure_one(const local_claim& claim) {
  auto data = open_directory(data_dir_ + "/volumes", claim.directory, false);
  struct statvfs disk {};
  if (!data || statvfs(data->c_str(), &disk) != 0)
    return; // it is made for its first pod
  auto quota = limit_project(place_above(*data), with_.enforce_size ? claim.size : 0);
  auto counted = quota.value_or(std::nullopt);
  auto began = steady_time();
  auto size = counted ? counted->used : runtime::measure_tree(*data);
  auto ended = steady_time();
  claim_use now{.of = claim,
                .at = std::chrono::system_clock::now(),
                .bytes = size.bytes,
                .inodes = size.inodes,
                .free_bytes = static_cast<std::int64_t>(disk.f_bavail * disk.f_frsize),
                .free_inodes = static_cast<std::int64_t>(disk.f_favail),
                .limited = counted && counted->limited,
                .on_node_disk = on_one_device(*data, data_dir_),
                .trouble = quota ? "" : quota.error().message};
  std::lock_guard lock(mutex_);
  if (auto at = all_.find(claim.directory); at != all_.end()) {
    now.of = at->second.use.of;
    at->second = {std::move(now), at->second.touched, ended, ended - began};
  }
}

void survey::measure(urgency how) {
  if (std::unique_lock alone(measuring_, pressed_for); alone)
    for (const auto& claim : take_due(how))
      measure_one(claim);
}

claim_uses survey::uses() const {
  std::map<std::string, decltype(claim_use::pods)> users;
  for (const auto& h : held_.where(is_directory))
    users[h.handle].emplace_back(h.pod, h.name);
  claim_uses out;
  std::lock_guard lock(mutex_);
  for (const auto& [directory, e] : all_)
    if (e.measured)
      out.emplace_back(e.use).pods = std::move(users[directory]);
  return out;
}

} // namespace troupe::disks
