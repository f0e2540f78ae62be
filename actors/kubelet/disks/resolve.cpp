#include "actors/kubelet/disks/resolve.hpp"

#include "actors/kubelet/disks/reports.hpp"
#include "actors/kubelet/pod/base64.hpp"
#include "actors/kubelet/pod/tokens.hpp"
#include "actors/kubelet/requests.hpp"
#include "config/api/peek.hpp"
#include "config/api/views/local_volume.hpp"
#include "config/pki/key.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace troupe::kubelet::mounting {
namespace {

using api::peek_text;
using disks::source;
using nlohmann::json;

constexpr const char* storage_group = "storage.k8s.io";

failure cannot(std::string why) { return {.reason = reason::invalid, .message = std::move(why)}; }

/// Empty where there is none.
json list_at(std::string_view body, api::path where) {
  auto out = json::parse(api::peek_raw(body, where).value_or("[]"));
  return out.is_array() ? out : json::array();
}

void take_nfs(std::string_view nfs, disks::disk& to) {
  auto server = peek_text(nfs, {"server"});
  if (server.find(':') != std::string::npos && !server.starts_with('['))
    server = '[' + server + ']';
  to.from = source::nfs;
  to.owned = disks::owning::never;
  to.what.handle = server + ':' + peek_text(nfs, {"path"});
  to.what.read_only = to.what.read_only || peek_text(nfs, {"readOnly"}) == "true";
}

/// Of the first container that mounts the volume; -1: its image says.
std::int64_t user_of(const pod& p, const volume& v) {
  for (const auto& c : p.containers)
    if (c.security.run_as_user && std::ranges::count(c.mounts, v.name, &volume_mount::name) > 0)
      return *c.security.run_as_user;
  return p.security.run_as_user.value_or(-1);
}

/// Where something is not learnt yet, it notes that and fails.
class resolver {
public:
  resolver(const api::object& object, pod spec, const learnt& known)
      : object_(object), pod_(std::move(spec)), known_(known) {}

  resolution run() {
    resolved_disks out;
    for (const auto& v : pod_.volumes)
      if (is_disk(v))
        if (auto done = take(v, out.emplace_back()); !done)
          return next_ ? *next_ : resolution{setup_failure(out.back(), done.error())};
    return out;
  }

private:
  result<shared_bytes> ask(std::string key, api::request request) {
    if (auto at = known_.answers.find(key); at != known_.answers.end())
      return at->second;
    next_ = to_ask{std::move(key), std::move(request)};
    return failure{};
  }

  result<api::object> get(const about& what) {
    OR_RETURN(auto body, ask(what.resource + '/' + what.ns + '/' + what.name,
                             get_request(node_user(pod_.node), what)));
    return api::parse_object(body, {});
  }

  result<void> take(const volume& v, resolved_disk& to) {
    auto& d = to.disk;
    d.name = v.name;
    d.what.mode = "ReadWriteOnce";
    d.user = user_of(pod_, v);
    d.what.group = pod_.fs_group.value_or(-1);
    d.what.read_only = peek_text(v.json, {"readOnly"}) == "true";
    auto policy = peek_text(*object_.body, {"spec", "securityContext", "fsGroupChangePolicy"});
    d.owned = policy == "OnRootMismatch" ? disks::owning::if_top_differs : disks::owning::always;
    if (v.source == "nfs") {
      take_nfs(v.json, d);
    } else if (v.source == "csi") {
      d.what.handle = "csi-" + pki::sha256_hex(pod_.meta.uid + v.name);
      CHECK_RETURN(take_csi(v.json, nullptr, d));
    } else {
      CHECK_RETURN(take_claim(v, to));
    }
    // Its files were made with that group, and their modes are what the application chose.
    if (d.from == source::directory && policy.empty())
      d.owned = disks::owning::if_group_differs;
    if (d.what.read_only || d.what.block)
      d.owned = disks::owning::never;
    if (d.what.block)
      to.path_type = "BlockDevice";
    return {};
  }

  result<void> take_claim(const volume& v, resolved_disk& to) {
    auto own = v.source == "ephemeral";
    auto name = own ? pod_.meta.name + '-' + v.name : peek_text(v.json, {"claimName"});
    auto unusable = [&](const std::string& why) {
      return cannot("error processing PVC " + pod_.meta.ns + '/' + name + ": " + why);
    };
    auto asked = get({"", "persistentvolumeclaims", pod_.meta.ns, name});
    if (!asked)
      return unusable("failed to fetch PVC from API server: " + asked.error().message);
    OR_RETURN(auto claim, views::claim::from(*asked));
    if (auto why = views::foreign_claim(claim.meta, pod_.meta); own && !why.empty())
      return cannot(why);
    // A pod that has run keeps its claim from going, and gets it again after a restart.
    if (claim.meta.deleted && peek_text(*object_.body, {"status", "phase"}) != "Running")
      return unusable("PVC is being deleted");
    if (!claim.bound || claim.lost)
      return unusable("PVC is not bound");
    OR_RETURN(auto given, get({"", "persistentvolumes", {}, claim.volume}));
    OR_RETURN(auto pv, views::volume::from(given));
    if (pv.holder.uid != claim.meta.uid)
      return unusable("its volume " + claim.volume + " is bound to another claim");
    to.disk.volume = pv.meta.name;
    CHECK_RETURN(check_affinity(pv));
    CHECK_RETURN(take_volume(pv, api::peek_raw(*given.body, {"spec"}).value_or("{}"), to));
    if (to.disk.from == source::csi && !to.disk.what.read_only && awaits_growth(*asked)) {
      to.growing = *asked;
      to.size = pv.size;
      to.disk.grow_to = pv.bytes;
    }
    return {};
  }

  /// A pod may name its node, past the scheduler: the same path there is other data.
  result<void> check_affinity(const views::volume& pv) {
    if (pv.driver == local_volume::driver)
      return pv.home == pod_.node ? result<void>{}
                                  : cannot("it is a directory of the node \"" + pv.home + '"');
    if (!pv.has_node_terms)
      return {};
    OR_RETURN(auto node, get({"", "nodes", {}, pod_.node}));
    for (const auto& term : pv.node_terms)
      if (api::label_selector{term.labels}.matches(node.meta.labels)
          && api::label_selector{term.fields}.matches({{"metadata.name", pod_.node}}))
        return {};
    return cannot("its nodeAffinity has no matching NodeSelectorTerms");
  }

  result<void> take_volume(const views::volume& pv, std::string_view spec, resolved_disk& to) {
    auto& d = to.disk;
    d.what.handle = pv.handle;
    d.what.block = pv.block;
    if (auto modes = list_at(spec, {"accessModes"}); !modes.empty())
      d.what.mode = modes[0];
    d.what.mount_options = list_at(spec, {"mountOptions"}).get<std::vector<std::string>>();
    if (!pv.home.empty()) {
      d.from = source::directory;
      d.size = pv.bytes;
      d.fresh = pv.status_message.empty();
    } else if (auto csi = api::peek_raw(spec, {"csi"})) {
      return take_csi(*csi, &pv, d);
    } else if (auto nfs = api::peek_raw(spec, {"nfs"})) {
      take_nfs(*nfs, d);
    } else if (auto local = api::peek_raw(spec, {"local"})) {
      d.what.handle = peek_text(*local, {"path"});
    } else if (auto host = api::peek_raw(spec, {"hostPath"})) {
      d.what.handle = peek_text(*host, {"path"});
      d.owned = disks::owning::never;
      to.path_type = peek_text(*host, {"type"});
    } else {
      return cannot("its kind is not supported: use csi, nfs, local or hostPath");
    }
    return {};
  }

  /// `pv` null: the volume is written in the pod.
  result<void> take_csi(std::string_view csi, const views::volume* pv, disks::disk& d) {
    d.from = source::csi;
    d.persistent = pv != nullptr;
    d.driver_name = peek_text(csi, {"driver"});
    d.what.fs_type = peek_text(csi, {"fsType"});
    d.what.attributes = api::peek_strings(csi, {"volumeAttributes"});
    d.what.read_only = d.what.read_only || peek_text(csi, {"readOnly"}) == "true";
    auto driver = get({storage_group, "csidrivers", {}, d.driver_name});
    if (!driver && driver.error().reason != reason::not_found)
      return driver.error();
    auto wishes = driver ? api::peek_raw(*driver->body, {"spec"}).value_or("{}") : "{}";
    CHECK_RETURN(follow_wishes(wishes, pv, d));
    if (pv != nullptr && peek_text(wishes, {"attachRequired"}) != "false") {
      CHECK_RETURN(take_attachment(*pv, d));
    }
    OR_RETURN(d.what.stage_secrets, secret_of(csi, "nodeStageSecretRef"));
    OR_RETURN(d.what.publish_secrets, secret_of(csi, "nodePublishSecretRef"));
    OR_RETURN(d.what.expand_secrets, secret_of(csi, "nodeExpandSecretRef"));
    return take_tokens(wishes, d);
  }

  /// `wishes`: the spec of its CSIDriver.
  result<void> follow_wishes(std::string_view wishes, const views::volume* pv,
                             disks::disk& d) const {
    std::string life = d.persistent ? "Persistent" : "Ephemeral";
    auto lives = list_at(wishes, {"volumeLifecycleModes"});
    if (lives.empty() ? !d.persistent : std::count(lives.begin(), lives.end(), json(life)) == 0)
      return cannot("volume mode \"" + life + "\" not supported by driver " + d.driver_name);
    auto groups = peek_text(wishes, {"fsGroupPolicy"});
    auto of_one_node = [](const std::string& mode) { return mode.starts_with("ReadWriteOnce"); };
    auto own_file_system =
      !d.what.fs_type.empty() && (pv == nullptr || std::ranges::any_of(pv->modes, of_one_node));
    if (groups == "None" || (groups != "File" && !own_file_system))
      d.owned = disks::owning::never;
    d.republish = peek_text(wishes, {"requiresRepublish"}) == "true";
    if (peek_text(wishes, {"podInfoOnMount"}) == "true")
      d.what.of_pod = {{"csi.storage.k8s.io/pod.name", pod_.meta.name},
                       {"csi.storage.k8s.io/pod.namespace", pod_.meta.ns},
                       {"csi.storage.k8s.io/pod.uid", pod_.meta.uid},
                       {"csi.storage.k8s.io/serviceAccount.name", pod_.service_account},
                       {"csi.storage.k8s.io/ephemeral", d.persistent ? "false" : "true"}};
    return {};
  }

  result<void> take_attachment(const views::volume& pv, disks::disk& d) {
    d.attached_as = pv.unique_name();
    if (!known_.announced.contains(d.attached_as)) {
      next_ = to_announce{d.attached_as};
      return failure{};
    }
    auto name = views::attachment_name(pv, pod_.node);
    auto a = get({storage_group, "volumeattachments", {}, name});
    if (!a || a->meta.deleted || peek_text(*a->body, {"status", "attached"}) != "true")
      return failure{.reason = reason::too_many_requests,
                     .message =
                       "it is not attached to this node: see the VolumeAttachment " + name};
    d.what.attachment = api::peek_strings(*a->body, {"status", "attachmentMetadata"});
    return {};
  }

  result<csi::words> secret_of(std::string_view csi, std::string_view ref) {
    auto name = peek_text(csi, {ref, "name"});
    auto ns = peek_text(csi, {ref, "namespace"});
    if (name.empty())
      return troupe::csi::words{};
    OR_RETURN(auto secret, get({"", "secrets", ns.empty() ? pod_.meta.ns : ns, name}));
    auto out = api::peek_strings(*secret.body, {"data"});
    for (auto& [key, value] : out)
      value = from_base64(value);
    return out;
  }

  result<void> take_tokens(std::string_view wishes, disks::disk& d) {
    json tokens;
    for (const auto& one : list_at(wishes, {"tokenRequests"})) {
      auto wish = read_wish(one.dump());
      auto request = create_request(node_user(pod_.node), {"", "serviceaccounts", pod_.meta.ns, {}},
                                    token_request_body(pod_, wish));
      request.name = pod_.service_account;
      request.subresource = "token";
      OR_RETURN(auto answer, ask("token/" + wish.audience, std::move(request)));
      tokens[wish.audience] = api::peek_strings(*answer, {"status"});
    }
    auto secret = peek_text(wishes, {"serviceAccountTokenInSecrets"}) == "true";
    auto& among = secret ? d.what.publish_secrets : d.what.of_pod;
    if (!tokens.empty())
      among["csi.storage.k8s.io/serviceAccount.tokens"] = tokens.dump();
    return {};
  }

  const api::object& object_;
  pod pod_;
  const learnt& known_;
  std::optional<resolution> next_;
};

} // namespace

resolution resolve(const api::object& pod, const learnt& known) {
  auto spec = read_pod(pod);
  return spec ? resolver(pod, std::move(*spec), known).run() : resolution{spec.error()};
}

failure setup_failure(const resolved_disk& of, const failure& why) {
  return {.reason = why.reason,
          .message = "MountVolume.SetUp failed for volume \""
                     + (of.disk.volume.empty() ? of.disk.name : of.disk.volume)
                     + "\" : " + why.message};
}

} // namespace troupe::kubelet::mounting
