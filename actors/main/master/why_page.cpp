#include "actors/main/master/why_page.hpp"

#include "actors/api/http/mapping.hpp"
#include "actors/kernel/outside.hpp"
#include "actors/main/process/slow_page.hpp"
#include "actors/why/inquire.hpp"

namespace troupe::program {
namespace {

constexpr std::size_t questions_at_once = 4; // each may hold what why::on_master allows

/// A long list comes in pieces, which are made only when they are taken.
result<shared_bytes> body_within(api::response& of, std::size_t most_bytes) {
  if (!of.rest)
    return of.body;
  std::string out{*of.body};
  for (bool more = true; more;) {
    more = of.rest->next(out);
    if (out.size() > most_bytes)
      return failure{.reason = reason::too_large, .message = "the answer is too long"};
  }
  return share(std::move(out));
}

result<why::answer> inquire_as(const trace_of_all_dependencies& with, const http::request& what,
                               const api::user& who) {
  OR_RETURN(auto asked, http::parse_target(what.target));
  auto get = [&](const std::string& target, std::string_view accept,
                 std::size_t most_bytes) -> result<why::fetched> {
    OR_RETURN(auto r,
              http::to_api(
                {.method = "GET", .target = target, .fields = {{"Accept", std::string{accept}}}}));
    r.from = who;
    OR_RETURN(auto told, kernel::ask_and_wait(with.process, with.api, client::call{std::move(r)},
                                              client::call_deadline));
    if (told.answer.code == 204 && target.starts_with("/troupe/trace?")) { // a role allows it
      OR_RETURN(auto found, trace_of_all(with, {.target = target}, who));
      return why::fetched{.body = share(found.dump())};
    }
    OR_RETURN(auto body, body_within(told.answer, most_bytes));
    return why::fetched{.http_code = told.answer.code, .body = std::move(body)};
  };
  return why::inquire(
    {.object = std::string{asked.option("object")}, .field = std::string{asked.option("field")}},
    {.get = get, .now = [&] { return with.process->now(); }}, why::on_master);
}

} // namespace

front::page_entry why_page(trace_of_all_dependencies with) {
  auto answer = [with = std::move(with)](const http::request& what,
                                         const api::user& who) -> http::response {
    auto found = inquire_as(with, what, who);
    if (!found)
      return http::failure_response(found.error());
    auto text = why::as_json(*found).dump(-1, ' ', false, why::json::error_handler_t::replace);
    return {
      .code = 200, .fields = {{"Content-Type", "application/json"}}, .body = share(text + "\n")};
  };
  return {"/troupe/why", front::page_rights::by_path, front::page_audit::recorded,
          slow_page("why", questions_at_once, std::move(answer))};
}

} // namespace troupe::program
