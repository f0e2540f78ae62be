#include "tests/unit/actors/kubelet/small_api.hpp"

#include "actors/kernel/actor.hpp"

namespace troupe::kubelet::testing {

namespace {

using json = nlohmann::json;

std::string key_of(const std::string& resource, const json& object) {
  const auto& meta = object["metadata"];
  return resource + "/" + meta.value("namespace", "") + "/" + meta.value("name", "");
}

api::object_ptr object_of(const json& tree) {
  auto version = static_cast<revision>(std::stoull(tree["metadata"].value("resourceVersion", "1")));
  auto parsed = api::parse_object(share(api::encode(tree)), version);
  return std::make_shared<const api::object>(std::move(parsed).value());
}

api::response answer(int code, const json& body) {
  api::response out;
  out.code = code;
  out.body = share(body.dump());
  if (body.contains("metadata"))
    out.version =
      static_cast<revision>(std::stoull(body["metadata"].value("resourceVersion", "0")));
  return out;
}

api::response refused(int code, const char* reason) {
  return answer(code,
                {{"kind", "Status"}, {"reason", reason}, {"message", reason}, {"code", code}});
}

/// Each another text.
api::response token_for(const api::request& asked, instant now, int number) {
  auto tree = json::parse(asked.body);
  auto seconds = std::chrono::seconds{tree["spec"].value("expirationSeconds", 3600)};
  tree["status"] = {{"token", "token-" + std::to_string(number)},
                    {"expirationTimestamp", api::format_time(now + seconds)}};
  return answer(201, tree);
}

/// What a strategic merge patch of a status means, as far as the kubelet uses it.
void merge_status(json& into, json patch) {
  for (const auto* field : {"podIPs", "hostIPs"})
    if (patch[field].is_array() && patch[field].at(0).at("$patch") == "replace")
      patch[field].erase(patch[field].begin());
  if (into.is_null())
    into = json::object();
  auto conditions = into.value("conditions", json::array());
  for (const auto& one : patch["conditions"]) {
    auto same = std::find_if(conditions.begin(), conditions.end(),
                             [&](const json& old) { return old["type"] == one["type"]; });
    if (same == conditions.end())
      same = conditions.insert(same, json::object());
    same->merge_patch(one);
    if (one.contains("$patch"))
      conditions.erase(same);
  }
  patch["conditions"] = std::move(conditions);
  into.merge_patch(patch);
}

struct beat {
  using local_only = void;
};
using beating_api = client::api_actor::extend<proto::tell<beat>>;

const char* verb_name(api::verb v) {
  return v == api::verb::get      ? "get"
         : v == api::verb::create ? "create"
         : v == api::verb::patch  ? "patch"
         : v == api::verb::remove ? "delete"
                                  : "other";
}

} // namespace

void small_api::put(const std::string& resource, json object) {
  auto& meta = object["metadata"];
  if (!meta.contains("uid"))
    meta["uid"] = "uid-" + meta.value("name", "");
  meta["resourceVersion"] = std::to_string(++version);
  auto key = key_of(resource, object);
  auto fresh = !objects.contains(key);
  objects[key] = object;
  if (fresh && resource == "events")
    event_order_.push_back(key);
  publish(resource, fresh ? api::event::kind::added : api::event::kind::modified, object);
}

void small_api::erase(const std::string& key) {
  auto found = objects.find(key);
  if (found == objects.end())
    return;
  auto object = found->second;
  objects.erase(found);
  object["metadata"]["resourceVersion"] = std::to_string(++version);
  publish(key.substr(0, key.find('/')), api::event::kind::deleted, object);
}

void small_api::remove_pod(const std::string& name, std::int64_t grace, instant now) {
  auto object = objects.at("pods/default/" + name);
  object["metadata"]["deletionTimestamp"] = api::format_time(now + std::chrono::seconds(grace));
  object["metadata"]["deletionGracePeriodSeconds"] = grace;
  put("pods", std::move(object));
}

api::response small_api::serve(const api::request& asked, instant now) {
  before(asked);
  if (forbids && forbids(asked))
    return refused(403, "Forbidden");
  if (!takes_status && asked.resource == "pods" && asked.subresource == "status")
    return refused(503, "ServiceUnavailable");
  ++requests[std::string(verb_name(asked.verb)) + " " + asked.resource
             + (asked.subresource.empty() ? "" : "/" + asked.subresource)];
  auto key = asked.resource + "/" + asked.ns + "/" + asked.name;
  if (asked.subresource == "token")
    return gives_tokens ? token_for(asked, now, requests["create serviceaccounts/token"])
                        : refused(500, "InternalError");
  if (asked.verb == api::verb::create) {
    auto object = json::parse(asked.body);
    if (!asked.ns.empty())
      object["metadata"]["namespace"] = asked.ns;
    if (objects.contains(key_of(asked.resource, object)))
      return refused(409, "AlreadyExists");
    object["metadata"]["creationTimestamp"] = api::format_time(now);
    auto made = key_of(asked.resource, object);
    put(asked.resource, std::move(object));
    return answer(201, objects.at(made));
  }
  auto found = objects.find(key);
  if (found == objects.end())
    return refused(404, "NotFound");
  switch (asked.verb) {
  case api::verb::get: return answer(200, found->second);
  case api::verb::patch: {
    auto patch = json::parse(asked.body);
    if (patch.contains("metadata") && patch["metadata"].contains("uid")
        && patch["metadata"]["uid"] != found->second["metadata"]["uid"])
      return refused(409, "Conflict");
    auto object = found->second;
    if (asked.patch == api::patch_type::strategic)
      merge_status(object["status"], std::exchange(patch["status"], json::object()));
    object.merge_patch(patch);
    if (object != found->second)
      put(asked.resource, std::move(object));
    return answer(200, objects.at(key));
  }
  case api::verb::remove: {
    auto old = found->second;
    if (old["metadata"].value("uid", "") != asked.options.precondition_uid)
      return refused(409, "Conflict");
    erase(key);
    return answer(200, old);
  }
  default: return refused(405, "MethodNotAllowed");
  }
}

result<client::watch_opened> small_api::open(const api::request& asked, instant now) {
  before(asked);
  if (forbids && forbids(asked))
    return failure{reason::forbidden, "no such watch"};
  ++requests["watch " + asked.resource];
  const auto& selector = asked.options.field_selector;
  auto& made = watches[++streams_];
  made.key = asked.resource + "/" + asked.ns + "/" + selector.substr(selector.find('=') + 1);
  made.asked_at = now;
  if (const auto* there = find(made.key))
    made.ready.push_back({api::event::kind::added, object_of(*there), {}});
  return client::watch_opened{streams_};
}

void small_api::flush(watch& w, bool heartbeat) const {
  if (w.asked.open() && !watches_lag && !w.ready.empty()) {
    client::events one;
    one.list.push_back(w.ready.front());
    w.ready.erase(w.ready.begin());
    w.asked.answer(std::move(one));
  } else if (heartbeat) {
    w.asked.answer(client::events{});
  }
}

void small_api::publish(const std::string& resource, api::event::kind what, const json& object) {
  on_change();
  for (auto& [id, w] : watches)
    if (w.key == key_of(resource, object)) {
      w.ready.push_back({what, object_of(object), {}});
      flush(w, false);
    }
  if (resource != "pods" && resource != "services")
    return;
  auto news = std::make_shared<client::informed::news>();
  news->resource = resource;
  news->events.push_back({what, object_of(object), {}});
  news->upto = static_cast<revision>(version);
  for (const auto& to : subscribers)
    kernel::tell(to, client::informed{news});
}

void small_api::tell_all(const std::string& resource, const client::informed_actor& to) const {
  auto news = std::make_shared<client::informed::news>();
  news->resource = resource;
  news->whole = true;
  for (const auto& [key, object] : objects)
    if (key.starts_with(resource + "/"))
      news->events.push_back({api::event::kind::added, object_of(object), {}});
  news->upto = static_cast<revision>(version);
  kernel::tell(to, client::informed{news});
}

const json* small_api::find(const std::string& key) const {
  auto found = objects.find(key);
  return found == objects.end() ? nullptr : &found->second;
}

json small_api::status(const std::string& pod) const {
  const auto* object = find("pods/default/" + pod);
  return object == nullptr ? json(nullptr) : object->value("status", json::object());
}

std::vector<std::string> small_api::events() const {
  std::vector<std::string> out;
  for (const auto& key : event_order_)
    if (const auto* event = find(key))
      out.push_back(event->value("reason", ""));
  return out;
}

client::api_actor spawn_api(const kernel::place& at, std::shared_ptr<small_api> state) {
  return kernel::spawn<beating_api, kernel::stateless>(
    at, [state](kernel::self_ptr<beating_api, kernel::stateless> self) {
      self->after(client::heartbeat / 2, beat{});
      return beating_api::behavior_type{
        [self, state](const client::call& m) -> kernel::reply<client::called> {
          return client::called{state->serve(m.what, self->now())};
        },
        [self, state](const client::open_watch& m) -> kernel::reply<client::watch_opened> {
          return kernel::answer(state->open(m.what, self->now()));
        },
        [self, state](const client::next_events& m) -> kernel::reply<client::events> {
          auto found = state->watches.find(m.stream);
          if (found == state->watches.end())
            return kernel::answer(failure{reason::gone, "the watch is gone"});
          auto later = found->second.asked = self->promise<client::events>();
          found->second.asked_at = self->now();
          state->flush(found->second, false);
          return later;
        },
        [state](const client::close_watch& m) { state->watches.erase(m.stream); },
        [self, state](const beat&) {
          std::erase_if(state->watches,
                        [&](const auto& w) { return self->now() - w.second.asked_at > 1min; });
          for (auto& [id, w] : state->watches)
            state->flush(w, true);
          self->after(client::heartbeat / 2, beat{});
        },
      };
    });
}

client::informer_actor spawn_informer(const kernel::place& at, std::shared_ptr<small_api> state,
                                      std::string resource) {
  return kernel::spawn<client::informer_actor, kernel::stateless>(
    at, [state, resource](kernel::self_ptr<client::informer_actor, kernel::stateless>) {
      return client::informer_actor::behavior_type{
        [state, resource](const client::inform& m) {
          if (raw(m.told) != 0)
            return;
          if (std::find(state->subscribers.begin(), state->subscribers.end(), m.who)
              == state->subscribers.end())
            state->subscribers.push_back(m.who);
          state->tell_all(resource, m.who);
        },
      };
    });
}

} // namespace troupe::kubelet::testing
