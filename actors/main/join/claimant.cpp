#include "actors/main/join/claimant.hpp"

#include "actors/kernel/actor.hpp"
#include "actors/main/join/holder.hpp"
#include "actors/main/join/original.hpp"
#include "config/api/peek.hpp"

#include <nlohmann/json.hpp>

#include <atomic>
#include <set>

namespace troupe::join {
namespace {

constexpr duration claim_period = 10s;
constexpr duration claim_hurry = 250ms;
constexpr duration claim_deadline = 3s;

struct look_at_claim {
  using local_only = void;
  std::uint64_t round = 0; // an earlier one is void
};
using claimant_actor = caf::typed_actor<proto::tell<look_at_claim>, proto::tell<kernel::link_up>,
                                        proto::tell<kernel::link_down>>;

struct claimant_state {
  claimant_state() = default;
  claimant_dependencies with;
  claim own;
  std::shared_ptr<std::atomic<bool>> sure;
  std::set<std::string> linked;
  std::uint64_t round = 0;
  std::size_t turn = 0; // of the master that is asked
};
using claimant_ptr = kernel::self_ptr<claimant_actor, claimant_state>;

void look_again(claimant_ptr self, duration in) {
  self->after(in, look_at_claim{++self->state.round});
}

/// `then` gets the HTTP code and the body, unless a later round has begun. 0: no master answers.
void ask_of_node(claimant_ptr self, const api::request& asked,
                 const std::function<void(int, std::string_view)>& then, std::size_t tries = 1) {
  auto& s = self->state;
  const auto all = s.with.servers();
  if (tries > all.size())
    return then(0, {});
  auto r = asked;
  r.version = "v1";
  r.resource = "nodes";
  r.name = s.with.node;
  self->ask(all[s.turn % all.size()], client::call{std::move(r)}, claim_deadline)
    .then([self, asked, then, tries, round = s.round](const result<client::called>& got) {
      if (round != self->state.round)
        return;
      if (got && got->answer.body && got->answer.code < 500)
        return then(got->answer.code, *got->answer.body);
      ++self->state.turn;
      ask_of_node(self, asked, then, tries + 1);
    });
}

void write_claim(claimant_ptr self, std::string_view node) {
  auto next = self->state.own;
  next.count = std::max(next.count, claim_on(node).value_or(claim{}).count) + 1;
  nlohmann::json body;
  body["metadata"]["resourceVersion"] = api::peek_text(node, {"metadata", "resourceVersion"});
  body["metadata"]["annotations"][claim_annotation] = claim_text(next);
  api::request r;
  r.verb = api::verb::patch;
  r.patch = api::patch_type::merge;
  r.body = body.dump();
  ask_of_node(self, r, [self, next](int code, std::string_view) {
    if (code == 200)
      self->state.own = next;
    if (code != 409) // a full store or a webhook may refuse the write: that stops no kubelet
      *self->state.sure = true;
    look_again(self, code == 409 ? claim_hurry : claim_period);
  });
}

void weigh_claim(claimant_ptr self, int code, std::string_view node) {
  auto& s = self->state;
  if (code == 404)
    *s.sure = true; // the kubelet creates it
  if (code != 200)
    return look_again(self, claim_hurry);
  const auto there = claim_on(node);
  const auto is = judge_claim(there, s.own);
  if (is == holding::free)
    return write_claim(self, node);
  *s.sure = is == holding::held;
  if (is == holding::held) {
    s.own = there.value_or(s.own);
    return look_again(self, claim_period);
  }
  s.with.lost(is == holding::replaced
                ? "the Node " + s.with.node
                    + " is another machine's now. Run `troupe reset` here; or, to put this machine "
                      "back, stop the other, run `kubectl delete node "
                    + s.with.node + "` and start this one again"
                : "a copy of this machine has started as the Node " + s.with.node
                    + ". Run `troupe reset` on the one that is not to be " + s.with.node
                    + ", and start the other");
}

claimant_actor::behavior_type keep_claim(claimant_ptr self, const claimant_dependencies& with,
                                         const claim& own,
                                         const std::shared_ptr<std::atomic<bool>>& sure) {
  self->state.with = with;
  self->state.own = own;
  self->state.sure = sure;
  with.links->subscribe(caf::actor_cast<kernel::link_subscriber>(self->scheduled().ctrl()));
  return {[self](const look_at_claim& m) {
            api::request r;
            r.verb = api::verb::get;
            if (m.round == self->state.round)
              ask_of_node(self, r, [self](int code, std::string_view node) {
                weigh_claim(self, code, node);
              });
          },
          [self](const kernel::link_up& m) {
            if (self->state.linked.empty())
              look_again(self, 0s);
            self->state.linked.insert(m.peer.name);
          },
          [self](const kernel::link_down& m) {
            auto& s = self->state;
            s.linked.erase(m.peer.name);
            if (!s.linked.empty())
              return;
            *s.sure = false;
            ++s.round;
          }};
}

} // namespace

result<claimant> make_claimant(claimant_dependencies with) {
  const auto secret = machine_secret(with.data_dir);
  CHECK_RETURN(keep_secret(with.data_dir, secret));
  const claim own{.machine = machine_of(secret), .run = std::to_string(pki::random_number())};
  auto sure = std::make_shared<std::atomic<bool>>(false);
  auto servers = [sure, all = with.servers] {
    return *sure ? all() : std::vector<client::api_actor>{};
  };
  auto spawn = [with = std::move(with), own, sure](const kernel::place& at) {
    return kernel::spawn<claimant_actor, claimant_state>(at, keep_claim, with, own, sure);
  };
  return claimant{{.name = "claim", .spawn = spawn}, servers};
}

} // namespace troupe::join
