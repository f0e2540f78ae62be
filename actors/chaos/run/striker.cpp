#include "actors/chaos/run/striker.hpp"

#include "actors/chaos/run/answers.hpp"
#include "config/api/object.hpp"

#include <algorithm>

namespace troupe::chaos {
namespace {

constexpr duration between_tries = 200ms;
constexpr duration oldest_picture = 4s;
constexpr duration shows_within = 500ms; // a process that has confirmed its kill may still answer

event event_of(const blow& b, const std::string& remark) {
  const auto& f = b.what;
  event out{.lane = lane::fault, .at = b.at, .text = describe(f)};
  if (!b.skipped.empty()) {
    out.text = "skipped: " + out.text + ": " + b.skipped;
    return out;
  }
  out.lasts = f.lasts;
  out.text += remark.empty() ? "" : " (" + remark + ")";
  out.actor = f.process + (f.actor.empty() ? "" : "/" + f.actor);
  out.object = f.pod.empty() ? "" : "pod/" + f.ns + "/" + f.pod;
  if (!f.workload.empty())
    out.object = std::string{f.workload}.insert(f.workload.find('/'), "/" + f.ns);
  return out;
}

std::string pods_in(const std::string& ns) { return "/api/v1/namespaces/" + ns + "/pods"; }

/// Of a fault that is a request. `number` tells two faults of one second apart.
call request_for(const fault& f, instant now, std::uint32_t number) {
  if (f.kind == fault_kind::delete_pod)
    return {.method = "DELETE", .target = pods_in(f.ns) + "/" + f.pod};
  nlohmann::json patch;
  patch["spec"]["template"]["metadata"]["annotations"]["troupe.io/chaos-rolled"] =
    api::format_time(now) + ", fault " + std::to_string(number);
  auto path = f.workload;
  return {.method = "PATCH",
          .target = "/apis/apps/v1/namespaces/" + f.ns + "/" + path.insert(path.find('/'), "s"),
          .body = patch.dump(),
          .content_type = "application/merge-patch+json"};
}

} // namespace

void striker::see(picture now, instant asked) {
  picture_ = std::move(now);
  pictured_ = asked;
  std::erase_if(recent_, [asked](const recent_fault& r) { return r.until < asked; });
}

void striker::begin() {
  last_end_ = began_ = stage_.world.now();
  tick();
}

void striker::halt() {
  halted_ = true;
  next_ = plan_.size();
  due_.clear();
}

bool striker::is_through() const { return next_ == plan_.size() && due_.empty() && !at_hand_; }

void striker::tick() {
  const auto now = stage_.world.now();
  for (; next_ < plan_.size() && began_ + plan_[next_].at <= now; ++next_)
    due_.push_back({.planned = plan_[next_]});
  pump();
  if (is_through())
    return;
  const auto until_next = next_ < plan_.size() ? began_ + plan_[next_].at - now : between_tries;
  stage_.world.after(std::min(until_next, between_tries), [this] { tick(); });
}

void striker::pump() {
  while (!at_hand_ && stage_.journal.first_broken() == nullptr) {
    const auto now = stage_.world.now();
    const auto found = std::ranges::find_if(due_, [now](auto& d) { return d.next_try <= now; });
    if (found == due_.end())
      return;
    auto one = std::move(*found);
    due_.erase(found);
    if (now > began_ + one.planned.at + patience) {
      skip(one);
    } else {
      at_hand_ = std::move(one);
      attempt();
    }
  }
}

picture striker::known() const {
  auto out = picture_;
  for (auto& p : out.processes)
    for (const auto& r : recent_)
      if (r.what.process == p.name)
        p.faults.push_back(r.what);
  return out;
}

void striker::attempt() {
  const auto& rule = stage_.scenario.faults[at_hand_->planned.rule];
  if (at_hand_->why = hopeless(picture_, rule, spare_); !at_hand_->why.empty())
    return skip(*std::exchange(at_hand_, std::nullopt));
  if (stage_.world.now() > pictured_ + oldest_picture)
    return put_off("no master answers");
  if (facts_of(rule.like.kind).strikes != target::pod)
    return send(choose(known(), rule, at_hand_->planned, spare_));
  const auto owners = rule.pods.empty() ? stage_.scenario.expect.ready : std::vector{rule.pods};
  const auto& ns = owners.empty() ? stage_.ns : stage_.application_ns();
  stage_.world.ask({.target = pods_in(ns) + "?fieldSelector=status.phase%3DRunning"},
                   [this, &rule, owners](result<answer> said) {
                     if (const auto list = body_of(std::move(said)); !list || halted_)
                       put_off(list ? "" : "list the pods: " + list.error().message);
                     else
                       send(choose_pod(known(), rule, at_hand_->planned, *list, owners));
                     pump();
                   });
}

/// Its blows are in the journal from now on, since observers may see the effect before the answer.
void striker::send(result<victims> chosen) {
  if (!chosen)
    return put_off(chosen.error().message);
  struct order {
    victims sent;
    std::vector<result<void>> answers;
    std::size_t open = 0;
  };
  const auto count = chosen->faults.size();
  const auto o =
    std::make_shared<order>(order{std::move(*chosen), std::vector<result<void>>(count), count});
  for (std::size_t i = 0; i < count; ++i) {
    const auto& f = o->sent.faults[i];
    stage_.journal.so_far.blows.push_back({at_hand_->planned.number, stage_.world.now(), f});
    auto heard = [this, o, i](result<void> r) {
      o->answers[i] = std::move(r);
      if (--o->open > 0)
        return;
      answered(o->sent, o->answers);
      pump();
    };
    if (!is_request(f.kind))
      stage_.world.strike(f, heard);
    else
      stage_.world.ask(request_for(f, stage_.world.now(), at_hand_->planned.number),
                       [heard](result<answer> said) {
                         const auto r = body_of(std::move(said));
                         heard(r ? result<void>{} : r.error());
                       });
  }
}

void striker::answered(const victims& sent, const std::vector<result<void>>& answers) {
  auto& blows = stage_.journal.so_far.blows;
  const auto first = blows.size() - answers.size();
  auto refused = [](const result<void>& r) { return !r && !is_unknown(r.error()); };
  if (std::ranges::all_of(answers, refused)) {
    blows.resize(first);
    const auto& why = answers.front().error();
    if (why.reason == reason::forbidden || why.reason == reason::unauthorized)
      refusal_ = describe(sent.faults.front()) + ": " + why.message;
    return put_off(why.message);
  }
  auto& of_rule = rules_[std::exchange(at_hand_, std::nullopt)->planned.rule];
  for (std::size_t i = 0; i < answers.size(); ++i) {
    auto& b = blows[first + i];
    auto remark = sent.remark;
    if (refused(answers[i])) {
      b.skipped = answers[i].error().message;
    } else {
      const auto end = stage_.world.now() + b.what.lasts;
      last_end_ = std::max(last_end_, end);
      recent_.push_back({b.what, std::max(end, stage_.world.now() + shows_within)});
      if (!answers[i])
        remark = obstacle_ = of_rule.why = "not confirmed: " + answers[i].error().message;
    }
    stage_.journal.note(event_of(b, remark));
  }
  if (std::ranges::any_of(answers, &result<void>::has_value)) {
    ++of_rule.done;
    ++done_;
  } else {
    ++unconfirmed_;
  }
}

void striker::put_off(std::string why) {
  auto one = *std::exchange(at_hand_, std::nullopt);
  one.why = std::move(why);
  one.next_try = stage_.world.now() + between_tries;
  if (halted_)
    return;
  const auto later =
    std::ranges::find_if(due_, [&](auto& d) { return d.planned.number > one.planned.number; });
  due_.insert(later, std::move(one));
}

void striker::skip(const due_fault& which) {
  obstacle_ = which.why.empty() ? "the faults before it took too long" : which.why;
  rules_[which.planned.rule].why = obstacle_;
  ++skipped_;
  const blow b{which.planned.number, stage_.world.now(),
               unaimed(stage_.scenario.faults[which.planned.rule], which.planned), obstacle_};
  stage_.journal.so_far.blows.push_back(b);
  stage_.journal.note(event_of(b, {}));
}

std::string striker::without_victim() const {
  for (const auto& [i, rule] : rules_)
    if (rule.done == 0 && (rule.why == no_such_process || rule.why == no_such_actor))
      return describe(stage_.scenario.faults[i]) + " was never done: " + rule.why
             + "; `troupe top` lists the processes and actors";
  return {};
}

void striker::judge(bool all_rules) {
  auto text = std::to_string(done_) + (done_ == 1 ? " fault was done" : " faults were done")
              + (skipped_ > 0 ? " and " + std::to_string(skipped_) + " skipped." : ".");
  if (unconfirmed_ > 0)
    text += " Another " + std::to_string(unconfirmed_) + " got no answer, and may have been done.";
  bool all = true;
  for (std::size_t i = 0; i < stage_.scenario.faults.size(); ++i) {
    const auto found = rules_.find(i);
    if (found == rules_.end() ? !all_rules : found->second.done > 0)
      continue;
    all = false;
    text += " No " + describe(stage_.scenario.faults[i]) + " was done: "
            + (found == rules_.end() ? "the run was over before its time" : found->second.why)
            + ".";
  }
  if (all)
    stage_.journal.held("faults-done", text);
  else
    stage_.journal.unchecked("faults-done", text);
}

} // namespace troupe::chaos
