// trace: the messages of all processes, gathered and shown.
#include "actors/api/http/mapping.hpp"
#include "actors/main/commands/cluster.hpp"
#include "actors/main/commands/trace_view.hpp"
#include "actors/main/process/trace_collector.hpp"
#include "actors/main/program.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iostream>
#include <map>
#include <poll.h>

namespace troupe::program {
namespace {

using nlohmann::json;

struct trace_wishes {
  std::string object; // KIND/NAME or KIND/NAMESPACE/NAME; empty: everything
  std::string since;
  std::string between; // FROM,TO
  std::string longer;
  message_filter which;
  bool follow = false;
  std::uint32_t rate = 1000;
  std::string kubeconfig;      // ask the API that it names; empty: each process
  std::string collector;       // gets what is found, which is not printed then
  std::string format = "text"; // text, json, otlp, jaeger, mermaid
};

constexpr int follow_every_ms = 200;
constexpr duration search_within = 30s;

void print(const trace_events& chain, const std::string& format) {
  if (format == "json")
    std::cout << json(chain).dump(2) << std::endl;
  else if (format == "otlp")
    std::cout << as_otlp(chain).dump(2) << std::endl;
  else if (format == "jaeger")
    std::cout << as_jaeger(chain).dump(2) << std::endl;
  else if (format == "mermaid")
    std::cout << as_mermaid(chain) << std::flush;
  else
    std::cout << as_text(chain) << std::flush;
}

result<void> deliver(const trace_events& chain, const trace_wishes& o) {
  if (o.collector.empty()) {
    print(chain, o.format);
    return {};
  }
  CHECK_RETURN(send_to_collector(o.collector, chain));
  std::cout << chain.size() << " messages sent to " << o.collector << std::endl;
  return {};
}

/// Masters and nodes that run.
std::vector<std::string> speakers(const cluster_client& cluster) {
  std::vector<std::string> out;
  for (const auto& p : cluster.state().processes)
    if (p.kind != "balancer" && p.pid != 0)
      out.push_back(p.name);
  return out;
}

/// The options as the processes understand them.
result<trace_question> question_of(const trace_wishes& o, instant now) {
  trace_question out{.query = {}, .causes = !o.object.empty()};
  auto add = [&](const char* name, const std::string& value) {
    if (!value.empty())
      out.query +=
        (out.query.empty() ? "" : "&") + std::string{name} + "=" + http::percent_encoded(value);
  };
  auto add_time = [&](const char* name, instant t) {
    add(name, std::to_string(t.time_since_epoch().count()));
  };
  add("object", o.object);
  if (!o.since.empty()) {
    OR_RETURN(auto since, read_moment("--since", o.since, now));
    add_time("since", since);
  }
  if (!o.between.empty()) {
    auto comma = o.between.find(',');
    if (comma == std::string::npos)
      return failure{.reason = reason::bad_request,
                     .message = "--between " + o.between + ": give two moments, FROM,TO"};
    OR_RETURN(auto from, read_moment("--between", o.between.substr(0, comma), now));
    OR_RETURN(auto to, read_moment("--between", o.between.substr(comma + 1), now));
    if (to < from)
      return failure{.reason = reason::bad_request,
                     .message =
                       "--between " + o.between + ": the second moment is the earlier one"};
    add_time("since", from);
    add_time("until", to);
  }
  if (out.causes) // the other conditions choose from the whole chain
    return out;
  add("actor", o.which.actor);
  add("type", o.which.type);
  add("user", o.which.user);
  add("outcome", o.which.outcome);
  if (o.which.longer > 0ns)
    add("longer", std::to_string(o.which.longer.count()));
  return out;
}

/// Says why there is nothing to see.
int report_nothing(const trace_wishes& o, const trace_answer& found) {
  std::cerr << "troupe: no message " << (o.object.empty() ? "" : "about " + o.object + " ")
            << "was found; there are ";
  if (found.since == 0)
    std::cerr << "no records yet" << std::endl;
  else
    std::cerr << "records from " << time_text(found.since) << " on" << std::endl;
  return 1;
}

/// The masters ask each other and the nodes.
result<trace_answer> ask_api(cluster_client& cluster, const trace_question& what) {
  OR_RETURN(auto page, cluster.api("/troupe/trace?everywhere=true&" + what.query
                                     + (what.causes ? "&chain=causes" : ""),
                                   search_within));
  trace_answer out{.events = page.value("events", trace_events{}),
                   .more = page.value("more", false),
                   .since = page.value("since", std::int64_t{0}),
                   .lost = page.value("lost", std::uint64_t{0})};
  for (const auto& why : page.value("missing", std::vector<std::string>{}))
    out.missing.push_back({.reason = reason::unavailable, .message = why});
  return out;
}

trace_answer ask_each(cluster_client& cluster, const trace_question& what) {
  return search_trace(speakers(cluster), what,
                      [&](const std::string& process, const std::string& target) {
                        return cluster.get(*cluster.find(process), target, search_within);
                      });
}

result<int> show_once(trace_answer found, const trace_wishes& o, const trace_question& what) {
  for (const auto& why : found.missing)
    std::cerr << "troupe: trace of " << why.message << std::endl;
  if (what.causes)
    keep(found.events, o.which);
  if (found.events.empty())
    return report_nothing(o, found);
  CHECK_RETURN(deliver(found.events, o));
  if (found.more)
    std::cerr << "troupe: these are the newest; there are more: choose with --between, --actor, "
                 "--type, --user, --longer-than or --outcome"
              << std::endl;
  if (found.lost > 0)
    std::cerr << "troupe: " << found.lost
              << " messages came faster than they could be written, and are missing" << std::endl;
  return 0;
}

/// What one process has said since, at most so many messages; what is beyond that is left out, so
/// that whoever looks on is no burden.
std::uint64_t go_on(cluster_client& cluster, const std::string& name, std::size_t most,
                    std::uint64_t& position, trace_events& to) {
  const auto* p = cluster.find(name);
  auto page = cluster.get(*p, "/troupe/trace?after=" + std::to_string(position)
                                + "&limit=" + std::to_string(most));
  if (!page) {
    std::cerr << "troupe: trace of " << name << ": " << page.error().message << std::endl;
    return 0;
  }
  for (auto& e : page->at("events"))
    to.push_back(std::move(e));
  position = page->value("next", std::uint64_t{0});
  auto left = page->value("end", position) - position;
  if (left <= most)
    return 0;
  position += left;
  return left;
}

/// Until somebody ends it.
result<int> follow(cluster_client& cluster, const trace_wishes& o) {
  std::map<std::string, std::uint64_t> positions;
  auto all = speakers(cluster);
  for (const auto& name : all)
    if (auto page = cluster.get(*cluster.find(name), "/troupe/trace?after=0&limit=1"))
      positions[name] = page->value("end", std::uint64_t{0});
  auto most = std::max<std::size_t>(1, o.rate * follow_every_ms / 1000);
  while (true) {
    poll(nullptr, 0, follow_every_ms);
    trace_events fresh;
    std::uint64_t left_out = 0;
    for (const auto& name : all)
      left_out += go_on(cluster, name, most, positions[name], fresh);
    put_in_order(fresh);
    auto chain = causal_chain(fresh, o.object);
    keep(chain, o.which);
    if (!chain.empty())
      CHECK_RETURN(deliver(chain, o));
    if (left_out > 0)
      std::cerr << "troupe: " << left_out << " messages are left out: more than --rate"
                << std::endl;
  }
}

result<int> run_trace(const common_options& common, trace_wishes o) {
  if (o.follow && !o.kubeconfig.empty())
    return failure{.reason = reason::bad_request,
                   .message = "trace --follow --kubeconfig: following works on a machine of the "
                              "cluster only, without --kubeconfig"};
  if (!o.object.empty() && o.object.find('/') == std::string::npos)
    return failure{.reason = reason::bad_request,
                   .message =
                     "trace '" + o.object + "': name it as KIND/NAME, for example deployment/web"};
  if (!o.longer.empty()) {
    OR_RETURN(o.which.longer, read_span("--longer-than", o.longer));
  }
  OR_RETURN(auto what, question_of(o, std::chrono::system_clock::now()));
  if (!o.kubeconfig.empty()) {
    OR_RETURN(auto api, cluster_client::of_kubeconfig(o.kubeconfig));
    OR_RETURN(auto found, ask_api(api, what));
    return show_once(std::move(found), o, what);
  }
  OR_RETURN(auto cluster, cluster_client::open(common));
  if (o.follow && o.object.empty())
    return follow(cluster, o);
  auto shown = show_once(ask_each(cluster, what), o, what);
  return o.follow && shown ? follow(cluster, o) : shown;
}

} // namespace

command trace_command(options& line) {
  auto o = std::make_shared<trace_wishes>();
  line.add("object", o->object, "KIND/NAME or KIND/NAMESPACE/NAME");
  line.add("--since", o->since, "from then on: 10m, 18:05 (UTC) or 2026-11-22T16:41:34Z");
  line.add("--between", o->between, "FROM,TO, likewise");
  line.add("--actor", o->which.actor, "sent or handled by this actor, or one below it");
  line.add("--type", o->which.type, "messages of this type");
  line.add("--user", o->which.user, "requests of this user");
  line.add("--longer-than", o->longer, "whose handling took longer, for example 50ms");
  line.add("--outcome", o->which.outcome, "handled, error, skipped or dropped")
    .one_of({"handled", "error", "skipped", "dropped"});
  line.add("--follow", o->follow, "go on as messages come");
  line.add("--rate", o->rate, "with --follow: messages a second of each process (default 1000)")
    .within(1, 100'000);
  line.add("--kubeconfig", o->kubeconfig, "ask the API that this file names, as its user")
    .existing_file();
  line.add("--collector", o->collector, "send them there instead: HOST:PORT or URL of OTLP/HTTP");
  line.add("-o,--output", o->format, "text, json, otlp, jaeger or mermaid")
    .one_of({"text", "json", "otlp", "jaeger", "mermaid"});
  return [o](const common_options& common) { return run_trace(common, *o); };
}

} // namespace troupe::program
