#include "actors/main/node/node_runtime.hpp"

#include "actors/main/node/node_images.hpp"
#include "actors/network/drivers.hpp"
#include "config/settings/families.hpp"
#include "runtime/cri/driver.hpp"
#include "runtime/fake/driver.hpp"
#include "runtime/image/pause_image.hpp"

#include <condition_variable>
#include <future>
#include <iostream>

namespace troupe::program {
namespace {

constexpr duration runtime_start = 30s;
constexpr auto answer_deadline = 10s;
constexpr auto first_pause = 100ms; // after an import; each further one is twice as long
constexpr auto longest_pause = 10s;

/// Nothing: the runtime does not say.
std::optional<bool> has_pause_image(runtime::driver& driver) {
  auto promise = std::make_shared<std::promise<std::optional<bool>>>();
  auto found = promise->get_future();
  driver.image_status(image::pause_name, [promise](const result<runtime::image>& r) {
    promise->set_value(r || r.error().reason == reason::not_found ? std::optional{r.has_value()}
                                                                  : std::nullopt);
  });
  return found.wait_for(answer_deadline) == std::future_status::ready ? found.get() : std::nullopt;
}

/// Until the runtime says that it has it: without it no pod starts where there is no registry.
void bring_pause_image(const std::stop_token& stop, containerd::server& to,
                       runtime::driver& driver) {
  std::mutex alone;
  std::unique_lock held{alone};
  std::condition_variable_any never;
  for (duration pause = first_pause;; pause = std::min<duration>(2 * pause, longest_pause)) {
    auto done = to.await_ready(runtime_start);
    if (done)
      done = to.import_bytes(image::pause_archive());
    if (!done)
      std::cerr << "import the pause image: " << done.error().message << std::endl;
    never.wait_for(held, stop, pause, [] { return false; });
    if (stop.stop_requested() || has_pause_image(driver).value_or(false))
      return;
  }
}

void bring_images(const settings::node& with, container_runtime& to) {
  to.prepared = false;
  to.preparing = std::jthread{[&to, with](const std::stop_token& stop) {
    bring_pause_image(stop, *to.own, *to.driver);
    import_directory(with, stop);
    to.prepared = true;
  }};
}

} // namespace

checkup::check runtime_check(const settings::node& with, container_runtime& on) {
  auto look = [with, &on] {
    auto out = on.own->take_findings();
    if (on.prepared && with.sandbox_image == image::pause_name
        && !has_pause_image(*on.driver).value_or(true)) {
      bring_images(with, on);
      out.push_back({checkup::severity::repaired, "SandboxImageRestored",
                     "the pause image was removed from containerd, so no pod could start",
                     "it is imported again, and so are the archives in " + with.data_dir
                       + "/images"});
    }
    return out;
  };
  return {"runtime", look};
}

result<void> start_runtime(const settings::node& with, container_runtime& to) {
  if (with.runtime == settings::runtime_kind::simulated)
    return {};
  auto socket = with.runtime_endpoint;
  if (socket.empty()) {
    containerd::options o;
    o.root = with.data_dir + "/containerd";
    o.state =
      "/run/troupe/containerd"; // in this node's own mounts; a short path, sockets are below
    o.cni_conf = network::cni_folder(with);
    o.sandbox_image = with.sandbox_image;
    o.oci_runtime = with.oci_runtime;
    o.registries = with.registry_config;
    to.is.images = o.root;
    OR_RETURN(to.own, containerd::start(o));
    socket = to.own->socket();
  }
  auto unified = runtime::examine_machine().cgroups == runtime::cgroup_layout::unified;
  to.driver = cri::make_driver(
    {.socket = socket,
     .deadlines = {.request = with.runtime_timeout, .pull_progress = with.image_progress},
     .oom_kills_container = unified && !with.single_process_oom_kill});
  if (to.own) {
    bring_images(with, to);
  } else {
    OR_RETURN(to.is, cri::identify(socket, runtime_start));
    if (!with.cgroup_driver.empty())
      to.is.systemd_cgroups = with.cgroup_driver == "systemd";
    to.preparing =
      std::jthread{[with](const std::stop_token& stop) { import_directory(with, stop); }};
  }
  return {};
}

engine::driver_source simulated_driver(const settings::node& with,
                                       std::function<std::string(std::uint32_t)> address) {
  return [start = with.simulated_start, net = with.net, address = std::move(address)](
           const engine::actor_time& time) -> std::shared_ptr<runtime::driver> {
    fake::options o;
    o.address = address;
    o.ipv4 = settings::has_family(net, ip_family::v4);
    o.ipv6 = settings::has_family(net, ip_family::v6);
    o.behave = [start](const runtime::container_config& c, const runtime::sandbox_config&) {
      auto is = [&](const char* word) { return c.command.size() == 1 && c.command[0] == word; };
      bool ends = c.ends || is("true") || is("false");
      return fake::behaviour{.start = start,
                             .runs = ends ? std::optional(0ns) : std::nullopt,
                             .exit_code = is("false") ? 1 : 0};
    };
    return fake::make_driver({time.now, time.after}, std::move(o));
  };
}

engine::driver_source driver_of(const settings::node& with, const container_runtime& on) {
  if (on.driver)
    return [driver = on.driver](const engine::actor_time&) { return driver; };
  return simulated_driver(with);
}

bool pods_stay(const container_runtime& on) {
  if (!on.driver)
    return false;
  auto promise = std::make_shared<std::promise<bool>>();
  auto some = promise->get_future();
  on.driver->list([promise](const result<runtime::inventory>& there) {
    promise->set_value(!there || !there->sandboxes.empty());
  });
  return some.wait_for(answer_deadline) != std::future_status::ready || some.get();
}

} // namespace troupe::program
