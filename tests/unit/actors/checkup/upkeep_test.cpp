// The pure parts of the common checks, timed snapshots, manifests and the support bundle.
#include "actors/main/bundle/redactor.hpp"
#include "actors/main/upkeep/judges.hpp"
#include "actors/main/upkeep/snapshot_plan.hpp"
#include "actors/manifests/objects.hpp"
#include "config/base/random.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

namespace troupe::upkeep {
namespace {

std::string reasons(const checkup::findings& all) {
  std::string out;
  for (const auto& one : all)
    out += one.reason + (one.is == checkup::severity::unfit ? "! " : " ");
  return out;
}

TEST_CASE("machine: what can change under a running node") {
  using preflight::facts;
  const preflight::needs wanted{
    .containers = true, .pod_network = true, .data_dir = "/d", .oci_runtime = "runc"};
  const facts well{
    .root = true,
    .controllers = "cpu memory pids",
    .now = instant{} + 24h * 21000,
    .disk = {.bytes = 1ULL << 40, .free_bytes = 1ULL << 32, .inodes = 1000, .free_inodes = 10}};
  const std::vector<std::pair<void (*)(facts&), const char*>> rows{
    {[](facts&) {}, ""},
    {[](facts& f) { f.disk.free_bytes = 1U << 30; }, "DiskAlmostFull "},
    {[](facts& f) { f.disk.free_inodes = 9; }, "InodesAlmostUsedUp "},
    {[](facts& f) { f.disk = {.error = EROFS}; }, "DataDirUnwritable! "},
    {[](facts& f) { f.missing_programs = {"ctr"}; }, "RuntimeIncomplete "},
    {[](facts& f) { f.missing_programs = {"runc"}; }, "RuntimeIncomplete! "},
    {[](facts& f) { f.cgroups_read_only = true; }, "CgroupsUnusable "},
    {[](facts& f) { f.swaps = "Filename\n/swap file"; }, "SwapIsOn "},
    {[](facts& f) { f.now = {}; }, "ClockNotSet "}};
  for (const auto& [change, expected] : rows) {
    auto seen = well;
    change(seen);
    CHECK(reasons(judge_machine(wanted, seen)) == expected);
  }
}

TEST_CASE("peers: the minority is told") {
  const values mine = values_in("clusterDomain: a # why\nnew: 1\n");
  const opinion same{"m", {{"clusterDomain", "a"}}, 9s};
  const opinion other{"m", {{"clusterDomain", "b"}}, -11s};
  for (const bool is_master : {false, true}) {
    CHECK(judge_peers(mine, is_master, {}, "f").empty());
    CHECK(judge_peers(mine, is_master, {same, other}, "f").empty());
    CHECK(reasons(judge_peers(mine, is_master, {other}, "f")) == "SettingDiffers ClockDiffers ");
    CHECK(judge_peers(mine, is_master, {same, other, other}, "f").size() == 2);
  }
  CHECK(judge_peers(mine, false, {other}, "f")[1].found.find("ahead of") != std::string::npos);
}

TEST_CASE("snapshots: whenever a master looks, none is early, none is missed, no other file goes") {
  const snapshot_rules by{"auto-m-1", 12h, 3};
  const instant set_up = instant{} + 24h * 20000;
  const std::vector<std::string> foreign{
    "auto-m-12-20200101T000000Z.snapshot", "auto-m-1-20200101T000000Z.snapshot.gz",
    "auto-m-1-20200231T000000Z.snapshot", "auto-m-1-99990101T000000Z.snapshot",
    snapshot_name(by, set_up + 24h * 9000)};
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    random_source random{seed};
    auto names = foreign;
    auto due = set_up + 1h;
    for (auto now = set_up; now < set_up + 24h * 10;
         now += 1min * static_cast<int>(random.below(300))) {
      REQUIRE(snapshot_due(by, names, set_up, now) == (now >= due));
      if (now < due)
        continue;
      due = now + by.interval;
      names.push_back(snapshot_name(by, now));
      for (const auto& name : surplus(by, names, now)) {
        REQUIRE(name == names[foreign.size()]);
        std::erase(names, name);
      }
    }
    CHECK(names.size() == foreign.size() + by.retention);
  }
}

TEST_CASE("manifests: objects with their lines, or the line of the mistake") {
  const std::string map = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\n";
  const std::string in_json =
    R"({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "b"}})";
  const std::vector<std::pair<std::string, std::string>> rows{
    {"", ""},
    {"# x\n---\n", ""},
    {"\xef\xbb\xbf# x\n---\n" + map + "---\n---\n" + map, "ConfigMap@3 ConfigMap@8 "},
    {in_json + "\n" + in_json, "Secret@1 Secret@2 "},
    {"apiVersion: v1\nkind: PodList\nitems: [{metadata: {name: a}}]", "Pod@1 "},
    {"apiVersion: a.b/v1\nkind: AllowList\nmetadata: {name: a}", "AllowList@1 "},
    {map + "---\n" + map + map, "line 5: the key apiVersion is there twice; is a --- missing?"},
    {"apiVersion: v1\nkind: Secret\ndata: {a: mine!}",
     "line 1: Secret of v1: data.a: it must be a string, and in `data` base64"},
    {map + "---\nkind: Pod\n", "line 5: it does not say its apiVersion and kind"},
    {"\napiVersion: v1\nkind: Pod\n", "line 2: the Pod has no metadata.name"},
    {"apiVersion: a.b/v1\nkind: X\nmetadata: 3", "line 1: the X has no metadata.name"},
    {"apiVersion: a.b/v1\nkind: XList\nitems: [3]",
     "line 1: an object lacks its apiVersion or kind"}};
  for (const auto& [text, expected] : rows) {
    const auto read = manifests::objects_in(text);
    auto got = read ? "" : read.error().message;
    for (const auto& one : read.value_or({}))
      got += one.kind + "@" + std::to_string(one.line) + " ";
    CHECK(got == expected);
  }
}

TEST_CASE("manifests: no finding quotes a value") {
  const std::string secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: a}\n";
  for (const auto& text : std::vector<std::string>{
         secret + "stringData: {pw: CANARYgr\xfcn}", secret + "stringData: {pw: *CANARY}",
         secret + "stringData: {pw: \"CANARY\\q\"}", secret + "data: {pw: CANARY!}",
         "%YAML CANARY\n---\n" + secret, R"({"stringData": {"pw": "CANARY\q"}})",
         "apiVersion: v1\nkind: ConfigMap\nbinaryData: {pw: CANARY!}"}) {
    const auto read = manifests::objects_in(text);
    REQUIRE(!read);
    const auto& said = read.error().message;
    CHECK_MESSAGE(said.find("CANARY") == std::string::npos, said);
    CHECK_MESSAGE(said.find("line ") != std::string::npos, said);
  }
  const std::vector<std::pair<std::string, std::string>> refusals{
    {R"(Pod "a" is invalid: [spec.x: Invalid value: "CANARY": no, spec.y: Not found: "CANARY"])",
     R"(Pod "a" is invalid: [spec.x: Invalid value ()"},
    {R"(Pod "a" is invalid: spec: Forbidden: CANARY)", R"(Pod "a" is invalid: spec: Forbidden ()"},
    {R"(admission webhook "w" denied the request: CANARY)", "refused as Invalid ("}};
  for (const auto& [message, start] : refusals) {
    const auto said =
      manifests::refusal_of({"v1", "Pod", {}, "a", {}}, {.reason = reason::invalid, .message = message});
    CHECK_MESSAGE(said.starts_with(start), said);
    CHECK(said.find("CANARY") == std::string::npos);
  }
}

TEST_CASE("bundle: values and credentials leave free text, names stay") {
  bundle::redactor r;
  auto pod = nlohmann::json::parse(R"({"metadata": {"name": "postgres"}, "spec": {"env": [
    {"value": "postgres"}, {"value": "server"}, {"value": "user=me pass=Hunter2Hunter"}]}})");
  r.hide_fields(pod);
  r.remember(std::string(70, 'a') + std::string(70, 'b'));
  CHECK(pod.dump().find("Hunter") == std::string::npos);
  const std::vector<std::pair<std::string, std::string>> rows{
    {"postgres apiserver server", "postgres apiserver (hidden)"},
    {"xHunter2Hunterx", "x(hidden)x"},
    {"<" + std::string(70, 'a') + std::string(70, 'b') + ">", "<(hidden)>"},
    {"abcdef.0123456789abcdef!", "(hidden)!"},
    {"GET https://me:pw@host/a?b=c failed", "GET https://(hidden)host/a?(hidden) failed"},
    {"with command [a [b] c] ended\nnext", "with command [(hidden)\nnext"},
    {"a\n-----BEGIN EC PRIVATE KEY-----\ncut off", "a\n(hidden)"}};
  for (const auto& [text, expected] : rows)
    CHECK(r.clean(text) == expected);
}

} // namespace
} // namespace troupe::upkeep
