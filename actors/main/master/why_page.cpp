#include "actors/main/master/why_page.hpp"

#include "actors/api/http/mapping.hpp"
#include "actors/kernel/outside.hpp"
#include "actors/why/inquire.hpp"

namespace troupe::program {
namespace {

constexpr std::size_t inquiries_waiting = 128;

result<why::answer> inquire_as(const trace_of_all_dependencies& with, const http::request& what,
                               const api::user& who) {
  OR_RETURN(auto asked, http::parse_target(what.target));
  auto get = [&](const std::string& target, std::string_view accept) -> result<why::reply> {
    OR_RETURN(auto r,
              http::to_api(
                {.method = "GET", .target = target, .fields = {{"Accept", std::string{accept}}}}));
    r.from = who;
    OR_RETURN(auto told, kernel::ask_and_wait(with.process, with.api, client::call{std::move(r)},
                                              client::call_deadline));
    if (told.answer.code == 204 && target.starts_with("/troupe/trace?")) { // a role allows it
      OR_RETURN(auto found, trace_of_all(with, {.target = target, .fields = what.fields}, who));
      return why::reply{.tree = std::move(found)};
    }
    auto body = api::whole_body(told.answer);
    return why::read_reply(told.answer.code, body ? std::string_view{*body} : "");
  };
  return why::inquire(
    {.object = std::string{asked.option("object")}, .field = std::string{asked.option("field")}},
    get, with.process->now());
}

http::response why_response(const trace_of_all_dependencies& with, const http::request& what,
                            const api::user& who) try {
  auto found = inquire_as(with, what, who);
  if (!found)
    return http::failure_response(found.error());
  auto text = why::as_json(*found).dump(-1, ' ', false, why::json::error_handler_t::replace);
  return {
    .code = 200, .fields = {{"Content-Type", "application/json"}}, .body = share(text + "\n")};
} catch (const std::exception& e) { // custom objects have any shape, and a job must not throw
  return http::failure_response({.message = std::string{"explain it: "} + e.what()});
}

} // namespace

front::page_entry why_page(trace_of_all_dependencies with) {
  std::shared_ptr<kernel::blocking_pool> thread =
    kernel::make_blocking_pool("why", 1, inquiries_waiting);
  auto serve = [with = std::move(with), thread](const http::request& what, const api::user& who,
                                                const http::responder& to) {
    auto job = [with, what, who, to] {
      if (!to.gone())
        to.answer(why_response(with, what, who));
    };
    if (!thread->post(job))
      to.answer(http::failure_response({.reason = reason::too_many_requests,
                                        .message = "explain it: too many ask why just now",
                                        .retry_after_seconds = 1}));
  };
  return {"/troupe/why", front::page_rights::by_path, front::page_audit::recorded, serve};
}

} // namespace troupe::program
