#include "actors/kubelet/references/keeper.hpp"

#include "actors/kernel/actor.hpp"
#include "actors/kubelet/requests.hpp"
#include "config/base/effort.hpp"

#include <deque>
#include <iostream>

namespace troupe::kubelet::referenced {
namespace {

constexpr std::size_t reads_at_once = 32;
constexpr std::size_t keeper_mailbox = 65'536;
constexpr duration first_retry = 50ms;
constexpr duration longest_retry = 2s; // while no master answers
constexpr unsigned most_refusals = 4;  // of one read, 750 ms in all

using object_key = std::pair<std::string, reference>; // namespace first
using askers = std::vector<kernel::promise<object_is>>;
using verdict = last_known::verdict;

struct kept {
  object_key key;
  std::map<pod_id, worker_actor> users;
  std::string node; // of one of them: who asks the API
  last_known is;
  std::optional<failure> problem; // of the last read
  askers waiting;                 // for the next read
  bool reading = false;           // or in the line for it
  bool read_again = false;
  unsigned refusals = 0;
  bool watching = false; // then exactly one question of the watch is under way
  bool pausing = false;  // before the next read and watch
  duration pause{};
};
using kept_ptr = std::shared_ptr<kept>;

struct keeper_state {
  keeper_state() = default;
  keeper_settings with;
  std::map<object_key, kept_ptr> objects;
  std::map<pod_id, std::set<object_key>> uses;
  std::map<std::string, kernel::promise<kernel::done>> managers; // by node
  std::deque<kept_ptr> line;                                     // for a read
  std::size_t reads = 0;
  std::size_t watches = 0;
  bool complained = false;
};
using keeper_interface = keeper_actor::extend<proto::tell<resumed>>;
using keeper_ptr = kernel::self_ptr<keeper_interface, keeper_state>;

void read(keeper_ptr self, const kept_ptr& k);

api::request request_for(const kept& k) {
  const auto& [ns, what] = k.key;
  return get_request(node_user(k.node),
                     {"", what.secret ? "secrets" : "configmaps", ns, what.name});
}

void tell_users(keeper_ptr self, const kept& k) {
  effort::visited(k.users.size());
  for (const auto& [id, worker] : k.users)
    self->tell(worker, references_changed{});
}

/// An object outlives its last user until its watch has ended.
void forget_if_unused(keeper_state& s, const kept_ptr& k) {
  if (k->users.empty() && !k->watching)
    s.objects.erase(k->key);
}

/// Reads it again after a pause, and then tries to watch it.
void try_later(keeper_ptr self, const kept_ptr& k, const failure& why) {
  if (std::exchange(k->pausing, true))
    return;
  auto refused = http_code(why.reason) < 500 && why.reason != reason::gone;
  auto most = refused ? self->state.with.poll : longest_retry;
  k->pause = std::min(std::max(2 * k->pause, first_retry), most);
  self->after(k->pause, resumed{[self, held = std::weak_ptr{k}] {
                if (auto it = held.lock()) {
                  it->pausing = false;
                  read(self, it);
                }
              }});
}

// -- watches -------------------------------------------------------------------------------------

bool needs_watch(const kept& k) {
  return !k.users.empty() && !(k.is.value() && k.is.value()->immutable);
}

/// A stream is closed only between two questions: a question that fails would make the failover
/// leave a healthy master.
void end_watch(keeper_ptr self, const kept_ptr& k, std::optional<std::uint64_t> stream,
               const failure& why) {
  auto& s = self->state;
  if (stream)
    self->tell(s.with.api, client::close_watch{*stream});
  k->watching = false;
  --s.watches;
  if (needs_watch(*k))
    try_later(self, k, why);
  forget_if_unused(s, k);
}

/// False: the watch is over. A watch begins with the object, if that exists.
bool take_events(keeper_ptr self, const kept_ptr& k, const client::events& news, bool first) {
  using kind = api::event::kind;
  const api::event* last = nullptr;
  auto goes_on = !news.ended;
  for (const auto& e : news.list)
    if (e.what == kind::error)
      goes_on = false;
    else if (e.what != kind::bookmark)
      last = &e;
  auto at = last != nullptr ? last->of->meta.version : revision{};
  if (at > k->is.version()) {
    kernel::trace::also_caused_by(last->of->cause);
    auto now = last->what == kind::deleted
                 ? nullptr
                 : read_content(k->key.second.secret, *last->of->body, at);
    if (k->is.take_event(std::move(now), at) == verdict::changed)
      tell_users(self, *k);
  } else if (first && goes_on && at < k->is.version() && (last != nullptr || k->is.value())) {
    read(self, k); // it was deleted or restored between the read and the watch
  }
  return goes_on;
}

void pull(keeper_ptr self, const kept_ptr& k, std::uint64_t stream, bool first) {
  if (!needs_watch(*k))
    return end_watch(self, k, stream, {});
  self
    ->ask(self->state.with.api, client::next_events{stream},
          client::heartbeat + client::call_deadline)
    .then([self, k, stream, first](const result<client::events>& news) {
      if (!news || !take_events(self, k, *news, first))
        return end_watch(self, k, stream, news ? failure{reason::gone, {}} : news.error());
      if (!first)
        k->pause = {};
      pull(self, k, stream, false);
    });
}

void note_polling(keeper_state& s, const kept& k, const failure& why) {
  if (k.pause < s.with.poll || std::exchange(s.complained, true))
    return;
  std::cerr << "troupe: cannot watch " + request_for(k).resource + '/' + k.key.second.name + " in "
                 + k.key.first + ": " + why.message
                 + "; such objects are read every volumeSyncFrequency\n";
}

/// Without bookmarks: a quiet watch then costs only its heartbeat.
void watch(keeper_ptr self, const kept_ptr& k) {
  auto& s = self->state;
  if (k->watching || k->pausing || !needs_watch(*k))
    return;
  if (s.watches >= s.with.most_watches) {
    const failure why{reason::too_many_requests, "this node has too many watches"};
    k->pause = s.with.poll;
    note_polling(s, *k, why);
    return try_later(self, k, why);
  }
  k->watching = true;
  ++s.watches;
  auto what = request_for(*k);
  what.verb = api::verb::watch;
  what.options.field_selector = "metadata.name=" + std::exchange(what.name, {});
  self->ask(s.with.api, client::open_watch{std::move(what)}, client::call_deadline)
    .then([self, k](const result<client::watch_opened>& opened) {
      if (opened)
        return pull(self, k, opened->stream, true);
      if (http_code(opened.error().reason) < 500)
        note_polling(self->state, *k, opened.error());
      end_watch(self, k, std::nullopt, opened.error());
    });
}

// -- reads ---------------------------------------------------------------------------------------

void wait_again(kept& k, const askers& served) {
  k.waiting.insert(k.waiting.end(), served.begin(), served.end());
  k.read_again = true;
}

void end_read(keeper_ptr self, const kept_ptr& k) {
  k->reading = false;
  if (k->read_again)
    read(self, k);
}

void read_failed(keeper_ptr self, const kept_ptr& k, askers& served, const failure& why) {
  // The Node authorizer of this master may not have seen the pod yet.
  if (why.reason == reason::forbidden && !served.empty() && k->refusals < most_refusals) {
    wait_again(*k, served);
    return self->after(first_retry * (1U << k->refusals++),
                       resumed{[self, k] { end_read(self, k); }});
  }
  k->refusals = 0;
  k->problem = why;
  for (auto& one : served)
    one.answer(why);
  try_later(self, k, why);
  end_read(self, k);
}

void take_read(keeper_ptr self, const kept_ptr& k, askers& served, content_ptr found) {
  k->refusals = 0;
  auto came = k->is.end_read(std::move(found));
  if (came == verdict::unsure) {
    wait_again(*k, served);
    return end_read(self, k);
  }
  for (auto& one : served)
    one.answer(object_is{k->is.value()});
  if (std::exchange(k->problem, std::nullopt) || came == verdict::changed)
    tell_users(self, *k);
  watch(self, k);
  end_read(self, k);
}

void begin_reads(keeper_ptr self) {
  auto& s = self->state;
  while (s.reads < reads_at_once && !s.line.empty()) {
    auto k = std::move(s.line.front());
    s.line.pop_front();
    k->reading = !k->users.empty();
    k->read_again = false;
    if (!k->reading)
      continue;
    ++s.reads;
    k->is.begin_read();
    self->ask(s.with.api, client::call{request_for(*k)}, client::call_deadline)
      .then(
        [self, k, served = std::exchange(k->waiting, {})](const result<client::called>& r) mutable {
          --self->state.reads;
          auto why = r ? failure_in(r->answer) : std::optional(r.error());
          if (why && why->reason != reason::not_found)
            read_failed(self, k, served, *why);
          else if (why || !r->answer.body)
            take_read(self, k, served, nullptr);
          else
            take_read(self, k, served, read_content(k->key.second.secret, *r->answer.body));
          begin_reads(self);
        });
  }
}

void read(keeper_ptr self, const kept_ptr& k) {
  k->read_again = std::exchange(k->reading, true);
  if (k->read_again)
    return;
  self->state.line.push_back(k);
  begin_reads(self);
}

// -- users ---------------------------------------------------------------------------------------

kernel::reply<object_is> use(keeper_ptr self, const use_object& m) {
  auto& s = self->state;
  const object_key key{m.ns, m.what};
  auto& k = s.objects[key];
  if (!k)
    k = std::make_shared<kept>(kept{.key = key});
  k->users[m.by] = m.worker;
  k->node = m.by.node;
  s.uses[m.by].insert(key);
  if (m.how == freshness::known && k->is.known())
    return object_is{k->is.value()};
  if (m.how == freshness::known && k->problem)
    return kernel::answer(*k->problem);
  auto later = k->waiting.emplace_back(self->promise<object_is>());
  read(self, k);
  return later;
}

void release(keeper_state& s, const use_only& m) {
  auto its = s.uses.find(m.by);
  if (its == s.uses.end())
    return;
  std::erase_if(its->second, [&](const object_key& key) {
    effort::visited();
    if (m.kept.contains(key.second))
      return false;
    auto k = s.objects.at(key);
    k->users.erase(m.by);
    if (!k->users.empty() && k->node == m.by.node)
      k->node = k->users.begin()->first.node;
    forget_if_unused(s, k);
    return true;
  });
  if (its->second.empty())
    s.uses.erase(its);
}

void release_node(keeper_state& s, const std::string& node) {
  for (auto at = s.uses.lower_bound({node, {}}); at != s.uses.end() && at->first.node == node;)
    release(s, {(at++)->first});
}

keeper_interface::behavior_type keep_references(keeper_ptr self, keeper_settings with) {
  self->state.with = std::move(with);
  return {
    [self](const use_object& m) { return use(self, m); },
    [self](const use_only& m) { release(self->state, m); },
    [self](const attend& m) -> kernel::reply<kernel::done> {
      if (m.first)
        release_node(self->state, m.node);
      return self->state.managers[m.node] = self->promise<kernel::done>();
    },
    [](const resumed& m) { m.run(); },
  };
}

} // namespace

keeper_actor spawn_keeper(const kernel::place& at, keeper_settings with) {
  return kernel::spawn<keeper_interface, keeper_state>(at.with_mailbox(keeper_mailbox),
                                                       keep_references, std::move(with));
}

} // namespace troupe::kubelet::referenced
