#include "actors/main/process/pages.hpp"

#include "actors/api/http/credentials.hpp"
#include "actors/api/http/mapping.hpp"
#include "actors/kernel/debug/vitals.hpp"
#include "actors/main/process/slow_page.hpp"
#include "actors/main/process/trace_page.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sys/resource.h>
#include <unistd.h>

namespace troupe::program {
namespace {

using nlohmann::json;

constexpr std::size_t searches_of_master = 4; // at once, each of another caller
constexpr std::size_t searches_of_node = 2;

http::response json_answer(const json& tree, int code = 200) {
  return {.code = code,
          .fields = {{"Content-Type", "application/json"}},
          .body = share(tree.dump() + "\n"),
          .source = {}};
}

json actors_of(const kernel::process& process) {
  json out = json::array();
  for (const auto& a : kernel::vitals_of(process))
    out.push_back({{"path", a.path},
                   {"process", process.name()},
                   {"incarnation", a.restarts + 1},
                   {"restarts", a.restarts},
                   {"mailbox", a.waiting},
                   {"behind_ms", a.behind / 1ms},
                   {"messages", a.messages},
                   {"visited", a.spent.visited},
                   {"parsed_bytes", a.spent.parsed},
                   {"last_death", a.last_death}});
  return out;
}

json trace_status(const traces::archive_status& now) {
  json out = {{"bytes", now.bytes}, {"lost", now.lost}};
  if (!now.why_not.empty())
    out["stopped"] = now.why_not;
  return out;
}

http::response status_page(const kernel::process_ptr& process, const traces::archive& archive,
                           const std::function<void(json&)>& more) {
  auto memory = memory_of_this_process();
  json tree = {{"name", process->name()},
               {"pid", getpid()},
               {"rss_bytes", memory.rss},
               {"pss_bytes", memory.pss},
               {"trace", trace_status(archive.status())},
               {"actors", actors_of(*process)}};
  if (more)
    more(tree);
  return json_answer(tree);
}

http::response kill_page(const kernel::process_ptr& process, const http::target& asked) {
  auto done = process->kill(asked.option("actor"));
  if (!done)
    return http::failure_response(done.error());
  return json_answer({{"ok", true}});
}

/// process_cpu_seconds_total and process_open_fds.
std::string process_use() {
  rusage use{};
  getrusage(RUSAGE_SELF, &use);
  auto seconds = [](const timeval& t) {
    return static_cast<double>(t.tv_sec) + static_cast<double>(t.tv_usec) / 1e6;
  };
  std::error_code none;
  auto files = std::distance(std::filesystem::directory_iterator{"/proc/self/fd", none},
                             std::filesystem::directory_iterator{});
  auto text = [](const char* name, const char* type, auto value) {
    return std::string{"# TYPE "} + name + " " + type + "\n" + name + " " + std::to_string(value)
           + "\n";
  };
  return text("process_cpu_seconds_total", "counter", seconds(use.ru_utime) + seconds(use.ru_stime))
         + text("process_open_fds", "gauge", files);
}

/// Prometheus' text format.
http::response metrics_page(const kernel::process_ptr& process, const traces::archive& archive,
                            const std::function<std::string()>& more) {
  auto memory = memory_of_this_process();
  std::string out = "# TYPE process_resident_memory_bytes gauge\nprocess_resident_memory_bytes "
                    + std::to_string(memory.rss) + "\n" + process_use();
  out += "# TYPE troupe_trace_events_total counter\ntroupe_trace_events_total "
         + std::to_string(process->tracer().recorded()) + "\n";
  auto kept = archive.status();
  out += "# TYPE troupe_trace_lost_total counter\ntroupe_trace_lost_total "
         + std::to_string(kept.lost) + "\n# TYPE troupe_trace_bytes gauge\ntroupe_trace_bytes "
         + std::to_string(kept.bytes) + "\n";
  std::string messages = "# TYPE troupe_actor_messages_total counter\n";
  std::string restarts = "# TYPE troupe_actor_restarts_total counter\n";
  std::string mailbox = "# TYPE troupe_actor_mailbox gauge\n";
  for (const auto& a : process->actors()) {
    auto label = "{actor=\"" + a.path + "\"} ";
    messages += "troupe_actor_messages_total" + label + std::to_string(a.messages) + "\n";
    restarts += "troupe_actor_restarts_total" + label + std::to_string(a.restarts) + "\n";
    mailbox += "troupe_actor_mailbox" + label + std::to_string(a.mailbox) + "\n";
  }
  return {.code = 200,
          .fields = {{"Content-Type", "text/plain; version=0.0.4; charset=utf-8"}},
          .body = share(out + messages + restarts + mailbox + (more ? more() : std::string{})),
          .source = {}};
}

http::response record_page(const kernel::process_ptr& process, const http::target& asked) {
  process->tracer().set_recording(asked.option("on") != "false");
  process->tracer().lose_causes_into(std::string{asked.option("lose-causes-into")});
  return json_answer({{"ok", true}});
}

http::response no_such_page() {
  return http::failure_response(
    {.reason = reason::not_found, .message = "the server could not find the requested resource"});
}

/// A page of exactly one path that answers at once. Those that change something take POST only.
front::page_entry quick_page(const char* path, front::page_rights rights, front::page_audit audit,
                             std::function<http::response(const http::target&)> answer) {
  auto changes = rights == front::page_rights::administers;
  return {path, rights, audit,
          [path, changes, answer = std::move(answer)](const http::request& what, const api::user&,
                                                      const http::responder& to) {
            auto asked = http::parse_target(what.target);
            if (!asked)
              return to.answer(http::failure_response(asked.error()));
            auto meant = asked->path == path && (!changes || what.method == "POST");
            to.answer(meant ? answer(*asked) : no_such_page());
          }};
}

/// By certificate alone: nothing in the request makes somebody else of them.
bool runs_cluster(const http::request& what, const api::user& who) {
  auto shown = http::credentials_of(what);
  return shown && shown->token.empty() && !shown->as
         && std::ranges::any_of(who.groups, [](const std::string& g) {
              return g == "system:masters" || g == "system:troupe:masters";
            });
}

result<json> find_messages(const kernel::process_ptr& process, traces::archive& archive,
                           const search_everywhere& everywhere, const http::request& what,
                           const api::user& who) {
  OR_RETURN(auto asked, http::parse_target(what.target));
  auto all = runs_cluster(what, who);
  if (everywhere && (!all || asked.is_on("everywhere")))
    return everywhere(what, who);
  if (!all)
    return failure{.reason = reason::forbidden,
                   .message = "search the trace of a node: that is for system:masters; masters "
                              "search everywhere, for everybody"};
  return asked.has("after") ? followed_page(*process, asked) : trace_page(archive, asked);
}

} // namespace

memory_use memory_of_this_process() {
  memory_use out;
  std::ifstream in("/proc/self/smaps_rollup");
  for (std::string line; std::getline(in, line);) {
    if (line.starts_with("Rss:"))
      out.rss = std::strtoull(line.c_str() + 4, nullptr, 10) * 1024;
    if (line.starts_with("Pss:"))
      out.pss = std::strtoull(line.c_str() + 4, nullptr, 10) * 1024;
  }
  return out;
}

std::vector<front::page_entry> process_pages(kernel::process_ptr process,
                                             std::shared_ptr<traces::archive> archive,
                                             std::function<void(json&)> more,
                                             std::function<std::string()> metrics,
                                             search_everywhere everywhere) {
  using front::page_audit;
  using front::page_rights;
  using asked = const http::target&;
  auto search = slow_page("trace-reader", everywhere ? searches_of_master : searches_of_node,
                          [=](const http::request& what, const api::user& who) {
                            auto found = find_messages(process, *archive, everywhere, what, who);
                            return found ? json_answer(*found)
                                         : http::failure_response(found.error());
                          });
  return {{"/troupe/trace", page_rights::by_path, page_audit::recorded, std::move(search)},
          quick_page("/troupe/status", page_rights::by_path, page_audit::none,
                     [=](asked) { return status_page(process, *archive, more); }),
          quick_page("/metrics", page_rights::by_path, page_audit::none,
                     [=](asked) { return metrics_page(process, *archive, metrics); }),
          quick_page("/troupe/kill", page_rights::administers, page_audit::recorded,
                     [=](asked what) { return kill_page(process, what); }),
          quick_page("/troupe/record", page_rights::administers, page_audit::recorded,
                     [=](asked what) { return record_page(process, what); }),
          quick_page("/troupe/", page_rights::by_path, page_audit::none,
                     [](asked) { return no_such_page(); })};
}

} // namespace troupe::program
