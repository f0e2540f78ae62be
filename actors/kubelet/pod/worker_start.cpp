// How a worker carries out what begins things: sandboxes, images, containers.
#include "actors/kubelet/pod/worker_state.hpp"
#include "config/api/quantity.hpp"

namespace troupe::kubelet::work {

namespace {

constexpr auto start_deadline = 5min; // the driver's own deadlines are shorter
constexpr auto start_files_deadline = 30s;
constexpr auto hook_deadline = 10min;

/// One start under way.
struct attempt {
  container c;
  std::uint32_t number = 0;
  runtime::image image;
  result<engine::made> made = engine::made{};
  result<void> files; // those that are made meanwhile
  std::string id;
  step_done then;
};
using attempt_ptr = std::shared_ptr<attempt>;

void failed(pointer self, const attempt_ptr& a, waiting why) {
  if (why.reason == "ContainerCreating") // it is the volumes that are not there
    note(self, true, "FailedMount", why.message, {});
  else if (why.reason == "ErrImagePull")
    note(self, true, "Failed", "Failed to pull image \"" + a->c.image + "\": " + why.message,
         a->c.name);
  if (why.reason != "ContainerCreating")
    note(self, true, "Failed",
         "Error: " + (why.reason == "ErrImagePull" ? why.reason : why.message), a->c.name);
  else
    why.message.clear();
  note_failure(self->state.known, a->c, std::move(why), self->now());
  a->then(step_end::done); // the others may start
}

void post_start(pointer self, const attempt_ptr& a) {
  if (!a->c.post_start)
    return a->then(step_end::done);
  act(self, a->c, a->id, *a->c.post_start, purpose::hook, hook_deadline,
      unless_outdated(self, [self, a](const acted& what) {
        if (what.good())
          return a->then(step_end::done);
        note(self, true, "FailedPostStartHook", "PostStartHook failed: " + what.text, a->c.name);
        note_failure(self->state.known, a->c, {"PostStartHookError", what.text}, self->now());
        perform(self, kill_container{a->id, a->c.name, self->state.spec.grace, "post start hook"},
                a->then);
      }));
}

void begin(pointer self, const attempt_ptr& a) {
  self->ask(self->state.with->engine, engine::start_container{a->id}, start_deadline)
    .then(unless_outdated(self, [self, a](const result<kernel::done>& r) {
      self->state.starting = false;
      if (!r)
        return failed(self, a, {"RunContainerError", r.error().message});
      self->state.known.failed.erase(a->c.name);
      note(self, false, "Started", "Started container " + a->c.name, a->c.name);
      if (self->state.interrupt)
        return a->then(step_end::look);
      post_start(self, a);
    }));
}

/// Without it collectors miss the log; the pod runs all the same.
void link_log(pointer self, const attempt_ptr& a, const std::string& log) {
  const auto& with = *self->state.with;
  auto job = [machine = with.host, root = with.node->log_root, log,
              link = log_link(self->state.spec, a->c.name, a->id)] {
    return machine->link_log(root, log, link);
  };
  kernel::run(*self, *with.files, job, start_files_deadline).then([](const result<void>&) {});
}

/// `then` when what is returned has been called twice, caused by both.
std::function<void()> when_both(std::function<void()> then) {
  return [sooner = std::make_shared<std::optional<cause_id>>(), then = std::move(then)] {
    if (auto other = std::exchange(*sooner, kernel::trace::current_cause())) {
      kernel::trace::also_caused_by(*other);
      then();
    }
  };
}

/// It must not start, nor count as a run. The next attempt makes its files first.
void take_back(pointer self, const attempt_ptr& a) {
  self->ask(self->state.with->engine, engine::remove_container{a->id}, start_deadline)
    .then(unless_outdated(self, [self, a](const result<kernel::done>&) {
      failed(self, a, {"ContainerCreating", a->files.error().message});
    }));
}

void created(pointer self, const attempt_ptr& a, const std::string& log) {
  self->state.starting = a->made && a->files && !self->state.interrupt;
  if (!a->made)
    return failed(self, a, {"CreateContainerError", a->made.error().message});
  if (self->state.interrupt)
    return a->then(step_end::look);
  a->id = a->made->id;
  if (!a->files)
    return take_back(self, a);
  begin(self, a);
  link_log(self, a, log);
  note(self, false, "Created", "Created container: " + a->c.name, a->c.name);
}

void create(pointer self, const attempt_ptr& a, container_setup made) {
  auto log = made.sandbox.log_directory + "/" + made.config.log_path;
  auto join = when_both(unless_outdated(self, [self, a, log] { created(self, a, log); }));
  self->state.starting = true;
  self
    ->ask(self->state.with->engine,
          engine::create_container{std::move(made.sandbox_id), std::move(made.config),
                                   std::move(made.sandbox)},
          start_deadline)
    .then([a, join](result<engine::made> r) {
      a->made = std::move(r);
      join();
    });
  prepare_files(self, std::move(made.meanwhile), [a, join](const result<void>& r) {
    a->files = r;
    join();
  });
}

void prepare(pointer self, const attempt_ptr& a) {
  if (current(self->state.seen) == nullptr)
    return a->then(step_end::look);
  prepare_container(self, {a->c, a->number, a->image}, [self, a](container_setup made) {
    if (made.problem)
      return failed(self, a, std::move(*made.problem));
    create(self, a, std::move(made));
  });
}

void find_images(pointer self, const attempt_ptr& a) {
  auto missed = [self, a](const std::string& image, waiting why) {
    a->c.image = image; // it may be a volume's
    failed(self, a, std::move(why));
  };
  fetch_images(self, a->c, missed, [self, a](runtime::image image) {
    a->image = std::move(image);
    read_variables(self, a->c, [self, a](result<container> whole) {
      if (!whole)
        return failed(self, a, {"CreateContainerConfigError", whole.error().message});
      a->c = std::move(*whole);
      prepare(self, a);
    });
  });
}

} // namespace

void run(pointer self, const run_sandbox& what, step_done then) {
  if (what.attempt > 0)
    note(self, false, "SandboxChanged", "Pod sandbox changed, it will be killed and re-created.");
  auto epoch = self->state.epoch;
  auto ended = [self, epoch, then = std::move(then)](const result<engine::made>& r) {
    --self->state.sandboxes_made;
    if (self->state.epoch != epoch)
      return sync(self); // the pod is to end by now, and this with it
    if (r) {
      self->state.known.sandbox.reset();
      hush(self);
    } else {
      auto text = "Failed to create pod sandbox: " + r.error().message;
      note(self, true, "FailedCreatePodSandBox", text);
      note_sandbox_failure(self->state.known, {"FailedCreatePodSandBox", text}, self->now());
    }
    then(step_end::look);
  };
  ++self->state.sandboxes_made;
  self->state.layers.clear();
  auto outcome = std::make_shared<result<engine::made>>(engine::made{});
  auto join = when_both([outcome, ended] { ended(*outcome); }); // the sandbox and its files
  auto made = [outcome, join](const result<engine::made>& r) {
    *outcome = r;
    join();
  };
  prepare_sandbox(self, what.attempt, [self, made](result<runtime::sandbox_config> config) mutable {
    if (!config)
      return made(std::move(config).error());
    self->ask(self->state.with->engine, engine::run_sandbox{std::move(*config)}, start_deadline)
      .then(made);
  });
  // Not before: many pods that come at once would keep the node and the master from the first.
  self->ask(self->state.with->engine, engine::await_turn{self->state.uid}, start_deadline)
    .then([self, epoch, join](const result<kernel::done>&) {
      if (self->state.epoch != epoch || self->state.interrupt) // it is to end by now
        return join();
      look_for_images(self);
      prepare_early(self, join);
    });
}

void start(pointer self, const start_container& what, step_done then) {
  auto& s = self->state;
  const auto* c = s.spec.find(what.name);
  if (c == nullptr)
    return then(step_end::look);
  auto a = std::make_shared<attempt>();
  a->c = *c;
  a->number = what.attempt;
  a->then = std::move(then);
  note_start(s.known, s.seen, c->name, self->now());
  fetch_references(self, referenced::freshness::newest,
                   unless_outdated(self, [self, a](const result<void>& r) {
                     if (!r)
                       return failed(self, a, {"CreateContainerConfigError", r.error().message});
                     fetch_tokens(self, unless_outdated(self, [self, a] { find_images(self, a); }));
                   }));
}

} // namespace troupe::kubelet::work
