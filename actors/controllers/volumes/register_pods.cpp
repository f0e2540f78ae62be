// What follows from pods' volumes: their ephemeral claims and their attachments. One actor, because
// each that reads pods has an index of all of them.
#include "actors/controllers/registrations.hpp"
#include "actors/controllers/volumes/attach.hpp"
#include "actors/controllers/volumes/ephemeral.hpp"
#include "actors/controllers/volumes/users.hpp"
#include "config/api/peek.hpp"
#include "config/api/views/pod.hpp"

namespace troupe::persistent {
namespace {

using control::cache;
using control::key_of;
using control::keys;
namespace of = control::of;

/// Keys are "pod/NAMESPACE/NAME", "volume/NAME" and "node/NAME".
class pod_volume_books {
public:
  explicit pod_volume_books(const control::selection& chosen)
      : attaches_(chosen.runs("persistentvolume-attach-detach"))
      , makes_claims_(chosen.runs("ephemeral-volume")) {}

  void concerns(const cache& c, const control::resource& kind, const api::object_ptr& now,
                const api::object_ptr& before, keys& due) {
    const auto& o = *(now ? now : before);
    if (kind == of::pods) {
      for (const auto& key : users_.change(now, before))
        if (auto claim = c.get(claims, o.meta.ns, control::parts_of(key).second))
          due.insert(volume_key(*claim));
      if (now && users_.may_claim(o) && may_have_ephemeral(o))
        due.insert("pod/" + key_of(o.meta));
    } else if (kind == claims) {
      due.insert(volume_key(o));
      if (const auto* owner = o.meta.controller(); owner != nullptr && owner->kind == "Pod")
        due.insert("pod/" + key_of(o.meta.ns, owner->name));
    } else if (kind == volumes) {
      due.insert("volume/" + o.meta.name);
    } else if (kind == drivers) {
      for (const auto& v : c.all(volumes))
        due.insert("volume/" + v->meta.name);
    } else if (kind == attachments) {
      for (const auto& one : {before, now})
        if (auto a = c.shared_view<views::volume_attachment>(attachments, one))
          file(*a, one == now, due);
    } else {
      due.insert("node/" + o.meta.name);
      for (const auto& a : attached(c, "node/" + o.meta.name))
        due.insert("volume/" + a.volume);
    }
  }

  control::actions plan(const cache& c, const std::string& key, const control::moment& m) const {
    auto [kind, name] = control::parts_of(key);
    if (kind == "pod")
      return makes_claims_ ? of_pod(c, name, m) : control::actions{};
    if (!attaches_)
      return {};
    return kind == "volume" ? of_volume(c, name) : of_node(c, name);
  }

private:
  static std::string volume_key(const api::object& claim) {
    return "volume/" + api::peek_text(*claim.body, {"spec", "volumeName"});
  }

  template <class View>
  static std::shared_ptr<const View> seen(const cache& c, const control::resource& kind,
                                          const std::string& name, const std::string& ns = {}) {
    return c.shared_view<View>(kind, c.get(kind, ns, name));
  }

  void file(const views::volume_attachment& a, bool there, keys& due) {
    for (const auto& key : {"volume/" + a.volume, "node/" + a.node}) {
      attachments_.set(key, a.meta.name, there);
      due.insert(key);
    }
  }

  std::vector<views::volume_attachment> attached(const cache& c, const std::string& key) const {
    std::vector<views::volume_attachment> out;
    for (const auto& name : attachments_.of(key))
      if (auto a = seen<views::volume_attachment>(c, attachments, name))
        out.push_back(*a);
    return out;
  }

  static control::actions of_pod(const cache& c, const std::string& key, const control::moment& m) {
    auto where = control::parts_of(key);
    auto pod = c.get(of::pods, where.first, where.second);
    if (!pod)
      return {};
    return plan_ephemeral(
      {.pod = *pod,
       .claim = [&](const std::string& name) { return c.get(claims, where.first, name); },
       .trouble = m.trouble ? m.trouble->message : ""});
  }

  std::vector<volume_user> users_of(const cache& c, const views::volume& v) const {
    std::vector<volume_user> out;
    auto driver = seen<views::csi_driver>(c, drivers, v.driver);
    auto claim = seen<views::claim>(c, claims, v.holder.name, v.holder.ns);
    if ((driver && !driver->attaches) || !claim || claim->meta.uid != v.holder.uid
        || claim->volume != v.meta.name)
      return out;
    for (const auto& name : users_.of(key_of(claim->meta)))
      if (auto pod = seen<views::pod>(c, of::pods, name, v.holder.ns); pod && !pod->ended())
        out.push_back({pod->meta, pod->node});
    return out;
  }

  control::actions of_volume(const cache& c, const std::string& name) const {
    auto object = c.get(volumes, "", name);
    auto v = object ? views::volume::from(*object).value_or({}) : views::volume{};
    if (v.driver.empty() || !v.home.empty())
      return {};
    observed_attachments o{
      .volume = v, .users = users_of(c, v), .attached = attached(c, "volume/" + name)};
    for (const auto& a : o.attached)
      if (auto node = seen<node_volumes>(c, of::nodes, a.node);
          node && node->in_use.contains(v.unique_name()))
        o.mounted_at.insert(a.node);
    return plan_attachments(o);
  }

  control::actions of_node(const cache& c, const std::string& name) const {
    auto node = c.get(of::nodes, "", name);
    auto said = c.shared_view<node_volumes>(of::nodes, node);
    if (!said)
      return {};
    std::set<std::string> names;
    for (const auto& a : attached(c, "node/" + name))
      if (auto v = seen<views::volume>(c, volumes, a.volume); v && a.attached && !a.meta.deleted)
        names.insert(v->unique_name());
    return plan_node_volumes(node->meta, *said, names);
  }

  bool attaches_;
  bool makes_claims_;
  claim_users users_;
  filing attachments_; // under the keys of their volume and their node
};

} // namespace
} // namespace troupe::persistent

namespace troupe::control {

registration pod_volumes_controller(const dependencies& with) {
  using books = persistent::pod_volume_books;
  auto own = std::make_shared<books>(with.chosen);
  registration out;
  out.name = "pod-volumes";
  out.component = "pod-volumes-controller";
  out.reads = {of::pods,
               of::nodes,
               persistent::claims,
               persistent::volumes,
               persistent::drivers,
               persistent::attachments};
  out.concerns = std::bind_front(&books::concerns, own);
  out.plan = std::bind_front(&books::plan, own);
  out.subject = [](const std::string& key) -> target {
    auto [kind, rest] = parts_of(key);
    if (kind != "pod")
      return {kind == "node" ? of::nodes : persistent::volumes, "", rest};
    auto [ns, name] = parts_of(rest);
    return {of::pods, ns, name};
  };
  return out;
}

} // namespace troupe::control
