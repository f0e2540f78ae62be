#include "runtime/cri/identity.hpp"

#include "cri.grpc.pb.h"
#include "runtime/cri/client.hpp"
#include "runtime/cri/convert.hpp"

#include <nlohmann/json.hpp>

namespace troupe::cri {

namespace {

using json = nlohmann::json;

void prepare(grpc::ClientContext& context, duration limit) {
  context.set_wait_for_ready(true); // a machine starts its services in any order
  context.set_deadline(deadline_in(limit));
}

/// In containerd's configuration, which it shows whoever asks for details.
bool systemd_in(const std::string& configuration) {
  auto read = json::parse(configuration, nullptr, false);
  if (!read.is_object())
    return false;
  auto member = [](const json& of, const std::string& name) {
    return of.is_object() && of.contains(name) ? of[name] : json();
  };
  auto containerd = member(read, "containerd");
  auto handler = member(containerd, "defaultRuntimeName");
  auto name = handler.is_string() ? handler.get<std::string>() : "runc";
  auto options = member(member(member(containerd, "runtimes"), name), "options");
  return member(options, "SystemdCgroup") == true;
}

/// Runtimes say so themselves; containerd does from version 2 on.
result<bool> uses_systemd(wire::RuntimeService::Stub& runtime, duration limit) {
  grpc::ClientContext first;
  prepare(first, limit);
  wire::RuntimeConfigResponse config;
  if (runtime.RuntimeConfig(&first, {}, &config).ok() && config.has_linux())
    return config.linux().cgroup_driver() == wire::SYSTEMD;
  grpc::ClientContext second;
  prepare(second, limit);
  wire::StatusRequest request;
  request.set_verbose(true);
  wire::StatusResponse status;
  if (auto done = runtime.Status(&second, request, &status); !done.ok())
    return failure_of(done, "ask for the runtime's configuration");
  auto found = status.info().find("config");
  return found != status.info().end() && systemd_in(found->second);
}

std::string place_of_images(const std::string& socket, duration limit) {
  grpc::ClientContext context;
  prepare(context, limit);
  wire::ImageFsInfoResponse info;
  auto done = wire::ImageService::NewStub(connect(socket))->ImageFsInfo(&context, {}, &info);
  if (!done.ok() || info.image_filesystems().empty())
    return {};
  return info.image_filesystems(0).fs_id().mountpoint();
}

} // namespace

result<identity> identify(const std::string& socket, duration limit) {
  auto runtime = wire::RuntimeService::NewStub(connect(socket));
  grpc::ClientContext context;
  prepare(context, limit);
  wire::VersionResponse version;
  if (auto done = runtime->Version(&context, {}, &version); !done.ok())
    return failure_of(done, "ask the container runtime at " + socket + " for its version");
  OR_RETURN(auto systemd, uses_systemd(*runtime, limit));
  return identity{version.runtime_name(), systemd, place_of_images(socket, limit)};
}

} // namespace troupe::cri
