#include "config/api/views/storage.hpp"

#include "config/api/quantity.hpp"
#include "config/api/views/local_volume.hpp"
#include "config/api/views/parts.hpp"
#include "config/pki/key.hpp"

#include <algorithm>

namespace troupe::views {
namespace {

constexpr std::string_view beta_class = "volume.beta.kubernetes.io/storage-class";

std::string size_text(reader at) { return at.is_text() ? at.text() : at.raw(); }

std::int64_t size_bytes(reader at) {
  return api::quantity::parse(size_text(at)).value_or({}).units();
}

std::vector<std::string> sorted_set(reader at) {
  auto out = at.texts();
  std::sort(out.begin(), out.end());
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

std::string class_named(const api::metadata& meta, reader spec) {
  return meta.annotations.contains(beta_class) ? annotation_of(meta, beta_class)
                                               : spec["storageClassName"].text();
}

} // namespace

std::string annotation_of(const api::metadata& of, std::string_view key) {
  auto at = of.annotations.find(key);
  return at == of.annotations.end() ? std::string{} : at->second;
}

result<claim> claim::from(const api::object& o) {
  OR_RETURN(auto root, reader::of(o));
  auto spec = root["spec"];
  claim out;
  out.meta = o.meta;
  out.volume = spec["volumeName"].text();
  out.storage_class = class_named(o.meta, spec);
  out.names_class = spec["storageClassName"] || o.meta.annotations.contains(beta_class);
  out.attributes_class = spec["volumeAttributesClassName"].text();
  out.modes = sorted_set(spec["accessModes"]);
  if (spec["selector"])
    out.selector = read_selector(spec["selector"]);
  out.bytes = size_bytes(spec["resources"]["requests"]["storage"]);
  out.size = size_text(spec["resources"]["requests"]["storage"]);
  out.block = spec["volumeMode"].view() == "Block";
  out.has_source = spec["dataSource"] || spec["dataSourceRef"];
  out.node = annotation_of(o.meta, storage_note::selected_node);
  out.phase = root["status"]["phase"].text();
  out.bytes_given = size_bytes(root["status"]["capacity"]["storage"]);
  // The binder's own note counts; a volume that was only asked for is not bound.
  out.bound =
    !out.volume.empty()
    && (out.phase == "Bound" || o.meta.annotations.contains(storage_note::bind_completed));
  out.lost = out.phase == "Lost";
  out.one_pod = std::binary_search(out.modes.begin(), out.modes.end(), "ReadWriteOncePod");
  return out;
}

std::string foreign_claim(const api::metadata& claim, const api::metadata& pod) {
  if (const auto* owner = claim.controller(); owner != nullptr && owner->uid == pod.uid)
    return {};
  return "PVC " + claim.ns + '/' + claim.name + " was not created for pod " + pod.ns + '/'
         + pod.name + " (pod is not owner)";
}

result<volume> volume::from(const api::object& o) {
  OR_RETURN(auto root, reader::of(o));
  auto spec = root["spec"];
  volume out;
  out.meta = o.meta;
  out.has_node_terms = static_cast<bool>(spec["nodeAffinity"]["required"]);
  out.node_terms = node_terms_of(spec["nodeAffinity"]["required"]);
  out.storage_class = class_named(o.meta, spec);
  out.attributes_class = spec["volumeAttributesClassName"].text();
  out.modes = sorted_set(spec["accessModes"]);
  out.bytes = size_bytes(spec["capacity"]["storage"]);
  out.size = size_text(spec["capacity"]["storage"]);
  out.block = spec["volumeMode"].view() == "Block";
  auto whose = spec["claimRef"];
  out.holder = {whose["namespace"].text(), whose["name"].text(), whose["uid"].text()};
  out.reclaim = spec["persistentVolumeReclaimPolicy"].text("Retain");
  out.driver = spec["csi"]["driver"].text();
  out.handle = spec["csi"]["volumeHandle"].text();
  if (out.driver == local_volume::driver)
    out.home = spec["csi"]["volumeAttributes"]["node"].text();
  out.phase = root["status"]["phase"].text();
  out.status_reason = root["status"]["reason"].text();
  out.status_message = root["status"]["message"].text();
  return out;
}

result<storage_class> storage_class::from(const api::object& o) {
  OR_RETURN(auto root, reader::of(o));
  storage_class out;
  out.meta = o.meta;
  out.waits_for_consumer = root["volumeBindingMode"].view() == "WaitForFirstConsumer";
  if (root["provisioner"].view() != "kubernetes.io/no-provisioner")
    out.provisioner = root["provisioner"].text();
  out.reclaim = root["reclaimPolicy"].text("Delete");
  out.is_default =
    annotation_of(o.meta, "storageclass.kubernetes.io/is-default-class") == "true"
    || annotation_of(o.meta, "storageclass.beta.kubernetes.io/is-default-class") == "true";
  out.has_options = !root["parameters"].strings().empty() || !root["mountOptions"].texts().empty();
  root["allowedTopologies"].each([&](reader one) {
    auto& term = out.topologies.emplace_back();
    one["matchLabelExpressions"].each([&](reader e) {
      term.labels.push_back(
        {e["key"].text(), api::label_requirement::test::in, sorted_set(e["values"])});
    });
  });
  return out;
}

result<csi_driver> csi_driver::from(const api::object& o) {
  OR_RETURN(auto root, reader::of(o));
  return csi_driver{.name = o.meta.name,
                    .attaches = root["spec"]["attachRequired"].flag(true),
                    .tells_capacity = root["spec"]["storageCapacity"].flag()};
}

result<csi_node> csi_node::from(const api::object& o) {
  OR_RETURN(auto root, reader::of(o));
  csi_node out{.name = o.meta.name, .most_volumes = {}};
  root["spec"]["drivers"].each([&](reader driver) {
    if (auto count = driver["allocatable"]["count"])
      out.most_volumes.emplace(driver["name"].text(), count.number());
  });
  return out;
}

result<storage_capacity> storage_capacity::from(const api::object& o) {
  OR_RETURN(auto root, reader::of(o));
  auto largest = root["maximumVolumeSize"];
  return storage_capacity{.uid = o.meta.uid,
                          .storage_class = root["storageClassName"].text(),
                          .nodes = read_selector(root["nodeTopology"]),
                          .bytes = size_bytes(largest ? largest : root["capacity"])};
}

result<volume_attachment> volume_attachment::from(const api::object& o) {
  OR_RETURN(auto root, reader::of(o));
  return volume_attachment{.meta = o.meta,
                           .node = root["spec"]["nodeName"].text(),
                           .volume = root["spec"]["source"]["persistentVolumeName"].text(),
                           .attached = root["status"]["attached"].flag(),
                           .error = root["status"]["attachError"]["message"].text()};
}

std::string attachment_name(const volume& v, const std::string& node) {
  return "csi-" + pki::sha256_hex(v.handle + v.driver + node);
}

} // namespace troupe::views
