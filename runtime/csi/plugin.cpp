#include "runtime/csi/plugin.hpp"

#include "config/pki/key.hpp"
#include "csi.grpc.pb.h"
#include "registration.grpc.pb.h"
#include "runtime/cri/client.hpp"
#include "runtime/csi/refusals.hpp"

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include <algorithm>

namespace troupe::csi {
namespace {

namespace wire = ::csi::v1;
using node_stub = wire::Node::Stub;
using registrar_stub = pluginregistration::Registration::Stub;

constexpr duration work_limit = 2min;
constexpr duration greeting_limit = 10s;

template <class Stub, class Request, class Response>
using method_of = grpc::Status (Stub::*)(grpc::ClientContext*, const Request&, Response*);

template <class Stub, class Request, class Response>
grpc::Status send(const std::string& socket, method_of<Stub, Request, Response> method,
                  const Request& request, duration limit, Response& answer) {
  Stub stub(cri::connect(socket));
  grpc::ClientContext context;
  context.set_deadline(cri::deadline_in(limit));
  return (stub.*method)(&context, request, &answer);
}

template <class Stub, class Request, class Response>
result<Response> ask(const std::string& socket, std::string_view name,
                     method_of<Stub, Request, Response> method, const Request& request = {}) {
  Response out;
  if (auto status = send(socket, method, request, greeting_limit, out); !status.ok())
    return cri::failure_of(status, name);
  return out;
}

std::string digest_of(const google::protobuf::MessageLite& request) {
  std::string bytes;
  {
    google::protobuf::io::StringOutputStream to(&bytes);
    google::protobuf::io::CodedOutputStream coded(&to);
    coded.SetSerializationDeterministic(true); // its maps
    request.SerializeToCodedStream(&coded);
  }
  return pki::sha256_hex(bytes);
}

/// Tokens are new in each request, which does not make it another.
std::string digest_of(wire::NodePublishVolumeRequest request) {
  const std::string tokens = "csi.storage.k8s.io/serviceAccount.tokens";
  request.mutable_secrets()->erase(tokens);
  request.mutable_volume_context()->erase(tokens);
  return digest_of(static_cast<const google::protobuf::MessageLite&>(request));
}

/// `target`: see refusals::question.
template <class Method, class Request>
result<void> order(const plugin& by, call what, std::string_view name, Method method,
                   const Request& request, const std::string& target = {}) {
  refusals::question q{request.volume_id(), target, what, digest_of(request)};
  CHECK_RETURN(by.refused->allow(q));
  wire::Nothing answer;
  if (auto status = send(by.socket, method, request, work_limit, answer); !status.ok())
    return by.refused->note(q, status.error_code(), cri::failure_of(status, name));
  return {};
}

wire::Sharing sharing_of(const plugin& by, const std::string& mode) {
  if (mode == "ReadOnlyMany")
    return wire::MANY_READERS;
  if (mode == "ReadWriteMany")
    return wire::MANY_WRITERS;
  if (!by.counts_writers)
    return wire::ONE_NODE;
  return mode == "ReadWriteOncePod" ? wire::ONE_POD : wire::PODS_OF_ONE_NODE;
}

/// What staging, publishing and expanding have in common.
template <class Request>
Request request_for(const plugin& by, const volume& v, const places& at, const words& secrets) {
  Request out;
  out.set_volume_id(v.handle);
  out.set_staging_target_path(at.staging);
  out.mutable_secrets()->insert(secrets.begin(), secrets.end());
  auto& how = *out.mutable_volume_capability();
  how.mutable_access_mode()->set_mode(sharing_of(by, v.mode));
  if (v.block) {
    how.mutable_block();
    return out;
  }
  how.mutable_mount()->set_fs_type(v.fs_type);
  for (const auto& option : v.mount_options)
    how.mutable_mount()->add_mount_flags(option);
  if (by.sets_group && v.group >= 0)
    how.mutable_mount()->set_volume_mount_group(std::to_string(v.group));
  return out;
}

result<plugin> examine(const pluginregistration::PluginInfo& info, const std::string& socket) {
  const auto& versions = info.supported_versions();
  if (info.type() != "CSIPlugin" || info.name().empty()
      || info.name().find('/') != std::string::npos
      || std::none_of(versions.begin(), versions.end(), [](const std::string& v) {
           return v.starts_with("1.") || v.starts_with("v1.");
         }))
    return failure{reason::method_not_allowed,
                   "register " + info.type() + " \"" + info.name()
                     + "\": this node takes CSI drivers of version 1 only"};
  plugin out;
  out.name = info.name();
  out.refused = std::make_shared<refusals>();
  out.socket = info.endpoint().empty() ? socket : info.endpoint();
  OR_RETURN(auto node, ask(out.socket, "NodeGetInfo", &node_stub::NodeGetInfo));
  out.node_id = node.node_id();
  out.most_volumes = node.max_volumes_per_node();
  for (const auto& segment : node.accessible_topology().segments())
    out.topology.emplace(segment.first, segment.second);
  OR_RETURN(auto able, ask(out.socket, "NodeGetCapabilities", &node_stub::NodeGetCapabilities));
  auto has = [&](wire::Ability what) {
    return std::any_of(able.capabilities().begin(), able.capabilities().end(),
                       [&](const auto& one) { return one.rpc().type() == what; });
  };
  out.stages = has(wire::STAGES);
  out.expands = has(wire::EXPANDS);
  out.counts_writers = has(wire::COUNTS_WRITERS);
  out.sets_group = has(wire::SETS_GROUP);
  return out;
}

} // namespace

result<plugin> greet(const std::string& socket) {
  OR_RETURN(auto info, ask(socket, "GetInfo", &registrar_stub::GetInfo));
  auto out = examine(info, socket);
  pluginregistration::RegistrationStatus verdict;
  verdict.set_plugin_registered(out.has_value());
  if (!out)
    verdict.set_error(out.error().message);
  CHECK_RETURN(
    ask(socket, "NotifyRegistrationStatus", &registrar_stub::NotifyRegistrationStatus, verdict));
  return out;
}

result<void> stage(const plugin& by, const volume& v, const places& at) {
  auto request = request_for<wire::NodeStageVolumeRequest>(by, v, at, v.stage_secrets);
  request.mutable_publish_context()->insert(v.attachment.begin(), v.attachment.end());
  request.mutable_volume_context()->insert(v.attributes.begin(), v.attributes.end());
  return order(by, call::stage, "NodeStageVolume", &node_stub::NodeStageVolume, request);
}

result<void> publish(const plugin& by, const volume& v, const places& at) {
  auto request = request_for<wire::NodePublishVolumeRequest>(by, v, at, v.publish_secrets);
  request.set_target_path(at.target);
  request.set_readonly(v.read_only);
  request.mutable_publish_context()->insert(v.attachment.begin(), v.attachment.end());
  request.mutable_volume_context()->insert(v.attributes.begin(), v.attributes.end());
  for (const auto& [key, value] : v.of_pod) // over what a pod may have claimed to be
    (*request.mutable_volume_context())[key] = value;
  return order(by, call::publish, "NodePublishVolume", &node_stub::NodePublishVolume, request,
               at.target);
}

result<void> expand(const plugin& by, const volume& v, const places& at, std::int64_t bytes) {
  auto request = request_for<wire::NodeExpandVolumeRequest>(by, v, at, v.expand_secrets);
  request.set_volume_path(at.target);
  request.mutable_capacity_range()->set_required_bytes(bytes);
  return order(by, call::expand, "NodeExpandVolume", &node_stub::NodeExpandVolume, request);
}

result<void> unpublish(const plugin& by, const std::string& handle, const places& at) {
  wire::NodeUnpublishVolumeRequest request;
  request.set_volume_id(handle);
  request.set_target_path(at.target);
  return order(by, call::unpublish, "NodeUnpublishVolume", &node_stub::NodeUnpublishVolume, request,
               at.target);
}

result<void> unstage(const plugin& by, const std::string& handle, const places& at) {
  wire::NodeUnstageVolumeRequest request;
  request.set_volume_id(handle);
  request.set_staging_target_path(at.staging);
  return order(by, call::unstage, "NodeUnstageVolume", &node_stub::NodeUnstageVolume, request);
}

void forget_refusals(const plugin& by, const std::string& handle, const std::string& target) {
  by.refused->forget(handle, target);
}

} // namespace troupe::csi
