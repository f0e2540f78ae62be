#include "actors/trace/archive.hpp"

#include "actors/trace/writer.hpp"

#include <algorithm>
#include <condition_variable>
#include <mutex>
#include <pthread.h>
#include <thread>
#include <unordered_map>
#include <unordered_set>
#include <utility>

namespace troupe::traces {
namespace {

constexpr auto longest_wait = 250ms;
constexpr auto shortest_wait = 5ms;
constexpr std::size_t most_in_chain = 10'000;
constexpr std::size_t most_blocks = 1500; // that one search reads on its way
constexpr int most_rounds = 8;            // of a timer that sets itself

instant clock_now() { return std::chrono::system_clock::now(); }

/// In order of time, each once: what moves between memory and files may be found twice.
answer in_order(std::vector<message> events, bool more, const library& from) {
  auto by_id = [](const message& a, const message& b) { return a.id < b.id; };
  std::stable_sort(events.begin(), events.end(), by_id);
  events.erase(std::unique(events.begin(), events.end(),
                           [](const message& a, const message& b) { return a.id == b.id; }),
               events.end());
  std::stable_sort(events.begin(), events.end(),
                   [](const message& a, const message& b) { return a.enqueued < b.enqueued; });
  return {.events = std::move(events), .more = more, .since = from.since(), .lost = from.lost()};
}

/// What the ring has, as blocks.
std::vector<std::string> blocks_of(const kernel::trace::recorder::ring& ring) {
  gatherer from{ring};
  builder to{ring.process};
  std::vector<std::string> out;
  for (bool more = true; more; to.clear()) {
    from.gather(to, block_rows);
    more = to.rows() == block_rows;
    if (to.rows() != 0)
      out.push_back(to.encode());
  }
  return out;
}

/// Goes from messages to their causes or effects, and on from those, until there is nothing new.
class follower {
public:
  follower(library& from, chain way, std::optional<instant> back_to)
      : from_(from), way_(way), back_to_(back_to) {}

  void take(std::vector<message> found) {
    for (auto& m : found) {
      known_.insert(raw(m.id));
      if (back_to_ && m.ended < *back_to_)
        continue;
      if (!is_old_round(m))
        note_next(m);
      else if (way_ == chain::causes)
        m.causes.clear(); // here it begins
      all_.push_back(std::move(m));
    }
  }

  /// False: there would be more.
  bool go_on() {
    while (!next_.empty()) {
      if (all_.size() >= most_in_chain || from_.blocks_read() >= most_blocks)
        return false;
      std::sort(next_.begin(), next_.end());
      query q;
      q.limit = most_in_chain;
      (way_ == chain::causes ? q.ids : q.caused_by) = std::exchange(next_, {});
      auto found = from_.search(q).events;
      std::erase_if(found, [this](const message& m) { return known_.contains(raw(m.id)); });
      take(std::move(found));
    }
    return true;
  }

  std::vector<message> all() { return std::move(all_); }

private:
  struct round {
    std::string actor;
    std::string type;
    int number = 0;
    bool is_of(const message& m) const {
      return m.type == type && m.sender == actor && m.receiver == actor;
    }
  };

  /// An actor that looks after something every second tells itself so each time: its chain goes
  /// back to the start of the process, and says nothing.
  bool is_old_round(const message& m) const {
    auto r = rounds_.find(raw(m.id));
    return r != rounds_.end() && r->second.number >= most_rounds && r->second.is_of(m);
  }

  void note_next(const message& m) {
    auto told_itself = !m.sender.empty() && m.sender == m.receiver;
    auto before = rounds_.find(raw(m.id));
    auto again = before != rounds_.end() && before->second.is_of(m);
    auto number = again ? before->second.number + 1 : 1;
    auto note = [&](cause_id id) {
      if (told_itself)
        rounds_.try_emplace(raw(id), round{m.receiver, m.type, number});
      if (asked_.insert(raw(id)).second)
        next_.push_back(id);
    };
    if (way_ == chain::effects)
      return note(m.id);
    for (auto c : m.causes)
      if (!known_.contains(raw(c)))
        note(c);
  }

  library& from_;
  chain way_;
  std::optional<instant> back_to_;
  std::vector<message> all_;
  std::vector<cause_id> next_;
  std::unordered_set<std::uint64_t> known_;
  std::unordered_set<std::uint64_t> asked_;
  std::unordered_map<std::uint64_t, round> rounds_; // by the message that comes next
};

} // namespace

struct archive::inside {
  inside(kernel::trace::recorder& recorder, archive_options o)
      : of(recorder), with(std::move(o)), to(recorder.inside(), with.dir, with.with) {}

  void run() {
    pthread_setname_np(pthread_self(), "trace");
    auto slots = std::max<std::size_t>(of.inside().slots, 8);
    std::unique_lock guard{lock};
    for (auto before = of.recorded(); !stopping;) {
      if (to.is_due(clock_now()))
        write(false);
      auto now = of.recorded();
      // Before an eighth of the ring is new again.
      auto wait =
        std::clamp<duration>(longest_wait * (slots / 8) / std::max<std::uint64_t>(now - before, 1),
                             shortest_wait, longest_wait);
      before = now;
      wake.wait_for(guard, wait, [this] { return stopping; });
    }
    to.finish(clock_now());
    tell();
  }

  void write(bool all) {
    to.write(clock_now(), all);
    tell();
  }
  /// Whoever asks how it goes does not wait for a disk.
  void tell() {
    std::lock_guard guard{telling};
    told = {.bytes = to.bytes(), .lost = to.lost(), .why_not = to.why_not()};
  }

  bool write_all() {
    std::lock_guard guard{lock};
    if (with.dir.empty() || stopping)
      return false;
    write(true);
    return to.why_not().empty();
  }
  /// All that happened so far. While nothing is written, the ring has the newest.
  library look() {
    if (write_all())
      return library{with.dir};
    return library{with.dir, blocks_of(of.inside())};
  }

  kernel::trace::recorder& of;
  archive_options with;
  std::mutex lock; // of what follows
  std::condition_variable wake;
  bool stopping = false;
  writer to;
  std::thread thread;
  std::mutex telling; // of what follows
  archive_status told;
};

archive::archive(kernel::trace::recorder& of, archive_options with)
    : inside_(std::make_unique<inside>(of, std::move(with))) {
  if (!inside_->with.dir.empty())
    inside_->thread = std::thread{[in = inside_.get()] { in->run(); }};
}

archive::~archive() { stop(); }

void archive::stop() {
  {
    std::lock_guard guard{inside_->lock};
    if (!inside_->thread.joinable() || std::exchange(inside_->stopping, true))
      return;
  }
  inside_->wake.notify_all();
  inside_->thread.join();
}

answer archive::search(const query& q, chain also) {
  auto from = inside_->look();
  auto found = from.search(q);
  if (also == chain::none)
    return in_order(std::move(found.events), found.more, from);
  follower way{from, also, q.back_to};
  way.take(std::move(found.events));
  auto whole = way.go_on();
  return in_order(way.all(), found.more || !whole, from);
}

archive_status archive::status() const {
  std::lock_guard guard{inside_->telling};
  return inside_->told;
}

} // namespace troupe::traces
