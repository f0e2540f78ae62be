#include "actors/chaos/agent/seams.hpp"

#include "actors/chaos/agent/faulty_files.hpp"
#include "actors/chaos/agent/faulty_links.hpp"

#include <algorithm>

namespace troupe::chaos {
namespace {

constexpr duration most_skew = 24h * 365 * 20; // of jumps that add up: the time stays after 1970

class skewed_clock final : public kernel::clock {
public:
  explicit skewed_clock(std::shared_ptr<const std::atomic<duration::rep>> by)
      : by_(std::move(by)) {}
  instant now() const override {
    return std::chrono::system_clock::now() + duration{by_->load(std::memory_order_relaxed)};
  }

private:
  std::shared_ptr<const std::atomic<duration::rep>> by_;
};

} // namespace

seams::seams()
    : skew_(std::make_shared<std::atomic<duration::rep>>(0))
    , links_(std::make_shared<link_faults>())
    , disk_(std::make_shared<disk_faults>()) {}

std::unique_ptr<kernel::clock> seams::clock() const {
  return std::make_unique<skewed_clock>(skew_);
}

std::unique_ptr<kernel::link_transport>
seams::transport(kernel::asio_transport_settings with) const {
  with.reaches = [faults = links_](const kernel::identity& peer) { return faults->reaches(peer); };
  return make_faulty_transport(kernel::make_asio_transport(std::move(with)), links_);
}

std::shared_ptr<wal::file_layer> seams::files() const {
  return make_faulty_files(wal::posix_files(), disk_);
}

void seams::name_by(std::function<bool(const std::string&)> is_master) const {
  links_->name_by(std::move(is_master));
}

void seams::keep(const std::vector<fault>& in_force) const {
  duration skew{};
  for (const auto& f : in_force)
    if (f.kind == fault_kind::jump_clock)
      skew = std::clamp(skew + f.by, -most_skew, most_skew);
  skew_->store(skew.count());
  links_->keep(in_force);
  disk_->keep(in_force);
}

} // namespace troupe::chaos
