#include "actors/main/commands/image.hpp"

#include "actors/main/commands/cluster.hpp"
#include "actors/main/join/enter.hpp"
#include "actors/main/node/node_images.hpp"
#include "actors/main/program.hpp"

#include <nlohmann/json.hpp>

#include <filesystem>
#include <iostream>

namespace troupe::program {
namespace {

/// Into the node of that data directory, or the node beside that master.
result<int> import_here(const common_options& common, const std::vector<std::string>& files) {
  const auto beside = (std::filesystem::path{common.data_dir} / "../node").lexically_normal();
  const bool of_master = std::filesystem::exists(common.data_dir + "/store");
  if (of_master && !join::is_member(beside))
    return failure{.reason = reason::bad_request,
                   .message = common.data_dir
                              + " is a master's, and images go to nodes: run this "
                                "on each node, with the node's --data-dir if it has its own"};
  OR_RETURN(auto with, join::own_settings<settings::node>(
                         {.data_dir = of_master ? beside.string() : common.data_dir}));
  for (const auto& file : files) {
    CHECK_RETURN(import_archive(with, file));
    std::cout << "imported " << file << " on the node " << with.name << std::endl;
  }
  return 0;
}

} // namespace

result<int> import_images(const common_options& common, const std::vector<std::string>& files) {
  OR_RETURN(auto cluster, cluster_client::open(common));
  for (const auto& file : files)
    for (const auto& p : cluster.state().processes) {
      if (p.kind != "node" || p.pid == 0)
        continue;
      auto path = std::filesystem::absolute(file).lexically_normal().string();
      auto done = cluster.post(p, "/troupe/import?file=" + path, 60s);
      if (!done)
        return failure{.reason = done.error().reason,
                       .message = "put " + file + " on " + p.name + ": " + done.error().message};
    }
  return 0;
}

command image_command(options& line) {
  auto files = std::make_shared<std::vector<std::string>>();
  line.add("archives", *files, "tar files").required().existing_file();
  return [files](const common_options& common) {
    return join::is_member(common.data_dir) ? import_here(common, *files)
                                            : import_images(common, *files);
  };
}

} // namespace troupe::program
