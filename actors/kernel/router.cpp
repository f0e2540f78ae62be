#include "actors/kernel/router.hpp"

#include <caf/actor_system.hpp>
#include <caf/make_actor.hpp>
#include <caf/monitorable_actor.hpp>

namespace troupe::kernel {
namespace {

class router final : public caf::monitorable_actor {
public:
  router(caf::actor_config& config, choice<caf::strong_actor_ptr> choose)
      : caf::monitorable_actor(config), choose_(std::move(choose)) {}

  using caf::monitorable_actor::enqueue;
  void enqueue(caf::mailbox_element_ptr message, caf::execution_unit* unit) override {
    auto to = choose_(*message);
    to->enqueue(std::move(message), unit);
  }

private:
  choice<caf::strong_actor_ptr> choose_;
};

} // namespace

caf::strong_actor_ptr detail::make_router(const process& in, choice<caf::strong_actor_ptr> choose) {
  auto& system = in.system();
  caf::actor_config config;
  return caf::make_actor<router, caf::strong_actor_ptr>(system.next_actor_id(), system.node(),
                                                        &system, config, std::move(choose));
}

} // namespace troupe::kernel
