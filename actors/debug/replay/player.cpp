#include "actors/debug/replay/player.hpp"

#include "actors/debug/replay/forms.hpp"
#include "config/settings/settings.hpp"

#include <deque>

namespace troupe::debug {
namespace {

failure unplayable(std::string why) {
  return {.reason = reason::invalid, .message = std::move(why)};
}

/// What a controller throws is what it gives: in a cluster the object is set aside.
json outcome_of(const std::function<json()>& call) {
  try {
    return call();
  } catch (const std::exception& e) {
    return thrown(e);
  }
}

/// Of a call that names keys. A controller that lacks the function names none.
template <class F, class... Given> json keys_named(const F& call, const Given&... given) {
  return outcome_of([&] {
    control::keys due;
    if (call)
      call(given..., due);
    return json(due);
  });
}

/// One incarnation of the controller. A damaged step may throw json::exception.
class incarnation {
public:
  result<void> start(const subject& make, const json& step) {
    OR_RETURN(auto set,
              settings::parse<settings::master>(step.value("settings", "") + "dataDir: unused\n"));
    OR_RETURN(with_.chosen, control::selection::from(set.controllers));
    with_.settings = std::make_shared<const settings::master>(std::move(set));
    with_.ca = step.value("ca", "");
    with_.sign = [this](const auto&...) { return next_signed(); };
    with_.account_token = [this](const auto&...) { return next_signed(); };
    what_ = make(with_, custom_);
    for (const auto& r : what_.reads)
      read(r);
    return {};
  }

  /// What came from outside between two calls. False: it is no such step.
  bool learn(const std::string& kind, const json& step) {
    if (kind == "suspects") {
      with_.suspects->set(suspects_from(step.at("are")));
    } else if (kind == "signed" && step.contains("failure")) {
      signed_.emplace_back(failure_from(step["failure"]));
    } else if (kind == "signed") {
      signed_.emplace_back(step.at("text").get<std::string>());
    } else if (kind == "kinds" && what_.reads_too) {
      auto now = std::make_shared<collector::custom_kinds_now>(custom_kinds_from(step.at("are")));
      for (const auto& [name, k] : now->kinds)
        read(k.of);
      custom_->set(now);
      what_.reads_too();
    } else {
      return false;
    }
    return true;
  }

  result<json> call(const std::string& kind, const json& step) {
    if (!step.at("out").is_array())
      return unplayable("`out` must be a list");
    if (kind == "sees" || kind == "gone")
      return change(kind, step);
    if (kind == "plans")
      return plan(step.at("key"), moment_from(step.at("moment")));
    if (kind == "tick")
      return keys_named(what_.tick, known_, moment_from(step.at("moment")).steady);
    if (kind == "asks")
      return outcome_of(
        [&] { return what_.questions ? form_of(what_.questions()) : json::array(); });
    if (kind == "answered")
      return keys_named(what_.answered, question_from(step.at("question")),
                        control::registration::reply{step.at("yes"), step.at("replicas")});
    if (kind == "rereads")
      return keys_named(what_.reads_changed, known_);
    return unplayable("there is no step '" + kind + "'");
  }

private:
  void read(const control::resource& r) {
    if (known_.reads(r))
      return;
    known_.add(r);
    known_.whole(r, {}, {});
  }

  result<json> change(const std::string& kind, const json& step) {
    auto out = json::array();
    auto tell = [&](const auto&... what) { out = keys_named(what_.concerns, known_, what...); };
    auto of = resource_from(step.at("of"));
    if (kind == "gone") {
      auto [ns, name] = control::parts_of(step.at("key"));
      known_.gone(of, ns, name, tell);
    } else {
      OR_RETURN(auto object, object_from(step.at("object")));
      auto held = known_.get(of, object->meta.ns, object->meta.name);
      if (held && held->meta == object->meta) // shown again, as new, after the controller threw
        tell(of, held, api::object_ptr{});
      else
        known_.put(of, object, tell);
    }
    return out;
  }

  json plan(const std::string& key, const control::moment& m) {
    auto out = outcome_of([&] { return form_of(what_.plan(known_, key, m)); });
    signed_.clear();
    return out;
  }

  /// The cluster's keys are not in a recording; what they signed for this plan is.
  result<std::string> next_signed() {
    if (signed_.empty())
      return failure{.reason = reason::unavailable, .message = "nothing was signed at this step"};
    auto out = std::move(signed_.front());
    signed_.pop_front();
    return out;
  }

  control::dependencies with_ = without_cluster();
  custom_kinds_ptr custom_ = std::make_shared<collector::custom_kinds_board>();
  std::deque<result<std::string>> signed_;
  control::registration what_;
  control::cache known_{std::vector<control::resource>{}};
};

result<void> play_step(std::string_view text, const subject* make, std::optional<incarnation>& life,
                       played& now) try {
  now.step = json::parse(text);
  auto kind = now.step.at("step").get<std::string>();
  if (kind == "message")
    return {};
  if (!make)
    return unplayable("this program has no such controller");
  if (kind == "starts")
    return life.emplace().start(*make, now.step);
  if (!life)
    return unplayable("no step `starts` comes before it");
  if (!life->learn(kind, now.step)) {
    OR_RETURN(now.out, life->call(kind, now.step));
  }
  return {};
} catch (const json::exception& e) {
  std::string_view why = e.what(); // behind the library's number
  return unplayable(std::string{why.substr(why.find("] ") + 2)});
}

} // namespace

result<void> play(const script& what, const subject* make,
                  const std::function<bool(const played&)>& each) {
  std::optional<incarnation> life;
  for (std::size_t i = 0; i < what.steps.size(); ++i) {
    played now{.number = i + 1};
    if (auto done = play_step(what.steps[i], make, life, now); !done)
      return unplayable("step " + std::to_string(now.number) + ": " + done.error().message);
    if (!each(now))
      break;
  }
  return {};
}

} // namespace troupe::debug
