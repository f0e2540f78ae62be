// How a worker makes ready what its containers need before they are created: their volumes, and
// what the runtime is told of them. Later it keeps what follows ConfigMaps, Secrets and tokens.
#include "actors/kubelet/pod/base64.hpp"
#include "actors/kubelet/pod/volumes.hpp"
#include "actors/kubelet/pod/worker_state.hpp"
#include "actors/kubelet/requests.hpp"
#include "config/api/peek.hpp"

#include <nlohmann/json.hpp>

namespace troupe::kubelet::work {

namespace {

using json = nlohmann::json;

constexpr auto prepare_deadline = 30s;
constexpr auto devices_deadline = 5min; // calls to plugins have shorter ones
constexpr duration rare_look = 5min;

/// The keys of a ConfigMap or Secret as bytes.
references keys_of(const reference& of, const api::response& answer) {
  references out = {{of, {}}};
  auto object = answer.body ? json::parse(*answer.body, nullptr, false) : json();
  auto take = [&](const char* field, bool encoded, std::map<std::string, std::string>& to) {
    if (object.is_object() && object.contains(field) && object[field].is_object())
      for (const auto& [key, value] : object[field].items())
        if (value.is_string())
          to[key] = encoded ? from_base64(value.get<std::string>()) : value.get<std::string>();
  };
  take("data", of.secret, out[of]);
  if (!of.secret)
    take("binaryData", true, out[{.secret = false, .name = of.name, .binary = true}]);
  return out;
}

/// Differs, as good as surely, when anything that is shown does.
std::size_t print_of(const std::vector<runtime::content_to_show>& all) {
  std::size_t out = 0;
  auto add = [&out](std::size_t more) { out = (out ^ more) * 0x100000001b3U + 1; };
  std::hash<std::string> hash;
  for (const auto& c : all)
    for (const auto& f : c.files)
      for (auto more : {hash(c.path), hash(f.path), hash(f.content), std::size_t{f.mode}})
        add(more);
  return out;
}

/// Every pod shows the cluster's CA, which hardly ever changes: that alone is seldom read again.
bool refs_are_due(const state& s, const std::set<reference>& wanted, instant now) {
  static const reference root_ca{false, "kube-root-ca.crt"};
  auto rare = wanted.size() == 1 && s.known_refs.contains(root_ca);
  return !rare || now - s.refs_read >= rare_look;
}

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
runtime::preparation plan_early(const state& s) {
  const auto& node = *s.with->node;
  runtime::preparation out{.directories = directories_of(s.spec, node)};
  if (auto contents = contents_of(s.spec, node, s.known_refs, {}, s.tokens))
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

prepared plan_container(const state& s, const container_to_make& what) {
  const auto* sandbox = current(s.seen);
  auto spec = s.spec;
  auto c = what.c;
  auto devices = s.mounts.places ? mounting::use_disks(*s.mounts.places, *s.object, spec, c)
                                 : std::vector<runtime::device>{};
  if (!devices)
    return {{}, problem("ContainerCreating", devices.error())};
  auto files = preparation_of(spec, *s.with->node, s.known_refs, sandbox->ips, s.tokens);
  if (!files)
    return {{}, problem("ContainerCreating", files.error())};
  for (auto& v : spec.volumes)
    if (auto held = s.layers.find(v.name); held != s.layers.end()) {
      v.host_path = pod_directory(spec, *s.with->node) + "/images/" + sandbox->id + "/" + v.name;
      files->directories.push_back({.path = v.host_path, .volume = true, .layers = held->second});
    }
  auto services = s.with->services->read();
  container_inputs in{spec,       c,            *s.with->node, what.attempt,
                      what.image, s.known_refs, *services,     sandbox->ips};
  auto config = make_container(in);
  if (!config)
    return {{}, problem("CreateContainerConfigError", config.error())};
  config->devices = std::move(*devices);
  if (s.round != 0)
    config->labels[round_label] = std::to_string(s.round);
  auto parts = subpaths_of(in);
  if (!parts)
    return {{}, problem("CreateContainerConfigError", parts.error())};
  files->subpaths = std::move(*parts);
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

void prepare_files(pointer self, runtime::preparation what,
                   const std::function<void(const result<void>&)>& then) {
  if (what == runtime::preparation{})
    return then({});
  const auto& with = *self->state.with;
  auto job = [machine = with.host, what = std::move(what)] { return machine->prepare(what); };
  kernel::run(*self, *with.files, std::move(job), prepare_deadline).then(then);
}

void prepare_early(pointer self, const std::function<void()>& then) {
  auto write = [self, then] {
    auto what = plan_early(self->state);
    prepare_files(self, what, [self, what, then](const result<void>& r) {
      self->state.ahead = r ? what : runtime::preparation{};
      then();
    });
  };
  fetch_references(self, [self, write](const result<void>&) { fetch_tokens(self, write); });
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
  auto print = print_of(next.files.contents);
  if (auto ahead = std::exchange(s.ahead, {}); ahead != runtime::preparation{}) {
    leave_out(next.files, ahead);
    next.setup.meanwhile = put_off(next.files, ahead);
  }
  auto go_on = [self, print, setup = std::move(next.setup),
                then = std::move(then)](const result<void>& r) mutable {
    if (!r)
      return then(problem("ContainerCreating", r.error()));
    self->state.shown = print;
    add_devices(self, std::move(setup), std::move(then));
  };
  prepare_files(self, std::move(next.files), unless_outdated(self, std::move(go_on)));
}

void fetch_references(pointer self, std::function<void(result<void>)> then) {
  auto& s = self->state;
  auto wanted = needed(s.spec);
  if (wanted.empty() || !refs_are_due(s, wanted, self->now()))
    return then({});
  auto open = std::make_shared<std::size_t>(wanted.size());
  auto fresh = std::make_shared<references>();
  auto why = std::make_shared<std::optional<failure>>();
  for (const auto& ref : wanted) {
    auto request =
      get_request(node_user(s.with->node->name),
                  {"", ref.secret ? "secrets" : "configmaps", s.spec.meta.ns, ref.name});
    self->ask(s.with->api, client::call{std::move(request)}, client::call_deadline)
      .then([self, ref, open, fresh, why, then](const result<client::called>& r) {
        auto failed = r ? failure_in(r->answer) : std::optional(r.error());
        if (!failed)
          fresh->merge(keys_of(ref, r->answer));
        else if (failed->reason != reason::not_found)
          *why = std::move(failed);
        if (--*open != 0)
          return;
        if (*why)
          return then(std::move(**why));
        self->state.known_refs = std::move(*fresh);
        self->state.refs_read = self->now();
        then({});
      });
  }
}

namespace {

void show_again(pointer self) {
  auto& s = self->state;
  const auto* sandbox = current(s.seen);
  if (sandbox == nullptr)
    return;
  auto now = contents_of(s.spec, *s.with->node, s.known_refs, sandbox->ips, s.tokens);
  if (!now || print_of(*now) == s.shown)
    return;
  runtime::preparation what;
  what.contents = std::move(*now);
  s.ahead = {};
  prepare_files(self, what, [self, print = print_of(what.contents)](const result<void>& r) {
    if (r) // else the next round tries again
      self->state.shown = print;
  });
}

} // namespace

void follow_contents(pointer self) {
  auto& s = self->state;
  if (s.busy || s.gone || !s.object || current(s.seen) == nullptr || s.seen.containers.empty())
    return;
  if (std::exchange(s.following, true)) // a slow master is not asked all the more
    return;
  fetch_tokens(self, [self] {
    fetch_references(self, [self](const result<void>& r) {
      self->state.following = false;
      if (r)
        show_again(self);
    });
  });
}

} // namespace troupe::kubelet::work
