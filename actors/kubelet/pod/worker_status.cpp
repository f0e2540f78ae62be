// What a worker tells the API: its pod's status, and events.
#include "actors/kubelet/pod/status.hpp"
#include "actors/kubelet/pod/worker_state.hpp"
#include "actors/kubelet/requests.hpp"
#include "config/api/json_text.hpp"
#include "config/api/peek.hpp"
#include "config/codec/json.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::kubelet::work {

namespace {

using json = nlohmann::json;

constexpr auto message_deadline = 30s;
constexpr auto quick_start = 500ms; // containerd takes 200 for a pod whose image is there
constexpr unsigned most_hushes = 10; // of that length, while the start waits for a slow master

constexpr const char* optional_fields[] = {"reason",
                                           "message",
                                           "podIP",
                                           "podIPs",
                                           "hostIP",
                                           "hostIPs",
                                           "startTime",
                                           "initContainerStatuses",
                                           "containerStatuses",
                                           "ephemeralContainerStatuses"};
constexpr std::string_view own_conditions[] = {"PodReadyToStartContainers", "Initialized",
                                               "ContainersReady", "Ready", "PodScheduled"};

json parsed(std::string_view text) {
  auto out = codec::read_json(text);
  return out ? std::move(*out) : json(nullptr);
}

/// What was told last, though the API may not have it yet.
const std::string& last_words(const state& s) {
  return !s.to_tell.empty() ? s.to_tell : s.telling ? s.under_way : s.told;
}

/// The object that is known has all that was told, or was changed by others since.
bool caught_up(const state& s) {
  return !s.telling && s.to_tell.empty() && s.object->meta.version >= s.told_at;
}

json status_of_object(const state& s) {
  auto raw = api::peek_raw(*s.object->body, {"status"});
  auto out = raw ? parsed(*raw) : json(nullptr);
  // A patch drops the null that was told. Without it the same status would be told again.
  if (auto all = out.find("conditions"); all != out.end() && all->is_array())
    for (auto& condition : *all)
      if (condition.is_object() && condition.value("type", "") == "PodScheduled")
        condition.emplace("lastProbeTime", nullptr);
  return out;
}

/// The status as the API has it, with our own last words in place of what it may not show yet.
json status_before(const state& s) {
  auto theirs = status_of_object(s);
  if (last_words(s).empty() || caught_up(s))
    return theirs;
  auto ours = parsed(last_words(s));
  if (theirs.is_object() && theirs.contains("conditions"))
    for (const auto& condition : theirs["conditions"]) {
      auto type = condition.value("type", std::string());
      auto known = false;
      for (auto& mine : ours["conditions"])
        if (mine.value("type", std::string()) == type) {
          known = true;
          if (type == "PodScheduled")
            mine = condition;
        }
      if (!known)
        ours["conditions"].push_back(condition);
    }
  return ours;
}

bool is_foreign(const json& condition) {
  auto type = condition.value("type", "");
  return std::ranges::count(own_conditions, type) == 0
         && std::ranges::count(passing_conditions, type) == 0
         && condition.value("reason", "") != "TerminationByKubelet";
}

bool has_condition(const json& status, std::string_view type) {
  const auto& all = status["conditions"];
  return std::any_of(all.begin(), all.end(),
                     [&](const json& one) { return one.value("type", "") == type; });
}

/// Others have changed what only we know: the node controller, while it could not see us.
bool contradicted(const state& s, const json& ours) {
  if (!caught_up(s))
    return false;
  auto theirs = status_of_object(s);
  if (!theirs.is_object() || !theirs.contains("conditions"))
    return true;
  auto same = [](const json& a, const json& b, const char* field) {
    return a.value(field, std::string()) == b.value(field, std::string());
  };
  for (auto type : passing_conditions)
    if (has_condition(theirs, type) && !has_condition(ours, type))
      return true;
  const auto& shown = theirs["conditions"];
  return !same(theirs, ours, "phase")
         || !std::all_of(ours["conditions"].begin(), ours["conditions"].end(),
                         [&](const json& mine) {
                           return std::any_of(shown.begin(), shown.end(), [&](const json& c) {
                             return same(c, mine, "type") && same(c, mine, "status");
                           });
                         });
}

bool is_last_words(const state& s, const std::string& text) {
  return last_words(s).empty() ? std::hash<std::string>{}(text) == s.told_print
                               : text == last_words(s);
}

void send(pointer self, json status);

void tell_again(pointer self, duration in) {
  self->after(in, resumed{[self] { sync(self); }});
}

void told(pointer self, const result<client::called>& r) {
  auto& s = self->state;
  std::string text;
  text.swap(s.under_way);
  s.telling = false;
  auto why = r ? failure_in(r->answer) : std::optional(r.error());
  if (!why) {
    s.told = std::move(text);
    s.told_print = std::hash<std::string>{}(s.told);
    s.told_at = r->answer.version;
    drop_told(s);
    if (s.object->meta.version > s.told_at) // others wrote meanwhile, perhaps over it
      tell_again(self, 0ns);
  } else if (why->reason == reason::not_found || why->reason == reason::conflict) {
    s.to_tell.clear(); // it is gone, or another one: the watch will say
    tell_again(self, s.with->follow_contents); // unless the write only lost a race
  } else if (s.to_tell.empty()) {
    kernel::trace::also_caused_by(s.to_tell_of);
    tell_again(self, 1s);
  }
  if (!s.to_tell.empty()) {
    kernel::trace::also_caused_by(s.to_tell_of);
    return send(self, parsed(s.to_tell));
  }
  if (s.after_told)
    std::exchange(s.after_told, nullptr)(
      why && (http_code(why->reason) >= 500 || why->reason == reason::too_many_requests));
}

/// As a strategic merge patch: conditions are merged by their type, so those of others are left out
/// and left alone. Addresses would be merged, too.
void make_patch(json& status) {
  for (const auto* field : optional_fields)
    if (!status.contains(field))
      status[field] = nullptr; // a patch keeps what it does not name
  for (const auto* field : {"podIPs", "hostIPs"})
    if (status[field].is_array())
      status[field].insert(status[field].begin(), json::object({{"$patch", "replace"}}));
  auto& conditions = status["conditions"];
  conditions.erase(std::remove_if(conditions.begin(), conditions.end(), is_foreign),
                   conditions.end());
  for (auto& condition : conditions)
    for (const auto* why : {"reason", "message"})
      if (!condition.contains(why))
        condition[why] = nullptr; // of when it did not hold
}

/// `status` is `to_tell` as a tree.
void send(pointer self, json status) {
  auto& s = self->state;
  s.telling = true;
  s.under_way = std::exchange(s.to_tell, {});
  make_patch(status);
  for (auto type : passing_conditions) // to delete what is not there does no harm
    if ((s.told.find(type) != std::string::npos || s.object->body->find(type) != std::string::npos)
        && !has_condition(status, type))
      status["conditions"].push_back({{"type", type}, {"$patch", "delete"}});
  std::string body;
  api::append_tree(body, {{"metadata", {{"uid", s.uid}}}, {"status", std::move(status)}});
  auto request =
    patch_request(node_user(s.with->node->name), {"", "pods", s.spec.meta.ns, s.spec.meta.name},
                  "status", std::move(body));
  request.patch = api::patch_type::strategic;
  self->ask(s.with->api, client::call{std::move(request)}, client::call_deadline)
    .then([self](const result<client::called>& r) { told(self, r); });
}

/// A master that is slow to give a token is not helped by one more write.
void end_hush_later(pointer self, unsigned left) {
  self->after(quick_start, resumed{[self, left] {
                auto& s = self->state;
                if (s.awaits_api && left > 1)
                  return end_hush_later(self, left - 1);
                s.hushed = false;
                if (auto next = std::exchange(s.untold, {}); next && !s.gone && !s.removed)
                  tell_status(self, *next);
              }});
}

} // namespace

void drop_told(state& s) {
  if (caught_up(s))
    std::string{}.swap(s.told);
}

void tell_status(pointer self, const plan& next) {
  auto& s = self->state;
  s.untold.reset();
  if (s.hushed && s.seen.containers.empty() && !next.steps.empty() && !s.spec.meta.deleted) {
    s.untold = next;
    return;
  }
  auto status =
    status_of(s.spec, s.seen, s.known, next,
              {s.with->node->address, s.with->runtime_name, s.with->node->second_address},
              status_before(s), self->now());
  std::string text;
  api::append_tree(text, status);
  if (is_last_words(s, text) && !contradicted(s, status))
    return;
  s.to_tell = std::move(text);
  s.to_tell_of = kernel::trace::current_cause();
  if (!s.telling)
    send(self, std::move(status));
}

void hush(pointer self) {
  if (!std::exchange(self->state.hushed, true))
    end_hush_later(self, most_hushes);
}

namespace {

/// Kubernetes' limit for all of a pod.
constexpr std::size_t longest_words = 12U << 10;

/// A container that has ended and was not asked yet.
struct ended_container {
  std::string id;
  std::string message; // its terminationMessagePath, on the node
  std::string log;     // where that may stand in for it
};

std::vector<ended_container> unheard(const state& s) {
  std::vector<ended_container> out;
  for (const auto& c : s.seen.containers) {
    const auto* of = s.spec.find(c.name);
    if (of == nullptr || c.state != runtime::container_state::exited || s.words.contains(c.id))
      continue;
    auto uses_log = of->fallback_to_logs && c.exit_code != 0;
    out.push_back({c.id, message_file(s.spec, c.name, c.attempt, *s.with->node),
                   uses_log ? c.log_path : std::string()});
  }
  return out;
}

} // namespace

void add_last_words(state& s) {
  auto most =
    longest_words / std::max<std::size_t>(s.spec.init.size() + s.spec.containers.size(), 1);
  for (auto& c : s.seen.containers)
    if (auto said = s.words.find(c.id); said != s.words.end() && !said->second.empty())
      c.message += (c.message.empty() ? "" : ": ") + said->second.substr(0, most);
}

void hear_last_words(pointer self, std::function<void()> then) {
  auto& s = self->state;
  std::erase_if(s.words, [&](const auto& one) {
    return std::none_of(s.seen.containers.begin(), s.seen.containers.end(),
                        [&](const auto& c) { return c.id == one.first; });
  });
  auto asked = s.gone ? std::vector<ended_container>() : unheard(s);
  if (asked.empty()) {
    add_last_words(s);
    return then();
  }
  using words = std::map<std::string, std::string>;
  auto job = [machine = s.with->host, asked = std::move(asked)]() -> result<words> {
    words out;
    for (const auto& one : asked) {
      OR_RETURN(out[one.id], machine->last_words(one.message, one.log));
    }
    return out;
  };
  kernel::run(*self, *s.with->files, std::move(job), message_deadline)
    .then(unless_outdated(self, [self, then = std::move(then)](result<words> r) {
      if (r)
        self->state.words.merge(*r);
      add_last_words(self->state);
      then();
    }));
}

void note(pointer self, bool warning, std::string reason, std::string message,
          const std::string& container_name) {
  const auto& s = self->state;
  if (!s.object)
    return;
  self->tell(
    s.with->recorder,
    happened{"Pod", s.spec.meta.ns, s.spec.meta.name, s.uid,
             container_name.empty() ? std::string() : "spec.containers{" + container_name + "}",
             warning, std::move(reason), std::move(message)});
}

} // namespace troupe::kubelet::work
