// `troupe snapshot list`: reads the directory, so it works while the cluster is down.
#include "actors/main/program.hpp"
#include "actors/main/upkeep/local.hpp"
#include "actors/main/upkeep/snapshots.hpp"
#include "config/api/json_text.hpp"
#include "config/api/object.hpp"
#include "config/base/printable.hpp"
#include "config/settings/settings.hpp"

#include <nlohmann/json.hpp>

#include <filesystem>
#include <iomanip>
#include <iostream>
#include <set>

namespace troupe::program {
namespace {

result<std::set<std::string>> snapshot_dirs(const common_options& common) {
  std::set<std::string> out;
  for (const auto& member : upkeep::local_members(common.data_dir)) {
    if (!member.is_master)
      continue;
    OR_RETURN(auto with, settings::load<settings::master>(
                           {.file = member.settings_file, .sets = {"dataDir=" + member.dir}}));
    out.insert(upkeep::snapshot_dir(with));
  }
  if (out.empty())
    return failure{.reason = reason::not_found,
                   .message = "list snapshots: this user finds no master in " + common.data_dir
                              + "; name its --data-dir, or the snapshots' directory"};
  return out;
}

void print_snapshots(const nlohmann::json& all) {
  std::cout << std::left << std::setw(22) << "TAKEN" << std::setw(12) << "REVISION" << std::setw(12)
            << "BYTES"
            << "FILE\n";
  for (const auto& one : all)
    std::cout << std::setw(22) << one.value("taken", "damaged") << std::setw(12)
              << one.at("revision").dump() << std::setw(12) << one.at("bytes").dump()
              << printable_line(one.value("file", "")) << '\n';
}

result<int> list_snapshots(const common_options& common, const std::string& given, bool as_json) {
  std::set<std::string> dirs{given};
  if (std::error_code none; given.empty()) {
    OR_RETURN(dirs, snapshot_dirs(common));
  } else if (!std::filesystem::is_directory(given, none)) {
    return failure{.reason = reason::bad_request,
                   .message = "list the snapshots in " + given + ": it is no directory"};
  }
  auto all = nlohmann::json::array();
  for (const auto& dir : dirs) {
    OR_RETURN(auto files, upkeep::snapshots_in(dir));
    if (files.empty())
      std::cerr << "no snapshot is in " << printable_line(dir) << '\n';
    for (const auto& f : files) {
      all.push_back({{"file", f.path}, {"revision", raw(f.about.at)}, {"bytes", f.bytes}});
      if (f.about.taken != instant{})
        all.back()["taken"] = api::format_time(f.about.taken);
    }
  }
  if (std::string text; as_json) {
    api::append_tree(text, {{"snapshots", all}});
    std::cout << text << '\n';
  } else if (!all.empty()) {
    print_snapshots(all);
  }
  return 0;
}

} // namespace

command snapshot_list_command(options& line) {
  auto dir = std::make_shared<std::string>();
  auto format = std::make_shared<std::string>();
  line.add("directory", *dir, "default: the snapshotDir of this machine's master");
  line.add("-o,--output", *format, "json").one_of({"json"});
  return [dir, format](const common_options& common) {
    return list_snapshots(common, *dir, *format == "json");
  };
}

} // namespace troupe::program
