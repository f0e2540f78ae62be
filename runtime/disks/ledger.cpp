#include "runtime/disks/ledger.hpp"

#include "runtime/host/files.hpp"
#include "runtime/host/volumes.hpp"

#include <nlohmann/json.hpp>

#include <filesystem>

namespace troupe::disks {

NLOHMANN_JSON_SERIALIZE_ENUM(source, {{source::path, "path"},
                                      {source::directory, "directory"},
                                      {source::nfs, "nfs"},
                                      {source::csi, "csi"}})
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(holding, pod, name, from, driver_name, handle, attached_as,
                                   at.staging, at.target, owned)

holding holding_of(const std::string& pod, const disk& d) {
  return {pod, d.name, d.from, d.driver_name, d.what.handle, d.attached_as, {}};
}

ledger::ledger(std::string directory) : directory_(std::move(directory)) {
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(directory_, error))
    try {
      auto one = nlohmann::json::parse(runtime::text_of(file.path())).get<holding>();
      if (file.path() == file_of(one))
        all_.emplace(file_of(one), one);
    } catch (const nlohmann::json::exception&) {
      continue; // cut short by a power loss, which ended its mount too
    }
}

std::string ledger::file_of(const holding& h) const {
  return directory_ + '/' + h.pod + '.' + h.name + ".json";
}

result<void> ledger::put(const holding& h) {
  if (!directory_.empty()) {
    CHECK_RETURN(runtime::make_directory({directory_, 0700}));
    CHECK_RETURN(runtime::write_file({file_of(h), nlohmann::json(h).dump(), 0600}));
  }
  std::lock_guard lock(mutex_);
  all_[file_of(h)] = h;
  return {};
}

void ledger::drop(const holding& h) {
  if (std::error_code error; !directory_.empty())
    std::filesystem::remove(file_of(h), error); // else it is undone once more after a restart
  std::lock_guard lock(mutex_);
  all_.erase(file_of(h));
}

std::vector<holding> ledger::where(const std::function<bool(const holding&)>& holds) const {
  std::vector<holding> out;
  std::lock_guard lock(mutex_);
  for (const auto& [file, h] : all_)
    if (holds(h))
      out.push_back(h);
  return out;
}

std::vector<holding> ledger::of(const std::string& pod) const {
  return where([&](const holding& h) { return h.pod == pod; });
}

holdings ledger::sum() const {
  holdings out;
  std::lock_guard lock(mutex_);
  for (const auto& [file, h] : all_) {
    out.pods.insert(h.pod);
    if (!h.attached_as.empty())
      out.attached.insert(h.attached_as);
  }
  return out;
}

result<void> ledger::check_unused(const std::string& directory) const {
  auto users =
    where([&](const holding& h) { return h.from == source::directory && h.handle == directory; });
  if (users.empty())
    return {};
  return failure{reason::conflict, "the pod with the uid " + users.front().pod + " still uses it"};
}

} // namespace troupe::disks
