#include "tests/simulation/chaos/planted.hpp"

#include "actors/controllers/recorder.hpp"
#include "actors/controllers/shell/reconciler.hpp"
#include "actors/kubelet/kubelet.hpp"
#include "tests/simulation/chaos/relays.hpp"

#include <algorithm>

namespace troupe::sim {
namespace {

using tree_maker = master_rewiring::tree_maker;

// -- the store -----------------------------------------------------------------------------------

/// Writes that wait in the process's memory, as in a stream whose flush was forgotten.
struct write_buffer {
  kernel::process_ptr in;
  std::vector<std::tuple<std::shared_ptr<wal::file>, std::uint64_t, std::string>> waiting{};
  instant flushed{};

  result<void> flush() {
    flushed = in->now();
    for (const auto& [to, offset, bytes] : std::exchange(waiting, {})) {
      CHECK_RETURN(to->write_at(offset, bytes));
      CHECK_RETURN(to->sync());
    }
    return {};
  }
};

class buffered_file final : public wal::file {
public:
  buffered_file(std::shared_ptr<write_buffer> buffer, std::shared_ptr<wal::file> real)
      : buffer_(std::move(buffer)), real_(std::move(real)) {}
  result<void> write_at(std::uint64_t offset, std::string_view bytes) override {
    buffer_->waiting.emplace_back(real_, offset, bytes);
    return offset == 0 ? buffer_->flush() : result<void>{}; // a new segment's header
  }
  result<std::string> read_at(std::uint64_t offset, std::uint64_t length) const override {
    CHECK_RETURN(buffer_->flush());
    return real_->read_at(offset, length);
  }
  result<void> sync() override {
    return buffer_->in->now() - buffer_->flushed < 1s ? real_->sync() : buffer_->flush();
  }
  result<std::uint64_t> size() const override { return real_->size(); }

private:
  std::shared_ptr<write_buffer> buffer_;
  std::shared_ptr<wal::file> real_;
};

class buffered_files final : public wal::file_layer {
public:
  using opened = result<std::shared_ptr<wal::file>>;
  buffered_files(kernel::process_ptr in, std::shared_ptr<wal::file_layer> real)
      : buffer_(std::make_shared<write_buffer>(write_buffer{std::move(in)}))
      , real_(std::move(real)) {}
  opened open(const std::string& path) override { return wrap(path, real_->open(path)); }
  opened create(const std::string& path, std::uint64_t size) override {
    return wrap(path, real_->create(path, size));
  }
  result<void> rename(const std::string& from, const std::string& to) override {
    return real_->rename(from, to);
  }
  result<void> remove(const std::string& path) override { return real_->remove(path); }
  result<std::vector<std::string>> list(const std::string& directory) override {
    return real_->list(directory);
  }
  result<void> make_directory(const std::string& path) override {
    return real_->make_directory(path);
  }
  result<void> sync_directory(const std::string& path) override {
    return real_->sync_directory(path);
  }
  result<std::shared_ptr<void>> lock(const std::string& path) override { return real_->lock(path); }

private:
  opened wrap(const std::string& path, opened real) {
    if (!real || path.find("/log") == std::string::npos)
      return real;
    return opened::value_type{std::make_shared<buffered_file>(buffer_, std::move(*real))};
  }
  std::shared_ptr<write_buffer> buffer_;
  std::shared_ptr<wal::file_layer> real_;
};

master_rewiring::files_ptr unflushed_log(const kernel::process_ptr& in,
                                         master_rewiring::files_ptr disk) {
  return std::make_shared<buffered_files>(in, std::move(disk));
}

/// The child `name` is reached at `behind` from now on, and a relay at its former handle.
template <class Handle>
void put_before(kernel::tree& in, std::string_view name, const kernel::stable_slot& behind,
                Handle (*spawn)(const kernel::place&, Handle)) {
  auto child = std::ranges::find(in.children, name, &kernel::child::name);
  invariant(child != in.children.end(), "a bug is planted before an actor that is there");
  auto before = std::exchange(child->slot, behind);
  in.children.push_back({.name = std::string{relay_name},
                         .spawn = [spawn, real = caf::actor_cast<Handle>(behind.address())](
                                    const kernel::place& at) { return spawn(at, real); },
                         .slot = before});
}

kernel::tree stale_read(const kernel::process_ptr& in, const program::master_wires& wires,
                        const tree_maker& make) {
  auto own = wires; // other masters still reach the replica itself
  own.replica = kernel::stable<storage::replica_actor>{in};
  auto out = make(own);
  put_before(out, "replica", wires.replica.slot(), spawn_reads_alone);
  return out;
}

kernel::tree lost_event(const kernel::process_ptr& in, const program::master_wires& wires,
                        const tree_maker& make) {
  auto out = make(wires);
  put_before(out, "hub", kernel::stable_slot{in}, spawn_loses_a_change);
  return out;
}

// -- the scheduler -------------------------------------------------------------------------------

kernel::tree kept_assumptions(const kernel::process_ptr& in, const program::master_wires& wires,
                              const tree_maker& make) {
  auto out = make(wires);
  put_before(out, "scheduler", kernel::stable_slot{in}, spawn_keeps_assumptions);
  return out;
}

// -- controllers ---------------------------------------------------------------------------------

using kinds_board = std::shared_ptr<collector::custom_kinds_board>;
using controller_maker = control::registration (*)(const control::dependencies&, kinds_board);

/// Takes the place of `troupe record`, which hands a controller its registration.
class substitute final : public control::recorder {
public:
  explicit substitute(controller_maker with) : with_(with) {}
  control::registration make(const control::dependencies& given, kinds_board custom) override {
    return with_(given, std::move(custom));
  }
  void hears(const kernel::envelope&, const caf::type_erased_tuple&) override {}

private:
  controller_maker with_;
};

master_rewiring controller_at(const std::string& path, controller_maker with) {
  return {.tree = [=](const kernel::process_ptr& in, const program::master_wires& wires,
                      const tree_maker& make) {
    kernel::listen_to(*in, path, std::make_shared<substitute>(with));
    return make(wires);
  }};
}

control::registration hasty_replica_sets(const control::dependencies& with, kinds_board) {
  control::registration out;
  out.actor = [with](const kernel::place& at) {
    control::reconciler_settings s{.what = control::replica_set_controller(with),
                                   .informers = with.informers,
                                   .api = with.api,
                                   .user = with.user};
    s.what.counts = nullptr;
    auto& pods = s.informers.at(control::of::pods);
    pods = spawn_twisted_informer(at.child(relay_name), pods, "pods", {.empty_for = 100ms});
    return control::spawn_reconciler(at, std::move(s));
  };
  return out;
}

control::registration forceful_stateful_sets(const control::dependencies& with, kinds_board) {
  constexpr duration patience = 3s; // a container of the simulation ends within half of it
  auto out = control::stateful_set_controller(with);
  auto leaving = std::make_shared<std::map<std::string, instant>>(); // by uid: since when
  out.plan = [leaving, patience, plan = out.plan](const control::cache& c, const std::string& key,
                                                  const control::moment& m) {
    auto orders = plan(c, key, m);
    for (const auto& pod : c.all(control::of::pods)) {
      const auto* owner = pod->meta.controller();
      if (!pod->meta.deleted || owner == nullptr || owner->kind != "StatefulSet")
        continue;
      auto left = leaving->emplace(pod->meta.uid, m.steady).first->second + patience - m.steady;
      if (left > 0s)
        orders.push_back(control::again{left});
      else
        orders.push_back(
          control::remove{.at = control::at(control::of::pods, pod->meta), .grace = 0});
    }
    return orders;
  };
  return out;
}

control::registration forgetful_collector(const control::dependencies& with, kinds_board custom) {
  auto out = control::collector_controller(*with.catalog, control::collectable(*with.catalog),
                                           std::move(custom));
  auto began = std::make_shared<std::optional<instant>>();
  out.plan = [began, plan = out.plan](const control::cache& c, const std::string& key,
                                      const control::moment& m) {
    *began = began->value_or(m.steady);
    return m.steady - **began < 1s ? control::actions{} : plan(c, key, m);
  };
  return out;
}

// -- the kubelet ---------------------------------------------------------------------------------

void swallowed_status(const kernel::process_ptr& in, kubelet::settings& k, kernel::tree& beside) {
  kernel::stable<client::api_actor> relay{in};
  beside.children.push_back(
    {.name = std::string{relay_name},
     .spawn = [api = k.api](const kernel::place& at) { return spawn_swallows_status(at, api); },
     .slot = relay.slot()});
  k.api = relay;
}

node_rewiring told_of_pods(const informer_twist& twist) {
  return [twist](const kernel::process_ptr& in, kubelet::settings& k, kernel::tree& beside) {
    kernel::stable<client::informer_actor> relay{in};
    auto spawn = [real = k.pod_informer, twist](const kernel::place& at) {
      return spawn_twisted_informer(at, real, "pods", twist);
    };
    beside.children.push_back(
      {.name = std::string{relay_name}, .spawn = spawn, .slot = relay.slot()});
    k.pod_informer = relay;
  };
}

void overlook_deletions(client::informed::news& news, bool first) {
  if (first)
    std::erase_if(news.events, [](const api::event& e) { return e.of->meta.deleted; });
}

} // namespace

std::span<const planted_bug> planted_bugs() {
  static const std::vector<planted_bug> all = {
    {"unflushed-log", "all-masters", "no-lost-write", {.files = unflushed_log}},
    {"stale-read", "store", "linearizable", {.tree = stale_read}},
    {"lost-event", "store", "watches", {.tree = lost_event}},
    {"hasty-replicaset", "controller-kills", "rollouts",
     controller_at("leader/replicaset", hasty_replica_sets)},
    {"forceful-statefulset", "node-partitions", "one-identity",
     controller_at("leader/statefulset", forceful_stateful_sets)},
    {"forgetful-collector", "controller-kills", "no-orphans",
     controller_at("leader/garbage-collector/kinds/graph", forgetful_collector)},
    {"kept-assumptions", "bad-mail", "settles", {.tree = kept_assumptions}},
    {"hasty-kubelet", "kubelet-kills", "containers-stay", {}, told_of_pods({.empty_for = 500ms})},
    {"overlooked-deletion",
     "kubelet-kills",
     "no-orphans",
     {},
     told_of_pods({.edit = overlook_deletions})},
    {"swallowed-status", "bad-mail", "one-identity", {}, swallowed_status},
  };
  return all;
}

} // namespace troupe::sim
