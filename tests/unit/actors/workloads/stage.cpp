#include "tests/unit/actors/workloads/stage.hpp"

#include "actors/api/pipeline/keys.hpp"
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/shell/requests.hpp"

#include <doctest/doctest.h>

namespace troupe::workload {
namespace {

constexpr std::array makers{control::stateful_set_controller, control::daemon_set_controller,
                            control::job_controller,          control::job_expiry_controller,
                            control::cron_job_controller,     control::config_roll_controller};

} // namespace

stage::stage(bool crashes) : crashes_(crashes) {
  for (std::size_t i = 0; i < makers.size(); ++i)
    controllers_.push_back(start(i));
}

control::cache::change stage::listener(controller& of) {
  return [&of](const auto& what, const auto& now, const auto& before) {
    of.what.concerns(of.known, what, now, before, of.due);
  };
}

stage::controller stage::start(std::size_t which) {
  auto what = makers.at(which)({});
  controller out{what, control::cache{what.reads}};
  for (const auto& of : what.reads)
    out.known.whole(of, all(of), listener(out));
  return out;
}

std::vector<api::object_ptr> stage::all(const control::resource& of) {
  std::vector<api::object_ptr> out;
  for (const auto& [name, o] : objects_[of.plural])
    out.push_back(o);
  return out;
}

void stage::inform() {
  for (; told_ < world.store.changes().size(); ++told_) {
    const auto& change = world.store.changes()[told_];
    auto key = pipeline::parse_key(change.key());
    if (!key)
      continue;
    control::resource of{key->group, "v1", key->plural};
    if (!change.now) {
      objects_[of.plural].erase(key->name);
      for (auto& c : controllers_)
        c.known.gone(of, key->ns, key->name, listener(c));
      continue;
    }
    std::string text{*store::shared_value(change.now)};
    for (const auto& [stored, seen] : seen_as)
      if (auto at = text.find(stored); at != std::string::npos)
        text.replace(at, stored.size(), seen);
    auto o = std::make_shared<const api::object>(
      api::parse_object(share(std::move(text)), change.at).value());
    objects_[of.plural][key->name] = o;
    for (auto& c : controllers_)
      c.known.put(of, o, listener(c));
  }
}

support::answer stage::send(const control::action& write) {
  auto request = control::request_of(write).value_or(api::request{});
  request.from = {.name = "admin", .groups = {"system:masters"}, .uid = {}};
  request.options.fields = api::validation::strict;
  auto answer = world.run(request);
  inform();
  return answer;
}

void stage::must(const control::action& write) {
  auto answer = send(write);
  REQUIRE_MESSAGE(answer.code < 300, answer.text);
}

void stage::perform(std::size_t which, const std::string& key) {
  auto& c = controllers_[which];
  control::moment at{.now = world.now, .steady = world.now, .seed = world.random()};
  if (auto last = c.trouble.extract(key))
    at.trouble = last.mapped();
  auto before = world.store.at();
  for (const auto& order : c.what.plan(c.known, key, at)) {
    if (const auto* later = std::get_if<control::again>(&order)) {
      c.timers[key] = world.now + later->after;
    } else if (const auto* event = std::get_if<control::emit>(&order)) {
      events += event->reason + ": " + event->message + '\n';
    } else if (auto answer = send(order); answer.code >= 300) {
      refusals += answer.message() + '\n';
      c.trouble[key] = {.message = answer.message()};
      c.timers[key] = world.now + 1s;
      return;
    } else if (crashes_ && world.store.at() != before) {
      c = start(which);
      return;
    }
  }
}

void stage::settle() {
  for (int plans = 0;; ++plans) {
    auto busy = std::find_if(controllers_.begin(), controllers_.end(),
                             [](const auto& c) { return !c.due.empty(); });
    if (busy == controllers_.end())
      return;
    if (plans > 200)
      FAIL(busy->what.name, " does not come to rest");
    auto key = busy->due.extract(busy->due.begin());
    perform(static_cast<std::size_t>(busy - controllers_.begin()), key.value());
  }
}

void stage::wait(duration span) {
  for (auto end = world.now + span; world.now < end;) {
    auto next = end;
    for (const auto& c : controllers_)
      for (const auto& [key, at] : c.timers)
        next = std::min(next, at);
    world.now = std::max(world.now, next);
    for (auto& c : controllers_)
      std::erase_if(c.timers, [&](const auto& timer) {
        if (timer.second <= world.now)
          c.due.insert(timer.first);
        return timer.second <= world.now;
      });
    settle();
  }
}

} // namespace troupe::workload
