#include "actors/chaos/observers/objects/mirror.hpp"

#include "config/api/views/reader.hpp"
#include "config/base/shorten.hpp"

#include <algorithm>
#include <charconv>

namespace troupe::chaos::objects {
namespace {

constexpr duration head_deadline = 3s;
constexpr duration page_deadline = 10s;
constexpr duration pause_after_failure = 200ms;
constexpr duration start_patience = 30s;
constexpr duration catch_up_patience = 15s;

revision version_in(views::reader object) {
  std::uint64_t out = 0;
  auto digits = object["metadata"]["resourceVersion"].view();
  std::from_chars(digits.data(), digits.data() + digits.size(), out);
  return revision{out};
}

std::string for_query(std::string_view text) {
  constexpr std::string_view hex = "0123456789ABCDEF";
  std::string out;
  for (const unsigned char c : text)
    if (std::isalnum(c) != 0)
      out += static_cast<char>(c);
    else
      out += {'%', hex[c >> 4U], hex[c & 15U]};
  return out;
}

} // namespace

failure refusal_in(const answer& a) {
  auto status = views::reader::of(a.body).value_or({});
  return {reason_of(a.code, status["reason"].view()),
          shortened(status["message"].view("the answer was " + std::to_string(a.code)), 500)};
}

mirror::mirror(chaos::world& in, mirror_settings with)
    : world_(in), with_(std::move(with)), history_(with_.kinds) {
  with_.everywhere.insert(kind::node);
  for (auto k : with_.kinds)
    streams_.push_back({.kind = k});
}

void mirror::start(then<void> done) {
  started_ = std::move(done);
  for (auto& s : streams_) {
    s.heard = world_.now();
    list(s, {});
  }
}

void mirror::stop() {
  if (std::exchange(stopped_, true))
    return;
  for (auto& s : streams_) {
    ++s.turn;
    s.handle = nullptr;
  }
  history_.flush();
  hand_on();
}

call mirror::call_of(const stream& s, const std::string& query, duration deadline) const {
  const bool narrow = with_.namespaces.size() == 1 && !with_.everywhere.contains(s.kind);
  const auto masters = world_.masters();
  return {.target = path_of(s.kind, narrow ? *with_.namespaces.begin() : "") + query,
          .master = masters.empty() || s.master == 0 ? "" : masters[s.master % masters.size()],
          .deadline = deadline};
}

bool mirror::keeps(kind k, const std::string& ns) const {
  return with_.everywhere.contains(k) || with_.namespaces.contains(ns);
}

void mirror::list(stream& s, const std::string& from) {
  if (stopped_)
    return;
  auto query = "?limit=500" + (from.empty() ? "" : "&continue=" + for_query(from));
  world_.ask(call_of(s, query, page_deadline), [this, &s](const result<answer>& page) {
    if (stopped_)
      return;
    auto taken = page ? take_page(s, *page) : page.error();
    if (!taken)
      list_failed(s, taken.error());
  });
}

result<void> mirror::take_page(stream& s, const answer& page) {
  if (page.code != 200)
    return refusal_in(page);
  OR_RETURN(auto root, views::reader::of(page.body));
  const auto as_of = version_in(root);
  const auto more = root["metadata"]["continue"].text();
  if (as_of == revision{})
    return failure{reason::internal, "the list has no resourceVersion that is a number"};
  std::vector<std::string> items; // reading one ends the life of `root`
  root["items"].each([&](views::reader item) {
    if (keeps(s.kind, item["metadata"]["namespace"].text()))
      items.push_back(item.raw());
  });
  for (const auto& item : items) {
    OR_RETURN(auto o, read_seen(s.kind, item));
    s.pages.push_back(std::make_shared<const seen>(std::move(o)));
  }
  s.heard = world_.now();
  if (!more.empty()) {
    list(s, more);
    return {};
  }
  gaps_ += history_.through(s.kind) == revision{} ? 0 : 1;
  history_.listed(s.kind, std::exchange(s.pages, {}), as_of, s.heard);
  ++changes_;
  s.expired = 0;
  watch(s);
  hand_on();
  if (started_ && history_.slowest() != revision{})
    std::exchange(started_, nullptr)({});
  return {};
}

void mirror::list_failed(stream& s, const failure& why) {
  s.pages.clear();
  s.trouble = why.message;
  ++s.master;
  if (started_ && (why.reason == reason::forbidden || world_.now() - s.heard > start_patience)) {
    stop();
    return std::exchange(started_, nullptr)(
      failure{why.reason, "listing " + std::string{row_of(s.kind).plural} + ": " + why.message});
  }
  world_.after(pause_after_failure, [this, &s] { list(s, {}); });
}

void mirror::watch(stream& s) {
  if (stopped_)
    return;
  s.began = history_.through(s.kind);
  auto ended = [this, &s, turn = s.turn](const result<void>& how) {
    if (s.turn == turn)
      renew(s, how);
  };
  auto line = [this, &s, turn = s.turn](std::string_view text) {
    if (s.turn != turn)
      return;
    if (auto taken = take_line(s, text); !taken)
      renew(s, taken);
  };
  auto query = "?watch=true&allowWatchBookmarks=true&resourceVersion=" + to_string(s.began)
               + "&timeoutSeconds=" + std::to_string(with_.renewal.count());
  s.handle = world_.watch(call_of(s, query, head_deadline), line, ended);
  world_.after(with_.renewal + head_deadline, [ended] {
    ended(failure{reason::timeout, "the master does not answer"});
  });
}

result<void> mirror::take_line(stream& s, std::string_view line) {
  OR_RETURN(auto root, views::reader::of(line));
  const auto type = root["type"].text();
  auto object = root["object"];
  if (type == "ERROR")
    return refusal_in({static_cast<int>(object["code"].number(500)), object.raw()});
  s.heard = world_.now();
  s.expired = 0;
  s.trouble.clear();
  if (type == "BOOKMARK" || !keeps(s.kind, object["metadata"]["namespace"].text())) {
    history_.reached(s.kind, version_in(object));
  } else {
    OR_RETURN(auto o, read_seen(s.kind, object.raw()));
    history_.changed(std::make_shared<const seen>(std::move(o)), type == "DELETED", s.heard);
    ++changes_;
  }
  hand_on();
  return {};
}

void mirror::renew(stream& s, const result<void>& ended) {
  ++s.turn;
  const bool moved = history_.through(s.kind) > s.began;
  if (!ended || !moved) // a master that is cut off has no news
    ++s.master;
  if (ended) {
    s.heard = world_.now();
  } else {
    s.trouble = ended.error().message;
    if (ended.error().reason == reason::gone || ended.error().reason == reason::expired)
      ++s.expired;
  }
  world_.after(moved ? 0s : pause_after_failure, [this, &s] {
    s.handle = nullptr;
    // A master that has just started lacks changes which the others still have.
    s.expired >= 3 ? list(s, {}) : watch(s);
  });
}

void mirror::hand_on() {
  while (auto next = history_.next())
    if (with_.on_step)
      with_.on_step(*next);
}

std::string mirror::doubt() const {
  const auto now = world_.now();
  for (const auto& s : streams_)
    if (s.expired > 0 || now - s.heard > with_.renewal + head_deadline)
      return "the watch of " + std::string{row_of(s.kind).plural} + " is silent"
             + (s.trouble.empty() ? "" : ": " + s.trouble);
  return {};
}

void mirror::catch_up(std::function<void()> done) {
  await(history_.fastest(), world_.now() + catch_up_patience, std::move(done));
}

void mirror::await(revision goal, instant until, std::function<void()> done) {
  if (history_.slowest() >= goal || world_.now() >= until)
    return done();
  world_.after(100ms, [this, goal, until, done = std::move(done)] { await(goal, until, done); });
}

} // namespace troupe::chaos::objects
