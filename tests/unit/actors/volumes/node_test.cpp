// What a node makes of a pod's volumes, and what it does to its own disk for them.
#include "actors/kubelet/disks/resolve.hpp"
#include "tests/unit/actors/volumes/stories.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <unistd.h>

namespace troupe::stories {
namespace {

namespace fs = std::filesystem;
namespace mounting = kubelet::mounting;

result<shared_bytes> served(const json& given, const std::string& plural, const std::string& name) {
  for (const auto& one : given.items())
    if (auto o = object_of(one.key(), one.value());
        o["plural"] == plural && o["metadata"]["name"] == name)
      return share(api::encode(o));
  return failure{reason::not_found, "not found"};
}

/// The pod's one disk, or why it has none.
json resolved(const json& given) {
  auto pod = api::parse_object(served(given, "pods", "p").value(), {}).value();
  for (mounting::learnt known;;) {
    auto next = mounting::resolve(pod, known);
    if (const auto* q = std::get_if<mounting::to_ask>(&next)) {
      known.answers.emplace(q->key, served(given, q->request.resource, q->request.name));
    } else if (const auto* news = std::get_if<mounting::to_announce>(&next)) {
      known.announced.insert(news->name);
    } else if (const auto* why = std::get_if<failure>(&next)) {
      return {{"refused", why->message}};
    } else {
      const auto& d = std::get<mounting::resolved_disks>(next).at(0).disk;
      return {{"handle", d.what.handle},      {"fresh", d.fresh},
              {"readOnly", d.what.read_only}, {"owned", d.owned != disks::owning::never},
              {"announced", known.announced}, {"secrets", d.what.stage_secrets},
              {"growTo", d.grow_to}};
    }
  }
}

TEST_CASE("disks: from a pod's volume to what is mounted") {
  for (const auto& story : table("node.yaml")) {
    auto got = resolved(story["given"]);
    INFO(story["what"].dump(), got.dump());
    if (story.contains("disk"))
      CHECK(says(got, story["disk"]));
    else
      CHECK(got.value("refused", "").find(story["refused"].get<std::string>())
            != std::string::npos);
  }
}

/// A data directory with a file that nothing may touch, and the volume "v" in the pod "p".
struct node_disk {
  node_disk() {
    REQUIRE(mkdtemp(root.data()) != nullptr);
    fs::create_directories(root + "/other/data");
    std::ofstream(root + "/other/data/canary") << "alive";
    fs::permissions(root + "/other/data/canary", fs::perms::owner_read);
    driver = disks::make_driver(root);
    data = driver->mount("p", disk).value();
    std::ofstream(data + "/row") << "1";
    fs::create_symlink(root + "/other/data", data + "/out");
  }
  ~node_disk() {
    std::error_code error;
    fs::remove_all(root, error);
  }
  bool untouched() const {
    return fs::status(root + "/other/data/canary").permissions() == fs::perms::owner_read;
  }

  std::string root = fs::temp_directory_path() / "troupe-disks-XXXXXX";
  disks::disk disk{
    .name = "d", .from = disks::source::directory, .what = {.handle = "v"}, .fresh = true};
  std::shared_ptr<disks::driver> driver;
  std::string data;
};

TEST_CASE_FIXTURE(node_disk, "disks: a directory outlives pods and restarts, until it is removed") {
  for (const char* broken : {"", "{\"pod\":", "[]", "{\"pod\":1}", "\xff\xfe"}) {
    std::ofstream(root + "/mounts/broken.d.json") << broken;
    driver = disks::make_driver(root);
    CHECK(driver->held().pods == std::set<std::string>{"p"});
  }
  CHECK(driver->remove_directory("v").error().reason == reason::conflict);
  CHECK(driver->release("p").has_value());
  CHECK(disks::make_driver(root)->held().pods.empty());
  CHECK(fs::exists(data + "/row"));
  CHECK(driver->remove_directory("v").has_value());
  CHECK(driver->remove_directory("v").has_value());
  CHECK(fs::is_empty(root + "/volumes"));
  CHECK(untouched());
  disk.fresh = false;
  CHECK(driver->mount("q", disk).error().reason == reason::not_found);
}

TEST_CASE_FIXTURE(node_disk, "disks: only what was made here is deleted") {
  fs::create_directories(root + "/volumes/by-hand/data/inner");
  std::ofstream(root + "/other/made-by-troupe") << "";
  fs::create_symlink(root + "/other", root + "/volumes/link");
  for (const char* name : {"by-hand", "link", "../other", "..", ".", "", "v/data"})
    CHECK_MESSAGE(!driver->remove_directory(name).has_value(), std::string{name});
  CHECK(fs::exists(root + "/volumes/by-hand/data/inner"));
  CHECK(fs::exists(data + "/row"));
  CHECK(untouched());
}

TEST_CASE_FIXTURE(node_disk, "disks: a group is given once for a pod, and through no link") {
  auto is_shared_after = [&](const char* pod, disks::owning when) {
    fs::permissions(data + "/row", fs::perms::owner_read);
    disk.what.group = getgid();
    disk.owned = when;
    REQUIRE(disks::make_driver(root)->mount(pod, disk).has_value());
    return fs::status(data + "/row").permissions() == fs::perms{0660};
  };
  CHECK(is_shared_after("q", disks::owning::if_top_differs));
  CHECK_FALSE(is_shared_after("q", disks::owning::always));
  CHECK_FALSE(is_shared_after("r", disks::owning::if_top_differs));
  CHECK(is_shared_after("s", disks::owning::always));
  CHECK_FALSE(is_shared_after("t", disks::owning::if_group_differs));
  CHECK(untouched());
}

TEST_CASE_FIXTURE(node_disk, "disks: a directory that the pod's user has closed stays closed") {
  fs::create_directory(data + "/db");
  disk.what.group = getgid();
  disk.owned = disks::owning::always;
  auto mode_after = [&](const char* pod, std::int64_t user) {
    fs::permissions(data + "/db", fs::perms::owner_all);
    disk.user = user;
    REQUIRE(driver->mount(pod, disk).has_value());
    return fs::status(data + "/db").permissions();
  };
  CHECK(mode_after("q", getuid()) == fs::perms{0700});
  CHECK(mode_after("r", getuid() + 1) == fs::perms{02770});
}

TEST_CASE_FIXTURE(node_disk,
                  "disks: a directory is measured while a pod holds it, and once after") {
  driver = disks::make_driver(root, {.node = "n1", .measure_every = 0s});
  driver->follow({{"v", "a", "c", "uid-c", 1 << 20}, {"unmade", "a", "d", "uid-d", 1 << 20}});
  auto inodes_are = [&](std::int64_t wanted) {
    for (auto end = std::chrono::steady_clock::now() + 1min;
         std::chrono::steady_clock::now() < end;)
      if (driver->measure(disks::urgency::routine); driver->uses().at(0).inodes == wanted)
        return true;
    return false;
  };
  REQUIRE(inodes_are(3));
  REQUIRE(driver->uses().size() == 1);
  CHECK(driver->uses()[0].pods.at(0).first == "p");
  std::ofstream(data + "/large") << std::string(2 << 20, 'x');
  CHECK(driver->release("p").has_value());
  REQUIRE(inodes_are(4));
  CHECK(driver->uses()[0].fill() == disks::fill::over);
  std::ofstream(data + "/unseen") << "";
  driver->measure(disks::urgency::pressed);
  CHECK(driver->uses()[0].inodes == 4);
}

} // namespace
} // namespace troupe::stories
