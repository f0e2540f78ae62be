// A node's data directory in a test, and pods that the real CNI plugin attaches.
#pragma once

#include "netd/podnet/plan.hpp"
#include "tests/unit/netd/podnet/spaces.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <cstdlib>
#include <filesystem>
#include <fstream>

namespace troupe::netd {

using spaces::expect;
using spaces::space;

struct folder {
  std::string path;
  folder() {
    char name[] = "/tmp/troupe-podnet.XXXXXX";
    path = mkdtemp(name);
  }
  folder(const folder&) = delete;
  folder& operator=(const folder&) = delete;
  ~folder() {
    std::error_code ignored;
    std::filesystem::remove_all(path, ignored);
  }
};

inline podnet_options options_of(const folder& data, const std::string& node) {
  return {.node = node,
          .cluster_cidr = "10.244.0.0/16",
          .cni_file = data.path + "/net.d/10-troupe.conflist",
          .ipam_dir = data.path + "/addresses",
          .results = data.path + "/results"};
}

inline bool is_root() {
  if (geteuid() == 0)
    return true;
  MESSAGE("skipped: needs root to make network namespaces");
  return false;
}

inline nlohmann::json read_json(const std::string& path) {
  std::ifstream in(path);
  return nlohmann::json::parse(in, nullptr, false);
}

/// What a runtime does for a pod, with the first plugin of the list. In the node's namespace.
inline result<void> add_pod(const folder& data, const space& pod, const std::string& id) {
  auto list = read_json(data.path + "/net.d/10-troupe.conflist");
  CHECK_RETURN(expect(list.is_object(), "the CNI configuration is JSON"));
  auto plugin = list["plugins"][0];
  plugin["cniVersion"] = list["cniVersion"];
  plugin["name"] = list["name"];
  std::ofstream(data.path + "/" + id + ".in") << plugin.dump();
  setenv("CNI_COMMAND", "ADD", 1);
  setenv("CNI_CONTAINERID", id.c_str(), 1);
  setenv("CNI_NETNS", pod.path().c_str(), 1);
  setenv("CNI_IFNAME", "eth0", 1);
  setenv("CNI_PATH", "/usr/lib/cni", 1);
  auto command =
    "/usr/lib/cni/bridge < " + data.path + "/" + id + ".in > " + data.path + "/" + id + ".out";
  CHECK_RETURN(expect(system(command.c_str()) == 0, "the bridge plugin adds the pod"));
  std::filesystem::create_directory(data.path + "/results");
  nlohmann::json record{{"networkName", "troupe"},
                        {"result", read_json(data.path + "/" + id + ".out")}};
  std::ofstream(data.path + "/results/troupe-" + id) << record.dump();
  return {};
}

} // namespace troupe::netd
