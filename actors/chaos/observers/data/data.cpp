// The observers of "no-lost-write" and "writes-go-on", and how all four are put together.
#include "actors/chaos/model/span.hpp"
#include "actors/chaos/observers/all.hpp"
#include "actors/chaos/observers/data/books.hpp"

namespace troupe::chaos::data {
namespace {

std::vector<std::string> any_and(std::vector<std::string> masters) {
  masters.insert(masters.begin(), std::string{});
  return masters;
}

std::vector<std::string> titles_of(std::vector<std::string> masters) {
  for (auto& name : masters)
    name = "The watch at " + (name.empty() ? "any master" : name);
  return masters;
}

/// Lists the ConfigMaps, at one master after the other, and holds the ledger against them.
class auditor final : public observer {
public:
  explicit auditor(std::shared_ptr<books> shared)
      : books_(std::move(shared)), world_(books_->stage.world) {}

  void begin() override {
    begun_ = true;
    look();
  }

  void judge(std::function<void()> done) override {
    judged_ = std::move(done);
    asked_to_judge_ = books_->elapsed();
    if (!begun_)
      look();
  }

private:
  void look() {
    const auto asked = books_->elapsed();
    const auto& master = books_->masters[looks_++ % books_->masters.size()];
    books_->list(master, [this, asked](result<listing> found) {
      if (found) {
        books_->note(no_lost_write, books_->ledger.look(*found, asked, books_->elapsed()));
        books_->note(watches_hold, books_->streams.stored(*found));
      }
      if (judged_ && asked > asked_to_judge_ && (found || asked > asked_to_judge_ + 20s))
        return conclude(found);
      world_.after(found && !judged_ ? 1s : 200ms, [this] { look(); });
    });
  }

  void conclude(const result<listing>& last) {
    auto& journal = books_->stage.journal;
    const auto& n = books_->ledger.counted();
    if (!last)
      journal.unchecked(no_lost_write, "The ConfigMaps could not be listed at the end: "
                                         + last.error().message + ".");
    else if (n.creates == 0)
      journal.unchecked(no_lost_write, "No create was acknowledged.");
    else
      journal.held(no_lost_write,
                   std::to_string(n.creates) + " creates, " + std::to_string(n.updates)
                     + " updates and " + std::to_string(n.deletes)
                     + " deletes that were acknowledged stood in " + std::to_string(n.lists)
                     + " lists, the last at the end. None of " + std::to_string(n.refused)
                     + " refused writes appeared.");
    judged_();
  }

  std::shared_ptr<books> books_;
  world& world_;
  std::size_t looks_ = 0;
  bool begun_ = false;
  std::function<void()> judged_;
  duration asked_to_judge_{};
};

/// Holds the pauses between writes against the scenario's limit.
class timekeeper final : public observer {
public:
  explicit timekeeper(std::shared_ptr<books> shared)
      : books_(std::move(shared)), stage_(books_->stage) {}

  void see(const picture& now) override {
    for (const auto& p : now.processes)
      if (p.master)
        masters_.insert(p.name);
  }

  void begin() override { tick(); }

  void judge(std::function<void()> done) override {
    judged_ = true;
    if (!books_->pauses) {
      stage_.journal.unchecked(writes_go_on, "The clients did not begin.");
      return done();
    }
    check();
    const auto& limit = stage_.scenario.expect.write_within;
    auto text =
      "The longest time without an acknowledged write was " + span_text(longest().lasts)
      + (limit ? "; " + span_text(*limit) + " is allowed." : "; the scenario sets no limit.");
    if (const auto costs = books_->pauses->costs(); !costs.empty())
      text += " After " + std::to_string(costs.size()) + (costs.size() == 1 ? " fault" : " faults")
              + " on masters the next write took " + span_text(costs[(costs.size() - 1) / 2])
              + " in the median and " + span_text(costs.back()) + " at worst.";
    if (books_->writes_again)
      stage_.journal.held(writes_go_on, text);
    else
      stage_.journal.unchecked(writes_go_on, text + " None was acknowledged after the faults: "
                                               + books_->last_refusal + ".");
    done();
  }

private:
  /// No picture comes while the masters are down.
  void tick() {
    if (judged_)
      return;
    check();
    stage_.world.after(250ms, [this] { tick(); });
  }

  pauses::pause longest() const {
    const auto ended = books_->pauses->longest();
    const auto open = books_->pauses->open(stage_.world.now());
    return !books_->writes_again && open.lasts > ended.lasts ? open : ended;
  }

  void check() {
    if (!books_->pauses)
      return;
    auto& journal = stage_.journal;
    // A blow that is refused leaves the journal again, so the latest wait.
    const auto settled = judged_ ? instant::max() : stage_.world.now() - 15s;
    for (const auto& all = journal.so_far.blows; blows_ < all.size() && all[blows_].at < settled;
         ++blows_)
      if (const auto& b = all[blows_]; b.skipped.empty() && masters_.contains(b.what.process)
                                       && std::exchange(counted_, b.number) != b.number)
        books_->pauses->struck(b.at);
    const auto& limit = stage_.scenario.expect.write_within;
    const auto pause = longest();
    if (!limit || pause.lasts <= *limit || std::exchange(broken_, true))
      return;
    auto text = "From " + span_text(pause.from - journal.so_far.began)
                + " on, no write was acknowledged for more than the " + span_text(*limit)
                + " that the scenario allows.";
    const auto faults = journal.blows_between(pause.from - pauses::onset, pause.from + *limit);
    for (std::size_t i = 0; i < std::min<std::size_t>(faults.size(), 3); ++i)
      text +=
        " Fault " + std::to_string(faults[i].number) + " was: " + describe(faults[i].what) + ".";
    if (!books_->last_refusal.empty())
      text += " The last write that failed got: " + books_->last_refusal + ".";
    journal.broke(writes_go_on, pause.from + *limit, std::move(text));
  }

  std::shared_ptr<books> books_;
  stage& stage_;
  std::set<std::string> masters_;
  std::size_t blows_ = 0;     // of the journal's, that were looked at
  std::uint32_t counted_ = 0; // the last fault; one on all masters has several blows
  bool broken_ = false, judged_ = false;
};

} // namespace

books::books(chaos::stage& s)
    : stage(s), maps(s.ns), masters(any_and(s.world.masters())), streams(titles_of(masters)) {}

void books::note(const char* invariant, const judgement& wrong, std::optional<instant> at) const {
  if (wrong)
    stage.journal.broke(invariant, at ? *at : stage.world.now(), wrong->sentence,
                        wrong->name.empty() ? "" : "configmap/" + stage.ns + "/" + wrong->name);
}

void books::list(const std::string& master, then<listing> done) const {
  auto what = maps.list();
  what.master = master;
  stage.world.ask(std::move(what), [done = std::move(done)](const result<answer>& told) {
    auto found = fate_of(told) == fate::done ? read_listing(told->body) : std::nullopt;
    if (found)
      done(std::move(*found));
    else
      done(failure{.reason = reason::unavailable, .message = text_of(told)});
  });
}

} // namespace troupe::chaos::data

namespace troupe::chaos {

void add_data_observers(stage& s, observers& to) {
  if (s.scenario.workload.clients == 0)
    return;
  const auto shared = std::make_shared<data::books>(s);
  to.push_back(data::make_clients(shared));
  to.push_back(std::make_unique<data::timekeeper>(shared));
  to.push_back(std::make_unique<data::auditor>(shared));
  to.push_back(data::make_watchers(shared));
}

} // namespace troupe::chaos
