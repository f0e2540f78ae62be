// Which remains of a killed containerd go. Its processes are tried by tests/chaos/node-kills.
#include "runtime/containerd/strays.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <set>
#include <unistd.h>

namespace troupe::containerd {
namespace {

TEST_CASE("of an estate only what runs stays, and what is newer is left alone") {
  options with;
  with.state = std::filesystem::temp_directory_path() / "troupe-strays-XXXXXX";
  REQUIRE(mkdtemp(with.state.data()) != nullptr);
  auto put = [&](const std::string& name, const std::string& text) {
    auto path = std::filesystem::path(with.state) / name;
    create_directories(path.parent_path());
    std::ofstream(path) << text;
  };
  auto sandbox = [&](const std::string& id, const std::string& pid) {
    auto bundle = "io.containerd.runtime.v2.task/k8s.io/" + id;
    put("io.containerd.grpc.v1.cri/netns/" + id, "");
    put(bundle + "/config.json", "netns/" + id);
    if (!pid.empty())
      put(bundle + "/init.pid", pid);
  };
  sandbox("runs", "1");
  sandbox("unborn", "");
  sandbox("deleted", "99999999"); // beyond any pid
  put("io.containerd.grpc.v1.cri/netns/unused", "");
  auto left = estate_of(with);
  sandbox("begins", "");
  settle(with, left);
  auto now = estate_of(with);
  for (const auto& names : {now.bundles, now.networks})
    CHECK(std::set(names.begin(), names.end()) == std::set<std::string>{"begins", "runs"});
  std::filesystem::remove_all(with.state);
}

} // namespace
} // namespace troupe::containerd
