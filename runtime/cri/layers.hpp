// What containerd's own services tell of layers, and CRI does not: where they lie, and which are on
// their way. Other runtimes answer reason::method_not_allowed.
#pragma once

#include "runtime/base/driver.hpp"
#include "runtime/cri/client.hpp"

#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/impl/codegen/proto_utils.h>

namespace troupe::cri {

struct containerd_line {
  calls& through;
  std::shared_ptr<grpc::Channel> channel;
  duration limit; // of each call
};

/// `method` must be a literal.
template <class Response, class Request>
void call_containerd(const containerd_line& line, const char* method, Request request,
                     runtime::reply<Response> to) {
  auto begin = [&](grpc::ClientContext* context, const Request* asked, Response* answered,
                   std::function<void(grpc::Status)> ended) {
    context->AddMetadata("containerd-namespace", "k8s.io");
    grpc::TemplatedGenericStub<Request, Response>(line.channel)
      .UnaryCall(context, method, {}, asked, answered, std::move(ended));
  };
  line.through.start<Response>("ask containerd for layers", std::move(request), line.limit, begin,
                               std::move(to));
}

/// A container that is never started: it keeps the image's layers until its sandbox is removed.
/// Its labels find it again; none of them is a pod's, so no inventory shows it.
runtime::container_config holder_of(const runtime::image_to_hold& what);

/// The directories of a container's root, the top one first.
void ask_layers(const containerd_line& line, const std::string& container_id,
                runtime::reply<std::vector<std::string>> to);

void ask_downloads(const containerd_line& line, runtime::reply<runtime::downloads> to);

} // namespace troupe::cri
