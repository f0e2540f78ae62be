// The part of a support bundle that is asked of the API and of the processes.
#include "actors/checkup/reports.hpp"
#include "actors/main/bundle/gather.hpp"
#include "actors/main/commands/own_access.hpp"
#include "actors/main/master/masters.hpp"
#include "actors/why/facts.hpp"
#include "config/api/peek.hpp"

namespace troupe::bundle {
namespace {

using nlohmann::json;

constexpr duration answer_within = 5s;
constexpr std::size_t longest_list = 8U << 20;  // bytes of the answers, for each kind that is kept
constexpr std::size_t longest_data = 64U << 20; // likewise of Secrets, and of ConfigMaps
constexpr std::size_t most_processes = 20;

/// One server, asked as one user.
class line {
public:
  line(kubeconfig::access as, const contents& of)
      : as_(std::move(as)), of_(&of), client_(program::client_for(as_)) {}

  result<std::string> text(const std::string& target) const {
    if (!client_)
      return client_.error();
    OR_RETURN(auto limit, of_->time_for(answer_within));
    http::request what{.method = "GET", .target = target};
    if (!as_.token.empty())
      what.fields.add("Authorization", "Bearer " + as_.token);
    OR_RETURN(auto answer, (*client_)->ask(std::move(what), limit));
    std::string body{answer.body ? *answer.body : std::string_view{}};
    if (answer.code == 200)
      return body;
    return failure{.reason = reason_of(answer.code),
                   .message = "HTTP " + std::to_string(answer.code) + " "
                              + why::text(json::parse(body, nullptr, false), {"message"})};
  }

  result<json> tree(const std::string& target) const {
    OR_RETURN(auto body, text(target));
    auto out = json::parse(body, nullptr, false);
    if (!out.is_object())
      return failure{.message = "the answer is no JSON object"};
    return out;
  }

  /// Page by page. What came before a failure has been taken.
  result<void> each(const std::string& target, std::size_t most,
                    const std::function<void(const json&)>& take) const {
    std::string next;
    for (std::size_t bytes = 0; bytes < most;) {
      OR_RETURN(auto body, text(target + (next.empty() ? "" : "&continue=" + why::escaped(next))));
      bytes += body.size();
      const auto page = json::parse(body, nullptr, false);
      for (const auto& one : why::list(page, {"items"}))
        take(one);
      if (next = why::text(page, {"metadata", "continue"}); next.empty())
        return {};
    }
    return failure{.reason = reason::too_large, .message = "there are too many"};
  }

  const kubeconfig::access& as() const { return as_; }

private:
  kubeconfig::access as_;
  const contents* of_;
  result<std::shared_ptr<http::client>> client_;
};

json add_list(const line& api, const std::string& plural, const std::string& selector,
              contents& to) {
  json all = {{"items", json::array()}};
  const auto name = "cluster/" + plural + ".json";
  const auto read = api.each("/api/v1/" + plural + "?limit=250" + selector, longest_list,
                             [&](const json& one) { all["items"].push_back(one); });
  if (!read)
    to.miss((all["items"].empty() ? "" : "a part of ") + name, read.error().message);
  to.secrets.hide_fields(all);
  if (read || !all["items"].empty())
    to.add_tree(name, all);
  return all;
}

/// Returns the Nodes.
json add_objects(const line& api, const std::string& node, contents& to) {
  const bool is_node = api.as().user == "system:node:" + node; // it may read only its own pods
  for (const std::string plural : {"secrets", "configmaps"})
    if (auto read =
          api.each("/api/v1/" + plural + "?limit=50", longest_data,
                   [&](const json& o) { to.secrets.remember_data(o, plural == "secrets"); });
        !read)
      to.miss("the values of " + plural + ", to remove them from logs", read.error().message);
  auto nodes = add_list(api, "nodes", "", to);
  add_list(api, "pods", is_node ? "&fieldSelector=spec.nodeName%3D" + node : "", to);
  add_list(api, "events", "", to);
  to.add_tree("cluster/version.json", api.tree("/version"));
  to.add_tree("cluster/members.json", api.tree("/troupe/members"));
  return nodes;
}

void add_once(std::vector<member_at>& all, member_at one) {
  if (std::ranges::count(all, one.folder, &member_at::folder) == 0)
    all.push_back(std::move(one));
}

/// The masters, then the nodes that have a problem, then the others.
void add_others(const line& api, json nodes, std::vector<member_at>& all) {
  const auto status = api.tree("/troupe/status").value_or(json::object());
  for (const auto& m : why::list(status, {"masters"}))
    add_once(all, {"masters/" + why::text(m, {"name"}), program::host_of(why::text(m, {"address"})),
                   static_cast<std::uint16_t>(why::number(status, {"api_port"}))});
  for (const bool well : {false, true})
    for (const auto& n : nodes["items"])
      for (const auto& a : why::list(n, {"status", "addresses"}))
        if (why::text(a, {"type"}) == "InternalIP"
            && well == (why::holds(n, "Ready") && !why::holds(n, checkup::machine_condition)))
          add_once(all, {"nodes/" + why::name_of(n), why::text(a, {"address"}),
                         static_cast<std::uint16_t>(why::number(
                           n, {"status", "daemonEndpoints", "kubeletEndpoint", "Port"}))});
}

/// Returns its findings; null: it did not tell.
json add_process(const member_at& one, kubeconfig::access as, contents& to) {
  const bool version_6 = one.host.find(':') != std::string::npos;
  as.server =
    "https://" + (version_6 ? "[" + one.host + "]" : one.host) + ":" + std::to_string(one.port);
  as.server_name.clear();
  if (one.folder.starts_with("nodes/"))
    as.token.clear(); // a node could use it itself
  const line process{std::move(as), to};
  const auto status = process.tree("/troupe/status");
  if (!status) {
    to.miss(one.folder + ": status, metrics and trace", status.error().message);
    return nullptr;
  }
  to.add_tree(one.folder + "/status.json", status);
  to.add_plain(one.folder + "/metrics.txt", process.text("/metrics"));
  to.add_tree(one.folder + "/trace.json", process.tree("/troupe/trace?limit=2000"));
  return why::at(*status, {"findings"});
}

} // namespace

void gather_cluster(const on_machine& here, contents& to) {
  for (const auto& as : here.ways_in)
    for (const auto& secret : {as.key_pem, as.token})
      to.secrets.remember(secret);
  if (here.ways_in.empty())
    return to.miss("cluster/, status, metrics and trace",
                   "there is no kubeconfig here; name one with --kubeconfig");
  auto members = here.members;
  auto findings = json::object();
  const kubeconfig::access* used = nullptr;
  std::string silent;
  for (const auto& as : here.ways_in) {
    const line api{as, to};
    if (auto answers = api.text("/api/v1/nodes?limit=1"); !answers) {
      silent += (silent.empty() ? "" : "; ") + as.server + ": " + answers.error().message;
      continue;
    }
    used = &as;
    const auto nodes = add_objects(api, here.node, to);
    for (const auto& n : nodes["items"]) // for those that do not answer themselves
      for (const auto& one : checkup::findings_in(n, checkup::machine_condition))
        findings["nodes/" + why::name_of(n)].push_back(checkup::as_json(one));
    if (!as.user.starts_with("system:node:"))
      add_others(api, nodes, members);
    break;
  }
  if (used == nullptr)
    to.miss("cluster/, and the values of Secrets, to remove them from logs",
            "the API does not answer: " + silent);
  if (members.size() > most_processes) {
    to.miss("status, metrics and trace of " + std::to_string(members.size() - most_processes)
              + " more processes",
            "there are too many");
    members.resize(most_processes);
  }
  for (const auto& one : members)
    if (auto told = add_process(one, used != nullptr ? *used : here.ways_in.front(), to);
        !told.is_null())
      findings[one.folder] = std::move(told);
  to.add_tree("findings.json", findings);
}

} // namespace troupe::bundle
