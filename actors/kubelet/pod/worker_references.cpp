// How a worker gets the ConfigMaps and Secrets that its pod names from their keeper: a few at a
// time, and no more than a pod may have.
#include "actors/kubelet/pod/worker_state.hpp"

namespace troupe::kubelet::work {
namespace {

using referenced::freshness;

constexpr duration heavy_look = 5s;
constexpr std::size_t heavy_references = 2U << 20U; // bytes
constexpr std::size_t cost_of_request = 16U << 10U; // bytes, also for what does not exist
constexpr std::size_t requests_at_once = 8;
constexpr duration keeper_deadline = 3 * client::call_deadline;

/// One reading of all of them.
struct reference_reading {
  std::vector<reference> wanted;
  std::set<reference> asked;
  allowance room = allowance::of_references();
  result<void> fits;
  result<void> answered;
};

result<void> count_keys(const reference& of, const referenced::content& found, allowance& room) {
  auto title = (of.secret ? "secret " : "configmap ") + of.name;
  for (const auto* keys : {&found.data, &found.binary})
    for (const auto& [key, value] : *keys)
      CHECK_RETURN(room.take(key.size() + value.size(), title));
  return {};
}

referenced::pod_id id_of(const state& s) { return {s.with->node->name, s.uid}; }

void read_reference(pointer self, const reference& ref, freshness how,
                    const std::shared_ptr<reference_reading>& all, std::function<void()> then) {
  const auto& s = self->state;
  if (!ref.secret && ref.name == "kube-root-ca.crt") // every pod shows it, and it hardly changes
    how = freshness::known;
  all->asked.insert(ref);
  self
    ->ask(s.with->references, referenced::use_object{id_of(s), self, s.spec.meta.ns, ref, how},
          keeper_deadline)
    .then([self, ref, all, then = std::move(then)](const result<referenced::object_is>& r) {
      if (!r) {
        all->answered = r.error();
        return then();
      }
      // Taken as it comes, so that two readings at once never go back to an older version.
      if (auto& refs = self->state.refs; std::exchange(refs.held[ref], r->now) != r->now)
        refs.decoded.reset();
      if (r->now && all->fits)
        all->fits = count_keys(ref, *r->now, all->room);
      then();
    });
}

void end_reading(pointer self, const reference_reading& all, freshness how) {
  auto& s = self->state;
  s.refs.fit = all.fits;
  s.refs.complete = all.fits.has_value();
  s.refs.bytes = all.room.used();
  if (how == freshness::newest)
    s.refs.read_at = self->monotonic();
  if (all.fits)
    return;
  // Those up to the bound stay watched: the pod fits again only when one of them shrinks.
  s.refs.held.clear();
  s.refs.decoded.reset();
  self->tell(s.with->references, referenced::use_only{id_of(s), all.asked});
}

struct turn_taking {
  turn begin;
  std::function<void()> then;
  std::size_t next = 0;
  std::size_t open = 0;
};

void take_turns(const std::shared_ptr<turn_taking>& t) {
  auto ended = [t] {
    --t->open;
    take_turns(t);
  };
  for (; t->open < requests_at_once && t->begin(t->next, ended); ++t->next)
    ++t->open;
  if (t->open == 0)
    t->then();
}

} // namespace

void in_turns(turn begin, std::function<void()> then) {
  take_turns(std::make_shared<turn_taking>(turn_taking{std::move(begin), std::move(then)}));
}

void fetch_references(pointer self, freshness how, std::function<void(result<void>)> then) {
  const auto& refs = self->state.refs;
  if (refs.bytes >= heavy_references && self->monotonic() - refs.read_at < heavy_look)
    how = freshness::known; // much is not read again for each of many containers
  auto wanted = needed(self->state.spec);
  // Charts leave `imagePullSecrets: [{name: ""}]`, and no node may ask for that.
  std::erase_if(wanted, [](const reference& one) { return one.name.empty(); });
  auto all = std::make_shared<reference_reading>();
  all->wanted.assign(wanted.begin(), wanted.end());
  all->fits = all->room.take(wanted.size() * cost_of_request,
                             std::to_string(wanted.size()) + " names, which count 16 KiB each");
  in_turns(
    [self, all, how](std::size_t i, const std::function<void()>& ended) {
      if (self->state.at_rest)
        all->answered = failure{reason::gone, "the pod is over"};
      if (i == all->wanted.size() || !all->fits || !all->answered)
        return false;
      read_reference(self, all->wanted[i], how, all, ended);
      return true;
    },
    [self, all, how, then = std::move(then)] {
      if (!all->answered)
        return then(all->answered);
      end_reading(self, *all, how);
      then(all->fits);
    });
}

const references& known_references(state& s) {
  if (s.refs.decoded)
    return *s.refs.decoded;
  auto& out = s.refs.decoded.emplace();
  for (const auto& [ref, found] : s.refs.held) {
    if (!found)
      continue;
    out[ref] = found->data;
    if (!ref.secret)
      out[{.secret = false, .name = ref.name, .binary = true}] = found->binary;
  }
  return out;
}

void release_references(pointer self) {
  auto& s = self->state;
  s.refs = {};
  s.tokens.clear();
  self->tell(s.with->references, referenced::use_only{id_of(s)});
}

} // namespace troupe::kubelet::work
