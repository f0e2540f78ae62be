// A watch at each master and one at any, kept as an informer keeps it. A silent stream is left
// open, as an informer leaves it: when its master answers again, it must go on.
#include "actors/chaos/model/span.hpp"
#include "actors/chaos/observers/data/books.hpp"

namespace troupe::chaos::data {
namespace {

class watchers final : public observer {
public:
  explicit watchers(std::shared_ptr<books> shared)
      : books_(std::move(shared)), world_(books_->stage.world), all_(books_->masters.size()) {}

  void prepare(then<void> done) override {
    for (std::size_t i = 0; i < all_.size(); ++i)
      list(i);
    done({});
  }

  std::string unrest() const override {
    return books_->streams.version(0) != 0 ? "" : "ConfigMaps are not listed: " + all_[0].trouble;
  }

  void judge(std::function<void()> done) override {
    judged_ = std::move(done);
    open_ = all_.size();
    for (std::size_t i = 0; i < all_.size(); ++i)
      compare(i, world_.now() + 2 * catch_up, std::nullopt);
  }

  void finish(std::function<void()> done) override {
    finished_ = true;
    for (auto& w : all_)
      w.stream.reset();
    done();
  }

private:
  static constexpr duration retry = 200ms;
  /// At the end a watch has so long to show what its master lists. The last packet of a master that
  /// died may be lost; then only TCP's keepalive ends the stream, after 30 s (io::tune).
  static constexpr duration catch_up = 45s;

  struct watch {
    std::shared_ptr<void> stream;
    std::uint64_t turn = 0; // what comes from an earlier stream is passed over
    instant heard{};
    std::string trouble = "no answer yet"; // the last
  };

  void list(std::size_t i) {
    books_->list(books_->masters[i], [this, i](const result<listing>& found) {
      if (finished_)
        return;
      if (!found)
        return again(i, true, found.error().message);
      all_[i].heard = world_.now();
      books_->note(watches_hold, books_->streams.listed(i, *found));
      follow(i);
    });
  }

  void follow(std::size_t i) {
    auto what = books_->maps.watch(books_->streams.version(i));
    what.master = books_->masters[i];
    const auto turn = all_[i].turn;
    all_[i].stream = world_.watch(
      std::move(what),
      [this, i, turn](std::string_view line) {
        if (all_[i].turn == turn)
          take(i, line);
      },
      [this, i, turn](const result<void>& end) {
        if (all_[i].turn != turn)
          return;
        const bool expired = !end && http_code(end.error().reason) == 410;
        ++(expired ? expired_ : resumed_);
        again(i, expired, end ? "the stream ended" : end.error().message);
      });
  }

  void take(std::size_t i, std::string_view line) {
    const auto event = read_news(line);
    if (!event || event->what == news::kind::error || event->what == news::kind::expired) {
      const bool expired = event && event->what == news::kind::expired;
      ++(expired ? expired_ : resumed_);
      return again(i, expired, event ? "the stream told of an error" : "a line was no event");
    }
    all_[i].heard = world_.now();
    books_->note(watches_hold, books_->streams.told(i, *event));
    if (event->what != news::kind::bookmark)
      books_->note(no_lost_write, books_->ledger.seen(event->of));
  }

  void again(std::size_t i, bool lists, std::string why) {
    ++all_[i].turn;
    all_[i].trouble = std::move(why);
    world_.after(retry, [this, i, lists] {
      all_[i].stream.reset();
      if (!finished_)
        lists ? list(i) : follow(i);
    });
  }

  /// `differs`: since when its master has answered each list, with something else.
  void compare(std::size_t i, instant limit, std::optional<instant> differs) {
    books_->list(books_->masters[i], [this, i, limit, differs](const result<listing>& found) {
      const auto now = world_.now();
      auto wrong = found ? books_->streams.difference(i, *found) : std::nullopt;
      if (found && !wrong)
        return compared();
      if (wrong && differs && now - *differs >= catch_up) {
        wrong->sentence += " It was last told something " + span_text(now - all_[i].heard)
                           + " before, although its master answers.";
        books_->note(watches_hold, wrong, all_[i].heard);
        return compared();
      }
      if (now >= limit) {
        unanswered_ += " The watch at " + (i == 0 ? "any master" : books_->masters[i])
                       + " could not be compared with a list: "
                       + (found ? "its master answered too seldom" : found.error().message) + ".";
        return compared();
      }
      const auto since = found ? std::optional{differs.value_or(now)} : std::nullopt;
      world_.after(retry, [this, i, limit, since] { compare(i, limit, since); });
    });
  }

  void compared() {
    if (--open_ > 0)
      return;
    auto& journal = books_->stage.journal;
    const auto& n = books_->streams.counted();
    const auto told =
      std::to_string(all_.size()) + (all_.size() == 1 ? " watch was" : " watches were") + " told "
      + std::to_string(n.events) + " events in order, without a gap among "
      + std::to_string(n.acknowledged) + " acknowledged versions (bookmarks: "
      + std::to_string(n.bookmarks) + ", tries to resume: " + std::to_string(resumed_)
      + ", lists after 410: " + std::to_string(expired_) + ").";
    if (!unanswered_.empty())
      journal.unchecked(watches_hold, told + unanswered_);
    else if (n.acknowledged == 0)
      journal.unchecked(watches_hold, "No write was acknowledged.");
    else
      journal.held(watches_hold, told + " Each ended with the same state as a list.");
    judged_();
  }

  std::shared_ptr<books> books_;
  world& world_;
  std::vector<watch> all_; // as books::masters
  std::uint64_t resumed_ = 0, expired_ = 0;
  std::size_t open_ = 0; // comparisons at the end
  std::string unanswered_;
  std::function<void()> judged_;
  bool finished_ = false;
};

} // namespace

std::unique_ptr<observer> make_watchers(std::shared_ptr<books> shared) {
  return std::make_unique<watchers>(std::move(shared));
}

} // namespace troupe::chaos::data
