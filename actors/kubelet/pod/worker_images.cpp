// How a worker gets images, for containers and for volumes.
#include "actors/kubelet/pod/worker_state.hpp"

#include <algorithm>

namespace troupe::kubelet::work {

namespace {

constexpr auto image_deadline = 5min; // the driver's own deadlines are shorter
constexpr auto pull_deadline = 1h;    // then it asks again: a pull takes as long as it needs
constexpr auto first_report = 3s;     // each further one waits twice as long

/// One image that a container waits for.
struct fetching {
  std::string name;
  std::string container;
  image_failed failed;
  std::function<void(runtime::image)> then;
  bool pulling = false;
  instant began{};
};
using fetching_ptr = std::shared_ptr<fetching>;

std::string progress_text(const std::string& image, const engine::progress& is) {
  if (is.behind != 0)
    return "Waiting to pull image \"" + image + "\": pulls before it: " + std::to_string(is.behind);
  auto out = "Still pulling image \"" + image + "\"";
  if (is.of_node.layers != 0)
    out += ": " + std::to_string(is.of_node.bytes >> 20) + " of "
           + std::to_string(is.of_node.of_bytes >> 20)
           + " MiB of the node's unfinished layers have come";
  return out;
}

void report_progress(pointer self, const std::weak_ptr<fetching>& of, duration in) {
  auto report = [self, of, in] {
    auto f = of.lock();
    if (!f || !f->pulling)
      return;
    self->ask(self->state.with->engine, engine::ask_progress{f->name}, image_deadline)
      .then([self, f](const result<engine::progress>& r) {
        if (f->pulling)
          note(self, false, "Pulling", progress_text(f->name, r ? *r : engine::progress{}),
               f->container);
      });
    report_progress(self, of, 2 * in);
  };
  self->after(in, resumed{unless_outdated(self, report)});
}

void pulled(pointer self, const fetching_ptr& f, const std::string& id) {
  self->state.known.pull.erase(f->name);
  self->ask(self->state.with->engine, engine::find_image{id}, image_deadline)
    .then(unless_outdated(self, [self, f](result<engine::found_image> r) {
      if (!r)
        return f->failed(f->name, {"ErrImagePull", r.error().message});
      note(self, false, "Pulled",
           "Successfully pulled image \"" + f->name + "\" in "
             + std::to_string((self->now() - f->began) / 1ms)
             + "ms. Image size: " + std::to_string(r->image.size) + " bytes.",
           f->container);
      f->then(std::move(r->image));
    }));
}

void await_pull(pointer self, const fetching_ptr& f, const engine::pull_image& what) {
  self->ask(self->state.with->engine, what, pull_deadline)
    .then(unless_outdated(
      self, [self, f, what, asked = self->monotonic()](const result<engine::made>& r) {
        if (!r && r.error().reason == reason::timeout && self->monotonic() - asked >= pull_deadline)
          return await_pull(self, f, what);
        f->pulling = false;
        self->state.pulling.reset();
        if (!r)
          return f->failed(f->name, {"ErrImagePull", r.error().message});
        pulled(self, f, r->id);
      }));
}

void pull(pointer self, const fetching_ptr& f) {
  auto& s = self->state;
  const auto& known = known_references(s);
  for (const auto& secret : s.spec.pull_secrets)
    if (!known.contains({true, secret}))
      note(self, true, "FailedToRetrieveImagePullSecret",
           "The image pull secret " + secret + " is not there; pulling without it");
  note(self, false, "Pulling", "Pulling image \"" + f->name + "\"", f->container);
  f->pulling = true;
  f->began = self->now();
  report_progress(self, f, first_report);
  s.pulling = std::make_shared<const std::string>(f->name);
  await_pull(self, f, {f->name, credentials_for(s.spec, f->name, known), s.pulling});
}

void present(pointer self, const fetching_ptr& f, runtime::image image) {
  note(self, false, "Pulled", "Container image \"" + f->name + "\" already present on machine",
       f->container);
  f->then(std::move(image));
}

void fetch(pointer self, fetching what, pull_policy policy) {
  auto f = std::make_shared<fetching>(std::move(what));
  if (auto named = check_image_name(f->name); !named)
    return f->failed(f->name, {"InvalidImageName", named.error().message});
  if (policy == pull_policy::always)
    return pull(self, f);
  if (auto known = self->state.images.extract(f->name); !known.empty())
    return present(self, f, std::move(known.mapped()));
  self->ask(self->state.with->engine, engine::find_image{f->name}, image_deadline)
    .then(unless_outdated(self, [self, f, policy](result<engine::found_image> r) {
      if (r)
        return present(self, f, std::move(r->image));
      if (r.error().reason != reason::not_found)
        return f->failed(f->name, {"ImageInspectError", r.error().message});
      if (policy == pull_policy::never)
        return f->failed(f->name,
                         {"ErrImageNeverPull", "Container image \"" + f->name
                                                 + "\" is not present with pull policy of Never"});
      pull(self, f);
    }));
}

/// Finds the layers of a volume's image.
void hold(pointer self, const volume& v, const std::string& container_name,
          const image_failed& failed, const std::function<void()>& then) {
  const auto& s = self->state;
  const auto* sandbox = current(s.seen);
  runtime::image_to_hold what{
    sandbox->id, make_sandbox(s.spec, *s.with->node, sandbox->attempt), v.name, {}};
  auto held = [self, v, failed, then](result<engine::held_image> r) {
    if (!r)
      return failed(v.image, {"ContainerCreating", "MountVolume.SetUp failed for volume \"" + v.name
                                                     + "\" : " + r.error().message});
    self->state.layers[v.name] = std::move(r->layers);
    then();
  };
  auto found = [self, what, held](const runtime::image& image) mutable {
    what.image = image.id;
    self->ask(self->state.with->engine, engine::hold_image{what}, image_deadline)
      .then(unless_outdated(self, held));
  };
  fetch(self, {v.image, container_name, failed, found}, effective_pull(v));
}

} // namespace

void fetch_images(pointer self, const container& c, const image_failed& failed,
                  const std::function<void(runtime::image)>& then) {
  const auto& s = self->state;
  for (const auto& v : s.spec.volumes)
    if (v.source == "image" && !s.layers.contains(v.name) && current(s.seen) != nullptr
        && std::ranges::count(c.mounts, v.name, &volume_mount::name) != 0)
      return hold(self, v, c.name, failed, [=] { fetch_images(self, c, failed, then); });
  fetch(self, {c.image, c.name, failed, then}, effective_pull(c));
}

bool pulls_in_vain(const state& s) {
  auto among = [&](const auto& all) {
    return std::ranges::any_of(all, [&](const auto& one) { return one.image == *s.pulling; });
  };
  return s.pulling && !among(s.spec.init) && !among(s.spec.containers) && !among(s.spec.ephemeral)
         && !among(s.spec.volumes);
}

void look_for_images(pointer self) {
  auto& s = self->state;
  s.images.clear();
  const auto& first = s.spec.init.empty() ? s.spec.containers : s.spec.init;
  for (const auto& c : first)
    if (effective_pull(c) != pull_policy::always && check_image_name(c.image))
      self->ask(s.with->engine, engine::find_image{c.image}, image_deadline)
        .then([self, name = c.image](const result<engine::found_image>& r) {
          if (r)
            self->state.images[name] = r->image;
        });
}

} // namespace troupe::kubelet::work
