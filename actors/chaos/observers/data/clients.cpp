// The clients: each sends one request at a time, to the shared registers or to the ledger's
// ConfigMaps. One more at each master's own address only reads, so that a deposed leader is asked.
#include "actors/chaos/model/span.hpp"
#include "actors/chaos/observers/data/books.hpp"
#include "actors/chaos/observers/data/registers.hpp"

#include <algorithm>

namespace troupe::chaos::data {
namespace {

using deed = check::operation::kind;

class clients final : public observer {
public:
  explicit clients(std::shared_ptr<books> shared)
      : books_(std::move(shared))
      , stage_(books_->stage)
      , load_(stage_.scenario.workload)
      , random_(stage_.seed ^ 0xda7aU)
      , registers_(std::max<std::size_t>(load_.clients / 2, 1))
      , under_way_(books_->masters.size()) {}

  void begin() override {
    books_->pauses.emplace(stage_.world.now());
    for (std::size_t i = 0; i < load_.clients; ++i)
      rest(any_client);
    for (std::size_t master = 1; master < books_->masters.size(); ++master)
      rest(master);
  }

  void calm() override { calmed_ = books_->elapsed(); }

  std::string unrest() const override {
    if (calmed_ && !books_->writes_again)
      return "no write is acknowledged: " + books_->last_refusal;
    return requests_ == 0 ? "" : "requests of the clients are under way";
  }

  void judge(std::function<void()> done) override {
    ended_ = true;
    if (requests_ > 0)
      return stage_.world.after(50ms, [this, done] { judge(done); });
    for (const auto& key : registers_.close())
      note(key);
    const auto& n = registers_.counted();
    const auto good = std::to_string(n.operations) + " reads, writes and compare-and-swaps on "
                      + std::to_string(n.keys) + " keys are linearizable; "
                      + std::to_string(n.unknown) + " of them had no answer.";
    if (n.undecided > 0)
      stage_.journal.unchecked(is_linearizable, "The search for an order was given up on "
                                                  + std::to_string(n.undecided)
                                                  + " keys. The other " + good);
    else if (n.operations == n.unknown)
      stage_.journal.unchecked(is_linearizable, "No request of the clients was answered.");
    else
      stage_.journal.held(is_linearizable, good);
    done();
  }

private:
  /// A client is this, or the place in books::masters of the master at which it reads.
  static constexpr std::size_t any_client = 0;
  static constexpr duration patience = 2s;

  struct request {
    std::size_t client;
    std::size_t master;
    duration sent;
  };

  void rest(std::size_t client) {
    const auto pace = static_cast<std::uint64_t>(std::max<duration>(load_.pace, 1ms).count());
    const auto drawn = random_.between(pace / 2, pace * 3 / 2) * (client == any_client ? 1 : 2);
    stage_.world.after(duration{static_cast<duration::rep>(drawn)},
                       [this, client] { act(client); });
  }

  void act(std::size_t client) {
    if (ended_ || books_->writes_again)
      return;
    const request r{client, client == any_client ? least_busy() : client, books_->elapsed()};
    if (client != any_client)
      return use_register(r, deed::read);
    // A pause between writes must be the cluster's, and not the dice's.
    if (calmed_ || books_->pauses->open(stage_.world.now()).lasts > 250ms + 2 * load_.pace)
      return use_register(r, deed::write);
    if (!spent_.empty() && random_.chance(1, 4))
      return remove_spent(r);
    if (random_.chance(1, 4))
      if (auto change = books_->ledger.begin(++values_, random_))
        return use_ledger(r, *change);
    const auto drawn = random_.below(10);
    use_register(r, drawn < 4 ? deed::read : drawn < 7 ? deed::write : deed::swap);
  }

  /// So a frozen master holds up few clients.
  std::size_t least_busy() {
    auto best = random_.below(under_way_.size());
    for (std::size_t i = 0, first = best; i < under_way_.size(); ++i)
      if (const auto other = (first + i) % under_way_.size(); under_way_[other] < under_way_[best])
        best = other;
    return best;
  }

  void send(const request& r, call what, std::function<void(const result<answer>&)> done) {
    what.master = books_->masters[r.master];
    what.deadline = patience;
    const std::size_t weight = r.client == any_client ? 1 : 0;
    under_way_[r.master] += weight;
    ++requests_;
    stage_.world.ask(std::move(what),
                     [this, r, weight, done = std::move(done)](const result<answer>& told) {
                       under_way_[r.master] -= weight;
                       --requests_;
                       done(told);
                       rest(r.client);
                     });
  }

  void use_ledger(const request& r, const ledger::change& c) {
    const auto& maps = books_->maps;
    auto what = c.value == 0          ? maps.remove(c.from)
                : c.from.version == 0 ? maps.create(c.from.name, c.value)
                                      : maps.replace(c.from, c.value);
    send(r, std::move(what), [this, r, c](const result<answer>& told) {
      auto how = fate_of(told);
      const auto made = c.value == 0 ? std::nullopt : item_in(told, c.from.name);
      if (how == fate::done && c.value != 0 && !made)
        how = fate::unknown;
      if (told && told->code / 100 == 4 && told->code != 429)
        note_odd(told, c.from.name);
      const item written{c.from.name, made ? made->version : 0, c.value};
      books_->ledger.end(written.name, how, written.version, books_->elapsed());
      wrote(r, written, how, told);
    });
  }

  void use_register(const request& r, deed wish) {
    const auto& maps = books_->maps;
    const auto seen = registers_.begin(random_.below(registers_.places()), r.sent);
    check::operation op{.what = wish != deed::read && seen.value == 0 ? deed::swap : wish,
                        .key = {},
                        .argument = wish == deed::read ? 0 : ++values_,
                        .expected = seen.value,
                        .start = static_cast<std::uint64_t>(r.sent.count()),
                        .end = {},
                        .client = books_->masters[r.master]};
    const bool tests = op.what == deed::swap && seen.value != 0 && random_.chance(1, 2);
    auto what = op.what == deed::read    ? maps.get(seen.name)
                : op.what == deed::write ? maps.write(seen.name, op.argument)
                : seen.value == 0        ? maps.create(seen.name, op.argument)
                : tests                  ? maps.test_and_set(seen, op.argument)
                                         : maps.replace(seen, op.argument);
    send(r, std::move(what), [this, r, op, name = seen.name, tests](const result<answer>& told) {
      end_register(r, op, name, tests ? 422 : 409, told);
    });
  }

  /// `mismatch`: the code by which a swap says that it found another value.
  void end_register(const request& r, check::operation op, const std::string& name, int mismatch,
                    const result<answer>& told) {
    const auto code = told ? told->code : 0;
    auto found = item_in(told, name);
    const auto how = fate_of(told) == fate::done && !found ? fate::unknown : fate_of(told);
    const bool writes = op.what != deed::read;
    const bool creates = op.what == deed::swap && op.expected == 0;
    const item written{name, found ? found->version : 0, op.argument};
    bool answered = true;
    if (found) {
      op.result = found->value;
    } else if (code == 404 && !creates) {
      op.what = deed::read;
      found = item{.name = name};
    } else if (op.what == deed::swap && code == mismatch) {
      op.succeeded = false;
      if (creates) // it is there: the next write must not be a create again
        found = item{name, 1, op.argument};
    } else {
      answered = false;
      if (code / 100 == 4 && code != 429 && code != 409) // 409: a patch met too many others
        note_odd(told, name);
    }
    if (writes)
      wrote(r, written, how, told, answered);
    if (answered)
      op.end = static_cast<std::uint64_t>(books_->elapsed().count());
    const bool counts = answered || (writes && how == fate::unknown);
    if (auto key = registers_.end(name, counts ? std::optional{op} : std::nullopt, found)) {
      note(*key);
      if (!key->wrong && spent_.size() < ledger::largest_size)
        spent_.push_back(key->name);
    }
  }

  void remove_spent(const request& r) {
    const item key{.name = std::move(spent_.back())};
    spent_.pop_back();
    send(r, books_->maps.remove(key), [this, key](const result<answer>& told) {
      if (fate_of(told) != fate::done && !(told && told->code == 404))
        spent_.push_back(key.name);
    });
  }

  /// The ConfigMap in a good answer.
  std::optional<item> item_in(const result<answer>& told, const std::string& name) {
    if (fate_of(told) != fate::done)
      return std::nullopt;
    auto out = read_item(told->body);
    if (out && out->name == name)
      return out;
    note_odd(told, name);
    return std::nullopt;
  }

  /// `served`: a refusal is the right answer, as that of a swap which came too late.
  void wrote(const request& r, const item& written, fate how, const result<answer>& told,
             bool served = false) {
    auto& journal = stage_.journal;
    journal.count("writes", journal.so_far.began + r.sent, served || how == fate::done);
    if (how == fate::not_done)
      books_->note(no_lost_write, books_->ledger.refused(written.name, written.value));
    if (how != fate::done) {
      if (!served)
        books_->last_refusal = text_of(told);
      return;
    }
    if (written.value != 0)
      books_->note(watches_hold, books_->streams.acknowledged(written));
    books_->writes_again |= calmed_ && r.sent > *calmed_;
    const auto pause = books_->pauses->acknowledged(stage_.world.now());
    if (pause.lasts > 250ms + 4 * load_.pace)
      journal.note({.lane = lane::workload,
                    .at = pause.from,
                    .lasts = pause.lasts,
                    .text = "no write is acknowledged for " + span_text(pause.lasts)});
  }

  void note(const registers::retired& key) {
    books_->note(is_linearizable, key.wrong, stage_.journal.so_far.began + key.at);
  }

  /// An answer that a sound cluster does not give; once for each code.
  void note_odd(const result<answer>& told, const std::string& name) {
    if (odd_codes_.insert(told->code).second)
      stage_.journal.note({.lane = lane::workload,
                           .at = stage_.world.now(),
                           .text = "an unexpected answer to a client: " + text_of(told),
                           .object = "configmap/" + stage_.ns + "/" + name});
  }

  std::shared_ptr<books> books_;
  stage& stage_;
  const workload& load_;
  random_source random_;
  registers registers_;
  std::vector<std::size_t> under_way_; // of the clients that write, by master
  std::size_t requests_ = 0;           // under way, of all
  std::uint64_t values_ = 0;
  std::vector<std::string> spent_; // registers that are judged, to be deleted
  std::set<int> odd_codes_;
  std::optional<duration> calmed_;
  bool ended_ = false;
};

} // namespace

std::unique_ptr<observer> make_clients(std::shared_ptr<books> shared) {
  return std::make_unique<clients>(std::move(shared));
}

} // namespace troupe::chaos::data
