#include "actors/kubelet/statics/keeper.hpp"

#include "actors/kernel/actor.hpp"
#include "actors/kubelet/requests.hpp"
#include "actors/kubelet/statics/folder.hpp"
#include "actors/kubelet/statics/mirror.hpp"
#include "config/api/peek.hpp"
#include "config/base/without_values.hpp"
#include "config/pki/files.hpp"

#include <iostream>

namespace troupe::kubelet::statics {

struct files_changed {
  using local_only = void;
  bool by_time = false;
};
struct read_files {
  using local_only = void;
};
struct fetch_url {
  using local_only = void;
};
struct try_mirrors {
  using local_only = void;
};

namespace {

constexpr duration files_settle = 200ms; // editors save in several steps
constexpr duration read_within = 30s;

using pod_name = std::pair<std::string, std::string>;  // namespace first
using manifests = std::map<std::string, result<json>>; // by file

/// All that has one name.
struct slot {
  api::object_ptr own; // runs, or is ending
  api::object_ptr mirror;
  copied_at copied;
  bool asks = false;                     // the API
  mirror_step tried = mirror_step::none; // not again before the next round
  std::string refusal;                   // the last that was told
};

struct keeper_state {
  keeper_state() = default;
  keeper_settings with;
  std::shared_ptr<folder> source;
  bool reads = false;
  bool read_again = false;
  bool files_known = false;
  std::map<std::string, json> last_good; // by file
  std::set<std::string> complaints;      // of the last reading
  std::string fetch_fault;
  std::map<pod_name, json> wanted;
  std::map<pod_name, slot> slots;
  std::uint64_t version = 0;
  client::informed_actor manager;
  revision pods_told{};
};
using keeper_interface =
  keeper_actor::extend<proto::tell<client::informed>, proto::tell<files_changed>,
                       proto::tell<read_files>, proto::tell<fetch_url>, proto::tell<try_mirrors>>;
using pointer = kernel::self_ptr<keeper_interface, keeper_state>;

/// Also to the log: there may be no master to take an event.
void complain(pointer self, const char* why, const std::string& text) {
  const auto& with = self->state.with;
  std::cerr << "troupe: " + text + "\n";
  // The name of a file may be any bytes.
  auto valid = json::parse(json(text).dump(-1, ' ', false, json::error_handler_t::replace));
  self->tell(with.recorder, happened{"Node", {}, with.node, with.node, {}, true, why, valid});
}

// -- mirrors -------------------------------------------------------------------------------------

void tend_mirror(pointer self, const pod_name& name);

/// `then` runs when it went well.
void ask_api(pointer self, const pod_name& name, api::request what,
             const std::function<void(slot&, const api::response&)>& then) {
  self->state.slots[name].asks = true;
  self->ask(self->state.with.api, client::call{std::move(what)}, client::call_deadline)
    .then([self, name, then](const result<client::called>& r) {
      auto& one = self->state.slots[name];
      one.asks = false;
      auto why = r ? failure_in(r->answer) : std::optional{r.error()};
      if (!why)
        then(one, r->answer);
      else if (one.tried == mirror_step::create && !one.mirror && http_code(why->reason) < 500
               && std::exchange(one.refusal, why->message) != why->message)
        complain(self, "FailedMirrorPod",
                 "static pod " + name.second + " has no mirror pod yet: "
                   + without_values(why->message));
      tend_mirror(self, name);
    });
}

void tend_mirror(pointer self, const pod_name& name) {
  auto& s = self->state;
  auto& one = s.slots[name];
  auto step = plan_mirror(one.own.get(), one.mirror.get(), one.copied);
  if (!s.files_known || s.pods_told == revision{} || one.asks
      || std::exchange(one.tried, step) == step)
    return;
  auto user = node_user(s.with.node);
  about pod{"", "pods", name.first, name.second};
  auto nothing = [](slot&, const api::response&) {};
  if (step == mirror_step::remove) {
    ask_api(self, name, remove_pod_request(user, pod.ns, pod.name, one.mirror->meta.uid), nothing);
  } else if (step == mirror_step::create) {
    ask_api(self, name, get_request(user, {"", "nodes", {}, s.with.node}),
            [=, own = one.own](slot&, const api::response& node) {
              auto body = new_mirror(*own, api::peek_text(*node.body, {"metadata", "uid"}));
              ask_api(self, name, create_request(user, pod, body.dump()), nothing);
            });
  } else if (step == mirror_step::copy_status) {
    copied_at now{one.own->meta.version, one.mirror->meta.version};
    ask_api(self, name,
            patch_request(user, pod, "status", mirror_status(*one.own, *one.mirror).dump()),
            [now](slot& done, const api::response& answer) {
              done.copied = {now.own, std::max(now.mirror, answer.version)};
              done.tried = mirror_step::none;
            });
  }
}

void tend_mirrors(pointer self) {
  std::erase_if(self->state.slots, [](const auto& one) {
    return !one.second.own && !one.second.mirror && !one.second.asks;
  });
  for (const auto& [name, one] : self->state.slots)
    tend_mirror(self, name);
}

void learn_mirrors(pointer self, const client::informed::news& news) {
  auto& s = self->state;
  if (news.whole)
    for (auto& [name, one] : s.slots)
      one.mirror = nullptr;
  for (const auto& e : news.events) {
    bool mirrors =
      e.what != api::event::kind::deleted && e.of->meta.annotations.contains(mirror_annotation);
    s.slots[{e.of->meta.ns, e.of->meta.name}].mirror = mirrors ? e.of : nullptr;
  }
  s.pods_told = news.upto;
  tend_mirrors(self);
}

// -- the pods ------------------------------------------------------------------------------------

api::object_ptr next_version(pointer self, const json& tree) {
  auto read = api::parse_object(share(api::encode(tree)), revision{++self->state.version});
  return std::make_shared<const api::object>(std::move(read).value());
}

void tell_manager(pointer self) {
  if (!self->state.files_known)
    return;
  auto news = std::make_shared<client::informed::news>();
  *news = {.resource = "staticpods", .whole = true};
  for (const auto& [name, one] : self->state.slots)
    if (one.own)
      news->events.push_back({.of = one.own});
  self->tell(self->state.manager, client::informed{std::move(news)});
}

/// A pod whose file has changed ends with its grace; only then its successor begins.
void follow_files(pointer self) {
  auto& s = self->state;
  auto now = api::format_time(self->now());
  for (const auto& [name, pod] : s.wanted)
    if (auto& own = s.slots[name].own; !own) {
      auto tree = pod; // with a start time its worker looks first whether it runs already
      tree["status"] = {{"phase", "Pending"}, {"startTime", now}};
      own = next_version(self, tree);
    }
  for (auto& [name, one] : s.slots) {
    if (!one.own || one.own->meta.deleted
        || (s.wanted.contains(name) && s.wanted[name]["metadata"]["uid"] == one.own->meta.uid))
      continue;
    auto tree = api::to_tree(*one.own);
    std::chrono::seconds grace{tree["spec"].value("terminationGracePeriodSeconds", 30)};
    tree["metadata"].update({{"deletionTimestamp", api::format_time(self->now() + grace)},
                             {"deletionGracePeriodSeconds", grace.count()}});
    one.own = next_version(self, tree);
  }
  tell_manager(self);
  tend_mirrors(self);
}

/// A worker's patch of the status, or its deletion of a pod that has ended.
result<client::called> serve_worker(pointer self, const api::request& r) {
  auto found = self->state.slots.find({r.ns, r.name});
  bool removes = r.verb == api::verb::remove;
  if (r.resource != "pods" || (!removes && r.verb != api::verb::patch))
    return failure{.reason = reason::forbidden,
                   .message = "a static pod may not use " + r.resource};
  auto uid = removes ? r.options.precondition_uid : api::peek_text(r.body, {"metadata", "uid"});
  if (found == self->state.slots.end() || !found->second.own || found->second.own->meta.uid != uid)
    return failure{.reason = reason::not_found, .message = "there is no static pod " + r.name};
  auto& own = found->second.own;
  client::called out;
  if (removes) {
    own = nullptr;
  } else {
    OR_RETURN(auto tree, patched(api::to_tree(*own), r.body));
    own = next_version(self, tree);
    out.answer.version = own->meta.version;
  }
  follow_files(self);
  return out;
}

// -- the files -----------------------------------------------------------------------------------

/// A slip in a file does not end the pod that it made. Answers what is wrong.
std::set<std::string> take_files(keeper_state& s, const manifests& all) {
  std::set<std::string> wrong;
  std::erase_if(s.last_good, [&](const auto& one) { return !all.contains(one.first); });
  for (const auto& [file, pod] : all)
    if (pod)
      s.last_good[file] = *pod;
    else
      wrong.insert(file + ": " + pod.error().message);
  s.wanted.clear();
  for (const auto& [file, pod] : s.last_good)
    if (const auto& meta = pod["metadata"];
        !s.wanted.emplace(pod_name{meta.value("namespace", ""), meta.value("name", "")}, pod)
           .second)
      wrong.insert(file + ": an earlier file has a pod of this name");
  s.files_known = true;
  return wrong;
}

void read_soon(pointer self) {
  self->state.read_again = std::exchange(self->state.reads, true);
  if (!self->state.read_again)
    self->after(files_settle, read_files{});
}

result<manifests> read_all(const folder* from, const url_source& url, const std::string& node) {
  manifests out;
  if (from) {
    OR_RETURN(auto files, from->read());
    for (const auto& [file, bytes] : files)
      out.emplace(file, bytes ? read_manifest(*bytes, node) : result<json>{bytes.error()});
  }
  if (std::error_code none; url.fetch && std::filesystem::exists(url.copy, none)) {
    OR_RETURN(auto bytes, pki::read_file(url.copy));
    auto pods = read_manifests(bytes, node);
    if (!pods)
      out.emplace(url.copy, pods.error());
    for (std::size_t i = 0; pods && i < pods->size(); ++i)
      out.emplace("staticPodURL, object " + std::to_string(i + 1), result<json>(pods->at(i)));
  }
  return out;
}

/// True: the copy is another now.
result<bool> renew_copy(const url_source& url, const std::string& node) {
  OR_RETURN(auto bytes, url.fetch());
  if (auto old = pki::read_file(url.copy); old && *old == bytes)
    return false;
  CHECK_RETURN(read_manifests(bytes, node));
  CHECK_RETURN(pki::write_file(url.copy, bytes, pki::secrecy::secret));
  return true;
}

void fetch_now(pointer self) {
  auto job = [url = self->state.with.url, node = self->state.with.node] {
    return renew_copy(url, node);
  };
  kernel::run(*self, *self->state.with.files, job, read_within).then([self](const result<bool>& r) {
    auto why = r ? "" : "staticPodURL: " + r.error().message + "; its pods stay as they are";
    if (std::exchange(self->state.fetch_fault, why) != why && !r)
      complain(self, "InvalidStaticPod", why);
    if (r && *r)
      read_soon(self);
    self->after(self->state.with.url.every, fetch_url{});
  });
}

void read_now(pointer self) {
  auto job = [from = self->state.source, url = self->state.with.url, node = self->state.with.node] {
    return read_all(from.get(), url, node);
  };
  self->state.read_again = false;
  kernel::run(*self, *self->state.with.files, job, read_within)
    .then([self](const result<manifests>& r) {
      auto& s = self->state;
      auto wrong = r ? take_files(s, *r) : std::set{s.with.path + ": " + r.error().message};
      for (const auto& text : wrong)
        if (!s.complaints.contains(text))
          complain(self, "InvalidStaticPod", "static pod " + text);
      s.complaints = std::move(wrong);
      follow_files(self);
      s.reads = false;
      if (s.read_again)
        read_soon(self);
    });
}

keeper_interface::behavior_type keep(pointer self, keeper_settings with) {
  auto& s = self->state;
  s.with = std::move(with);
  s.version = static_cast<std::uint64_t>(self->monotonic() / 1us); // above its predecessor's
  s.files_known = s.with.path.empty() && !s.with.url.fetch;
  if (!s.with.path.empty())
    s.source = std::make_shared<folder>(
      s.with.path, [to = keeper_interface{self}] { kernel::tell(to, files_changed{}); });
  if (!s.files_known)
    self->after(0s, files_changed{.by_time = true});
  if (s.with.url.fetch)
    self->after(0s, fetch_url{});
  self->after(0s, try_mirrors{});
  const failure unwatched{.reason = reason::forbidden, .message = "a static pod may watch nothing"};
  return {
    [self](const client::call& m) -> kernel::reply<client::called> {
      return kernel::answer(serve_worker(self, m.what));
    },
    [=](const client::open_watch&) -> kernel::reply<client::watch_opened> {
      return kernel::answer(unwatched);
    },
    [=](const client::next_events&) -> kernel::reply<client::events> {
      return kernel::answer(unwatched);
    },
    [](const client::close_watch&) {},
    [self](const client::inform& m) {
      self->state.manager = m.who;
      tell_manager(self);
    },
    [self](const client::informed& m) { learn_mirrors(self, *m.what); },
    [self](const files_changed& m) {
      if (m.by_time)
        self->after(std::max(self->state.with.check, files_settle), m);
      read_soon(self);
    },
    [self](const read_files&) { read_now(self); },
    [self](const fetch_url&) { fetch_now(self); },
    [self](const try_mirrors& m) {
      self->after(client::inform_every, m);
      self->tell(self->state.with.pod_informer, client::inform{self, self->state.pods_told});
      for (auto& [name, one] : self->state.slots)
        if (!one.asks)
          one.tried = mirror_step::none;
      tend_mirrors(self);
    },
  };
}

} // namespace

keeper_actor spawn_keeper(const kernel::place& at, keeper_settings with) {
  return kernel::spawn<keeper_interface, keeper_state>(at, keep, std::move(with));
}

} // namespace troupe::kubelet::statics
