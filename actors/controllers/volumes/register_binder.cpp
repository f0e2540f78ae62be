#include "actors/controllers/registrations.hpp"
#include "actors/controllers/volumes/binder.hpp"
#include "actors/controllers/volumes/local.hpp"
#include "actors/controllers/volumes/users.hpp"
#include "config/api/peek.hpp"
#include "config/api/views/volume_shelf.hpp"
#include "config/settings/master.hpp"

namespace troupe::persistent {
namespace {

using control::cache;
using control::key_of;
using control::keys;

std::shared_ptr<const views::claim> cached_claim(const cache& c, const std::string& key) {
  auto [ns, name] = control::parts_of(key);
  return c.shared_view<views::claim>(claims, c.get(claims, ns, name));
}

/// What the binder knows beside its cache. Keys are "namespace/claim" and "/volume".
class binder_books {
public:
  binder_books(duration period, bool expands) : period_(period), expands_(expands) {}

  void concerns(const cache& c, const control::resource& of, const api::object_ptr& now,
                const api::object_ptr& before, keys& due) {
    const auto& meta = (now ? now : before)->meta;
    if (of == claims) {
      claim_changed(c, now, before, due);
    } else if (of == volumes) {
      volume_changed(c, meta.name, c.shared_view<views::volume>(volumes, now), due);
    } else if (of == classes) {
      due.insert(by_volume_.of("").begin(), by_volume_.of("").end());
    } else if (!now) { // a node is gone: nobody will remove its directories
      for (const auto& [volume, uid] : confirmed_)
        due.insert('/' + volume);
    }
  }

  control::actions plan(const cache& c, const std::string& key, const control::moment& m) {
    return key.starts_with('/') ? of_volume(c, key.substr(1), m) : of_claim(c, key, m);
  }

  std::vector<control::registration::question> questions() {
    std::vector<control::registration::question> out;
    while (!doubted_.empty() && out.size() < most_questions) {
      auto one = doubted_.extract(doubted_.begin());
      const auto& of = one.mapped();
      out.push_back(
        {.of = claims, .ns = of.ns, .name = of.name, .uid = of.uid, .about = one.key()});
    }
    return out;
  }

  void answered(const control::registration::question& q, bool there, keys& due) {
    if (!there && shelf_.find(q.about) != nullptr)
      confirmed_[q.about] = q.uid;
    due.insert('/' + q.about);
  }

private:
  static constexpr std::size_t most_questions = 500; // at a time: an API worker's mailbox has room

  void claim_changed(const cache& c, const api::object_ptr& now, const api::object_ptr& before,
                     keys& due) {
    const auto& meta = (now ? now : before)->meta;
    for (const auto& o : {before, now})
      if (auto claim = c.shared_view<views::claim>(claims, o))
        by_volume_.set(claim->volume, key_of(meta), o == now);
    due.insert(key_of(meta));
    for (const auto& volume : shelf_.naming(meta))
      due.insert('/' + volume);
  }

  void volume_changed(const cache& c, const std::string& name,
                      const views::volume_shelf::volume_ptr& now, keys& due) {
    for (const auto* v : {shelf_.find(name), now.get()})
      if (v != nullptr && !v->holder.name.empty())
        due.insert(key_of(v->holder.ns, v->holder.name));
    due.insert(by_volume_.of(name).begin(), by_volume_.of(name).end());
    if (!now) {
      confirmed_.erase(name);
      return shelf_.drop(name);
    }
    shelf_.put(now);
    due.insert('/' + name);
    if (views::volume_shelf::is_free(*now))
      wake_one(c, *now, due);
  }

  /// One volume serves one claim: all the others need not be planned for it.
  void wake_one(const cache& c, const views::volume& v, keys& due) {
    auto at = std::find_if(hopeful_.begin(), hopeful_.end(), [&](const std::string& key) {
      auto claim = cached_claim(c, key);
      return claim && views::mismatch(v, *claim).empty() && claim->selector.matches(v.meta.labels);
    });
    if (at != hopeful_.end())
      due.insert(hopeful_.extract(at));
  }

  /// Claims that are planned at the same time do not reach for the same volume.
  const views::volume* choose(const views::claim& claim, const views::storage_class* of) {
    if (!claim.volume.empty())
      return shelf_.find(claim.volume);
    const auto* out = shelf_.kept_for(claim);
    if (out != nullptr || claim.meta.deleted || (of != nullptr && of->waits_for_consumer))
      return out;
    out = shelf_.best_free(claim, [&](const auto& v) { return !taken_.contains(v.meta.name); });
    if (out == nullptr)
      hopeful_.insert(key_of(claim.meta));
    else
      reached_for_[key_of(claim.meta)] = *taken_.insert(out->meta.name).first;
    return out;
  }

  control::actions of_claim(const cache& c, const std::string& key, const control::moment& m) {
    hopeful_.erase(key);
    if (auto earlier = reached_for_.extract(key))
      taken_.erase(earlier.mapped());
    auto claim = cached_claim(c, key);
    if (!claim)
      return {};
    auto of =
      c.shared_view<views::storage_class>(classes, c.get(classes, "", claim->storage_class));
    observed_claim o{.claim = *claim,
                     .volume = choose(*claim, of.get()),
                     .of_class = of.get(),
                     .node_exists = c.get(control::of::nodes, "", claim->node) != nullptr,
                     .expands = expands_,
                     .period = period_,
                     .trouble = m.trouble ? m.trouble->message : ""};
    if (!claim->names_class)
      o.default_class = default_class_of(c.views<views::storage_class>(classes, c.all(classes)));
    return plan_claim(o);
  }

  control::actions of_volume(const cache& c, const std::string& name, const control::moment& m) {
    const auto* v = shelf_.find(name);
    if (v == nullptr)
      return {};
    auto claim = cached_claim(c, key_of(v->holder.ns, v->holder.name));
    auto asked = confirmed_.find(name);
    observed_volume o{.volume = *v,
                      .claim = claim && claim->meta.uid == v->holder.uid ? claim.get() : nullptr,
                      .claim_is_gone = asked != confirmed_.end() && asked->second == v->holder.uid,
                      .home_exists = c.get(control::of::nodes, "", v->home) != nullptr,
                      .now = m.now};
    auto names_one = !v->holder.uid.empty() && !v->holder.ns.empty() && !v->holder.name.empty();
    if (names_one && o.claim == nullptr && !o.claim_is_gone)
      doubted_[name] = v->holder;
    return plan_volume(o);
  }

  duration period_;
  bool expands_;
  views::volume_shelf shelf_;
  filing by_volume_;                                    // claims; under "" those that name none
  keys hopeful_;                                        // claims that found no free volume
  std::map<std::string, std::string> reached_for_;      // volumes, by claim, until its next plan
  std::set<std::string> taken_;                         // the same volumes
  std::map<std::string, views::volume_holder> doubted_; // by volume: claims that the cache lacks
  std::map<std::string, std::string> confirmed_;        // by volume: the uid of one that is gone
};

/// `since`: from when on it has been wanted and missing.
control::actions of_k3s_class(const cache& c, const control::moment& m,
                              std::optional<instant>& since) {
  if (c.get(classes, "", k3s_class) != nullptr
      || !wants_k3s_class(c.views<views::claim>(claims, c.all(claims)),
                          c.views<views::volume>(volumes, c.all(volumes)))) {
    since.reset();
    return {};
  }
  since = since.value_or(m.steady);
  return plan_k3s_class(m.steady - *since);
}

} // namespace
} // namespace troupe::persistent

namespace troupe::control {

registration volume_binder_controller(const dependencies& with) {
  using books = persistent::binder_books;
  auto own = std::make_shared<books>(std::max<duration>(with.settings->binder_period, 1s),
                                     with.chosen.runs("persistentvolume-expander"));
  registration out;
  out.name = "volume-binder";
  out.component = "persistentvolume-controller";
  out.reads = {persistent::claims, persistent::volumes, persistent::classes, of::nodes};
  out.concerns = std::bind_front(&books::concerns, own);
  out.plan = std::bind_front(&books::plan, own);
  out.questions = std::bind_front(&books::questions, own);
  out.answered = [own](const registration::question& q, const registration::reply& r, keys& due) {
    own->answered(q, r.yes, due);
  };
  return out;
}

registration local_class_controller(const dependencies&) {
  using persistent::classes;
  registration out;
  out.name = "local-storage-class";
  out.component = "local-storage-class-controller";
  // There are always some namespaces: it is planned at once.
  out.reads = {classes, of::namespaces, persistent::claims, persistent::volumes};
  out.concerns = [](const cache&, const resource& of, const api::object_ptr& now,
                    const api::object_ptr& before, keys& due) {
    const auto& o = *(now ? now : before);
    if (of == classes || of == of::namespaces)
      due.insert("class");
    auto its_class =
      of == classes ? o.meta.name : api::peek_text(*o.body, {"spec", "storageClassName"});
    if (its_class == persistent::k3s_class)
      due.insert(persistent::k3s_class);
  };
  out.plan = [since = std::make_shared<std::optional<instant>>()](
               const cache& c, const std::string& key, const moment& m) {
    if (key == persistent::k3s_class)
      return persistent::of_k3s_class(c, m, *since);
    return persistent::plan_local_class(c.views<views::storage_class>(classes, c.all(classes)));
  };
  return out;
}

} // namespace troupe::control
