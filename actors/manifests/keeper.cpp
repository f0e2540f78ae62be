#include "actors/manifests/keeper.hpp"

#include "actors/manifests/directory.hpp"
#include "actors/manifests/objects.hpp"
#include "config/base/printable.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iostream>
#include <sys/stat.h>

namespace troupe::manifests {
namespace {

constexpr duration step = 500ms;
constexpr int steps_for_api = 120;  // a master's start, or an election
constexpr int steps_for_others = 8; // a definition is served, a namespace has its account

struct served {
  std::string plural;
  bool namespaced = false;
};
using kinds = std::map<std::string, served>;

api::request request_for(const object& one) {
  api::request out;
  const auto slash = one.api_version.find('/');
  out.group = slash == std::string::npos ? "" : one.api_version.substr(0, slash);
  out.version = one.api_version.substr(slash + 1);
  out.verb = api::verb::patch;
  out.patch = api::patch_type::apply;
  out.name = one.name;
  out.body = one.body;
  out.options.field_manager = "troupe-manifests";
  out.options.force = true;
  out.options.fields = api::validation::strict;
  return out;
}

class keeper {
public:
  explicit keeper(dependencies with) : with_(std::move(with)) {}

  checkup::findings operator()() {
    mkdir(with_.dir.c_str(), 0700); // what keeps it from being there is found below
    const bool changed = read_changes();
    if (changed || unfinished_)
      apply_all(changed ? steps_for_others : 0);
    return found_;
  }

private:
  /// Half of a file may be valid too, so a file is taken only once it has been at rest.
  bool read_changes() {
    auto now = list_manifests(with_.dir);
    auto changed = std::erase_if(files_, [&](const auto& old) {
      return !now.stamps.contains(old.first) && !now.unreadable.contains(old.first);
    });
    for (const auto& [path, why] : now.unreadable)
      if (auto& known = files_[path]; known.stamp != why.message) {
        known = {why.message, why};
        ++changed;
      }
    std::erase_if(now.stamps, [&](const auto& one) {
      const auto old = files_.find(one.first);
      return old != files_.end() && old->second.stamp == one.second;
    });
    if (!now.stamps.empty() && !with_.pause(step))
      return false;
    for (const auto& [path, stamp] : now.stamps) {
      const auto bytes = read_manifest(path);
      if (stamp_of(path) != stamp)
        continue;
      files_[path] = bytes ? file{stamp, objects_in(*bytes)} : file{{}, bytes.error()};
      ++changed;
    }
    return changed > 0;
  }

  bool api_answers() const {
    api::request probe;
    probe.version = "v1";
    probe.resource = "namespaces";
    probe.name = "default";
    for (int i = 0; i < steps_for_api; ++i) {
      if (with_.call(probe))
        return true;
      if (!with_.pause(step))
        break;
    }
    return false;
  }

  /// `patience`: passes without progress before what fails is reported.
  void apply_all(int patience) {
    auto left = pending(files_);
    const auto wanted = left.size();
    unfinished_ = !left.empty();
    if (unfinished_ && !api_answers()) {
      found_ = findings_of(files_);
      found_.push_back({checkup::severity::degraded, "ManifestsWait",
                        with_.dir + " cannot be applied: the API does not answer",
                        "see `troupe status`: most masters must run"});
      return;
    }
    for (bool again = unfinished_; again;) {
      discovered_.clear();
      bool may_heal = false;
      for (auto* one : left) {
        if (!with_.pause(0s))
          return;
        const auto done = apply(*one);
        one->applied = done.has_value();
        one->refusal = done ? "" : refusal_of(*one, done.error());
        may_heal |= !done && !is_its_own_fault(done.error());
      }
      const bool progress = std::erase_if(left, [](const object* o) { return o->applied; }) > 0;
      again = may_heal && (progress || (patience-- > 0 && with_.pause(step)));
    }
    if (left.size() < wanted)
      std::cerr << "troupe: applied " + std::to_string(wanted - left.size()) + " objects of "
                     + printable_line(with_.dir) + '\n';
    unfinished_ = !left.empty();
    found_ = findings_of(files_);
  }

  static bool is_its_own_fault(const failure& why) {
    return why.reason == reason::invalid || why.reason == reason::bad_request;
  }

  result<kinds> discover(const std::string& api_version) const {
    api::request what;
    what.verb = api::verb::document;
    what.path = (api_version.find('/') == std::string::npos ? "/api/" : "/apis/") + api_version;
    const auto body = with_.call(std::move(what));
    if (!body)
      return body.error().reason == reason::not_found ? result<kinds>{kinds{}} : body.error();
    kinds out;
    if (const auto list = nlohmann::json::parse(*body, nullptr, false); list.contains("resources"))
      for (const auto& one : list["resources"])
        if (const auto plural = one.value("name", ""); plural.find('/') == std::string::npos)
          out[one.value("kind", "")] = {plural, one.value("namespaced", false)};
    return out;
  }

  result<void> apply(const object& one) {
    if (!discovered_.contains(one.api_version))
      discovered_.emplace(one.api_version, discover(one.api_version));
    const auto& all = discovered_.at(one.api_version);
    if (!all)
      return all.error();
    const auto kind = all->find(one.kind);
    if (kind == all->end())
      return failure{.reason = reason::not_found,
                     .message = "the cluster has no kind " + one.kind + " in " + one.api_version};
    auto what = request_for(one);
    what.resource = kind->second.plural;
    if (kind->second.namespaced)
      what.ns = one.ns.empty() ? "default" : one.ns;
    const auto done = with_.call(std::move(what));
    return done ? result<void>{} : done.error();
  }

  dependencies with_;
  files files_;
  bool unfinished_ = false;
  checkup::findings found_;
  std::map<std::string, result<kinds>> discovered_; // by apiVersion, for one pass
};

} // namespace

checkup::check chore(dependencies with) { return {"manifests", keeper{std::move(with)}}; }

} // namespace troupe::manifests
