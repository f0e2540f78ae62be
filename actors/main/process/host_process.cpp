#include "actors/main/process/host_process.hpp"

#include "actors/main/process/link_types.hpp"
#include "actors/main/process/version.hpp"
#include "config/pki/key.hpp"

#include <caf/scoped_actor.hpp>

#include <csignal>
#include <iostream>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <unistd.h>

namespace troupe::program {
namespace {

constexpr duration stop_within = 5s;

/// Pings and Raft's heartbeats are sent on this thread: it gets a core before the busy ones do.
/// Without the privilege it stays as it is.
void favour_this_thread() {
  auto self = static_cast<id_t>(gettid());
  setpriority(PRIO_PROCESS, self, getpriority(PRIO_PROCESS, self) - 5);
}

int block_signals() {
  sigset_t wanted;
  sigemptyset(&wanted);
  sigaddset(&wanted, SIGINT);
  sigaddset(&wanted, SIGTERM);
  pthread_sigmask(SIG_BLOCK, &wanted, nullptr);
  signal(SIGPIPE, SIG_IGN);
  return signalfd(-1, &wanted, SFD_CLOEXEC);
}

} // namespace

traces::archive_options trace_options(const std::string& data_dir, duration retention,
                                      std::uint64_t size, std::uint64_t reserve) {
  constexpr std::uint64_t distance = 128U << 20;
  return {.dir = size == 0 ? std::string{} : data_dir + "/trace",
          .with = {.retention = retention, .size = size, .leave_free = reserve + distance}};
}

host_process::config::config(std::size_t threads) { kernel::configure(*this, threads); }

host_process::host_process(const host_options& o)
    : signals_(block_signals())
    , fatal_(eventfd(0, EFD_CLOEXEC))
    , stop_(eventfd(0, EFD_CLOEXEC))
    , config_(o.actor_threads)
    , system_(std::make_unique<caf::actor_system>(config_)) {
  process_ = kernel::process::make(
    *system_, {.who = o.who, .seed = pki::random_number(), .trace_bytes = o.trace_bytes},
    seams_.clock());
  archive_.reset(new traces::archive{process_->tracer(), o.trace},
                 [of = process_](traces::archive* a) { delete a; }); // whoever holds it holds both
  process_->on_fatal([this](const std::string& path, const failure& why) {
    if (removed_ || why.reason == reason::unavailable) // nothing is wrong with the actor
      std::cerr << "troupe: " << why.message << std::endl;
    else
      std::cerr << "the actor '" << path
                << "' died and this process cannot go on without it: " << why.message << std::endl;
    eventfd_write(fatal_, 1);
  });
  auto transport =
    seams_.transport({.credential = o.credential, .newest = o.newest, .ca_pem = o.ca_pem});
  transport->after(0s, favour_this_thread);
  links_ = std::make_unique<kernel::links>(
    process_, link_types(), watched(std::move(transport), trouble_),
    kernel::link_settings{
      .heartbeat = o.link.heartbeat,
      .lost_after = o.link.dead_after,
      // A master that was restarted is called soon: until then it serves nobody.
      .redial_most = o.who.role == kernel::role::master ? duration{200ms} : duration{1s}});
}

host_process::~host_process() {
  links_->stop();
  links_.reset();
  process_->crash();
  archive_->stop();
  archive_.reset();
  process_.reset();
  system_.reset();
  close(signals_);
  close(fatal_);
  close(stop_);
}

void host_process::stop() const { eventfd_write(stop_, 1); }

checkup::check host_process::link_check() const {
  return {"links", [of = trouble_] { return of->findings(std::chrono::steady_clock::now()); }};
}

int host_process::run(kernel::tree t,
                      const std::function<void(caf::actor_system&)>& before_stopping) {
  auto tree = kernel::spawn_supervisor(root(), std::move(t));
  pollfd events[] = {{.fd = signals_, .events = POLLIN, .revents = 0},
                     {.fd = fatal_, .events = POLLIN, .revents = 0},
                     {.fd = stop_, .events = POLLIN, .revents = 0}};
  while (poll(events, std::size(events), -1) < 0 && errno == EINTR) {
  }
  if (events[1].revents & POLLIN)
    return removed_ ? removed_exit_code : 1;
  if (before_stopping)
    before_stopping(*system_);
  caf::scoped_actor self{*system_};
  self
    ->request(tree, std::chrono::duration_cast<std::chrono::milliseconds>(stop_within),
              kernel::stop_tree{})
    .receive([](const kernel::done&) {}, [](const caf::error&) {});
  return 0;
}

kernel::child trace_reader(const host_process& of, const kernel::stable<trace_reader_actor>& as) {
  std::shared_ptr<kernel::blocking_pool> files = kernel::make_blocking_pool("trace-links", 4, 32);
  return {.name = "trace",
          .spawn = [archive = of.archive(), files](
                     const kernel::place& at) { return spawn_trace_reader(at, archive, files); },
          .slot = as.slot()};
}

} // namespace troupe::program
