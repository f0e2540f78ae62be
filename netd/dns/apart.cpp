// The node's end: the sockets, and the process that serves them.
#include "netd/dns/apart.hpp"

#include "config/base/ip_range.hpp"
#include "netd/dns/orders.hpp"

#include <condition_variable>
#include <csignal>
#include <deque>
#include <filesystem>
#include <mutex>
#include <sys/mman.h>
#include <sys/wait.h>
#include <thread>
#include <unistd.h>

namespace troupe::dns {
namespace {

using apart::owned_fd;
using apart::sockets;

class node_end final : public server_apart {
public:
  node_end(commission given, sockets s, owned_fd memory, const counters* counted)
      : given_(std::move(given))
      , sockets_(std::move(s))
      , memory_(std::move(memory))
      , counted_(counted)
      , writer_([this](const std::stop_token& stop) { write_orders(stop); }) {}
  ~node_end() override { munmap(const_cast<counters*>(counted_), sizeof(counters)); }

  std::uint16_t port() const override { return sockets_.port(); }
  void apply(changes<service> news) override { tell(packed(std::move(news))); }
  void apply(changes<slice> news) override { tell(packed(std::move(news))); }
  void forward(name domain, std::vector<upstream> to) override {
    auto bytes = packed(forwarding{domain, std::move(to)});
    std::lock_guard guard{lock_};
    if (std::exchange(forwards_[domain], bytes) != bytes)
      queue(std::move(bytes));
  }
  std::string metrics() const override { return counted_->text(); }

  result<bool> revive() override {
    std::lock_guard guard{lock_};
    if (child_ != 0 && waitpid(child_, nullptr, WNOHANG) == 0)
      return false;
    child_ = 0;
    CHECK_RETURN(spawn(owned_fd{}));
    return true;
  }

  result<void> begin(const owned_fd& predecessor) {
    std::lock_guard guard{lock_};
    return spawn(predecessor);
  }

private:
  result<void> spawn(const owned_fd& predecessor) {
    OR_RETURN(auto made, apart::spawn(server_kind, sockets_, memory_, predecessor));
    child_ = made.pid;
    channel_ = std::make_shared<owned_fd>(std::move(made.orders));
    waiting_.clear();
    queue(packed(given_));
    for (const auto& [domain, bytes] : forwards_)
      queue(bytes);
    return {};
  }

  void tell(std::string bytes) {
    std::lock_guard guard{lock_};
    queue(std::move(bytes));
  }

  void queue(std::string bytes) {
    waiting_.push_back(std::move(bytes));
    news_.notify_one();
  }

  void write_orders(const std::stop_token& stop) {
    std::unique_lock held{lock_};
    while (news_.wait(held, stop, [&] { return !waiting_.empty(); }) && !stop.stop_requested()) {
      const auto bytes = std::move(waiting_.front());
      waiting_.pop_front();
      const auto to = channel_;
      held.unlock();
      const bool sent = apart::send_order(*to, bytes);
      held.lock();
      if (!sent && to == channel_ && child_ != 0) // it hangs, and has missed an order
        kill(child_, SIGKILL);
    }
  }

  const commission given_;
  const sockets sockets_; // queries wait in them while no server runs
  const owned_fd memory_;
  const counters* counted_;
  std::mutex lock_;
  std::condition_variable_any news_;
  pid_t child_ = 0;
  std::shared_ptr<owned_fd> channel_;
  std::deque<std::string> waiting_;
  std::map<name, std::string> forwards_; // the last order for each domain
  std::jthread writer_;
};

} // namespace

result<std::shared_ptr<server_apart>> server_apart::start(const server_options& with,
                                                          const std::string& meeting) {
  // An IPv6 address cannot be bound otherwise while the kernel still looks for a duplicate.
  const apart::place at{with.address, with.port, family_of(with.address) == ip_family::v6};
  OR_RETURN(auto taken, apart::take_over(server_kind, at, meeting));
  owned_fd memory{memfd_create("counters", MFD_CLOEXEC)};
  auto* counted = ftruncate(memory.get(), sizeof(counters)) != 0
                    ? MAP_FAILED
                    : mmap(nullptr, sizeof(counters), PROT_READ, MAP_SHARED, memory.get(), 0);
  if (counted == MAP_FAILED)
    return system_failure("share the DNS server's counters", errno);
  auto made =
    std::make_shared<node_end>(commission{with, std::filesystem::absolute(meeting)},
                               std::move(taken.all), std::move(memory),
                               static_cast<const counters*>(counted));
  CHECK_RETURN(made->begin(taken.predecessor));
  return std::shared_ptr<server_apart>{made};
}

result<void> stop_apart(const std::string& meeting) { return apart::stop(server_kind, meeting); }

} // namespace troupe::dns
