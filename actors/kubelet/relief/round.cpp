#include "actors/kubelet/relief/round.hpp"

#include "actors/kubelet/relief/measure.hpp"
#include "config/api/peek.hpp"
#include "runtime/host/tree_size.hpp"

#include <future>

namespace troupe::kubelet::relief {
namespace {

constexpr duration runtime_answers_within = 20s;
constexpr duration images_every = 5min;
constexpr duration victim_leaves_within = 1min; // then the next one goes all the same

/// One call of the driver, waited for.
template <class T, class Call, class... Given>
result<T> await(const round_settings& with, Call call, const Given&... given) {
  auto promise = std::make_shared<std::promise<result<T>>>();
  auto answer = promise->get_future();
  std::invoke(call, *with.driver, given...,
              [promise](result<T> r) { promise->set_value(std::move(r)); });
  if (answer.wait_for(runtime_answers_within) != std::future_status::ready)
    return failure{.reason = reason::timeout, .message = "the container runtime does not answer"};
  return answer.get();
}

constexpr auto is_running = [](const auto& c) {
  return c.state == runtime::container_state::running;
};

void measure_files(footprint& f, const node_facts& node) {
  auto add = [&](std::int64_t& to, std::string path) {
    auto size = runtime::measure_tree(std::move(path));
    to += size.bytes;
    f.inodes += size.inodes;
  };
  for (const auto* some : {&f.who->init, &f.who->containers})
    for (const auto& c : *some)
      add(f.containers[c.name], log_directory(*f.who, node) + "/" + c.name);
  for (const auto& v : f.who->volumes)
    if (is_on_disk(v))
      add(f.volumes[v.name], volume_directory(*f.who, v, node));
}

} // namespace

void rounds::learn(const std::vector<api::object_ptr>& objects, instant now) {
  if (!objects.empty() && objects == learnt_)
    return;
  learnt_ = objects;
  auto before = std::exchange(pods_, {});
  for (const auto& o : objects) {
    auto one = std::move(before[o->meta.uid]);
    if (one.view.meta.version != o->meta.version) {
      auto view = read_pod(*o);
      if (!view)
        continue;
      one.view = std::move(*view);
    }
    if (!one.evicted && api::peek_text(*o->body, {"status", "reason"}) == "Evicted")
      one.evicted = now;
    auto phase = api::peek_text(*o->body, {"status", "phase"});
    one.over = phase == "Failed" || phase == "Succeeded";
    pods_.emplace(o->meta.uid, std::move(one));
  }
}

/// An evicted pod stays in the API until somebody deletes it; its room is needed now.
result<void> rounds::clear_evicted() {
  for (auto& [uid, one] : pods_) {
    if (!one.evicted || one.cleared)
      continue;
    OR_RETURN(auto state, await<runtime::pod_state>(with_, &runtime::driver::inspect, uid));
    auto is_ready = [](const auto& s) { return s.state == runtime::sandbox_state::ready; };
    if (std::ranges::any_of(state.containers, is_running)
        || (!one.over && std::ranges::any_of(state.sandboxes, is_ready)))
      continue;
    for (const auto& c : state.containers) {
      CHECK_RETURN(await<void>(with_, &runtime::driver::remove_container, c.id));
    }
    runtime::remains left{.directories = {log_directory(one.view, *with_.node)}};
    for (const auto& v : one.view.volumes)
      if (v.source == "emptyDir")
        left.directories.push_back(volume_directory(one.view, v, *with_.node));
    CHECK_RETURN(with_.host->clean(left));
    one.cleared = true;
  }
  return {};
}

/// By containers, whether their pods are known yet or not, and by pods that may still make some.
result<std::set<std::string>> rounds::images_in_use() const {
  std::set<std::string> out;
  OR_RETURN(auto there, await<runtime::inventory>(with_, &runtime::driver::list));
  for (const auto& sandbox : there.sandboxes) {
    OR_RETURN(auto state,
              await<runtime::pod_state>(with_, &runtime::driver::inspect, sandbox.pod.uid));
    for (const auto& c : state.containers)
      out.insert(c.image_id);
  }
  std::set<std::string> names{with_.sandbox_image};
  for (const auto& [uid, one] : pods_)
    for (const auto* some : {&one.view.init, &one.view.containers})
      for (const auto& c : *some)
        if (!one.evicted)
          names.insert(c.image);
  for (const auto& name : names)
    if (auto found = await<runtime::image>(with_, &runtime::driver::image_status, name))
      out.insert(found->id);
    else if (found.error().reason == reason::timeout || found.error().reason == reason::unavailable)
      return found.error();
  return out;
}

result<void> rounds::collect_images(instant now, round_outcome& to) {
  OR_RETURN(auto machine, with_.host->facts());
  auto presses = [&] {
    auto apart = machine.image_bytes.all > 0;
    auto kinds = {apart ? scarce::image_disk : scarce::disk,
                  apart ? scarce::image_inodes : scarce::inodes};
    return shortage_of(kinds, with_.limits, machine, pressed_).has_value();
  };
  if (with_.images_high >= 100
      || (!presses() && images_seen_ && now - *images_seen_ < images_every))
    return {};
  OR_RETURN(auto all, await<std::vector<runtime::image>>(with_, &runtime::driver::list_images));
  OR_RETURN(auto used, images_in_use());
  images_seen_ = now;
  bool full = used_percent(machine) >= with_.images_high;
  for (const auto& one : images_.spare(all, used, now)) {
    if (!presses() && !(full && used_percent(machine) > with_.images_low))
      break;
    const auto& name = one.tags.empty() ? one.digests.front() : one.tags.front();
    if (auto gone = await<void>(with_, &runtime::driver::remove_image, one.id))
      to.removed.push_back(name);
    else
      to.trouble = "remove the image " + name + ": " + gone.error().message;
    OR_RETURN(machine, with_.host->facts()); // images share layers: their sizes do not add up
  }
  return {};
}

/// Walking directories costs: without a shortage only those of pods with limits.
result<std::vector<footprint>> rounds::measure(const std::optional<shortage>& lack,
                                               const runtime::machine_facts& machine) const {
  std::vector<footprint> out;
  for (const auto& [uid, one] : pods_)
    if (!one.evicted && !one.over && (lack || has_disk_limit(one.view)))
      out.push_back({.who = &one.view});
  if (out.empty())
    return out;
  OR_RETURN(auto used, await<std::vector<runtime::usage>>(with_, &runtime::driver::stats));
  auto threads =
    lack && lack->of == scarce::pids ? threads_by_group() : std::map<std::string, std::int64_t>{};
  for (auto& f : out) {
    measure_files(f, *with_.node);
    for (const auto& u : used)
      if (u.pod_uid == f.who->meta.uid) {
        auto layer = static_cast<std::int64_t>(u.disk_bytes);
        f.containers[u.container_name] += layer;
        f.beside_images += machine.image_bytes.all > 0 ? layer : 0;
      }
    for (const auto& [groups, count] : threads)
      if (groups.find(f.who->meta.uid) != std::string::npos)
        f.threads += count;
  }
  return out;
}

/// Counts against each pod what its claims have beyond their sizes, so that the writer goes first.
/// Answers what is said of the claim that fills the disk; empty: none does.
std::string rounds::weigh_claims(const std::optional<shortage>& lack,
                                 const runtime::machine_facts& machine, std::vector<footprint>& all,
                                 round_outcome& to) {
  if (!with_.claims || !lack || (lack->of != scarce::disk && lack->of != scarce::inodes))
    return {};
  with_.claims->measure(disks::urgency::pressed);
  auto uses = with_.claims->uses();
  std::map<std::string, std::int64_t> beyond; // by pod
  for (const auto& u : uses)
    for (const auto& [uid, name] : u.pods)
      if (u.on_node_disk && u.bytes > u.of.size)
        beyond[uid] += u.bytes - u.of.size;
  for (auto& f : all)
    f.beyond_claims = beyond[f.who->meta.uid];
  auto inodes = lack->of == scarce::inodes;
  const auto* filler = disks::filler_of(uses, inodes, inodes ? machine.inodes : machine.disk_bytes);
  if (filler == nullptr)
    return {};
  to.blame = blame_of(*filler, lack->of);
  if (std::exchange(blamed_, filler->of.directory) != filler->of.directory)
    to.filler = filler->of;
  return ' ' + to.blame;
}

result<void> rounds::evict(instant now, round_outcome& to) {
  OR_RETURN(auto machine, with_.host->facts());
  auto lack = shortage_of(
    {scarce::pids, scarce::disk, scarce::inodes, scarce::image_disk, scarce::image_inodes},
    with_.limits, machine, pressed_);
  if (!lack)
    blamed_.clear();
  for (auto& [uid, one] : pods_) {
    if (!one.evicted || one.cleared)
      continue;
    if (lack && lack->grace < one.grace) // a hard threshold after a soft one
      to.evictions.push_back({uid, "The node ran shorter still.", lack->grace});
    if (now - *one.evicted < one.grace + victim_leaves_within) {
      lack.reset(); // what it frees may be enough
    } else if (!one.over) {
      one.evicted.reset(); // its worker may have missed it: it is judged anew
      learnt_.clear();
    }
  }
  OR_RETURN(auto all, measure(lack, machine));
  for (const auto& one : all)
    if (auto over = over_limit(one))
      to.evictions.push_back(*over);
  auto blame = weigh_claims(lack, machine, all, to);
  if (auto victim = lack && to.evictions.empty() ? choose_victim(*lack, all) : std::nullopt)
    to.evictions.emplace_back(*victim).message += blame;
  for (const auto& one : to.evictions) {
    pods_.at(one.uid).evicted = now;
    pods_.at(one.uid).grace = one.grace;
  }
  return {};
}

round_outcome rounds::make(const std::vector<api::object_ptr>& objects, instant now) {
  round_outcome out;
  auto note = [&](const result<void>& done) { // a runtime that is down is the Node's news
    if (!done && done.error().reason != reason::unavailable)
      out.trouble = done.error().message;
  };
  pressed_ = with_.boards->pressed.get();
  learn(objects, now);
  note(clear_evicted());
  note(collect_images(now, out));
  note(evict(now, out));
  return out;
}

} // namespace troupe::kubelet::relief
