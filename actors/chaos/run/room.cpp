#include "actors/chaos/run/room.hpp"

#include "actors/chaos/run/answers.hpp"
#include "config/api/object.hpp"

namespace troupe::chaos {
namespace {

using nlohmann::json;

constexpr duration room_pause = 200ms; // between two tries

/// The request that deletes it, unless its run lives. Throws json::exception.
std::optional<call> removal_of(const json& meta, instant now) {
  const auto name = meta.at("name").get<std::string>();
  const auto renewed =
    api::parse_time(meta.value("annotations", json::object()).value(room::heartbeat, ""));
  if (!renewed || *renewed + room::abandoned_after > now || meta.contains("deletionTimestamp")
      || name != "troupe-chaos-" + meta.at("labels").value(room::label, ""))
    return std::nullopt;
  const json same{{"uid", meta.at("uid")}, {"resourceVersion", meta.at("resourceVersion")}};
  return call{.method = "DELETE",
              .target = "/api/v1/namespaces/" + name,
              .body = json{{"preconditions", same}}.dump()};
}

std::vector<call> removals_in(const std::string& list, instant now) try {
  std::vector<call> out;
  for (const auto& one : json::parse(list).value("items", json::array()))
    if (auto removal = removal_of(one.at("metadata"), now))
      out.push_back(std::move(*removal));
  return out;
} catch (const json::exception&) {
  return {}; // nothing is deleted on a guess
}

} // namespace

void room::sweep(std::function<void(const std::string&)> deleted) {
  world_.ask({.target = std::string{"/api/v1/namespaces?labelSelector="} + label},
             [this, tell = std::move(deleted)](result<answer> said) {
               const auto list = body_of(std::move(said));
               for (const auto& removal : removals_in(list.value_or("{}"), world_.now()))
                 world_.ask(removal, [tell, target = removal.target](result<answer> r) {
                   if (body_of(std::move(r)))
                     tell(target.substr(target.rfind('/') + 1));
                 });
             });
}

void room::open() {
  if (state_ != state::opening)
    return;
  json meta{{"name", name()}, {"labels", {{label, id_}}}};
  if (!keep_)
    meta["annotations"][heartbeat] = api::format_time(world_.now());
  const json object{{"apiVersion", "v1"}, {"kind", "Namespace"}, {"metadata", meta}};
  asking_ = true;
  world_.ask({.method = "POST", .target = "/api/v1/namespaces", .body = object.dump()},
             [this](result<answer> said) {
               asking_ = false;
               const auto made = body_of(std::move(said));
               const bool taken = !made && http_code(made.error().reason) == 409;
               if (made || (taken && may_exist_)) {
                 may_exist_ = true;
                 world_.after(renewed_every, [this] { renew(); });
                 return await_account(50);
               }
               trouble_ = taken ? "it is there already; choose another --id" : made.error().message;
               may_exist_ = may_exist_ || is_unknown(made.error());
               if (state_ == state::opening && (taken || is_final(made.error())))
                 state_ = state::refused;
               world_.after(room_pause, [this] { open(); });
             });
}

/// No pod is admitted without it. If it never comes, whoever makes pods says so.
void room::await_account(int tries) {
  world_.ask({.target = path() + "/serviceaccounts/default", .deadline = 1s},
             [this, tries](result<answer> said) {
               if (state_ != state::opening)
                 return;
               if (const auto found = body_of(std::move(said));
                   found || is_final(found.error()) || tries == 0)
                 state_ = state::open;
               else
                 world_.after(room_pause, [this, tries] { await_account(tries - 1); });
             });
}

void room::renew() {
  if (keep_ || state_ == state::closing)
    return;
  json patch;
  patch["metadata"]["annotations"][heartbeat] = api::format_time(world_.now());
  world_.ask({.method = "PATCH",
              .target = path(),
              .body = patch.dump(),
              .content_type = "application/merge-patch+json"},
             [](const result<answer>&) {}); // many in a row may fail
  world_.after(renewed_every, [this] { renew(); });
}

void room::close() {
  state_ = state::closing;
  if (!keep_)
    remove(false);
}

void room::remove(bool deleted) {
  if (asking_)
    return world_.after(room_pause, [this] { remove(false); });
  if (!may_exist_)
    return;
  world_.ask(
    {.method = deleted ? "GET" : "DELETE", .target = path()}, [this, deleted](result<answer> said) {
      const auto there = body_of(std::move(said));
      may_exist_ = there || there.error().reason != reason::not_found;
      trouble_ = there ? "its objects are still being deleted" : there.error().message;
      world_.after(room_pause, [this, done = deleted || there.has_value()] { remove(done); });
    });
}

} // namespace troupe::chaos
