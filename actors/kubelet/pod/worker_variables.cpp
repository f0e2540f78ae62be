// How a worker reads the variables that a container takes from files.
#include "actors/kubelet/pod/env_file.hpp"
#include "actors/kubelet/pod/worker_state.hpp"

#include <algorithm>

namespace troupe::kubelet::work {

namespace {

constexpr auto variables_deadline = 30s;
constexpr std::size_t largest_variables_file = 4U << 20U; // bytes

/// Blocks.
result<void> read_variable(runtime::host& machine, const pod& p, const node_facts& node,
                           from_file& wanted) {
  auto v = std::ranges::find(p.volumes, wanted.volume, &volume::name);
  if (v == p.volumes.end() || v->source != "emptyDir")
    return failure{reason::invalid, "the pod has no emptyDir of that name"};
  OR_RETURN(auto bytes,
            machine.read({volume_directory(p, *v, node), wanted.path, largest_variables_file}));
  if (bytes) {
    OR_RETURN(wanted.read, value_in_file(*bytes, wanted.key));
  }
  return {};
}

} // namespace

void read_variables(pointer self, const container& c,
                    const std::function<void(result<container>)>& then) {
  const auto& s = self->state;
  if (std::ranges::none_of(
        c.env, [](const env_var& v) { return std::holds_alternative<from_file>(v.value); }))
    return then(c);
  auto job = [machine = s.with->host, node = s.with->node, p = s.spec,
              out = c]() mutable -> result<container> {
    auto room = allowance::of_container();
    for (auto& v : out.env) {
      auto* file = std::get_if<from_file>(&v.value);
      if (file == nullptr)
        continue;
      if (auto done = read_variable(*machine, p, *node, *file);
          !done && !(file->optional && done.error().reason == reason::not_found))
        return failure{reason::invalid, "variable " + v.name + " from " + file->path + " in volume "
                                          + file->volume + ": " + done.error().message};
      CHECK_RETURN(room.take(file->read ? file->read->size() : 0, "variable " + v.name));
    }
    return out;
  };
  kernel::run(*self, *s.with->files, job, variables_deadline).then(unless_outdated(self, then));
}

} // namespace troupe::kubelet::work
