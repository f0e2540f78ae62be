// How the files of a running pod follow its ConfigMaps, Secrets, tokens and its own fields. They
// are made again when one of these has changed, never by the clock.
#include "actors/kubelet/pod/volumes.hpp"
#include "actors/kubelet/pod/worker_state.hpp"

namespace troupe::kubelet::work {
namespace {

constexpr duration write_deadline = 30s;
constexpr duration longest_timer = 10min;    // a timer keeps its actor's memory after the pod's end
constexpr duration between_attempts = 200ms; // to start a container, however often its data changes

bool follows(const state& s) {
  return s.object && !s.gone && !s.removed && !s.terminal && !s.at_rest;
}

/// The first files come with the first container.
bool has_files(const state& s) {
  return s.refs.complete && current(s.seen) != nullptr
         && (s.contents.shown || !s.seen.containers.empty());
}

/// Its files are an earlier worker's, and this one does not know yet what they show.
bool is_adopted(const state& s) {
  return !s.refs.complete && s.refs.fit && !s.spec.volumes.empty() && !s.seen.containers.empty();
}

bool wants_token(pointer self) {
  return std::ranges::any_of(self->state.tokens,
                             [now = self->now()](const auto& t) { return is_due(t.second, now); });
}

/// For the next token, the next call of a CSI driver, or another try after a failure.
void set_contents_timer(pointer self) {
  auto& s = self->state;
  auto now = self->now();
  auto retry = s.with->follow_contents;
  auto in = s.contents.failed ? retry : duration::max();
  for (const auto& [wish, token] : s.tokens)
    in = std::min<duration>(in, is_due(token, now) ? retry : due_at(token) - now);
  if (knows_spec(s) && holds_disks(s))
    in = std::min(in, std::max<duration>(s.mounts.asked + s.with->resync - now, retry));
  if (in == duration::max())
    return;
  in = std::clamp<duration>(in, 1ms, longest_timer);
  if (auto at = self->monotonic() + in; at < s.contents.timer_at) {
    s.contents.timer_at = at;
    self->after(in, contents_due{++s.contents.timer});
  }
}

/// A running pod keeps the files that it has.
void note_stale(pointer self, const failure& why) {
  if (why.reason == reason::invalid && self->state.noted.insert("StaleVolumes").second)
    note(self, true, "FailedMount", "The pod's volumes are not updated: " + why.message);
}

void show_again(pointer self) {
  auto& s = self->state;
  if (!follows(s) || !has_files(s))
    return;
  auto now =
    available_contents(s.spec, *s.with->node, known_references(s), current(s.seen)->ips, s.tokens);
  s.refs.decoded.reset();
  if (now.problem)
    note_stale(self, *now.problem);
  else
    s.noted.erase("StaleVolumes");
  auto print = print_of(now.contents);
  if (std::exchange(s.contents.shown, print) == print)
    return;
  s.ahead = {};
  prepare_files(self, {.contents = std::move(now.contents)}, [self](const result<void>& r) {
    if (r)
      return;
    self->state.contents.shown.reset();
    self->state.contents.failed = true;
  });
}

/// A container that could not start for want of a ConfigMap or Secret need not wait for its retry.
void hasten_starts(pointer self) {
  auto any = false;
  for (auto& [name, failed] : self->state.known.failed)
    if (failed.why.reason == "CreateContainerConfigError"
        || failed.why.reason == "ContainerCreating") {
      failed.retry = std::min<instant>(failed.retry, failed.at + between_attempts);
      any = true;
    }
  if (any)
    sync(self);
}

void reread(pointer self) {
  fetch_references(self, referenced::freshness::known, [self](const result<void>& r) {
    auto& c = self->state.contents;
    c.following = false;
    if (r) {
      c.unshown = true;
      hasten_starts(self);
    } else if (r.error().reason != reason::invalid || self->state.refs.fit) {
      c.failed = true;
    } else if (!self->state.seen.containers.empty()) {
      note_stale(self, r.error());
    }
    follow_contents(self);
  });
}

void write_next(pointer self) {
  auto& s = self->state;
  if (!s.contents.writes.empty())
    std::exchange(s.contents.writes.front(), nullptr)();
  else if (s.gone || s.removed)
    sync(self); // its directories may go now
  else
    follow_contents(self);
}

} // namespace

std::size_t print_of(const std::vector<runtime::content_to_show>& all) {
  std::size_t out = 0;
  auto add = [&out](std::size_t more) { out = (out ^ more) * 0x100000001b3U + 1; };
  std::hash<std::string> hash;
  for (const auto& c : all) {
    add(hash(c.path));
    for (const auto& f : c.files)
      for (auto more : {hash(f.path), hash(f.content), std::size_t{f.mode}})
        add(more);
  }
  return out;
}

void prepare_files(pointer self, runtime::preparation what,
                   const std::function<void(const result<void>&)>& then) {
  if (what == runtime::preparation{})
    return then({});
  auto& writes = self->state.contents.writes;
  writes.push_back([self, what = std::move(what), then]() mutable {
    const auto& with = *self->state.with;
    auto job = [machine = with.host, what = std::move(what)] { return machine->prepare(what); };
    kernel::run(*self, *with.files, std::move(job), write_deadline)
      .then([self, then](const result<void>& r) {
        if (!r && r.error().reason == reason::timeout)
          self->state.gave_up = true;
        then(r);
        self->state.contents.writes.pop_front();
        write_next(self);
      });
  });
  if (writes.size() == 1)
    write_next(self);
}

void follow_contents(pointer self) {
  auto& s = self->state;
  auto& c = s.contents;
  if (c.following || !follows(s))
    return;
  c.following = std::exchange(c.unread, false) || (is_adopted(s) && !c.failed);
  if (c.following)
    return reread(self);
  c.unshown = c.unshown || (self->monotonic() >= c.next_token && wants_token(self));
  // One write at a time: changes that come meanwhile are shown together.
  if (!c.unshown || !has_files(s) || !c.writes.empty())
    return set_contents_timer(self);
  c.unshown = false;
  c.following = true;
  fetch_tokens(self, [self] {
    auto& contents = self->state.contents;
    contents.following = false;
    if (wants_token(self))
      contents.next_token = self->monotonic() + self->state.with->follow_contents;
    show_again(self);
    follow_contents(self);
  });
}

void take_contents_timer(pointer self, const contents_due& m) {
  auto& c = self->state.contents;
  if (m.number != c.timer || self->state.at_rest)
    return;
  c.timer_at = duration::max();
  c.unread = std::exchange(c.failed, false) || c.unread;
  if (knows_spec(self->state))
    follow_disks(self);
  follow_contents(self);
}

} // namespace troupe::kubelet::work
