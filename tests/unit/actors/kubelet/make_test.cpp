// What a machine and a runtime are told of a pod: volumes, users, limits, as values.
#include "actors/kubelet/pod/volumes.hpp"
#include "tests/unit/actors/kubelet/pods.hpp"

#include <doctest/doctest.h>
#include <nlohmann/json.hpp>

#include <algorithm>

namespace {

using namespace troupe;
using namespace troupe::kubelet;
using namespace troupe::kubelet::testing;

node_facts a_node() {
  node_facts n;
  n.name = "n1";
  n.address = "10.99.2.1";
  n.log_root = "/d/logs";
  n.pods_root = "/d/pods";
  n.cgroup_root = "/troupe/c/n1";
  n.cluster_dns = "10.96.0.10";
  n.own_dns = {{"192.0.2.1"}, {"example.org"}, {}};
  n.memory_bytes = 8ULL << 30;
  n.allocatable = {4000, 8LL << 30, 0};
  return n;
}

result<runtime::container_config> config_of(const container_inputs& in) {
  auto room = allowance::of_container();
  OR_RETURN(auto made, make_container(in, room));
  return made.config;
}

/// A pod's first container, as the runtime is told of it.
struct making {
  pod p;
  runtime::image image{.id = "i"};
  references known;
  node_facts node = a_node();
  std::vector<service> services;
  std::vector<std::string> addresses = {"10.244.1.2"};

  container_inputs in() const {
    return {p, p.containers[0], node, 1, image, known, services, addresses};
  }
  result<runtime::container_config> config() const { return config_of(in()); }
  result<std::vector<runtime::subpath_to_mount>> subpaths() const {
    auto room = allowance::of_container();
    OR_RETURN(auto made, make_container(in(), room));
    return made.subpaths;
  }
  /// The first mount.
  runtime::mount mount() const {
    auto made = config();
    REQUIRE_MESSAGE(made, made.error().message);
    return made->mounts.at(0);
  }
  runtime::security security() const {
    auto made = config();
    REQUIRE_MESSAGE(made, made.error().message);
    return made->security;
  }
};

/// One container with these fields, in a pod with those.
making make(const std::string& container, const std::string& more = {}) {
  return {make_pod(R"("containers":[{"name":"a","image":"x")" + container + "}]" + more)};
}

} // namespace

TEST_CASE("make: classes of service decide on cgroup, weights and who dies first") {
  auto pod_with = [](const std::string& resources) {
    return make_pod(R"("containers":[{"name":"a","image":"x","resources":)" + resources + "}]");
  };
  auto best = pod_with("{}");
  auto burst = pod_with(R"({"requests":{"cpu":"250m","memory":"2Gi"}})");
  auto sure = pod_with(R"({"limits":{"cpu":"500m","memory":"1Gi"}})");
  CHECK(cgroup_of(best, a_node()) == "/troupe/c/n1/kubepods/besteffort/podu1");
  CHECK(cgroup_of(burst, a_node()) == "/troupe/c/n1/kubepods/burstable/podu1");
  CHECK(cgroup_of(sure, a_node()) == "/troupe/c/n1/kubepods/podu1");
  auto of = [&](const pod& p) { return resources_of(p, p.containers[0], a_node().memory_bytes); };
  CHECK(of(best) == runtime::resources{2, 0, 0, 0, 1000});
  CHECK(of(burst) == runtime::resources{256, 0, 0, 0, 750});
  CHECK(of(sure) == runtime::resources{512, 50000, 100000, 1LL << 30, -997});
}

TEST_CASE("make: a pod gets the resolv.conf of now, without servers that it cannot reach") {
  auto servers = [](const std::string& more, const std::vector<std::string>& machine) {
    auto node = a_node();
    node.own_dns_now = [&] { return runtime::dns_config{machine, {}, {}}; };
    return make_sandbox(one(more), node, 0).dns->servers;
  };
  using all = std::vector<std::string>;
  CHECK(servers(R"(,"dnsPolicy":"Default")", {"127.0.0.1", "192.0.2.9"}) == all{"192.0.2.9"});
  CHECK(servers(R"(,"dnsPolicy":"Default")", {"::1"}) == all{"10.96.0.10"});
  CHECK(servers(R"(,"hostNetwork":true)", {"127.0.0.1"}) == all{"127.0.0.1"});
}

TEST_CASE("make: DNS follows the policy") {
  auto dns = [](const std::string& more) { return make_sandbox(one(more), a_node(), 0).dns; };
  CHECK(dns("")
        == runtime::dns_config{
          {"10.96.0.10"},
          {"default.svc.cluster.local", "svc.cluster.local", "cluster.local", "example.org"},
          {"ndots:5"}});
  CHECK(dns(R"(,"dnsPolicy":"Default")") == a_node().own_dns);
  CHECK(dns(R"(,"hostNetwork":true)") == a_node().own_dns);
  CHECK(dns(R"(,"dnsPolicy":"None","dnsConfig":{"nameservers":["192.0.2.7"],)"
            R"("options":[{"name":"ndots","value":"1"}]})")
        == runtime::dns_config{{"192.0.2.7"}, {}, {"ndots:1"}});
}

TEST_CASE("make: security of pod and container, and who may not be root") {
  auto p =
    make_pod(R"("securityContext":{"runAsUser":1000,"fsGroup":7,"runAsNonRoot":true,)"
             R"("seccompProfile":{"type":"RuntimeDefault"}},"containers":[{"name":"a",)"
             R"("image":"x","securityContext":{"runAsUser":2000,"capabilities":{"drop":["ALL"]},)"
             R"("allowPrivilegeEscalation":false}}])");
  runtime::image image;
  image.id = "i";
  references none;
  std::vector<service> services;
  std::vector<std::string> addresses = {"10.244.1.2"};
  auto node = a_node();
  auto made = config_of({p, p.containers[0], node, 1, image, none, services, addresses});
  REQUIRE(made);
  CHECK(made->security.run_as_user == 2000);
  CHECK(made->security.groups == std::vector<std::int64_t>{7});
  CHECK(made->security.no_new_privileges);
  CHECK(made->security.drop_capabilities == std::vector<std::string>{"ALL"});
  CHECK(made->security.seccomp.what == runtime::seccomp::profile::runtime_default);
  CHECK(made->security.namespaces.pid == runtime::namespace_mode::container);
  CHECK(made->log_path == "a/1.log");
  CHECK(made->annotations.at(runtime::label::restart_count) == "1");
  auto root = make_pod(R"("securityContext":{"runAsNonRoot":true},)"
                       R"("containers":[{"name":"a","image":"x"}])");
  made = config_of({root, root.containers[0], node, 0, image, none, services, addresses});
  CHECK(made.error().message == "container has runAsNonRoot and image will run as root");
  image.user = 65534;
  CHECK(config_of({root, root.containers[0], node, 0, image, none, services, addresses}));
}

TEST_CASE("make: names of images") {
  for (const auto* good : {"busybox", "busybox:1.35", "localhost:5000/a/b:c",
                           "Registry.example/x@sha256:0123", "docker.io/library/x"})
    CHECK_MESSAGE(check_image_name(good), good);
  for (const auto* bad : {"", "UPPER", "a b", "x:", "/x", "a//b", "x:tag:tag!"})
    CHECK_MESSAGE(!check_image_name(bad), bad);
  auto policy = [](const std::string& image) {
    container c;
    c.image = image;
    return effective_pull(c);
  };
  CHECK(policy("x") == pull_policy::always);
  CHECK(policy("host:5000/x") == pull_policy::always);
  CHECK(policy("x:latest") == pull_policy::always);
  CHECK(policy("x:1") == pull_policy::if_not_present);
  CHECK(policy("x@sha256:00") == pull_policy::if_not_present);
}

TEST_CASE("credentials: all that match of the pod's secrets, the longest registry first") {
  auto p = one(R"(,"imagePullSecrets":[{"name":"s"},{"name":"gone"},{"name":"t"}])");
  references known = {
    {{true, "s"},
     {{".dockerconfigjson",
       R"({"auths":{"reg.example":{"auth":"dTpwOnE="},"reg.example/team":{"username":"t",)"
       R"("password":"w"},"https://index.docker.io/v1/":{"username":"d","password":"e"},)"
       R"("*.wild.example":{"username":"any","password":"x"},"10.0.0.5:5000":{"username":"n",)"
       R"("password":"o"}}})"}}},
    {{true, "t"}, {{".dockercfg", R"({"reg.example":{"username":"old","password":"z"}})"}}}};
  auto users = [&](const char* image) {
    std::string out;
    for (const auto& one : credentials_for(p, image, known))
      out += one.user + "/" + one.password + " ";
    return out;
  };
  CHECK(users("reg.example/x:1") == "u/p:q old/z ");
  CHECK(users("reg.example/team/x") == "t/w u/p:q old/z ");
  CHECK(users("reg.example/teams/x") == "u/p:q old/z ");
  CHECK(users("reg.example.org/x") == "");
  CHECK(users("a.wild.example/x") == "any/x ");
  CHECK(users("wild.example/x") == "");
  CHECK(users("a.b.wild.example/x") == "");
  CHECK(users("10.0.0.5:5000/x") == "n/o ");
  CHECK(users("10.0.0.5:5001/x") == "");
  CHECK(users("busybox") == "d/e ");
  CHECK(credentials_for(one(), "busybox", known).empty());
  CHECK(needed(p).contains({true, "s"}));
}

TEST_CASE("volumes: directories, shown keys, and what is not supported says so") {
  auto p = make_pod(R"("containers":[{"name":"a","image":"x"}],"volumes":[)"
                    R"({"name":"e","emptyDir":{"medium":"Memory","sizeLimit":"1Mi"}},)"
                    R"({"name":"h","hostPath":{"path":"/srv","type":"Directory"}},)"
                    R"({"name":"c","configMap":{"name":"c","items":[{"key":"k","path":"p/q"}]}},)"
                    R"({"name":"d","downwardAPI":{"items":[{"path":"name","fieldRef":)"
                    R"({"fieldPath":"metadata.name"}}]}}])");
  references known = {{{false, "c"}, {{"k", "v"}}}};
  auto made = preparation_of(p, a_node(), known, {"10.244.1.2"});
  REQUIRE_MESSAGE(made, made.error().message);
  CHECK(made->paths == std::vector<runtime::path_to_check>{{"/srv", "Directory"}});
  CHECK(
    std::count(made->directories.begin(), made->directories.end(),
               runtime::directory_to_make{"/d/pods/u1/volumes/e", 0777, true, 1 << 20, -1, true})
    == 1);
  CHECK(made->contents
        == std::vector<runtime::content_to_show>{
          {"/d/pods/u1/volumes/c", {{"p/q", "v", 0644}}},
          {"/d/pods/u1/volumes/d", {{"name", "p", 0644}}, true}});
  CHECK(made->files[0].content.find("10.244.1.2\tp\n") != std::string::npos);
  made = preparation_of(p, a_node(), {}, {});
  CHECK(made.error().message
        == "MountVolume.SetUp failed for volume \"c\" : configmap \"c\" not found");
  auto nfs = one(R"(,"volumes":[{"name":"n","nfs":{"server":"s","path":"/"}}])");
  made = preparation_of(nfs, a_node(), {}, {});
  CHECK(made.error().message.find("of the kind nfs") != std::string::npos);
}

TEST_CASE("tokens: what projected volumes wish for, when the next is due, what they show") {
  auto p = make_pod(R"("serviceAccountName":"robot","containers":[{"name":"a","image":"x"}],)"
                    R"("volumes":[{"name":"t","projected":{"defaultMode":420,"sources":[)"
                    R"({"serviceAccountToken":{"path":"token","expirationSeconds":3607}},)"
                    R"({"serviceAccountToken":{"path":"v","audience":"vault"}}]}}])");
  token_wish own{"", 3607};
  token_wish vault{"vault", 3600};
  CHECK(wished_tokens(p) == std::set<token_wish>{own, vault});
  CHECK(nlohmann::json::parse(token_request_body(p, vault))["spec"]
        == nlohmann::json{{"expirationSeconds", 3600},
                          {"audiences", {"vault"}},
                          {"boundObjectRef",
                           {{"apiVersion", "v1"}, {"kind", "Pod"}, {"name", "p"}, {"uid", "u1"}}}});
  instant noon = instant{} + 12h;
  held_token held{.text = "x", .issued = noon, .expires = noon + 1h};
  CHECK(is_due({}, noon));
  CHECK_FALSE(is_due(held, noon + 48min - 1s));
  CHECK(is_due(held, noon + 48min));
  held.expires = noon + 24h * 30;
  CHECK_FALSE(is_due(held, noon + 24h - 1s));
  CHECK(is_due(held, noon + 24h));
  auto made = contents_of(p, a_node(), {}, {}, {{own, held}, {vault, {.text = "y"}}});
  REQUIRE_MESSAGE(made, made.error().message);
  CHECK(*made
        == std::vector<runtime::content_to_show>{
          {"/d/pods/u1/volumes/t", {{"token", "x", 0644}, {"v", "y", 0644}}, true}});
  made = contents_of(p, a_node(), {}, {}, {{own, {.text = {}, .problem = "forbidden"}}});
  CHECK(made.error().message
        == "MountVolume.SetUp failed for volume \"t\" : failed to fetch token: forbidden");
}

TEST_CASE("mounts: what shows keys and tokens is never written to by containers") {
  auto at = [](const std::string& source) {
    return make(R"(,"volumeMounts":[{"name":"v","mountPath":"/v"}])",
                R"(,"volumes":[{"name":"v",)" + source + "}]")
      .mount()
      .read_only;
  };
  for (const auto* shown : {R"("configMap":{"name":"c"})", R"("secret":{"secretName":"s"})",
                            R"("projected":{"sources":[]})", R"("downwardAPI":{"items":[]})"})
    CHECK_MESSAGE(at(shown), shown);
  for (const auto* own : {R"("emptyDir":{})", R"("hostPath":{"path":"/srv"})"})
    CHECK_MESSAGE(!at(own), own);
}

TEST_CASE("mounts: a part of a volume is bound by the kubelet first") {
  auto m = make(R"(,"env":[{"name":"POD","value":"p-1"},{"name":"NONE","value":""}],)"
                R"("volumeMounts":[{"name":"v","mountPath":"/whole"},)"
                R"({"name":"v","mountPath":"/a","subPath":"x/y"},)"
                R"x({"name":"h","mountPath":"/b","subPathExpr":"logs/$(POD)"}])x",
                R"(,"volumes":[{"name":"v","emptyDir":{}},{"name":"h","hostPath":{"path":"/l"}}])");
auto parts = m.subpaths();
REQUIRE_MESSAGE(parts, parts.error().message);
CHECK(*parts
      == std::vector<runtime::subpath_to_mount>{
        {"/d/pods/u1/volumes/v", "x/y", "/d/pods/u1/subpaths/a/1"},
        {"/l", "logs/p-1", "/d/pods/u1/subpaths/a/2"}});
auto made = m.config();
REQUIRE(made);
CHECK(made->mounts[0].host_path == "/d/pods/u1/volumes/v");
CHECK(made->mounts[1].host_path == (*parts)[0].at);
CHECK(made->mounts[2].host_path == (*parts)[1].at);
for (auto [expr, why] : {std::pair{"$(NO)", "missing value for NO"},
                         {"$(NONE)", "missing value for NONE"},
                         {"/abs", "must not be an absolute path"},
                         {"a/../../b", "must not contain '..'"}}) {
  CAPTURE(expr);
  m.p.containers[0].mounts[2].sub_path_expr = expr;
  parts = m.subpaths();
  REQUIRE_FALSE(parts);
  CHECK(parts.error().message.find(why) != std::string::npos);
}
}

TEST_CASE("volumes: the pod's group reads all that is shown; a token is its user's alone") {
  const std::string volumes =
    R"(,"volumes":[{"name":"s","secret":{"secretName":"s","defaultMode":256}},)"
    R"({"name":"t","projected":{"sources":[{"serviceAccountToken":{"path":"token"}}]}}])";
  references known = {{{true, "s"}, {{"k", "v"}}}};
  held_tokens tokens = {{token_wish{}, {.text = "x"}}};
  struct row {
    const char* security;
    std::uint32_t key;
    std::uint32_t token;
    std::int64_t owner;
    std::int64_t group;
  };
  for (const auto& r : {row{"{}", 0400, 0644, 0, -1}, row{R"({"fsGroup":7})", 0440, 0640, 0, 7},
                        row{R"({"runAsUser":1000})", 0400, 0600, 1000, -1},
                        row{R"({"runAsUser":1000,"fsGroup":7})", 0440, 0640, 1000, 7}}) {
    CAPTURE(r.security);
    auto p = one(R"(,"securityContext":)" + std::string(r.security) + volumes);
    auto made = contents_of(p, a_node(), known, {}, tokens);
    REQUIRE_MESSAGE(made, made.error().message);
    CHECK(*made
          == std::vector<runtime::content_to_show>{
            {"/d/pods/u1/volumes/s", {{"k", "v", r.key}}, true, r.group},
            {"/d/pods/u1/volumes/t", {{"token", "x", r.token, r.owner}}, true, r.group}});
  }
}

TEST_CASE("volumes: binaryData is shown, and is no variable") {
  auto m = make(R"(,"envFrom":[{"configMapRef":{"name":"c"}}])",
                R"(,"volumes":[{"name":"c","configMap":{"name":"c"}}])");
  m.known = {{{false, "c"}, {{"k", "v"}}}, {{false, "c", true}, {{"b", "\xff"}}}};
  auto shown = contents_of(m.p, m.node, m.known, {});
  REQUIRE(shown);
  CHECK((*shown)[0].files == std::vector<runtime::file_to_write>{{"b", "\xff"}, {"k", "v"}});
  auto env = m.config()->env;
  CHECK(std::count(env.begin(), env.end(), std::pair<std::string, std::string>("k", "v")) == 1);
  CHECK(std::none_of(env.begin(), env.end(), [](const auto& v) { return v.first == "b"; }));
}

TEST_CASE("hosts: the line that programs look for, and aliases with the node's network too") {
  auto aliases = std::string(R"(,"hostAliases":[{"ip":"192.0.2.1","hostnames":["a","b"]}])");
  auto hosts = [](const std::string& more) {
    auto made = preparation_of(one(more), a_node(), {}, {"10.244.1.2"});
    REQUIRE(made);
    return made->files.empty() ? runtime::file_to_write{} : made->files[0];
  };
  CHECK(hosts("").content.starts_with("# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n"));
  CHECK(hosts(aliases).content.ends_with("\n# Entries added by HostAliases.\n192.0.2.1\ta\tb\n"));
  CHECK(hosts(R"(,"hostNetwork":true)").path.empty());
  auto nodes = hosts(R"(,"hostNetwork":true)" + aliases);
  CHECK(nodes.after == "/etc/hosts");
  CHECK(nodes.content == "\n# Entries added by HostAliases.\n192.0.2.1\ta\tb\n");
}

TEST_CASE("security: a group alone does not make a named user root") {
  auto m = make(R"(,"securityContext":{"runAsGroup":3000})");
  m.image.user_name = "app";
  CHECK(m.security().run_as_user_name == "app");
  CHECK_FALSE(m.security().run_as_user);
  m.image = {.id = "i", .user = 33};
  CHECK(m.security().run_as_user == 33);
  m = make("");
  m.image.user_name = "app";
  CHECK(m.security().run_as_user_name.empty()); // the runtime does as the image says
  m = make(R"(,"securityContext":{"runAsGroup":3000,"runAsNonRoot":true})");
  m.image.user_name = "app";
  CHECK(m.config().error().message.find("non-numeric user (app)") != std::string::npos);
}

TEST_CASE("security: isolation that is asked for reaches the runtime") {
  auto m = make(R"(,"securityContext":{"appArmorProfile":{"type":"Localhost",)"
                R"("localhostProfile":"mine"},"seccompProfile":{"type":"Localhost",)"
                R"("localhostProfile":"profiles/a.json"}},"volumeMounts":[{"name":"e",)"
                R"("mountPath":"/e","readOnly":true,"recursiveReadOnly":"Enabled"}])",
                R"(,"hostUsers":false,"volumes":[{"name":"e","emptyDir":{}}],"securityContext":)"
                R"({"supplementalGroupsPolicy":"Strict","seLinuxOptions":{"level":"s0:c1"},)"
                R"("appArmorProfile":{"type":"Unconfined"}})");
  m.node.seccomp_root = "/d/seccomp";
  auto s = m.security();
  CHECK(s.apparmor == runtime::apparmor{runtime::apparmor::profile::localhost, "mine"});
  CHECK(s.seccomp.path == "/d/seccomp/profiles/a.json");
  CHECK(s.only_these_groups);
  CHECK(s.se_linux.level == "s0:c1");
  CHECK(m.mount().read_only_below == runtime::mount::recursion::yes);
  auto sandbox = make_sandbox(m.p, m.node, 0);
  CHECK(sandbox.own_users);
  CHECK(sandbox.only_these_groups);
}

TEST_CASE("security: what a node must not run") {
  auto why = [](const std::string& more, const node_facts& node = a_node()) {
    auto found = forbidden(one(more), node);
    return found ? found->reason + ": " + found->message : std::string("fine");
  };
  auto sysctl = [](const std::string& name, const std::string& more = {}) {
    return more + R"(,"securityContext":{"sysctls":[{"name":")" + name + R"(","value":"1"}]})";
  };
  CHECK(why("") == "fine");
  CHECK(why(sysctl("net.ipv4.tcp_syncookies")) == "fine");
  CHECK(why(sysctl("net/ipv4/tcp_syncookies")) == "fine");
  CHECK(why(sysctl("kernel.msgmax"))
        == "SysctlForbidden: forbidden sysctl: \"kernel.msgmax\" not allowlisted");
  CHECK(why(sysctl("net.ipv4.tcp_syncookies", R"(,"hostNetwork":true)")).find("host net")
        != std::string::npos);
  auto allows = a_node();
  allows.allowed_sysctls = {"kernel.msg*"};
  CHECK(why(sysctl("kernel.msgmax"), allows) == "fine");
  CHECK(why(sysctl("kernel.sem"), allows) != "fine");
  const auto* confined = R"(,"securityContext":{"appArmorProfile":{"type":"RuntimeDefault"}})";
  CHECK(why(confined).starts_with("AppArmor: "));
  allows.apparmor = true;
  CHECK(why(confined, allows) == "fine");
  CHECK(why(R"(,"securityContext":{"appArmorProfile":{"type":"Unconfined"}})") == "fine");
}

TEST_CASE("limits: a pod's share of the processor is what it asked for, beside its siblings") {
  auto pod_with = [](const std::string& request, const std::string& more = {}) {
    return make(R"(,"resources":{)" + request + "}", more).p;
  };
  using group = runtime::group_to_limit;
  const group all{"/troupe/c/n1/kubepods", 4096};
  auto burst = pod_with(R"("requests":{"cpu":"3"})");
  CHECK(limits_of(burst, a_node())
        == std::vector<group>{all,
                              {"/troupe/c/n1/kubepods/burstable/podu1", 3072},
                              {.path = "/troupe/c/n1/kubepods/burstable", .sum_of_parts = true}});
  CHECK(limits_of(pod_with(""), a_node())
        == std::vector<group>{all,
                              {"/troupe/c/n1/kubepods/besteffort/podu1", 2},
                              {"/troupe/c/n1/kubepods/besteffort", 2}});
  // What is said of the pod as a whole decides on its class, and bounds it.
  auto whole = pod_with("", R"(,"resources":{"limits":{"cpu":"500m","memory":"1Mi"}})");
  CHECK(qos_of(whole) == qos::guaranteed);
  CHECK(limits_of(whole, a_node())
        == std::vector<group>{all, {"/troupe/c/n1/kubepods/podu1", 512, 50000, 1 << 20}});
}

TEST_CASE("limits: systemd's groups are slices, found by their last name") {
  auto node = a_node();
  node.systemd = true;
  node.cgroup_root = "";
  auto p = make(R"(,"resources":{"requests":{"cpu":"1"}})").p;
  p.meta.uid = "1-2";
  CHECK(cgroup_of(p, node)
        == "/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod1_2.slice");
  CHECK(make_sandbox(p, node, 0).cgroup_parent == "kubepods-burstable-pod1_2.slice");
}
