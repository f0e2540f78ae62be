// Asynchronous gRPC calls whose lifetimes are known: counted, cancelled and awaited on destruction.
#pragma once

#include "config/base/clock.hpp"
#include "config/base/result.hpp"

#include <grpcpp/grpcpp.h>

#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <unordered_set>

namespace troupe::cri {

/// A channel to a socket; reconnects within a second of the server's return.
std::shared_ptr<grpc::Channel> connect(const std::string& socket);

/// That far from now, on the clock that nobody sets.
inline gpr_timespec deadline_in(duration limit) {
  return gpr_time_add(gpr_now(GPR_CLOCK_MONOTONIC),
                      gpr_time_from_nanos(limit.count(), GPR_TIMESPAN));
}

failure failure_of(const grpc::Status& status, std::string_view tried);

/// The calls in flight of one driver. Stop it before the driver lets go of its channel.
///
/// A call's context holds the channel, and its reply may too. If the last channel is destroyed in a
/// callback, gRPC frees the queue that this very thread goes on to read (grpc/grpc#32584). So a
/// call counts until all that it holds is destroyed.
class calls {
public:
  calls() = default;
  calls(const calls&) = delete;
  calls& operator=(const calls&) = delete;
  ~calls() { stop(); }

  /// Cancels what is in flight, waits until its replies have run and are destroyed, refuses what
  /// comes later. So a reply must not own the driver.
  void stop();

  /// `method(context, request, response, done)` starts the call; `then` gets its outcome on a gRPC
  /// thread, exactly once. `tried` names the call in failures and must be a literal. Answers what
  /// cancels the call, on any thread and at any time.
  template <class Response, class Request, class Method, class Then>
  std::function<void()> start(const char* tried, Request request, duration limit, Method method,
                              Then then) {
    struct flight {
      grpc::ClientContext context;
      Request request;
      Response response;
      Then then;
    };
    std::unique_ptr<flight> made{new flight{{}, std::move(request), {}, std::move(then)}};
    made->context.set_deadline(deadline_in(limit));
    if (!enter(&made->context)) {
      made->then(result<Response>(failure{reason::unavailable, "the runtime client is shut down"}));
      return [] {};
    }
    auto destroy = [this](flight* ended) {
      forget(&ended->context);
      delete ended;
      leave();
    };
    auto* raw = made.release();
    std::shared_ptr<flight> held{raw, destroy};
    auto cancel = canceller({held, &raw->context});
    method(&raw->context, &raw->request, &raw->response,
           [tried, held = std::move(held)](const grpc::Status& status) {
             if (status.ok())
               held->then(result<Response>(std::move(held->response)));
             else
               held->then(result<Response>(failure_of(status, tried)));
           });
    return cancel;
  }

private:
  static std::function<void()> canceller(const std::shared_ptr<grpc::ClientContext>& of);
  bool enter(grpc::ClientContext* context);
  void forget(grpc::ClientContext* context);
  void leave();

  std::mutex mutex_;
  std::condition_variable empty_;
  std::unordered_set<grpc::ClientContext*> active_; // can be cancelled
  std::size_t flights_ = 0;                         // also those that are being destroyed
  bool stopped_ = false;
};

} // namespace troupe::cri
