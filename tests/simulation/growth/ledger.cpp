#include "tests/simulation/growth/ledger.hpp"

#include <algorithm>

namespace troupe::sim::growth {
namespace {

/// A part of the path with a digit names one of many: "worker-0" becomes "worker-*", a pod or a
/// peer "*". The two controllers that read Endpoints count as one: chance decides which of them
/// parses the view that they share.
std::string kind_of(std::string role, std::string_view path) {
  if (path == "leader/endpointslice-mirroring")
    path = "leader/endpoints";
  constexpr std::string_view digits = "0123456789";
  while (!path.empty()) {
    auto part = path.substr(0, path.find('/'));
    path.remove_prefix(std::min(path.size(), part.size() + 1));
    auto stem = part.substr(0, part.find_first_of(digits));
    role += '/';
    if (stem == part)
      role += part;
    else if (stem.ends_with('-') && stem.find('-') + 1 == stem.size()
             && part.find_first_not_of(digits, stem.size()) == std::string_view::npos)
      role.append(stem).append("*");
    else
      role += '*';
  }
  return role;
}

} // namespace

class ledger::charging_pool final : public kernel::blocking_pool {
public:
  charging_pool(ledger& to, std::shared_ptr<kernel::blocking_pool> inner)
      : to_(to), inner_(std::move(inner)) {}
  bool post(std::function<void()> job) override {
    return inner_->post([&to = to_, poster = to_.working_, job = std::move(job)] {
      to.working_ = poster;
      job();
    });
  }

private:
  ledger& to_;
  std::shared_ptr<kernel::blocking_pool> inner_;
};

void ledger::watch(const kernel::process_ptr& process) {
  roles_[process->name()] = process->who().role == kernel::role::master ? "master" : "node";
  process->inside().witness = this;
  process->tracer().set_recording(false); // it costs the same for each message
}

std::shared_ptr<kernel::blocking_pool>
ledger::counted(std::shared_ptr<kernel::blocking_pool> pool) {
  return std::make_shared<charging_pool>(*this, std::move(pool));
}

void ledger::handled(const std::string& process, const std::string& receiver, const char* /*type*/,
                     const std::string& /*sender*/) {
  if (!measuring_)
    return;
  const auto before = effort::spent;
  working_ = &spent_[kind_of(roles_.at(process), receiver)];
  ++working_->front();
  effort::spent = before; // the ledger's own allocations
}

costs ledger::measure(kernel::simulation& world, duration span) {
  for (auto& [kind, sum] : spent_) // not erased: waiting jobs point to them
    sum = {};
  measuring_ = true;
  working_ = nullptr;
  auto before = effort::spent;
  auto after_each_step = [&] {
    const auto now = effort::spent;
    if (auto* to = std::exchange(working_, nullptr)) {
      (*to)[1] += now.visited - before.visited;
      (*to)[2] += now.parsed - before.parsed;
      (*to)[3] += now.allocated - before.allocated;
    }
    before = now;
    return false;
  };
  world.run_until(after_each_step, span);
  measuring_ = false;
  // Chance also decides which of these two parses a slice, so their bytes count as one.
  for (const std::size_t bytes : {2U, 3U})
    spent_["master/leader/endpointslice"].at(bytes) +=
      std::exchange(spent_["master/endpoint-sync"].at(bytes), 0);
  return spent_;
}

} // namespace troupe::sim::growth
