#include "actors/bench/upkeep.hpp"

#include "actors/api/http/client.hpp"
#include "actors/bench/session.hpp"
#include "actors/bench/store_load.hpp"

#include <fstream>
#include <iterator>
#include <sstream>

namespace troupe::bench {
namespace {

using words = std::vector<std::string>;

constexpr duration chore_within = 10min;
constexpr std::size_t upkeep_writers = 16; // beside the new member

double seconds_of(duration d) { return std::chrono::duration<double>(d).count(); }

/// Runs to its end; what it printed.
result<std::string> run(const words& command, const std::string& directory, patience& waiting) {
  auto log = directory + "/upkeep.log";
  std::filesystem::remove(log);
  OR_RETURN(auto child, runtime::process::start(command, log));
  std::optional<int> status;
  CHECK_RETURN(waiting.until([&] { return (status = child.wait(0ns)).has_value(); }, chore_within,
                             command.front()));
  std::ifstream in{log};
  std::string said{std::istreambuf_iterator<char>{in}, {}};
  if (*status != 0)
    return failure{.message = "run " + command.front() + " " + command.back() + ": it ended with "
                              + runtime::describe_end(*status) + ": " + said};
  return said;
}

words split(const std::string& line) {
  std::istringstream in{line};
  return {std::istream_iterator<std::string>{in}, {}};
}

words joined(words first, const words& more) {
  first.insert(first.end(), more.begin(), more.end());
  return first;
}

/// What differs between the systems.
class operated {
public:
  operated(const members& servers, patience& waiting) : servers_(servers), waiting_(waiting) {}
  operated(const operated&) = delete;
  operated& operator=(const operated&) = delete;
  virtual ~operated() = default;

  virtual words save(const std::string& file) const = 0;
  virtual words restore(const std::string& file, const std::string& into) const = 0;
  /// Tells the others of it; the command that starts it.
  virtual result<words> admit(const member& one, const std::string& directory) = 0;
  virtual result<void> remove(const member& one) = 0;

protected:
  result<std::string> ask(const words& command) {
    return run(command, servers_.directory, waiting_);
  }
  const members& servers_;

private:
  patience& waiting_;
};

class troupe_operated final : public operated {
public:
  using operated::operated;

  words save(const std::string& file) const override { return with({"snapshot", "save", file}); }
  words restore(const std::string& file, const std::string& into) const override {
    return {program(), "--data-dir", into,       "snapshot", "restore",
            file,      "--name",     "restored", "--set",    "bindAddress=127.0.0.1"};
  }
  result<words> admit(const member& one, const std::string& directory) override {
    OR_RETURN(auto line, ask(with({"token", "create", "--master", "--print-join-command"})));
    auto join = split(line);
    join.erase(join.begin()); // "troupe"
    return joined(joined({program(), "--data-dir", directory}, join),
                  {"--set", "name=" + one.name, "--set", "bindAddress=127.0.0.1", "--set",
                   "securePort=" + std::to_string(one.client_port), "--set",
                   "linkPort=" + std::to_string(one.peer_port)});
  }
  result<void> remove(const member& one) override {
    CHECK_RETURN(ask(with({"member", "remove", one.name})));
    return {};
  }

private:
  const std::string& program() const { return servers_.commands.front().front(); }
  words with(const words& what) const {
    return joined({program(), "--data-dir", servers_.directory + "/" + servers_.all.front().name},
                  what);
  }
};

class etcd_operated final : public operated {
public:
  using operated::operated;

  words save(const std::string& file) const override { return with({"snapshot", "save", file}); }
  words restore(const std::string& file, const std::string& into) const override {
    return {"etcdctl", "snapshot", "restore", file, "--data-dir=" + into};
  }
  result<words> admit(const member& one, const std::string& directory) override {
    CHECK_RETURN(ask(with({"member", "add", one.name, "--peer-urls=" + local_url(one.peer_port)})));
    return etcd_newcomer(servers_, one, directory);
  }
  result<void> remove(const member& one) override {
    OR_RETURN(auto list, ask(with({"member", "list"})));
    std::istringstream lines{list}; // ID, STATUS, NAME, ...
    for (std::string line; std::getline(lines, line);)
      if (line.find(", " + one.name + ",") != std::string::npos)
        CHECK_RETURN(ask(with({"member", "remove", line.substr(0, line.find(','))})));
    return {};
  }

private:
  words with(const words& what) const {
    auto file = [this](const char* name) { return servers_.directory + "/pki/" + name; };
    return joined({"etcdctl", "--endpoints=" + local_url(servers_.all.front().client_port),
                   "--cacert=" + file("ca.crt"), "--cert=" + file("etcd.crt"),
                   "--key=" + file("etcd.key")},
                  what);
  }
};

/// Clients that write one key after the other until they are told to end.
class busy_writers {
public:
  explicit busy_writers(store_target& at) : to_(std::make_shared<shared>()) {
    for (std::size_t i = 0; i < upkeep_writers; ++i)
      next(to_, at, i, 0);
  }
  busy_writers(const busy_writers&) = delete;
  busy_writers& operator=(const busy_writers&) = delete;
  ~busy_writers() { to_->ended = true; }

  /// Ends them; all is done, or was given up, when it returns.
  result<histogram> end(patience& waiting) {
    to_->ended = true;
    CHECK_RETURN(waiting.until([this] { return to_->resting == upkeep_writers; }, 30s,
                               "the writers beside the new member end"));
    std::lock_guard lock{to_->mutex};
    return to_->took;
  }

private:
  struct shared {
    std::atomic<bool> ended{false};
    std::atomic<std::size_t> resting{0};
    std::mutex mutex;
    histogram took;
  };

  static void next(const std::shared_ptr<shared>& to, store_target& at, std::size_t client,
                   std::uint64_t number) {
    if (to->ended) {
      ++to->resting;
      return;
    }
    auto from = steady();
    put_fresh(at, client + number, key_of(client + upkeep_writers * (number % 64)), 512,
              [to, &at, client, number, from](bool good) {
                if (good) {
                  std::lock_guard lock{to->mutex};
                  to->took.add(steady() - from);
                }
                next(to, at, client, number + 1);
              });
  }

  std::shared_ptr<shared> to_;
};

} // namespace

result<void> wait_until_serving(const upkeep_subject& of, std::uint16_t port, duration limit,
                                patience& waiting) {
  OR_RETURN(auto tls, tls_to(*of.servers, of.who));
  http::client door{{.host = "127.0.0.1", .port = port}, tls};
  return waiting.until(
    [&] {
      auto answer = door.ask(request_of(of.serving), 1s);
      return answer && answer->code == 200;
    },
    limit, "the member at port " + std::to_string(port) + " serves");
}

result<std::vector<std::pair<std::string, double>>> measure_upkeep(const upkeep_subject& of,
                                                                   patience& waiting) {
  const auto& servers = *of.servers;
  std::unique_ptr<operated> how;
  if (servers.system == "etcd")
    how = std::make_unique<etcd_operated>(servers, waiting);
  else
    how = std::make_unique<troupe_operated>(servers, waiting);

  OR_RETURN(auto room, scratch::make(servers.directory + "/upkeep"));
  auto file = room.path().string() + "/snapshot";
  auto from = steady();
  CHECK_RETURN(run(how->save(file), servers.directory, waiting));
  auto saved = steady() - from;
  auto size = std::filesystem::file_size(file);
  from = steady();
  CHECK_RETURN(
    run(how->restore(file, room.path().string() + "/restored"), servers.directory, waiting));
  auto restored = steady() - from;

  OR_RETURN(auto one, plan_member(servers.system + "-4"));
  OR_RETURN(auto command, how->admit(one, room.path().string() + "/" + one.name));
  busy_writers load{*of.at};
  from = steady();
  OR_RETURN(auto newcomer,
            runtime::process::start(command, servers.directory + "/" + one.name + ".log"));
  CHECK_RETURN(wait_until_serving(of, one.client_port, chore_within, waiting));
  auto in = steady() - from;
  OR_RETURN(auto took, load.end(waiting));
  CHECK_RETURN(how->remove(one));
  return std::vector<std::pair<std::string, double>>{
    {"snapshot_save_s", seconds_of(saved)},
    {"snapshot_mib", static_cast<double>(size) / (1 << 20)},
    {"snapshot_restore_s", seconds_of(restored)},
    {"join_s", seconds_of(in)},
    {"join_writes_per_s", static_cast<double>(took.count()) / seconds_of(in)},
    {"join_write_p99_ms", milliseconds(took.quantile(0.99))}};
}

} // namespace troupe::bench
