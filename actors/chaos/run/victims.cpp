#include "actors/chaos/run/victims.hpp"

#include "config/base/random.hpp"

#include <algorithm>
#include <tuple>

namespace troupe::chaos {
namespace {

failure in_the_way(std::string why) {
  return {.reason = reason::conflict, .message = std::move(why)};
}

bool has_role(const seen_process& p, std::string_view role, const std::string& leader) {
  if (role == "leader")
    return p.name == leader;
  if (role == "follower")
    return p.master && p.name != leader;
  if (role == "master" || role == "masters" || role == "all-masters")
    return p.master;
  if (role == "node" || role == "nodes")
    return !p.master;
  return role.empty() || role == "any" || matches(role, p.name);
}

bool fits(const seen_process& p, const fault_rule& rule, const std::string& leader) {
  const auto strikes = facts_of(rule.like.kind).strikes;
  if (p.master ? strikes == target::node || strikes == target::pod : strikes == target::master)
    return false;
  return has_role(p, rule.process, leader);
}

bool lacks(const seen_process& p, fault_kind kind) { return std::ranges::count(p.lacks, kind) > 0; }

bool stops_process(const fault& f) {
  using enum fault_kind;
  return f.kind == kill_process || f.kind == freeze_process || f.kind == power_off
         || f.kind == fail_sync;
}

bool takes_node(const fault& f) { return stops_process(f) || f.kind == fault_kind::cut_link; }

/// Why it cannot take that fault now; empty: it can.
std::string busy(const seen_process& p, const fault& f) {
  if (!p.silent.empty())
    return p.name + " does not answer";
  if (lacks(p, f.kind))
    return p.name + " cannot do " + std::string{facts_of(f.kind).name};
  for (const auto& other : p.faults)
    if (stops_process(other)
        || (other.actor == f.actor && (other.kind == f.kind || !f.actor.empty())))
      return p.name + " is still under a fault (" + std::string{facts_of(other.kind).name} + ")";
  return {};
}

/// Why the cluster cannot bear it now; empty: it can.
std::string unbearable(const picture& now, const seen_process& victim, const fault& f) {
  if (!check_majority(now, f))
    return "a fault of " + victim.name + " would leave no majority of sound masters";
  if (!victim.master && takes_node(f) && std::ranges::none_of(now.processes, [&](const auto& p) {
        return !p.master && &p != &victim && p.silent.empty()
               && std::ranges::none_of(p.faults, takes_node);
      }))
    return victim.name + " is the only sound node";
  return {};
}

/// What the many actors of one sort share: the path without numbers, pods, nodes and resources.
std::string sort_of(std::string_view path) {
  std::string out;
  for (std::string_view above; !path.empty();) {
    const auto step = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(step.size() + 1, path.size()));
    if (above != "pods" && above != "nodes" && above != "informers")
      std::ranges::copy_if(step, std::back_inserter(out),
                           [](char c) { return c < '0' || c > '9'; });
    out += '/';
    above = step;
  }
  return out;
}

struct candidate {
  std::array<std::uint64_t, 3> rank{}; // of its sort, its process, its path
  const seen_process* process = nullptr;
  const seen_actor* actor = nullptr;
};

std::vector<candidate> candidates(const picture& now, const fault_rule& rule, std::uint64_t draw) {
  std::vector<candidate> out;
  for (const auto& p : now.processes) {
    if (!fits(p, rule, now.leader))
      continue;
    const auto place = rank_of(draw, p.name);
    if (facts_of(rule.like.kind).strikes != target::actor) {
      out.push_back({{rank_of(draw, p.master ? "masters" : "nodes"), place, 0}, &p});
      continue;
    }
    for (const auto& a : p.actors)
      if (!a.path.empty() && (a.vital ? rule.actor == a.path : matches(rule.actor, a.path))
          && (!a.kill_only || rule.like.kind == fault_kind::kill_actor)
          && (!a.path.starts_with("leader/") || p.name == now.leader))
        out.push_back({{rank_of(draw, sort_of(a.path)), place, rank_of(draw, a.path)}, &p, &a});
  }
  std::ranges::sort(out, {}, &candidate::rank);
  return out;
}

result<fault> aim(const picture& now, const fault_rule& rule, duration lasts, const candidate& at) {
  auto f = rule.like;
  f.process = at.process->name;
  f.actor = at.actor != nullptr ? at.actor->path : "";
  f.lasts = lasts;
  if (auto why = busy(*at.process, f); !why.empty())
    return in_the_way(std::move(why));
  auto effect = f;
  if (at.actor != nullptr && at.actor->vital)
    effect.kind = fault_kind::kill_process;
  if (auto why = unbearable(now, *at.process, effect); !why.empty())
    return in_the_way(std::move(why));
  if (f.peers.empty())
    return f;
  f.peers.clear();
  for (const auto& p : now.processes)
    if (&p != at.process && std::ranges::any_of(rule.like.peers, [&](const auto& role) {
          return has_role(p, role, now.leader);
        }))
      f.peers.push_back(p.name);
  if (f.peers.empty())
    return in_the_way(f.process + " has no such peer");
  return f;
}

} // namespace

bool matches(std::string_view pattern, std::string_view text) {
  std::vector<char> reached(text.size() + 1); // the lengths of text that the pattern so far matches
  reached[0] = 1;
  while (!pattern.empty()) {
    const bool deep = pattern.starts_with("**");
    if (pattern[0] == '*') {
      for (std::size_t i = 0; i < text.size(); ++i)
        if (reached[i] != 0 && (deep || text[i] != '/'))
          reached[i + 1] = 1;
    } else {
      for (auto i = text.size(); i > 0; --i)
        reached[i] = text[i - 1] == pattern[0] ? reached[i - 1] : char{0};
      reached[0] = 0;
    }
    pattern.remove_prefix(deep ? 2 : 1);
  }
  return reached.back() != 0;
}

std::uint64_t rank_of(std::uint64_t draw, std::string_view name) {
  for (const char c : name)
    draw = (draw ^ static_cast<unsigned char>(c)) * 0x100000001b3U; // FNV-1a
  return random_source{draw}();
}

std::string describe(const fault_rule& rule) {
  const auto& whom = !rule.actor.empty()  ? rule.actor
                     : !rule.pods.empty() ? rule.pods
                                          : rule.process;
  return std::string{facts_of(rule.like.kind).name} + (whom.empty() ? "" : " of " + whom);
}

fault unaimed(const fault_rule& rule, const planned_fault& planned) {
  auto out = rule.like;
  out.process = rule.process;
  out.actor = rule.actor;
  out.lasts = planned.lasts;
  if (facts_of(out.kind).strikes == target::pod)
    out.process = out.ns = out.pod = "*";
  return out;
}

std::string hopeless(const picture& now, const fault_rule& rule, const std::string& spare) {
  if (is_request(rule.like.kind))
    return {};
  auto whoever_leads = rule;
  if (rule.process == "leader" || rule.process == "follower")
    whoever_leads.process = "master";
  std::string why = no_such_process;
  for (const auto& p : now.processes) {
    if (!fits(p, whoever_leads, now.leader))
      continue;
    if (p.name != spare && !lacks(p, rule.like.kind))
      return {};
    why = p.name == spare ? spare + " hosts this run and is spared"
          : p.master      ? "no master here can do that to itself"
                          : "no node here can do that, as is usual with simulated containers";
  }
  return why;
}

result<victims> choose(const picture& now, const fault_rule& rule, const planned_fault& planned,
                       const std::string& spare) {
  if (now.leader.empty()
      && (rule.process == "leader" || rule.process == "follower"
          || rule.actor.starts_with("leader/")))
    return in_the_way("no master leads");
  const auto spared = spare + " hosts this run and is spared";
  if (rule.process == "leader" && now.leader == spare && !rule.actor.starts_with("leader/")) {
    auto other = rule;
    other.process = "follower";
    OR_RETURN(auto instead, choose(now, other, planned, spare));
    instead.remark = "the leader " + spared;
    return instead;
  }
  const bool all = rule.process == "all-masters";
  victims out;
  std::string why;
  for (const auto& one : candidates(now, rule, planned.draw)) {
    if (one.process->name == spare) {
      out.remark = spared;
    } else if (auto f = aim(now, rule, planned.lasts, one); f && all) {
      out.faults.push_back(std::move(*f));
    } else if (f) {
      return victims{{std::move(*f)}};
    } else if (all) {
      return f.error();
    } else if (why.empty()) {
      why = f.error().message;
    }
  }
  if (!out.faults.empty())
    return out;
  if (why.empty())
    why = out.remark;
  if (why.empty())
    why = rule.actor.empty() ? "there is no such process" : no_such_actor;
  return in_the_way(why);
}

} // namespace troupe::chaos
