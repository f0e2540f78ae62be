#include "actors/api/front/observed.hpp"

#include "actors/api/front/remarks.hpp"
#include "actors/kernel/trace/asker.hpp"

#include <nlohmann/json.hpp>

namespace troupe::front {
namespace {

std::vector<std::string> sources_of(const http::request& r) {
  std::vector<std::string> out;
  for (auto list : r.fields.all("X-Forwarded-For"))
    while (!list.empty()) {
      auto comma = std::min(list.find(','), list.size());
      auto one = list.substr(0, comma);
      list.remove_prefix(std::min(comma + 1, list.size()));
      auto start = one.find_first_not_of(' ');
      auto end = one.find_last_not_of(' ');
      if (start != one.npos)
        out.emplace_back(one.substr(start, end - start + 1));
    }
  if (out.empty() || out.back() != r.from.address)
    out.push_back(r.from.address);
  return out;
}

} // namespace

void observers::audit(std::string event) {
  audited.fetch_add(1, std::memory_order_relaxed);
  if (log)
    log->say(event);
  if (webhook)
    webhook->say(std::move(event));
}

std::string observers::text() const {
  auto out = metrics->text();
  auto counter = [&](const char* name, std::uint64_t value) {
    out += std::string{"# TYPE "} + name + " counter\n" + name + " " + std::to_string(value) + "\n";
  };
  counter("apiserver_audit_event_total", audited.load(std::memory_order_relaxed));
  out += "# TYPE apiserver_audit_error_total counter\n";
  auto lost = [&](const char* plugin, std::uint64_t value) {
    out += std::string{"apiserver_audit_error_total{plugin=\""} + plugin + "\"} "
           + std::to_string(value) + "\n";
  };
  if (log)
    lost("log", log->counts().dropped);
  if (webhook)
    lost("webhook", webhook->dropped());
  return out;
}

origin origin_of(const http::request& r) {
  return {.uri = r.target,
          .agent = std::string{r.fields.get("User-Agent")},
          .sources = sources_of(r),
          .id = std::string{r.fields.get("Audit-Id")}};
}

std::shared_ptr<observed> observed::begin(observers_ptr with, origin from, api::request& what) {
  auto out = std::make_shared<observed>();
  out->with_ = std::move(with);
  out->from_ = std::move(from);
  out->received_ = out->with_->now();
  out->arrival_ = kernel::trace::current_cause();
  out->asker_ = kernel::trace::current_asker();
  std::string body;
  auto bodies = out->with_->policy && out->with_->policy->bodies();
  if (!bodies)
    body.swap(what.body);
  out->what_ = what;
  if (!bodies)
    what.body.swap(body);
  out->what_.shown = {};
  if (out->with_->reads()) {
    out->trail_ = std::make_shared<api::trail>();
    out->trail_->known = [held = std::weak_ptr{out}] {
      if (auto it = held.lock())
        it->known();
    };
    what.trail = out->trail_;
  }
  out->with_->metrics->begin(mutates(what.verb));
  return out;
}

audit::facts observed::facts() const {
  return {.id = from_.id,
          .uri = from_.uri,
          .agent = from_.agent,
          .sources = from_.sources,
          .what = &what_,
          .known = trail_.get(),
          .kinds = with_->kinds.get(),
          .received = received_};
}

void observed::say(audit::stage at, instant now, const audit::answered& with) {
  if (!with_->policy || !trail_)
    return;
  if (!decided_once_) {
    decided_ = with_->policy->decide(audit::attributes_for(what_, *trail_));
    decided_once_ = true;
  }
  if (!decided_.wants(at))
    return;
  with_->audit(audit::event_line(facts(), decided_, at, now, with));
}

void observed::known() {
  std::lock_guard guard{lock_};
  if (!decided_once_ && !over_)
    say(audit::stage::request_received, received_, {});
}

void observed::started(int code) {
  std::lock_guard guard{lock_};
  say(audit::stage::response_started, with_->now(), {.code = code, .of = nullptr});
}

void observed::ended(int code, const api::response* answer) {
  std::lock_guard guard{lock_};
  if (std::exchange(over_, true))
    return;
  auto now = with_->now();
  auto took = now - received_;
  with_->metrics->end(what_, code, took, mutates(what_.verb));
  say(audit::stage::response_complete, now, {.code = code, .of = answer});
  if (!asker_.empty())
    remark_request(what_, {from_.id, asker_, arrival_, took, code, answer});
  if (!with_->access
      || with_->seen.fetch_add(1, std::memory_order_relaxed) % with_->access_every != 0)
    return;
  nlohmann::json line{{"time", api::format_time(now)},
                      {"trace", raw(kernel::trace::current_cause())},
                      {"auditID", from_.id},
                      {"verb", audit::attributes_for(what_, *trail_).verb},
                      {"uri", from_.uri},
                      {"user", trail_->real.name},
                      {"code", code},
                      {"ms", std::chrono::duration<double, std::milli>(took).count()},
                      {"bytes", answer && answer->body ? answer->body->size() : 0},
                      {"sources", from_.sources},
                      {"userAgent", from_.agent}};
  with_->access->say(line.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
}

void observed::lost(const failure& why) {
  {
    std::lock_guard guard{lock_};
    if (trail_)
      trail_ = std::make_shared<api::trail>();
    if (why.reason == reason::internal)
      say(audit::stage::panic, with_->now(), {.code = 500, .of = nullptr});
  }
  ended(http_code(why.reason));
}

} // namespace troupe::front
