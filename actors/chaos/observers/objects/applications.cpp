#include "actors/chaos/observers/objects/applications.hpp"

#include "actors/chaos/observers/objects/mirror.hpp"
#include "actors/chaos/observers/objects/rest.hpp"
#include "config/api/views/reader.hpp"

#include <nlohmann/json.hpp>

namespace troupe::chaos::objects {
namespace {

constexpr duration creation_patience = 30s;
constexpr duration between_tries = 250ms;
constexpr int tries_when_forbidden = 12; // a new namespace gets its service account a little later

failure about(const std::string& what, const result<answer>& a) {
  auto why = a ? refusal_in(*a) : a.error();
  why.message = what + ": " + why.message;
  return why;
}

/// The collection in `ns` of a kind that the discovery document of `version` lists.
result<std::string> collection_in(const answer& discovery, const std::string& version,
                                  const std::string& kind_name, const std::string& ns) {
  result<std::string> out =
    failure{reason::not_found, "the cluster has no such kind in " + version};
  views::reader::of(discovery.body).value_or({})["resources"].each([&](views::reader r) {
    auto plural = r["name"].text();
    if (r["kind"].view() != kind_name || plural.find('/') != std::string::npos)
      return;
    if (r["namespaced"].flag())
      out = root_of(version) + "/namespaces/" + ns + '/' + plural;
    else
      out = failure{reason::bad_request, "it belongs to no namespace, so the run could not remove "
                                         "it; create it before the run"};
  });
  return out;
}

} // namespace

applications::applications(stage& s, const store& latest)
    : stage_(s), latest_(latest), random_(s.seed ^ 0x6170706cU) {
  const auto& with = s.scenario.workload;
  for (auto which : std::set(with.applications.begin(), with.applications.end()))
    all_.push_back({{which, with, s.ns, random_()}});
}

void applications::insist(const call& request, answered done, int tries) {
  if (stopped_)
    return;
  stage_.world.ask(request, [this, request, done = std::move(done), tries](const auto& a) {
    // A master whose clock has jumped takes no certificate.
    const bool again = !a || a->code >= 500 || a->code == 429 || a->code == 401
                       || (a->code == 403 && tries < tries_when_forbidden);
    if (!again || (give_up_ && stage_.world.now() > *give_up_))
      return done(a, tries > 0);
    last_failure_ = about(request.method + ' ' + request.target, a).message;
    stage_.world.after(between_tries,
                       [this, request, done, tries] { insist(request, done, tries + 1); });
  });
}

void applications::perform(running& app, const order& o, const then<void>& done) {
  ++app.under_way;
  auto end = [this, &app, o, done, began = stage_.world.now()](const result<std::string>& uid) {
    --app.under_way;
    if (uid)
      app.plan.acknowledged(o, *uid);
    stage_.journal.note(
      {.lane = lane::workload,
       .at = began,
       .lasts = stage_.world.now() - began,
       .text = uid ? o.text : uid.error().message,
       .object = std::string{row_of(o.kind).singular()} + '/' + stage_.ns + '/' + o.name});
    done(uid ? result<void>{} : uid.error());
  };
  insist(o.request, [this, o, end](const result<answer>& a, bool) {
    if (a && o.does == order::verb::remove && (a->code < 300 || a->code == 404))
      return end(std::string{});
    if (a && a->code < 300)
      return end(views::reader::of(a->body).value_or({})["metadata"]["uid"].text());
    const auto refused =
      about("writing " + std::string{row_of(o.kind).singular()} + '/' + o.name, a);
    if (!a || o.does == order::verb::remove)
      return end(refused);
    // It may have been refused because an earlier try was applied.
    insist({.target = path_of(o.kind, stage_.ns) + '/' + o.name},
           [o, end, refused](const result<answer>& got, bool) {
             auto now = got && got->code == 200 ? read_seen(o.kind, got->body) : refused;
             if (now && now->label(step_label) == std::to_string(o.step))
               return end(now->meta.uid);
             end(refused);
           });
  });
}

void applications::create_manifest(std::size_t index, const then<void>& done) {
  const auto& all = stage_.scenario.workload.manifests;
  if (index == all.size())
    return done({});
  auto head = views::reader::of(all[index]).value_or({});
  const auto version = head["apiVersion"].text();
  const auto kind_name = head["kind"].text();
  const auto what = "creating the manifest's " + kind_name + ' ' + head["metadata"]["name"].text();
  if (version.empty() || kind_name.empty() || !head["metadata"].raw().starts_with('{'))
    return done(failure{reason::bad_request, "the manifests' object " + std::to_string(index + 1)
                                               + " lacks apiVersion, kind or metadata"});
  auto tree = nlohmann::json::parse(all[index], nullptr, false);
  tree["metadata"]["namespace"] = stage_.ns;
  auto created = [this, index, done, what](const result<answer>& a, bool repeated) {
    if (!a || (a->code >= 300 && !(repeated && a->code == 409)))
      return done(about(what, a));
    give_up_ = stage_.world.now() + creation_patience;
    create_manifest(index + 1, done);
  };
  insist({.target = root_of(version)},
         [=, this, body = tree.dump()](const result<answer>& found, bool) {
           if (!found || (found->code != 200 && found->code != 404))
             return done(about(what, found));
           auto target = collection_in(*found, version, kind_name, stage_.ns);
           if (!target)
             return done(about(what, target.error()));
           insist({.method = "POST", .target = *target + "?fieldValidation=Strict", .body = body},
                  created);
         });
}

void applications::create(then<void> done) {
  give_up_ = stage_.world.now() + creation_patience;
  struct tally {
    std::size_t open = 1;
    result<void> outcome;
  };
  auto all = std::make_shared<tally>();
  const then<void> one = [this, all, done = std::move(done)](const result<void>& r) {
    if (all->outcome)
      all->outcome = r;
    if (--all->open > 0)
      return;
    give_up_.reset();
    done(all->outcome);
  };
  for (auto& app : all_)
    for (const auto& o : app.plan.first()) {
      ++all->open;
      perform(app, o, one);
    }
  create_manifest(0, one);
}

void applications::await_change(running& app) {
  const auto every = stage_.scenario.workload.change_every;
  const duration wait{random_.between(every.count() / 2, every.count() * 3 / 2)};
  stage_.world.after(wait, [this, &app] {
    if (calm_)
      return;
    if (app.under_way == 0)
      for (const auto& o : app.plan.next(latest_))
        perform(app, o, [](const result<void>&) {}); // a refusal is on the time line
    await_change(app);
  });
}

void applications::begin() {
  if (stage_.scenario.workload.change_every > 0s)
    for (auto& app : all_)
      await_change(app);
}

std::string applications::unrest() const {
  for (const auto& app : all_) {
    if (app.under_way > 0)
      return "a change of an application has no answer"
             + (last_failure_.empty() ? "" : "; the last failure was " + last_failure_);
    if (auto why = app.plan.unrest(latest_); !why.empty())
      return why;
  }
  return {};
}

} // namespace troupe::chaos::objects
