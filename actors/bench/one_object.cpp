#include "actors/bench/one_object.hpp"

#include "actors/bench/tally.hpp"
#include "actors/bench/usage.hpp"

#include <array>
#include <charconv>
#include <unistd.h>

namespace troupe::bench {
namespace {

const std::string objects = "/api/v1/namespaces/bench-watch/configmaps"; // as in api_bench.cpp
constexpr auto watch_it =
  "?watch=true&resourceVersion=0&timeoutSeconds=3600&fieldSelector=metadata.name%3Dshared";
constexpr std::size_t shaking_hands = 64; // at once
constexpr duration open_within = 30s;     // one watch
constexpr duration open_all_within = 10min;
constexpr duration arrive_within = 30s; // one change, everywhere
constexpr duration watchers_settle = 5s;

revision version_in(std::string_view event) {
  constexpr std::string_view before = "\"resourceVersion\":\"";
  std::uint64_t out = 0;
  if (auto at = event.find(before); at != event.npos)
    std::from_chars(event.data() + at + before.size(), event.data() + event.size(), out);
  return revision{out};
}

/// Somebody else, who reads an object now and then: do they notice that many are written to?
class bystander {
public:
  explicit bystander(api_target& at) : at_(at) {}
  /// Unless the last question is still open.
  void ask() {
    if (open_->exchange(true))
      return;
    auto from = steady();
    at_.send(turn_++, request_of(objects + "/other"), 200,
             [took = took_, open = open_, from](bool good) {
               if (good)
                 took->add(steady() - from);
               *open = false;
             });
  }
  /// Once the last question is answered.
  result<duration> p99(patience& waiting) {
    CHECK_RETURN(waiting.until([this] { return !*open_; }, arrive_within, "read another object"));
    return std::exchange(*took_, {}).quantile(0.99);
  }

private:
  api_target& at_;
  std::size_t turn_ = 0;
  std::shared_ptr<std::atomic<bool>> open_ = std::make_shared<std::atomic<bool>>(false);
  std::shared_ptr<histogram> took_ = std::make_shared<histogram>(); // by who has the question
};

/// The watches, and the change that is on its way to them.
class audience {
public:
  audience(session& all, std::size_t watchers)
      : seen_(std::make_shared<tally>(watchers, steady))
      , watchers_(watchers)
      , all_(all)
      , other_(all.api()) {}

  result<void> reach();
  result<void> open_all(patience& waiting);
  /// Until all have it: how long that took. Fails when it does not reach everybody.
  result<duration> change(patience& waiting);
  tally& seen() { return *seen_; }
  bystander& other() { return other_; }

private:
  void open(std::size_t watcher, finish to);
  void take(std::size_t watcher, std::string& rest, std::string_view piece);
  bool all_have(std::uint64_t events) const;

  std::shared_ptr<tally> seen_;
  const std::size_t watchers_;
  session& all_;
  bystander other_;
  std::atomic<duration::rep> sent_{0}; // of the change under way
  std::uint64_t changes_ = 0;
  std::vector<std::unique_ptr<http::client>> masters_; // first to go: they call back
};

result<void> audience::reach() {
  const auto& servers = all_.troupe_servers();
  OR_RETURN(auto tls, tls_to(servers, all_.admin()));
  auto threads = std::make_shared<io::threads>(1);
  for (const auto& m : servers.all)
    masters_.push_back(std::make_unique<http::client>(
      http::client_settings{
        .host = "127.0.0.1", .port = m.client_port, .max_connections = watchers_},
      tls, threads));
  return {};
}

void audience::open(std::size_t watcher, finish to) {
  auto rest = std::make_shared<std::string>();
  auto started = std::make_shared<bool>(false);
  masters_[watcher % masters_.size()]->open(
    request_of(objects + watch_it), open_within,
    {.on_head =
       [to, started](int code, const http::fields&) {
         *started = true;
         to(code == 200);
       },
     .on_data =
       [this, watcher, rest](std::string_view piece) {
         take(watcher, *rest, piece);
         return true;
       },
     .on_end =
       [this, to, started](const result<void>& how) {
         if (!*started)
           return to(false); // it is tried again
         seen_->on_end(how ? "by the server" : how.error().message);
       }});
}

/// Events are lines.
void audience::take(std::size_t watcher, std::string& rest, std::string_view piece) {
  std::string joined;
  if (!rest.empty()) {
    joined = std::exchange(rest, {}).append(piece);
    piece = joined;
  }
  for (auto end = piece.find('\n'); end != piece.npos; end = piece.find('\n')) {
    auto written = stamped(duration{sent_}, 8);
    seen_->on_changes(std::array{seen_change{watcher, version_in(piece.substr(0, end)), written}});
    piece.remove_prefix(end + 1);
  }
  rest = piece;
}

bool audience::all_have(std::uint64_t events) const {
  auto now = seen_->now();
  return !now.ended.empty() || now.least >= events;
}

result<void> audience::open_all(patience& waiting) {
  CHECK_RETURN(run_all(
    watchers_, std::min(watchers_, shaking_hands),
    [this](std::size_t, std::uint64_t n, finish to) { open(n, std::move(to)); }, waiting,
    open_all_within));
  // each begins with the object as it is
  return waiting.until([this] { return all_have(1); }, arrive_within, "begin the watches");
}

result<duration> audience::change(patience& waiting) {
  auto wanted = ++changes_ + 1;
  auto what = request_of(objects + "/shared",
                         R"({"data":{"turn":")" + std::to_string(changes_) + "\"}}");
  what.method = "PATCH";
  what.fields = {{"Accept", "application/json"}, {"Content-Type", "application/merge-patch+json"}};
  auto refused = std::make_shared<std::atomic<bool>>(false);
  auto from = steady();
  sent_ = from.count();
  all_.api().send(changes_, std::move(what), 200, [refused](bool good) { *refused = !good; });
  auto arrived = [&] {
    other_.ask();
    return *refused || all_have(wanted);
  };
  CHECK_RETURN(waiting.until(arrived, arrive_within, "bring a change to all watchers"));
  auto now = seen_->now();
  if (*refused || !now.ended.empty())
    return failure{.reason = reason::unavailable,
                   .message =
                     "change the watched object: "
                     + (*refused ? all_.api().last_refusal() : "a watch ended: " + now.ended)};
  return now.latest - from;
}

struct one_object {
  session& all;
  const options& with;
  patience& waiting;
  audience& to;
  std::size_t watchers;
  double kib_per_watcher = 0;

  result<void> begin();
  result<row> once();
};

/// Opens all watches, and says what they cost the masters.
result<void> one_object::begin() {
  auto pss = [this]() -> result<double> {
    CHECK_RETURN(waiting.rest(watchers_settle));
    OR_RETURN(auto now, all.memory_row(one_object_case, all.troupe_servers()));
    return static_cast<double>(now.pss_bytes) / 1024;
  };
  OR_RETURN(auto before, pss());
  all.say("opening " + std::to_string(watchers) + " watches");
  CHECK_RETURN(to.open_all(waiting));
  OR_RETURN(auto after, pss());
  kib_per_watcher = (after - before) / static_cast<double>(watchers);
  return {};
}

result<row> one_object::once() {
  CHECK_RETURN(to.change(waiting)); // warm-up
  CHECK_RETURN(to.other().p99(waiting));
  auto before = to.seen().now();
  auto from = steady();
  to.seen().time(from, duration::max());
  auto cpu = cpu_of(all.troupe_servers());
  auto own = cpu_seconds(getpid()).value_or(0);
  histogram last;
  while (last.count() == 0 || steady() < from + with.window) {
    OR_RETURN(auto took, to.change(waiting));
    last.add(took);
  }
  auto now = to.seen().now();
  OR_RETURN(auto others, to.other().p99(waiting));
  row out{.bench = "watch", .name = one_object_case, .clients = watchers, .system = "troupe"};
  out.seconds = std::chrono::duration<double>(steady() - from).count();
  out.cpu_s = cpu_of(all.troupe_servers()) - cpu;
  out.client_cpu_s = cpu_seconds(getpid()).value_or(0) - own;
  out.ops_per_s = static_cast<double>(now.delivered - before.delivered) / out.seconds;
  out.p50_ms = milliseconds(now.took.quantile(0.5));
  out.p99_ms = milliseconds(now.took.quantile(0.99));
  out.max_ms = milliseconds(now.took.max());
  out.errors = now.disorder;
  out.more = {{"changes", static_cast<double>(last.count())},
              {"last_ms", milliseconds(last.quantile(0.5))},
              {"other_get_p99_ms", milliseconds(others)},
              {"kib_per_watcher", kib_per_watcher}};
  CHECK_RETURN(all.note_memory(out, all.troupe_servers()));
  return out;
}

} // namespace

result<void> measure_one_object(session& all, const options& with, patience& waiting,
                                std::vector<row>& into) {
  CHECK_RETURN(all.create_namespace("bench-watch"));
  CHECK_RETURN(all.fill(2, [&](std::size_t client, std::uint64_t n, finish to) {
    auto body = config_map("bench-watch", n == 0 ? "shared" : "other", n);
    all.api().send(client, request_of(objects, std::move(body)), 201, std::move(to));
  }));
  for (auto watchers : with.clients) {
    audience to{all, watchers};
    CHECK_RETURN(to.reach());
    one_object bench{.all = all, .with = with, .waiting = waiting, .to = to, .watchers = watchers};
    CHECK_RETURN(bench.begin());
    std::vector<row> runs;
    for (std::uint32_t run = 0; run < with.runs; ++run) {
      OR_RETURN(auto one, bench.once());
      runs.push_back(std::move(one));
    }
    all.take_medians(runs, {}, into);
  }
  return {};
}

} // namespace troupe::bench
