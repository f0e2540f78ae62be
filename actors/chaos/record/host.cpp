// A run has a thread of its own: the child is killed when the thread that started it ends, and
// so with the master.
#include "actors/chaos/record/host.hpp"

#include "actors/api/http/mapping.hpp"
#include "actors/chaos/model/span.hpp"
#include "actors/chaos/record/guest.hpp"
#include "actors/chaos/record/wish.hpp"
#include "actors/chaos/report/data.hpp"
#include "actors/chaos/run/read.hpp"
#include "config/base/printable.hpp"
#include "runtime/host/files.hpp"
#include "runtime/host/process.hpp"

#include <atomic>
#include <cerrno>
#include <iostream>
#include <sys/mman.h>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>

namespace troupe::chaos {
namespace {

using nlohmann::json;

constexpr auto runs_path = "/troupe/chaos/runs";
constexpr auto scenarios_path = "/troupe/chaos/scenarios";
constexpr int most_threads = 4;            // a run, one that cleans up, and requests being refused
constexpr duration record_within = 20s;    // a browser waits 30 s for an answer
constexpr duration to_come_and_go = 30min; // what a run may take to prepare, judge and clean up

http::response json_answer(int code, const json& body) {
  return {.code = code,
          .fields = {{"Content-Type", "application/json"}, {"Cache-Control", "no-store"}},
          .body = share(safe_dump(body) + "\n"),
          .source = {}};
}

/// Never on a disk.
result<runtime::descriptor> file_in_memory(std::string_view content) {
  runtime::descriptor out{memfd_create("chaos", MFD_CLOEXEC)};
  if (!out || pwrite(out.get(), content.data(), content.size(), 0) != std::ssize(content))
    return system_failure("make a file in memory for a chaos run", errno);
  return out;
}

std::string path_of(const runtime::descriptor& file) {
  return "/proc/self/fd/" + std::to_string(file.get());
}

struct child_run {
  runtime::descriptor output;
  runtime::process process;
  duration limit;

  std::string last_words(int status) const {
    std::string text(2000, '\0');
    const auto from = std::max<off_t>(0, lseek(output.get(), 0, SEEK_END) - std::ssize(text));
    text.resize(static_cast<std::size_t>(
      std::max<ssize_t>(0, pread(output.get(), text.data(), text.size(), from))));
    text.erase(text.find_last_not_of('\n') + 1);
    return runtime::describe_end(status) + (text.empty() ? "" : ": " + printable(text));
  }
};

result<child_run> start_child(const std::string& host, const std::string& id, const wish& what,
                              const kubeconfig::access& as) {
  OR_RETURN(auto input, file_in_memory(what.input));
  OR_RETURN(auto config, file_in_memory(kubeconfig::encode(as)));
  OR_RETURN(auto output, file_in_memory({}));
  std::vector<std::string> words{"/proc/self/exe", "chaos", "run"};
  words.insert(words.end(), what.words.begin(), what.words.end());
  words.insert(words.end(),
               {"--yes", "--spare", host, "--id", id, "--kubeconfig", path_of(config)});
  OR_RETURN(auto child,
            runtime::process::start(words, path_of(output), {input.get(), config.get()}));
  return child_run{std::move(output), std::move(child), what.takes + to_come_and_go};
}

result<void> await_record(child_run& child, guest& user, const std::string& id) {
  const auto end = std::chrono::steady_clock::now() + record_within;
  while (std::chrono::steady_clock::now() < end) {
    const auto status = child.process.wait(100ms);
    if (user.ask("GET", record::head_path(id), {}, 2s))
      return {};
    if (status)
      return failure{.reason = WIFEXITED(*status) && WEXITSTATUS(*status) == 2 ? reason::bad_request
                                                                               : reason::internal,
                     .message =
                       "the run did not begin: it ended with " + child.last_words(*status)};
  }
  return failure{.reason = reason::timeout,
                 .message = "the run was ended, since it wrote no record in "
                            + span_text(record_within)
                            + "; it needs to write ConfigMaps in the namespace " + record::ns};
}

void see_out(child_run& child, const std::string& id) {
  constexpr auto round = 10s;
  constexpr off_t most_output = 256 << 10; // bytes
  for (auto left = child.limit; child.process.pid() > 0; left -= round) {
    if (lseek(child.output.get(), 0, SEEK_END) > most_output
        && ftruncate(child.output.get(), 0) != 0)
      left = {};
    if (left <= 0s)
      child.process.signal(SIGKILL);
    const auto status = child.process.wait(round);
    if (status && !(WIFEXITED(*status) && WEXITSTATUS(*status) <= 1)) // else the record says it all
      std::cerr << "troupe: the chaos run " + id + " ended with "
                     + printable_line(child.last_words(*status)) + "\n";
  }
}

/// None: no follower could be asked, or knows of runs.
std::optional<result<json>> hand_on(const host_dependencies& with, const http::request& what,
                                    const kubeconfig::access& as) {
  auto body = json::parse(what.body);
  body["here"] = true;
  for (const auto& host : with.followers()) {
    auto there = guest::at(as, host, with.api_port);
    if (!there || !there->ask("GET", "/readyz", {}, 1s))
      continue;
    auto told = there->ask("POST", runs_path, body.dump(), record_within + 5s);
    if (told
        || (told.error().reason != reason::unavailable && told.error().reason != reason::not_found))
      return told;
  }
  return {};
}

/// Gives the answer; `child` is the run, if it goes on here.
result<json> begin_run(const host_dependencies& with, const http::request& what,
                       const api::user& who, std::optional<child_run>& child) {
  const instant now = std::chrono::system_clock::now();
  OR_RETURN(auto wanted, read_wish(what.body));
  OR_RETURN(auto as, access_of(with, what, who, now, wanted.takes + to_come_and_go));
  if (auto told = wanted.here ? std::nullopt : hand_on(with, what, as))
    return std::move(*told);
  const auto host = with.address == "0.0.0.0" || with.address == "::" ? "127.0.0.1" : with.address;
  as.server = "https://" + (host.find(':') == std::string::npos ? host : "[" + host + "]") + ":"
              + std::to_string(with.api_port);
  as.server_name =
    "127.0.0.1"; // in every master's certificate; the address to listen at need not be
  OR_RETURN(auto user, guest::at(as, host, with.api_port));
  const auto id = pki::sha256_hex(pki::random_bytes(16)).substr(0, 8);
  CHECK_RETURN(user.claim(id, now));
  auto started = start_child(with.name, id, wanted, as);
  if (auto seen = started ? await_record(*started, user, id) : started.error(); !seen) {
    user.release();
    return seen.error();
  }
  child = std::move(*started);
  return json{{"id", id}, {"host", with.name}};
}

void host_run(const host_dependencies& with, const http::request& what, const api::user& who,
              http::responder to) try {
  std::optional<child_run> child;
  const auto told = begin_run(with, what, who, child);
  to.answer(told ? json_answer(201, *told) : http::failure_response(told.error()));
  if (child)
    see_out(*child, record::text_at(*told, "/id"));
} catch (const std::exception& why) {
  to.answer(http::failure_response({.message = std::string{"host a chaos run: "} + why.what()}));
}

/// The gate judges a path by its prefix; this answers all but the one request that the page is for.
bool is_refused(const http::request& what, const std::string& method, const std::string& path,
                const http::responder& to) {
  const bool there = what.target.substr(0, what.target.find('?')) == path;
  if (there && what.method == method)
    return false;
  to.answer(
    http::failure_response({.reason = there ? reason::method_not_allowed : reason::not_found,
                            .message = "there is only " + method + " " + path}));
  return true;
}

/// Without a scenario's text, which may hold Secrets. Anybody's body comes here.
std::string audit_note(const http::request& what) {
  auto body = what.body.size() <= 2000 ? json::parse(what.body, nullptr, false) : json{};
  if (!body.is_object())
    return "a run described in " + std::to_string(what.body.size()) + " bytes";
  if (body.contains("text"))
    body["text"] = "(left out)";
  return safe_dump(body);
}

void list_scenarios(const http::request& what, const api::user&, const http::responder& to) {
  if (is_refused(what, "GET", scenarios_path, to))
    return;
  static const auto answer = [] {
    auto all = json::array();
    for (const auto& one : built_ins())
      if (auto read = read_scenario(one.text, one.name))
        all.push_back({{"name", one.name},
                       {"about", read->about},
                       {"for", span_text(read->lasts)},
                       {"majority", read->majority},
                       {"text", one.text}});
    return json_answer(200, {{"scenarios", all}});
  }();
  to.answer(answer);
}

} // namespace

std::vector<front::page_entry> host_pages(host_dependencies with) {
  auto start = [with = std::move(with), threads = std::make_shared<std::atomic<int>>(0)](
                 const http::request& what, const api::user& who, const http::responder& to) {
    if (is_refused(what, "POST", runs_path, to))
      return;
    const std::shared_ptr<void> place{nullptr, [threads](void*) { --*threads; }};
    if (++*threads > most_threads)
      return to.answer(http::failure_response({.reason = reason::too_many_requests,
                                               .message = "other runs are being started; try again",
                                               .retry_after_seconds = 1}));
    std::thread{[with, what, who, to, place] { host_run(with, what, who, to); }}.detach();
  };
  using front::page_audit;
  using front::page_rights;
  front::page_entry runs{runs_path, page_rights::administers, page_audit::recorded, start};
  runs.describe = audit_note;
  return {runs, {scenarios_path, page_rights::by_path, page_audit::none, list_scenarios}};
}

} // namespace troupe::chaos
