#include "runtime/cri/pulls.hpp"

#include "containerd_events.pb.h"
#include "cri.grpc.pb.h"
#include "runtime/cri/connections.hpp"
#include "runtime/cri/convert.hpp"
#include "runtime/cri/layers.hpp"

#include <algorithm>
#include <atomic>

namespace troupe::cri {
namespace {

namespace inner = ::containerd::services::events::v1;

constexpr duration no_end = 24h * 365;
constexpr int looks_per_deadline = 10;
constexpr int deadlines_unwatched = 60; // for the whole of a pull whose progress cannot be seen

/// A reply for a call, and where it arrives.
template <class T> std::pair<runtime::reply<T>, std::future<result<T>>> awaited() {
  auto promise = std::make_shared<std::promise<result<T>>>();
  return {[promise](result<T> r) { promise->set_value(std::move(r)); }, promise->get_future()};
}

std::string in_a_day() {
  auto then = std::chrono::system_clock::to_time_t(std::chrono::system_clock::now() + 24h);
  std::tm parts{};
  std::string out(32, '\0');
  out.resize(std::strftime(out.data(), out.size(), "%FT%TZ", gmtime_r(&then, &parts)));
  return out;
}

std::string new_lease_name() {
  static const auto run = std::chrono::system_clock::now().time_since_epoch().count();
  static std::atomic<std::uint64_t> count;
  return "troupe-pull-" + std::to_string(run) + '-' + std::to_string(++count);
}

pull_sight sight_of(const inner::ListResourcesResponse& leased,
                    const inner::ListStatusesResponse& downloads) {
  pull_sight out;
  for (const auto& one : leased.resources())
    if (one.type() == "ingests")
      out.open[one.id()] = 0;
    else if (one.type() == "content")
      ++out.finished;
  std::map<std::string, std::int64_t> open; // a lease may still name a download that has ended
  for (const auto& one : downloads.statuses()) {
    out.of_node += one.offset();
    if (out.open.contains(one.ref()))
      open[one.ref()] = one.offset();
  }
  out.open = std::move(open);
  return out;
}

failure stall_after(duration deadline) {
  return {reason::timeout,
          "pull image: the registry sent nothing for "
            + std::to_string(std::chrono::ceil<std::chrono::seconds>(deadline) / 1s)
            + "s (imagePullProgressDeadline): the pull was given up, and the next "
              "try starts a new one"};
}

} // namespace

puller::puller(calls& through, std::shared_ptr<grpc::Channel> channel, std::string socket,
               runtime::deadlines limits)
    : through_(through)
    , channel_(std::move(channel))
    , socket_(std::move(socket))
    , limits_(limits) {}

template <class Response, class Request>
result<Response> puller::ask(const char* method, Request request) {
  auto [to, answer] = awaited<Response>();
  call_containerd<Response>({through_, channel_, limits_.request}, method, std::move(request), to);
  return answer.get();
}

/// Nothing: it is not watched, since there is no deadline or the runtime is not containerd.
std::optional<puller::watched> puller::begin_watch() {
  if (limits_.pull_progress <= 0s)
    return std::nullopt;
  auto is =
    ask<wire::VersionResponse>("/runtime.v1.RuntimeService/Version", wire::VersionRequest{});
  inner::CreateLeaseRequest lease;
  lease.set_id(new_lease_name());
  (*lease.mutable_labels())["containerd.io/gc.expire"] = in_a_day(); // should this process die
  if (!is || is->runtime_name() != "containerd"
      || !ask<wire::Nothing>("/containerd.services.leases.v1.Leases/Create", lease))
    return std::nullopt;
  return watched{lease.id(), {limits_.pull_progress, shares_download_slots(is->runtime_version())}};
}

void puller::end_watch(const watched& it) {
  inner::LeaseRequest lease;
  lease.set_id(it.lease);
  std::ignore = ask<wire::Nothing>("/containerd.services.leases.v1.Leases/Delete", lease);
}

bool puller::has_stalled(watched& it) {
  inner::LeaseRequest lease;
  lease.set_id(it.lease);
  auto leased =
    ask<inner::ListResourcesResponse>("/containerd.services.leases.v1.Leases/ListResources", lease);
  auto downloads = ask<inner::ListStatusesResponse>(
    "/containerd.services.content.v1.Content/ListStatuses", inner::ListStatusesRequest{});
  if (!leased || !downloads) {
    it.judge.forget();
    return false;
  }
  auto seen = sight_of(*leased, *downloads);
  seen.received = connections_of(socket_);
  return it.judge.stalled(std::move(seen), std::chrono::steady_clock::now().time_since_epoch());
}

result<std::string> puller::pull_as(const std::string& name, const runtime::credentials* auth,
                                    const std::stop_token& unwanted) {
  wire::PullImageRequest request;
  request.mutable_image()->set_image(name);
  if (auth != nullptr) {
    request.mutable_auth()->set_username(auth->user);
    request.mutable_auth()->set_password(auth->password);
  }
  auto watch = begin_watch();
  auto images = wire::ImageService::NewStub(channel_);
  auto begin = [&](grpc::ClientContext* context, const auto* asked, auto* answered,
                   std::function<void(grpc::Status)> ended) {
    if (watch)
      context->AddMetadata("containerd-lease", watch->lease);
    images->async()->PullImage(context, asked, answered, std::move(ended));
  };
  auto [to, answer] = awaited<wire::PullImageResponse>();
  auto limit = no_end;
  if (!watch && limits_.pull_progress > 0s && limits_.pull_progress < no_end / deadlines_unwatched)
    limit = deadlines_unwatched * limits_.pull_progress;
  auto cancel =
    through_.start<wire::PullImageResponse>("pull image", std::move(request), limit, begin, to);
  const std::stop_callback when_unwanted{unwanted, cancel};
  auto period = std::clamp<duration>(limits_.pull_progress / looks_per_deadline, 100ms, 1min);
  auto stalled = false;
  while (watch && !stalled && answer.wait_for(period) != std::future_status::ready)
    stalled = has_stalled(*watch);
  if (stalled)
    cancel();
  auto pulled = answer.get();
  if (watch)
    end_watch(*watch);
  if (pulled)
    return pulled->image_ref();
  return stalled ? stall_after(limits_.pull_progress) : pulled.error();
}

void puller::pull(std::string name, std::vector<runtime::credentials> auth,
                  runtime::reply<std::string> to, std::stop_token unwanted) {
  auto work = [this, name = std::move(name), auth = std::move(auth), to = std::move(to),
               unwanted = std::move(unwanted)] {
    auto out = pull_as(name, auth.empty() ? nullptr : auth.data(), unwanted);
    for (std::size_t i = 1; i < auth.size() && !out; ++i)
      if (out.error().reason != reason::timeout && !unwanted.stop_requested())
        out = pull_as(name, &auth[i], unwanted);
    to(std::move(out));
  };
  std::lock_guard lock(mutex_);
  threads_.remove_if([](const auto& one) { return one.wait_for(0s) == std::future_status::ready; });
  threads_.push_back(std::async(std::launch::async, [work = std::move(work)]() mutable {
    auto own = std::move(work); // what its reply holds goes with the pull, not with the future
    own();
  }));
}

} // namespace troupe::cri
