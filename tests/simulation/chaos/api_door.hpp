// What HTTPS and the front do for a client of the simulated masters: requests and watches go to a
// master's API workers, and a connection breaks when its master dies.
#pragma once

#include "actors/chaos/model/world.hpp"
#include "tests/simulation/whole/master.hpp"

namespace troupe::sim {

class api_door {
public:
  explicit api_door(cluster& c);

  /// Both as of chaos::world.
  void ask(chaos::call what, chaos::then<chaos::answer> done);
  std::shared_ptr<void> watch(chaos::call what, std::function<void(std::string_view)> line,
                              chaos::then<void> ended);

  /// As a balancer chooses: the masters in turn, and first those that know a leader. None: all are
  /// down or frozen.
  std::optional<std::size_t> any_master();
  /// One way between a client and a master.
  duration latency();

private:
  struct connection {
    std::size_t master = 0;
    std::uint64_t life = 0;
    client::api_actor worker;
  };
  struct stream;
  using stream_ptr = std::shared_ptr<stream>;

  result<connection> connect(const std::string& master);
  bool stands(const connection& to) const;
  void open(const stream_ptr& s, api::request what, duration deadline);
  void pull(const stream_ptr& s);
  void hand_over(const stream_ptr& s, const client::events& news);

  cluster& c_;
  schema::catalog_ptr kinds_ = schema::built_in();
  random_source random_;
  std::size_t turn_ = 0;
};

} // namespace troupe::sim
