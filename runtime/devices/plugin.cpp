#include "runtime/devices/plugin.hpp"

#include "runtime/cri/client.hpp"

#include <algorithm>
#include <iostream>

namespace troupe::devices {
namespace {

using stub = v1beta1::DevicePlugin::Stub;
constexpr duration answer_limit = 30s;

template <class Request, class Response>
result<Response> ask(stub& whom, std::string_view name,
                     grpc::Status (stub::*method)(grpc::ClientContext*, const Request&, Response*),
                     const Request& request) {
  grpc::ClientContext context;
  context.set_deadline(cri::deadline_in(answer_limit));
  Response out;
  if (auto status = (whom.*method)(&context, request, &out); !status.ok())
    return cri::failure_of(status, name);
  return out;
}

v1beta1::Ids on_wire(const ids& some) {
  v1beta1::Ids out;
  out.mutable_ids()->Add(some.begin(), some.end());
  return out;
}

} // namespace

plugin::plugin(const std::string& socket, std::function<void()> changed)
    : stub_(cri::connect(socket)) {
  follower_ = std::thread{[this, socket, changed = std::move(changed)] {
    greeting_.set_wait_for_ready(true); // some register before they listen
    greeting_.set_deadline(cri::deadline_in(answer_limit));
    v1beta1::Options wishes;
    auto greeted = stub_.GetDevicePluginOptions(&greeting_, {}, &wishes);
    options_.set(wishes);
    if (greeted.ok())
      follow(changed);
    else if (greeted.error_code() != grpc::CANCELLED)
      std::cerr << "troupe: ask the device plugin " + socket + ": " + greeted.error_message()
                     + "\n";
  }};
}

void plugin::follow(const std::function<void()>& changed) {
  auto news = stub_.ListAndWatch(&following_, {});
  for (v1beta1::Devices said; news->Read(&said); changed()) {
    listing now;
    for (const auto& one : said.all()) {
      now.all.insert(one.id());
      if (one.health() == "Healthy")
        now.healthy.insert(one.id());
    }
    devices_.set(std::move(now));
  }
  following_.TryCancel();
  (void)news->Finish();
  devices_.set({devices_.get().all, {}});
  changed();
}

void plugin::stop() {
  greeting_.TryCancel();
  following_.TryCancel();
  if (follower_.joinable())
    follower_.join();
}

result<ids> plugin::preferred(std::size_t count, const offer& from) {
  if (!options_.get().prefers() || count <= from.first.size()
      || count > from.first.size() + from.free.size())
    return ids{};
  v1beta1::Choices question;
  auto& one = *question.add_containers();
  for (const auto* some : {&from.first, &from.free})
    one.mutable_available()->Add(some->begin(), some->end());
  one.mutable_needed()->Add(from.first.begin(), from.first.end());
  one.set_count(static_cast<std::int32_t>(count));
  OR_RETURN(auto answer,
            ask(stub_, "GetPreferredAllocation", &stub::GetPreferredAllocation, question));
  ids out;
  for (const auto& each : answer.containers())
    out.insert(each.ids().begin(), each.ids().end());
  return out;
}

result<v1beta1::Grant> plugin::allocate(const ids& chosen) {
  v1beta1::IdsOfEach question;
  *question.add_containers() = on_wire(chosen);
  OR_RETURN(auto answer, ask(stub_, "Allocate", &stub::Allocate, question));
  if (answer.containers().empty())
    return failure{reason::internal, "Allocate: the plugin's answer is empty"};
  return answer.containers(0);
}

result<void> plugin::prepare(const ids& chosen) {
  if (options_.get().prepares()) {
    CHECK_RETURN(ask(stub_, "PreStartContainer", &stub::PreStartContainer, on_wire(chosen)));
  }
  return {};
}

void add_grant(const v1beta1::Grant& given, runtime::container_config& to) {
  for (const auto& one : given.env())
    if (std::ranges::none_of(to.env, [&](const auto& own) { return own.first == one.first; }))
      to.env.emplace_back(one.first, one.second);
  for (const auto& one : given.mounts())
    if (std::ranges::count(to.mounts, one.container_path(), &runtime::mount::container_path) == 0)
      to.mounts.push_back({one.container_path(), one.host_path(), one.read_only()});
  for (const auto& one : given.files())
    if (std::ranges::count(to.devices, one.container_path(), &runtime::device::container_path) == 0)
      to.devices.push_back({one.container_path(), one.host_path(), false, one.permissions()});
  for (const auto& one : given.annotations())
    to.annotations.emplace(one.first, one.second);
  for (const auto& one : given.cdi())
    to.cdi_devices.push_back(one.name());
}

} // namespace troupe::devices
