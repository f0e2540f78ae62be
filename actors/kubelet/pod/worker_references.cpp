// How a worker reads the ConfigMaps and Secrets that its pod names: a few at a time, and no more
// than a pod may have.
#include "actors/kubelet/pod/base64.hpp"
#include "actors/kubelet/pod/worker_state.hpp"
#include "actors/kubelet/requests.hpp"

#include <nlohmann/json.hpp>

namespace troupe::kubelet::work {
namespace {

constexpr duration rare_look = 5min;
constexpr duration heavy_look = 5s;
constexpr std::size_t heavy_references = 2U << 20U; // bytes
constexpr std::size_t cost_of_request = 16U << 10U; // bytes, also for what does not exist
constexpr std::size_t requests_at_once = 8;

/// One reading of all of them.
struct reference_reading {
  std::vector<reference> wanted;
  references fresh;
  allowance room = allowance::of_references();
  result<void> fits;
  result<void> answered;
};

/// Adds the keys of a ConfigMap or Secret as bytes.
result<void> add_keys(const reference& of, const api::response& answer, reference_reading& to) {
  using json = nlohmann::json;
  auto object = answer.body ? json::parse(*answer.body, nullptr, false) : json();
  auto title = (of.secret ? "secret " : "configmap ") + of.name;
  auto take = [&](const char* field, bool encoded, const reference& as) -> result<void> {
    auto& keys = to.fresh[as];
    if (object.is_object() && object.contains(field) && object[field].is_object())
      for (const auto& [key, value] : object[field].items())
        if (value.is_string()) {
          auto bytes = encoded ? from_base64(value.get<std::string>()) : value.get<std::string>();
          CHECK_RETURN(to.room.take(key.size() + bytes.size(), title));
          keys[key] = std::move(bytes);
        }
    return {};
  };
  CHECK_RETURN(take("data", of.secret, of));
  return of.secret ? result<void>()
                   : take("binaryData", true, {.secret = false, .name = of.name, .binary = true});
}

/// Every pod shows the cluster's CA, which hardly ever changes: that alone is seldom read again.
/// Much is not read again for each of many containers.
bool refs_are_due(const state& s, const std::set<reference>& wanted, instant now) {
  static const reference root_ca{false, "kube-root-ca.crt"};
  auto rare = wanted.size() == 1 && s.known_refs.contains(root_ca);
  if (!rare && s.refs_bytes < heavy_references)
    return true;
  return now - s.refs_read >= (rare ? rare_look : heavy_look);
}

void read_reference(pointer self, const reference& ref,
                    const std::shared_ptr<reference_reading>& all, std::function<void()> then) {
  const auto& s = self->state;
  auto request = get_request(node_user(s.with->node->name),
                             {"", ref.secret ? "secrets" : "configmaps", s.spec.meta.ns, ref.name});
  self->ask(s.with->api, client::call{std::move(request)}, client::call_deadline)
    .then([ref, all, then = std::move(then)](const result<client::called>& r) {
      auto failed = r ? failure_in(r->answer) : std::optional(r.error());
      if (!failed && all->fits)
        all->fits = add_keys(ref, r->answer, *all);
      else if (failed && failed->reason != reason::not_found)
        all->answered = std::move(*failed);
      then();
    });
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

void fetch_references(pointer self, std::function<void(result<void>)> then) {
  auto wanted = needed(self->state.spec);
  if (wanted.empty() || !refs_are_due(self->state, wanted, self->now()))
    return then(self->state.refs_fit);
  auto all = std::make_shared<reference_reading>();
  all->wanted.assign(wanted.begin(), wanted.end());
  all->fits = all->room.take(wanted.size() * cost_of_request,
                             std::to_string(wanted.size()) + " names, which count 16 KiB each");
  in_turns(
    [self, all](std::size_t i, const std::function<void()>& ended) {
      if (i == all->wanted.size() || !all->fits || !all->answered)
        return false;
      read_reference(self, all->wanted[i], all, ended);
      return true;
    },
    [self, all, then = std::move(then)] {
      if (!all->answered)
        return then(all->answered);
      auto& s = self->state;
      s.known_refs = all->fits ? std::move(all->fresh) : references{};
      s.refs_read = self->now();
      s.refs_bytes = all->room.used();
      s.refs_fit = all->fits;
      then(all->fits);
    });
}

} // namespace troupe::kubelet::work
