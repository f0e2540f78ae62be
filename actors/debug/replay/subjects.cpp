#include "actors/debug/replay/subjects.hpp"

#include "config/schema/schema.hpp"
#include "config/settings/master.hpp"

namespace troupe::debug {
namespace {

std::map<std::string, subject> all_subjects() {
  std::map<std::string, subject> out;
  auto offered = without_cluster();
  for (auto* make : {
#define CONTROLLER(make, ...) control::make,
#include "actors/controllers/table.def"
#undef CONTROLLER
       })
    if (auto made = make(offered); !made.actor)
      out["leader/" + made.name] = [make](const auto& with, const auto&) { return make(with); };
  out["leader/garbage-collector/kinds/graph"] = [](const auto& with, const auto& custom) {
    return control::collector_controller(*with.catalog, control::collectable(*with.catalog),
                                         custom);
  };
  return out;
}

} // namespace

control::dependencies without_cluster() {
  control::dependencies out;
  out.settings = std::make_shared<const settings::master>();
  out.catalog = schema::built_in();
  out.suspects = std::make_shared<control::suspects_board>();
  return out;
}

const subject* subject_at(const std::string& path) {
  if (!path.starts_with("leader/")) // a node need not load the kinds for that
    return nullptr;
  static const auto all = all_subjects();
  auto found = all.find(path);
  return found == all.end() ? nullptr : &found->second;
}

} // namespace troupe::debug
