#include "actors/trace/query.hpp"

#include "actors/kernel/trace/trace_ring.hpp"
#include "actors/trace/users.hpp"

#include <algorithm>
#include <array>
#include <cctype>

namespace troupe::traces {
namespace {

std::string lower(std::string_view text) {
  std::string out{text};
  std::transform(out.begin(), out.end(), out.begin(),
                 [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return out;
}

/// "Deployments" and "deployment" are one kind to a reader.
std::string kind_of(std::string_view word) {
  auto k = lower(word);
  if (k.ends_with("ies"))
    return k.substr(0, k.size() - 3) + "y";
  if (k.ends_with("sses"))
    return k.substr(0, k.size() - 2);
  if (k.ends_with('s') && !k.ends_with("ss"))
    k.pop_back();
  return k;
}

struct parts {
  std::array<std::string_view, 3> of;
  std::size_t count = 0; // 4: too many
};
parts split(std::string_view text) {
  parts out;
  while (out.count < 3) {
    auto end = text.find('/');
    out.of[out.count++] = text.substr(0, end);
    if (end == std::string_view::npos)
      return out;
    text.remove_prefix(end + 1);
  }
  out.count = 4;
  return out;
}

bool below(std::string_view path, std::string_view root) {
  return path.starts_with(root) && (path.size() == root.size() || path[root.size()] == '/');
}

bool contains(const std::vector<cause_id>& all, cause_id id) {
  return std::binary_search(all.begin(), all.end(), id);
}

instant moment(std::int64_t us) { return instant{std::chrono::microseconds{us}}; }

message to_message(const block_head& head, const block& from, const row& r) {
  auto text = [&](std::uint32_t n) { return std::string{from.texts[n]}; };
  message e{{.id = r.id,
             .causes = {},
             .process = std::string{head.process},
             .sender = text(r.sender),
             .receiver = text(r.receiver),
             .type = text(r.type),
             .object = text(r.object),
             .enqueued = moment(r.enqueued),
             .started = moment(r.started),
             .ended = moment(r.ended),
             .outcome = static_cast<kernel::trace::outcome>(r.outcome)},
            kernel::trace::asker::read(from.texts[r.asker])};
  if (raw(r.cause) != 0)
    e.causes.push_back(r.cause);
  return e;
}

/// Answers for each text of a block whether it will do, at most once for each.
template <class F> class by_text {
public:
  by_text(const block& of, F test) : of_(of), test_(std::move(test)), known_(of.texts.size(), 0) {}
  bool operator()(std::uint32_t text) {
    auto& k = known_[text];
    if (k == 0)
      k = test_(of_.texts[text]) ? 2 : 1;
    return k == 2;
  }

private:
  const block& of_;
  F test_;
  std::vector<char> known_;
};

std::vector<word> words_of(const std::vector<cause_id>& ids, word (*of)(cause_id)) {
  std::vector<word> out;
  for (auto id : ids)
    out.push_back(of(id));
  std::sort(out.begin(), out.end());
  out.erase(std::unique(out.begin(), out.end()), out.end());
  return out;
}

} // namespace

bool concerns(std::string_view object, std::string_view wanted) {
  auto has = split(object);
  auto asked = split(wanted);
  if (asked.count < 2 || asked.count > 3 || has.count < 2 || has.count > 3
      || kind_of(asked.of[0]) != kind_of(has.of[0]))
    return false;
  auto name = has.of[has.count - 1];
  auto asked_name = asked.of[asked.count - 1];
  auto cut = object.size() >= kernel::trace::object_bytes;
  if (cut ? !asked_name.starts_with(name) : asked_name != name)
    return false;
  return asked.count == 2 || (has.count == 3 && asked.of[1] == has.of[1]);
}

bool matches(const message& e, const query& q) {
  if (!q.ids.empty() && !contains(q.ids, e.id))
    return false;
  if (!q.caused_by.empty() && std::none_of(e.causes.begin(), e.causes.end(), [&](cause_id c) {
        return contains(q.caused_by, c);
      }))
    return false;
  if ((q.since && e.enqueued < *q.since) || (q.until && e.enqueued > *q.until)
      || (q.longer_than > 0ns && e.ended - e.started < q.longer_than)
      || (q.outcome && e.outcome != *q.outcome))
    return false;
  return (q.type.empty() || e.type == q.type)
         && (q.user.empty() || names_user(e.asked_by.user, q.user))
         && (q.object.empty() || concerns(e.object, q.object))
         && (q.actor.empty() || below(e.sender, q.actor) || below(e.receiver, q.actor));
}

sieve::sieve(const query& q) : q_(q) {
  if (!q.object.empty())
    one_of_.push_back({object_word(q.object), cut_object()});
  if (!q.actor.empty())
    all_of_.push_back(actor_word(q.actor));
  if (!q.type.empty())
    all_of_.push_back(type_word(q.type));
  if (!q.user.empty())
    one_of_.push_back({user_word(q.user), cut_user()});
  if (!q.caused_by.empty())
    one_of_.push_back(words_of(q.caused_by, cause_word));
}

bool sieve::in_range(const block_head& head) const {
  if ((q_.since && head.last < *q_.since) || (q_.until && head.first > *q_.until)
      || (q_.longer_than > 0ns && head.longest < q_.longer_than)
      || (q_.outcome && ((head.outcomes >> static_cast<unsigned>(*q_.outcome)) & 1) == 0))
    return false;
  if (q_.ids.empty())
    return true;
  auto first = std::lower_bound(q_.ids.begin(), q_.ids.end(), head.lowest);
  return first != q_.ids.end() && *first <= head.highest;
}

bool sieve::has_words(const block_head& head) const {
  auto is_there = [&](word w) { return may_hold(head.words, w); };
  return std::all_of(all_of_.begin(), all_of_.end(), is_there)
         && std::all_of(one_of_.begin(), one_of_.end(), [&](const auto& words) {
              return std::any_of(words.begin(), words.end(), is_there);
            });
}

void select(const block_head& head, const block& from, const query& q, std::vector<message>& to) {
  by_text object{from, [&](std::string_view t) { return concerns(t, q.object); }};
  by_text actor{from, [&](std::string_view t) { return below(t, q.actor); }};
  by_text type{from, [&](std::string_view t) { return t == q.type; }};
  auto further = from.further.begin();
  for (std::uint32_t i = 0; i < from.rows.size(); ++i) {
    auto more = further;
    while (further != from.further.end() && further->of == i)
      ++further;
    const auto& r = from.rows[i];
    // What is cheap to see spares most messages their making.
    if ((!q.object.empty() && !object(r.object)) || (!q.type.empty() && !type(r.type))
        || (!q.actor.empty() && !actor(r.sender) && !actor(r.receiver))
        || (!q.ids.empty() && !contains(q.ids, r.id)) || (!q.user.empty() && r.asker == 0)
        || (q.longer_than > 0ns && std::chrono::microseconds{r.ended - r.started} < q.longer_than))
      continue;
    if (!q.caused_by.empty() && more == further && !contains(q.caused_by, r.cause))
      continue;
    auto e = to_message(head, from, r);
    for (; more != further; ++more)
      e.causes.push_back(more->cause);
    if (matches(e, q))
      to.push_back(std::move(e));
  }
}

} // namespace troupe::traces
