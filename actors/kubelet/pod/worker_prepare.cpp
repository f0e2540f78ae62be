// How a worker makes ready what its containers need before they are created: their volumes, and
// what the runtime is told of them.
#include "actors/kubelet/pod/volumes.hpp"
#include "actors/kubelet/pod/worker_state.hpp"
#include "actors/kubelet/requests.hpp"
#include "config/api/peek.hpp"

namespace troupe::kubelet::work {

namespace {

constexpr auto devices_deadline = 5min; // calls to plugins have shorter ones

container_setup problem(std::string reason, const failure& why) {
  container_setup out;
  out.problem = {std::move(reason), why.message};
  return out;
}

/// Where a container leaves its termination message.
void add_message_file(const state& s, const std::string& name, std::uint32_t attempt,
                      runtime::preparation& to) {
  auto message = message_file(s.spec, name, attempt, *s.with->node);
  to.directories.push_back({message.substr(0, message.rfind('/'))});
  to.files.push_back({message, {}, 0666});
}

/// What the first container needs that does not depend on the sandbox.
runtime::preparation plan_early(state& s) {
  const auto& node = *s.with->node;
  runtime::preparation out{.directories = directories_of(s.spec, node)};
  if (auto contents = contents_of(s.spec, node, known_references(s), {}, s.tokens))
    out.contents = std::move(*contents);
  const auto& first = s.spec.init.empty() ? s.spec.containers : s.spec.init;
  if (s.seen.containers.empty() && !first.empty())
    add_message_file(s, first.front().name, 0, out);
  if (has_own_hosts(s.spec)) // empty: its text needs the sandbox's address
    out.files.push_back({hosts_file(s.spec, node)});
  return out;
}

/// What the machine has to make, and what the runtime is told of it.
struct prepared {
  runtime::preparation files;
  container_setup setup;
};

/// What the pod's other containers have left for this one.
allowance room_for(state& s, const std::string& container_name) {
  s.built.erase(container_name);
  std::size_t spent = 0;
  for (const auto& [name, bytes] : s.built)
    spent += bytes;
  return allowance::of_container(spent);
}

prepared plan_container(state& s, const container_to_make& what) {
  const auto* sandbox = current(s.seen);
  auto spec = s.spec;
  auto c = what.c;
  auto devices = s.mounts.places ? mounting::use_disks(*s.mounts.places, *s.object, spec, c)
                                 : std::vector<runtime::device>{};
  if (!devices)
    return {{}, problem("ContainerCreating", devices.error())};
  if (!s.refs.fit)
    return {{}, problem("CreateContainerConfigError", s.refs.fit.error())};
  const auto& known = known_references(s);
  auto files = preparation_of(spec, *s.with->node, known, sandbox->ips, s.tokens);
  if (!files)
    return {{}, problem("ContainerCreating", files.error())};
  for (auto& v : spec.volumes)
    if (auto held = s.layers.find(v.name); held != s.layers.end()) {
      v.host_path = pod_directory(spec, *s.with->node) + "/images/" + sandbox->id + "/" + v.name;
      files->directories.push_back({.path = v.host_path, .volume = true, .layers = held->second});
    }
  auto services = s.with->services->get().of(spec);
  container_inputs in{spec,       c,     *s.with->node, what.attempt,
                      what.image, known, services,      sandbox->ips};
  auto room = room_for(s, c.name);
  auto made = make_container(in, room);
  if (!made)
    return {{}, problem("CreateContainerConfigError", made.error())};
  s.built[c.name] = room.used();
  auto* config = &made->config;
  config->devices = std::move(*devices);
  if (s.round != 0)
    config->labels[round_label] = std::to_string(s.round);
  files->subpaths = std::move(made->subpaths);
  files->directories.push_back({log_directory(s.spec, *s.with->node) + "/" + what.c.name});
  add_message_file(s, what.c.name, what.attempt, *files);
  auto& spaces = config->security.namespaces;
  if (const auto* target = latest_in(s.seen, sandbox->id, what.c.target);
      target != nullptr && spaces.pid == runtime::namespace_mode::container)
    spaces.pid_of = target->id;
  auto pods = make_sandbox(s.spec, *s.with->node, sandbox->attempt);
  pods.handler = s.handler;
  return {std::move(*files), {{}, sandbox->id, std::move(*config), std::move(pods)}};
}

void add_devices(pointer self, container_setup setup, std::function<void(container_setup)> then) {
  const auto& s = self->state;
  if (!s.with->equip)
    return then(std::move(setup));
  auto job = [equip = s.with->equip, of = s.object, setup]() mutable -> result<container_setup> {
    CHECK_RETURN(equip(*of, setup.config));
    return setup;
  };
  kernel::run(*self, *s.with->probes, job, devices_deadline)
    .then(unless_outdated(self, [then = std::move(then)](result<container_setup> r) {
      then(r ? std::move(*r) : problem("CreateContainerError", r.error()));
    }));
}

} // namespace

void prepare_early(pointer self, const std::function<void()>& then) {
  self->state.awaits_api = true;
  auto write = [self, then] {
    self->state.awaits_api = false;
    auto what = plan_early(self->state);
    if (!self->state.seen.containers.empty()) // its volumes have their files, which follow
      what.contents.clear();
    else
      self->state.contents.shown.reset();
    prepare_files(self, what, [self, what, then](const result<void>& r) {
      self->state.ahead = r ? what : runtime::preparation{};
      then();
    });
  };
  fetch_references(self, referenced::freshness::known,
                   [self, write](const result<void>&) { fetch_tokens(self, write); });
}

void prepare_sandbox(pointer self, std::uint32_t attempt,
                     std::function<void(result<runtime::sandbox_config>)> then) {
  auto& s = self->state;
  auto config = make_sandbox(s.spec, *s.with->node, attempt);
  if (s.spec.runtime_class.empty())
    return then(std::move(config));
  auto request = get_request(node_user(s.with->node->name),
                             {"node.k8s.io", "runtimeclasses", {}, s.spec.runtime_class});
  self->ask(s.with->api, client::call{std::move(request)}, client::call_deadline)
    .then([self, config = std::move(config),
           then = std::move(then)](const result<client::called>& r) mutable {
      if (auto failed = r ? failure_in(r->answer) : std::optional(r.error()))
        return then(std::move(*failed));
      self->state.handler = config.handler = api::peek_text(*r->answer.body, {"handler"});
      then(std::move(config));
    });
}

void prepare_container(pointer self, container_to_make made,
                       std::function<void(container_setup)> then) {
  auto& s = self->state;
  auto next = plan_container(s, made);
  if (next.setup.problem)
    return then(std::move(next.setup));
  s.contents.shown = print_of(next.files.contents);
  if (auto ahead = std::exchange(s.ahead, {}); ahead != runtime::preparation{}) {
    leave_out(next.files, ahead);
    next.setup.meanwhile = put_off(next.files, ahead);
  }
  auto go_on = [self, setup = std::move(next.setup),
                then = std::move(then)](const result<void>& r) mutable {
    if (!r)
      return then(problem("ContainerCreating", r.error()));
    add_devices(self, std::move(setup), std::move(then));
  };
  prepare_files(self, std::move(next.files),
                [self, go_on = unless_outdated(self, std::move(go_on))](
                  const result<void>& r) mutable {
                  if (!r)
                    self->state.contents.shown.reset();
                  go_on(r);
                });
}

} // namespace troupe::kubelet::work
