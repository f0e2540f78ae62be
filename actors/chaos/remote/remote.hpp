// A real cluster as a run's world: HTTPS to the kubeconfig's address, and to each master that can
// be reached at its own.
#pragma once

#include "actors/api/http/client.hpp"
#include "actors/chaos/model/world.hpp"
#include "actors/chaos/remote/loop.hpp"

namespace troupe::chaos {

struct remote_settings {
  http::client_settings server;        // the kubeconfig's
  std::optional<pki::tls_context> tls; // none: plain HTTP
  std::string token;                   // a bearer's; empty: none
};

/// The failure that an answer of 300 or more stands for.
failure failure_of(const answer& refusal);

class remote_world final : public world {
public:
  explicit remote_world(remote_settings with);
  ~remote_world() override;

  /// Finds the masters; blocks for some seconds at most. Fails when the API does not answer, has
  /// no chaos routes, or refuses them to this user.
  result<picture> connect();
  /// Calls back on this thread until `over` is true.
  void run_until(const std::function<bool()>& over) { loop_->run_until(over); }
  /// Runs until `begin` has called back, and gives what it said.
  template <class T> result<T> await(const std::function<void(then<T>)>& begin) {
    std::optional<result<T>> out;
    begin([&out](result<T> r) { out = std::move(r); });
    run_until([&out] { return out.has_value(); });
    return std::move(*out);
  }
  /// A request to the chaos routes, which gives the body. It avoids masters under a fault and
  /// `victim`, and goes on to the next master when nothing was done or it can be `repeated`.
  void order(call what, const std::string& victim, bool repeated, then<std::string> done);

  instant now() override;
  void after(duration delay, std::function<void()> work) override;
  std::vector<std::string> masters() const override;
  void ask(call what, then<answer> done) override;
  std::shared_ptr<void> watch(call what, std::function<void(std::string_view)> line,
                              then<void> ended) override;
  void survey(bool with_actors, then<picture> done) override;
  void strike(const fault& what, then<void> done) override;
  void heal(then<void> done) override;
  void probe(const std::string& url, duration deadline, then<int> done) override;

private:
  struct door {
    std::string master; // empty: the kubeconfig's address, whatever is behind it
    std::shared_ptr<http::client> client;
    instant troubled_until{};
  };
  struct stream {
    std::function<void(std::string_view)> line;
    then<void> ended;
    http::ongoing under_way{};
  };
  using streams = std::map<std::uint64_t, std::shared_ptr<stream>>;

  void find_masters();
  std::size_t door_for(const std::string& master) const;
  void failed_at(std::size_t at);
  http::request request_of(const call& what) const;
  void send(http::client& by, http::request what, duration deadline, then<answer> done);
  void try_doors(const call& what, std::vector<std::size_t> left, bool repeated,
                 const then<std::string>& done);

  remote_settings with_;
  std::shared_ptr<loop> loop_ = std::make_shared<loop>();
  std::shared_ptr<io::threads> threads_ = std::make_shared<io::threads>(1);
  std::optional<pki::tls_context> probe_tls_;
  std::vector<door> doors_;
  std::size_t current_ = 0; // the door of requests that name no master
  // Callbacks stay on the loop's thread, also to be destroyed; the I/O thread knows their numbers.
  std::map<std::uint64_t, then<answer>> asked_;
  std::shared_ptr<streams> streams_ = std::make_shared<streams>();
  std::uint64_t numbers_ = 0;
  duration wall_ahead_; // of the steady clock, at the start
  instant last_{};
};

} // namespace troupe::chaos
