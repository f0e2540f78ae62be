// What every long-running process of Troupe starts with: actor system, process value, links,
// signals.
#pragma once

#include "actors/chaos/agent/seams.hpp"
#include "actors/kernel/links/links.hpp"
#include "actors/kernel/process.hpp"
#include "actors/kernel/supervision/supervisor.hpp"
#include "actors/main/process/link_trouble.hpp"
#include "actors/main/process/trace_reader.hpp"
#include "actors/trace/archive.hpp"
#include "config/base/board.hpp"
#include "config/pki/certificate.hpp"
#include "config/settings/common.hpp"

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace troupe::program {

struct host_options {
  kernel::identity who;
  std::size_t actor_threads = 2;
  std::size_t trace_bytes = std::size_t{8} << 20;
  traces::archive_options trace{}; // where messages are kept
  settings::links link;
  pki::credential credential;                                            // on links
  std::shared_ptr<const board<std::optional<pki::credential>>> newest{}; // in its place, later
  std::string ca_pem;
};

/// Where a process with this data directory keeps its messages. `reserve`: of the disk, for the
/// store; the trace stops well before that is needed.
traces::archive_options trace_options(const std::string& data_dir, duration retention,
                                      std::uint64_t size, std::uint64_t reserve = 64U << 20);

/// Lives as long as the program. Blocks SIGTERM and SIGINT in every thread started after it.
class host_process {
public:
  explicit host_process(const host_options& o);
  host_process(const host_process&) = delete;
  host_process& operator=(const host_process&) = delete;
  ~host_process();

  const kernel::process_ptr& process() const { return process_; }
  kernel::links& links() { return *links_; }
  const std::shared_ptr<traces::archive>& archive() const { return archive_; }
  const chaos::seams& seams() const { return seams_; }
  /// Why masters cannot be reached.
  checkup::check link_check() const;
  kernel::place root() const { return {.process = process_}; }

  /// Starts the tree and waits for a signal or a fatal death; stops the tree in order after a
  /// signal, `before_stopping` first, while all actors still work. The exit code: 0 after a signal,
  /// removed_exit_code when the cluster has removed this process before, else 1.
  int run(kernel::tree t, const std::function<void(caf::actor_system&)>& before_stopping = {});

  /// The cluster has removed this process: what dies next says why. From any thread.
  void removed() { removed_ = true; }
  /// Makes `run` end as after a signal. From any thread.
  void stop() const;

private:
  struct config : caf::actor_system_config {
    explicit config(std::size_t threads);
  };
  int signals_ = -1;
  int fatal_ = -1; // eventfd
  int stop_ = -1;  // likewise
  std::atomic<bool> removed_{false};
  chaos::seams seams_;
  std::shared_ptr<link_trouble> trouble_ = std::make_shared<link_trouble>();
  config config_;
  std::unique_ptr<caf::actor_system> system_;
  kernel::process_ptr process_;
  std::shared_ptr<traces::archive> archive_;
  std::unique_ptr<kernel::links> links_;
};

/// Answers masters that search the trace of this process.
kernel::child trace_reader(const host_process& of, const kernel::stable<trace_reader_actor>& as);

} // namespace troupe::program
