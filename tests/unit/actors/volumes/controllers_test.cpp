// The controllers of storage with their registrations: by table, and with lagging caches and
// deaths.
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/volumes/kinds.hpp"
#include "config/base/random.hpp"
#include "config/settings/master.hpp"
#include "tests/support/world.hpp"
#include "tests/unit/actors/volumes/stories.hpp"

#include <doctest/doctest.h>

namespace troupe::stories {
namespace {

using persistent::claims;
using persistent::volumes;

control::resource resource_of(const json& o) {
  return {o["apiVersion"] == "v1" ? "" : "storage.k8s.io", "v1", o["plural"]};
}

void add(tests::world& to, const json& o) {
  to.put(resource_of(o), o);
  to.change(resource_of(o), o["metadata"].value("namespace", ""), o["metadata"]["name"],
            [&](json& stored) { stored.merge_patch(o); });
}

/// One life of a controller: it plans only what its registration says is due.
struct incarnation {
  explicit incarnation(control::registration (*make)(const control::dependencies&))
      : what(make({.settings = std::make_shared<const settings::master>()})), known(what.reads) {}

  void hear(const tests::world& w, const control::resource& of) {
    std::vector<api::object_ptr> all;
    for (auto& o : w.list(of))
      all.push_back(std::make_shared<const api::object>(std::move(o)));
    known.whole(of, all, [&](const auto& r, const auto& now, const auto& before) {
      what.concerns(known, r, now, before, due);
    });
  }

  void work(tests::world& w) {
    for (const auto& key : std::exchange(due, {}))
      if (w.perform(what.plan(known, key, {.now = w.now})))
        due.insert(key);
    if (what.questions)
      for (const auto& q : what.questions())
        what.answered(q, {w.has(q.of, q.ns, q.name) && w.get(q.of, q.ns, q.name).meta.uid == q.uid},
                      due);
  }

  bool comes_to_rest(tests::world& w) {
    for (int round = 0; round < 30; ++round) {
      for (const auto& of : what.reads)
        hear(w, of);
      if (due.empty())
        return true;
      work(w);
    }
    return false;
  }

  control::registration what;
  control::cache known;
  control::keys due;
};

TEST_CASE("volumes: what the controllers make of claims, volumes and pods") {
  for (const auto& story : table("controllers.yaml")) {
    INFO(story["what"].dump());
    tests::world w;
    for (const auto& one : story["given"].items())
      add(w, object_of(one.key(), one.value()));
    CHECK(incarnation(control::volume_binder_controller).comes_to_rest(w));
    CHECK(incarnation(control::pod_volumes_controller).comes_to_rest(w));
    for (const auto& one : story["then"].items()) {
      auto o = object_of(one.key());
      auto ns = o["metadata"].value("namespace", "");
      std::string name = o["metadata"]["name"];
      auto found = w.has(resource_of(o), ns, name) ? w.tree(resource_of(o), ns, name) : json();
      CHECK_MESSAGE(says(found, one.value()), one.key(), " is ", found.dump());
    }
    std::string said;
    for (const auto& e : w.events)
      said += e.reason + ": " + e.message + '\n';
    CHECK_MESSAGE(said.find(story.value("event", "")) != std::string::npos, said);
  }
}

TEST_CASE("volumes: the class local-path comes for a claim that has waited, and replaces none") {
  const json of_k3s{{"spec", {{"storageClassName", "local-path"}}}};
  auto provisioner_after = [&](duration waited, const std::vector<json>& given) {
    tests::world w;
    for (const auto& o : given)
      add(w, o);
    incarnation it(control::local_class_controller);
    CHECK(it.comes_to_rest(w));
    CHECK_FALSE(w.perform(it.what.plan(it.known, "local-path", {.steady = instant{waited}})));
    return w.has(persistent::classes, "", "local-path")
             ? w.tree(persistent::classes, "", "local-path").value("provisioner", "")
             : "";
  };
  auto claim = object_of("claim/c", of_k3s);
  auto theirs = object_of("volume/v", of_k3s);
  theirs["metadata"]["annotations"][views::storage_note::provisioned_by] = "example.com/theirs";
  CHECK(provisioner_after(10s, {claim}) == "local.troupe.io");
  CHECK(provisioner_after(9s, {claim}).empty());
  CHECK(provisioner_after(1h, {object_of("claim/c")}).empty());
  CHECK(provisioner_after(1h, {claim, theirs}).empty());
  CHECK(provisioner_after(1h, {claim, object_of("class/local-path", {{"provisioner", "p"}})})
        == "p");
}

/// A claim's volume names it, and is neither given up nor deleted.
void check_bonds(const tests::world& w) {
  for (const auto& c : w.views<views::claim>(claims)) {
    if (c.volume.empty())
      continue;
    REQUIRE(w.has(volumes, "", c.volume));
    auto v = views::volume::from(w.get(volumes, "", c.volume)).value();
    REQUIRE(v.holder.uid == c.meta.uid);
    REQUIRE(v.phase == "Bound");
    REQUIRE(!v.meta.deleted);
  }
}

/// One of six claims comes or goes; half of them want directories.
void toggle_claim(tests::world& w, std::uint64_t which, const std::string& fresh) {
  auto name = std::to_string(which);
  if (w.has(claims, "a", name))
    return w.erase(claims, "a", name);
  auto claim = object_of("claim/" + name);
  claim["metadata"]["uid"] = fresh;
  if (which % 2 == 0) {
    claim["spec"]["storageClassName"] = "k";
    claim["metadata"]["annotations"][views::storage_note::selected_node] = "n1";
  } else {
    add(w, object_of("volume/a" + fresh));
    add(w, object_of("volume/b" + fresh));
  }
  add(w, claim);
}

TEST_CASE("volumes: nothing is bound twice or left over, however binders lag, overlap and die") {
  for (std::uint64_t seed = 1; seed <= 12; ++seed) {
    CAPTURE(seed);
    random_source random{seed};
    tests::world w;
    add(w, object_of("class/k"));
    add(w, object_of("node/n1"));
    w.check = [&] { check_bonds(w); };
    w.refuse = [&](const control::action&) {
      return random.below(6) == 0 ? std::optional{failure{}} : std::nullopt;
    };
    auto born = [] { return incarnation(control::volume_binder_controller); };
    std::array binders{born(), born()};
    for (int step = 0; step < 200; ++step) {
      auto& one = binders[random.below(2)];
      if (random.below(12) == 0)
        toggle_claim(w, random.below(6), std::to_string(1000 - step));
      if (random.below(40) == 0)
        one = born();
      one.hear(w, one.what.reads[random.below(one.what.reads.size())]);
      if (one.known.complete())
        one.work(w);
    }
    w.refuse = nullptr;
    REQUIRE(born().comes_to_rest(w));
    auto all = w.views<views::claim>(claims);
    for (const auto& c : all)
      CHECK(c.phase == "Bound");
    std::size_t bound = 0;
    for (const auto& v : w.views<views::volume>(volumes)) {
      bound += v.phase == "Bound" ? 1 : 0;
      CHECK((v.home.empty() || v.phase == "Bound" || v.meta.deleted));
    }
    CHECK(bound == all.size());
  }
}

} // namespace
} // namespace troupe::stories
