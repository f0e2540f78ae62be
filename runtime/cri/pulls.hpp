// Pulls of images, which take as long as they make progress.
//
// CRI tells nothing of a pull until it ends. containerd notes what a call downloads in the lease
// that the call names, so each pull gets a lease of its own, and a thread that looks at it.
#pragma once

#include "runtime/base/driver.hpp"
#include "runtime/cri/client.hpp"
#include "runtime/cri/stall.hpp"

#include <future>
#include <list>

namespace troupe::cri {

/// Thread-safe. Stop `through` before it is destroyed: it waits for its threads.
class puller {
public:
  /// `socket`: of `channel`.
  puller(calls& through, std::shared_ptr<grpc::Channel> channel, std::string socket,
         runtime::deadlines limits);

  /// See runtime::driver::pull.
  void pull(std::string name, std::vector<runtime::credentials> auth,
            runtime::reply<std::string> to, std::stop_token unwanted);

private:
  struct watched {
    std::string lease;
    stall_watch judge;
  };

  template <class Response, class Request>
  result<Response> ask(const char* method, Request request);
  std::optional<watched> begin_watch();
  void end_watch(const watched& it);
  bool has_stalled(watched& it);
  result<std::string> pull_as(const std::string& name, const runtime::credentials* auth,
                              const std::stop_token& unwanted);

  calls& through_;
  std::shared_ptr<grpc::Channel> channel_;
  std::string socket_;
  runtime::deadlines limits_;
  std::mutex mutex_;
  std::list<std::future<void>> threads_;
};

} // namespace troupe::cri
