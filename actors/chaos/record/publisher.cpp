// One request at a time. Any may be lost or done late, so parts never change and the head is
// written only over the version that was read.
#include "actors/chaos/record/format.hpp"
#include "actors/chaos/record/record.hpp"
#include "actors/chaos/report/data.hpp"
#include "actors/chaos/report/words.hpp"

namespace troupe::chaos {
namespace {

using nlohmann::json;

constexpr duration between_beats = 1s;
constexpr duration after_refusal = 10s;
constexpr duration last_attempts = 15s;

class publisher final : public observer {
public:
  explicit publisher(stage& s) : stage_(s) { again(0s); }

  void finish(std::function<void()> done) override {
    finished_ = std::move(done);
    ending_ = true;
    stage_.world.after(last_attempts, [this] {
      if (!over_)
        say("the console will not show how this run ended: " + trouble_);
      end();
    });
    if (!asking_)
      again(0s);
  }

private:
  using step = std::function<void(int code, const json& body)>;

  const outcome& so_far() const { return stage_.journal.so_far; }

  void again(duration delay) {
    stage_.world.after(delay, [this, round = ++round_] {
      if (round == round_ && !over_)
        go_on();
    });
  }

  void go_on() {
    if (version_.empty())
      return look();
    if (!pending_)
      pending_ = record::next_part(so_far(), written_, stage_.world.now());
    if (pending_)
      return write_part();
    if (!pruned_)
      return prune();
    write_head();
  }

  /// `next` gets a success, and the codes `expected`. After all else the round begins anew.
  void ask(call what, std::vector<int> expected, step next) {
    asking_ = true;
    what.deadline = 3s;
    stage_.world.ask(std::move(what), [this, expected = std::move(expected),
                                       next = std::move(next)](const result<answer>& r) {
      asking_ = false;
      if (over_)
        return;
      const auto body = r ? json::parse(r->body, nullptr, false) : json{};
      if (r && (r->code < 300 || std::ranges::count(expected, r->code) > 0))
        return next(r->code, body);
      trouble_ = r ? record::text_at(body, "/message") : r.error().message;
      failed(r && r->code < 500 && r->code != 429);
    });
  }

  /// A master that has just come back may refuse once what it allows a moment later.
  void failed(bool refused) {
    refusals_ = refused ? refusals_ + 1 : 0;
    if (refusals_ < 3)
      return again(ending_ ? between_beats / 4 : between_beats);
    if (!std::exchange(said_, true))
      say("the console cannot show this run: " + trouble_);
    ending_ ? end() : again(after_refusal);
  }

  void look() {
    ask({.target = record::head_path(so_far().id)}, {404}, [this](int code, const json& head) {
      if (code == 404)
        return create();
      if (record::read_head(head).began != utc_text(so_far().began)) // an earlier run of this id
        return remove(so_far().id, {404}, [this] { create(); });
      take(head);
      again(0s);
    });
  }

  void create() {
    const auto head = record::head_of(so_far(), written_, stage_.world.now());
    ask({.method = "POST", .target = record::maps, .body = safe_dump(head)}, {404, 409},
        [this](int code, const json& made) {
          if (code == 404)
            return ask(
              {.method = "POST", .target = "/api/v1/namespaces", .body = record::namespace_body},
              {409}, [this](int, const json&) { again(100ms); });
          take(made);
          again(100ms);
        });
  }

  void write_part() {
    ask({.method = "POST", .target = record::maps, .body = pending_->object}, {404, 409},
        [this](int code, const json&) {
          if (code == 404)
            version_.clear();
          else
            written_ = std::exchange(pending_, {})->after;
          again(0s);
        });
  }

  void write_head() {
    auto head = record::head_of(so_far(), written_, stage_.world.now());
    head["metadata"]["resourceVersion"] = version_;
    ask({.method = "PATCH",
         .target = record::head_path(so_far().id),
         .body = safe_dump(head),
         .content_type = "application/merge-patch+json"},
        {404, 409}, [this, last = ending_](int code, const json& made) {
          refusals_ = 0;
          take(made);
          if (code < 300 && last)
            return end();
          again(code < 300 && !ending_ ? between_beats : 10ms);
        });
  }

  /// A Status leaves the version unknown.
  void take(const json& head) {
    const auto facts = record::read_head(head);
    version_ = facts.version;
    if (facts.stop && !ending_ && !std::exchange(stopped_, true))
      stage_.stop();
  }

  /// Who may write a record but not delete one still gets it.
  void prune() {
    ask({.target = record::heads_path()}, {403}, [this](int, const json& list) {
      auto old = record::outdated(list, stage_.world.now());
      std::erase(old, so_far().id);
      pruned_ = old.size() <= 1 || ++removals_ == record::runs_kept; // finalizers may keep them
      if (old.empty())
        return again(0s);
      remove(old.back(), {403, 404}, [this] { again(0s); });
    });
  }

  /// The head goes last: by it, the next run finds what is left.
  void remove(const std::string& id, const std::vector<int>& expected,
              const std::function<void()>& done) {
    auto removed = [this, done](int code, const json& status) {
      if (code == 403) {
        say("the records of old runs stay: " + record::text_at(status, "/message"));
        pruned_ = true;
      }
      done();
    };
    ask({.method = "DELETE", .target = record::parts_path(id)}, expected,
        [this, id, expected, removed](int code, const json& status) {
          if (code == 403)
            return removed(code, status);
          ask({.method = "DELETE", .target = record::head_path(id)}, expected, removed);
        });
  }

  void say(std::string text) {
    stage_.journal.note({.lane = lane::phase, .at = stage_.world.now(), .text = std::move(text)});
  }

  void end() {
    if (!std::exchange(over_, true))
      finished_();
  }

  stage& stage_;
  record::cursor written_;
  std::optional<record::part> pending_; // sent, and perhaps there
  std::string version_;                 // of the head; empty: unknown
  std::string trouble_ = "no master answers";
  std::function<void()> finished_;
  std::uint64_t round_ = 0; // only the newest timer counts
  int refusals_ = 0;        // in a row
  std::size_t removals_ = 0;
  bool asking_ = false;
  bool pruned_ = false;
  bool said_ = false;
  bool stopped_ = false;
  bool ending_ = false;
  bool over_ = false;
};

} // namespace

std::unique_ptr<observer> make_publisher(stage& s) { return std::make_unique<publisher>(s); }

} // namespace troupe::chaos
