#include "actors/trace/builder.hpp"

#include "actors/trace/users.hpp"
#include "config/base/invariant.hpp"
#include "store/base/hash.hpp"
#include "store/base/wire.hpp"
#include "store/wal/crc32c.hpp"

#include <algorithm>
#include <array>
#include <zstd.h>

namespace troupe::traces {
namespace {

constexpr int level = 1; // the fastest that still finds what columns repeat
constexpr std::size_t first_slots = 4096;

/// The most that a message takes of one column: a cause is a byte for its kind and a number.
constexpr std::size_t widest_field = 11;

/// Writes numbers where there is room for them already: one check for a whole column.
class column {
public:
  explicit column(char* room) : at_(room) {}
  char* end() const { return at_; }
  [[gnu::always_inline]] void put(std::uint64_t n) {
    for (; n >= 0x80; n >>= 7)
      *at_++ = static_cast<char>(n | 0x80U);
    *at_++ = static_cast<char>(n);
  }
  /// Small numbers of either sign are short.
  [[gnu::always_inline]] void put_signed(std::int64_t n) {
    put((static_cast<std::uint64_t>(n) << 1) ^ static_cast<std::uint64_t>(n >> 63));
  }

private:
  char* at_;
};

std::int64_t difference(std::uint64_t a, std::uint64_t b) {
  return static_cast<std::int64_t>(a - b);
}

/// Words of causes, each once as long as they come in runs.
class cause_words {
public:
  explicit cause_words(std::vector<word>& to) : to_(to) {}
  void add(word w) {
    auto& seen = seen_[w % seen_.size()];
    if (seen != w)
      to_.push_back(seen = w);
  }

private:
  std::vector<word>& to_;
  std::array<word, 64> seen_{};
};

enum role : std::uint8_t { none = 0, is_object = 1, is_actor = 2, is_type = 4, is_asker = 8 };

void add_words(std::string_view text, std::uint8_t roles, std::vector<word>& to) {
  if ((roles & is_object) != 0)
    to.push_back(object_word(text));
  if ((roles & is_actor) != 0)
    add_path_words(text, to);
  if ((roles & is_type) != 0)
    to.push_back(type_word(text));
  if ((roles & is_asker) != 0) {
    auto recorded = text.substr(0, text.find('\n'));
    for (auto user : users_in(recorded))
      to.push_back(user_word(user));
    if (recorded.size() >= user_bytes)
      to.push_back(cut_user());
  }
}

void unique(std::vector<word>& words) {
  std::sort(words.begin(), words.end());
  words.erase(std::unique(words.begin(), words.end()), words.end());
}

} // namespace

builder::builder(std::string process) : process_(std::move(process)), zstd_(ZSTD_createCCtx()) {
  invariant(zstd_ != nullptr, "there is no memory for compression");
  clear();
}

builder::~builder() { ZSTD_freeCCtx(zstd_); }

void builder::clear() {
  pool_.clear();
  texts_.assign(1, {}); // the empty text
  slots_.assign(first_slots, 0);
  rows_.clear();
  further_.clear();
}

std::uint32_t builder::text(std::string_view t) {
  if (t.empty())
    return 0;
  auto hash = store::hash_bytes(t);
  auto mask = slots_.size() - 1;
  for (auto at = hash & mask;; at = (at + 1) & mask) {
    auto number = slots_[at];
    if (number == 0) {
      number = slots_[at] = static_cast<std::uint32_t>(texts_.size());
      texts_.push_back({.hash = hash,
                        .at = static_cast<std::uint32_t>(pool_.size()),
                        .size = static_cast<std::uint32_t>(t.size())});
      pool_.append(t);
      if (texts_.size() * 2 > slots_.size())
        grow();
      return number;
    }
    if (texts_[number].hash == hash && text_of(texts_[number]) == t)
      return number;
  }
}

void builder::grow() {
  slots_.assign(slots_.size() * 2, 0);
  auto mask = slots_.size() - 1;
  for (std::uint32_t n = 1; n < texts_.size(); ++n) {
    auto at = texts_[n].hash & mask;
    while (slots_[at] != 0)
      at = (at + 1) & mask;
    slots_[at] = n;
  }
}

void builder::add(const row& r, std::span<const cause_id> further) {
  for (auto c : further)
    further_.push_back({.of = static_cast<std::uint32_t>(rows_.size()), .cause = c});
  rows_.push_back(r);
}

std::string builder::encode(std::size_t from, std::uint64_t lost) {
  auto rows = std::span{rows_}.subspan(from);
  invariant(!rows.empty() && rows.size() <= most_rows,
            "a block has some messages, but not too many");
  auto more = std::lower_bound(further_.begin(), further_.end(), from,
                               [](const further_cause& f, std::size_t n) { return f.of < n; });
  // Which texts these messages use, and as what; they get numbers in the order of their first use.
  std::vector<std::uint8_t> roles(texts_.size(), none);
  std::vector<std::uint32_t> numbers(texts_.size(), 0);
  std::vector<std::uint32_t> used{0};
  auto use_anew = [&](std::uint32_t text, role as) {
    if (text != 0 && numbers[text] == 0) {
      numbers[text] = static_cast<std::uint32_t>(used.size());
      used.push_back(text);
    }
    roles[text] = static_cast<std::uint8_t>(roles[text] | as);
  };
  auto use = [&](std::uint32_t text, role as) {
    if ((roles[text] & as) == 0) [[unlikely]]
      use_anew(text, as);
  };
  std::vector<word> words;
  cause_words causes{words};
  auto earliest = rows[0].enqueued;
  auto latest = earliest;
  std::int64_t longest = 0;
  auto lowest = rows[0].id;
  auto highest = lowest;
  std::uint8_t outcomes = 0;
  for (const auto& r : rows) {
    use(r.sender, is_actor);
    use(r.receiver, is_actor);
    use(r.type, is_type);
    use(r.object, is_object);
    use(r.asker, is_asker);
    if (raw(r.cause) != 0)
      causes.add(cause_word(r.cause));
    earliest = std::min(earliest, r.enqueued);
    latest = std::max(latest, r.enqueued);
    longest = std::max(longest, r.ended - r.started);
    lowest = std::min(lowest, r.id);
    highest = std::max(highest, r.id);
    outcomes = static_cast<std::uint8_t>(outcomes | (1U << (r.outcome & 7U)));
  }
  for (auto f = more; f != further_.end(); ++f)
    causes.add(cause_word(f->cause));
  for (auto t : used)
    add_words(text_of(texts_[t]), t == 0 ? std::uint8_t{none} : roles[t], words);
  unique(words);
  // The body, column by column.
  raw_.clear();
  store::put_varint(raw_, used.size() - 1);
  for (auto t = used.begin() + 1; t != used.end(); ++t)
    store::put_bytes(raw_, text_of(texts_[*t]));
  std::string room(rows.size() * widest_field, '\0');
  auto all = [&](auto of) {
    column c{room.data()};
    for (const auto& r : rows)
      of(c, r);
    raw_.append(room.data(), c.end());
  };
  std::uint64_t before = raw(lowest);
  all([&](column& c, const row& r) {
    c.put_signed(difference(raw(r.id), before));
    before = raw(r.id);
  });
  // A cause is near the message itself, or near the last cause that was not.
  std::uint64_t elsewhere = 0;
  all([&](column& c, const row& r) {
    auto own = raw(r.cause) >> 40 == raw(r.id) >> 40;
    if (raw(r.cause) == 0)
      return c.put(0);
    c.put((static_cast<std::uint64_t>(own ? 1 : 2)));
    c.put_signed(difference(raw(r.cause), own ? raw(r.id) : elsewhere));
    if (!own)
      elsewhere = raw(r.cause);
  });
  all([&](column& c, const row& r) { c.put(numbers[r.sender]); });
  all([&](column& c, const row& r) { c.put(numbers[r.receiver]); });
  all([&](column& c, const row& r) { c.put(numbers[r.type]); });
  all([&](column& c, const row& r) { c.put(numbers[r.object]); });
  all([&](column& c, const row& r) { c.put(numbers[r.asker]); });
  auto time = earliest;
  all([&](column& c, const row& r) {
    c.put_signed(r.enqueued - time);
    time = r.enqueued;
  });
  all([&](column& c, const row& r) { c.put_signed(r.started - r.enqueued); });
  all([&](column& c, const row& r) { c.put_signed(r.ended - r.started); });
  all([&](column& c, const row& r) { c.put(r.outcome); });
  store::put_varint(raw_, static_cast<std::uint64_t>(further_.end() - more));
  for (auto f = more; f != further_.end(); ++f) {
    store::put_varint(raw_, f->of - from);
    store::put_u64(raw_, raw(f->cause));
  }
  // The head, and all of it.
  std::string head;
  store::put_varint(head, rows.size());
  store::put_varint(head, raw_.size());
  store::put_varint(head, lost);
  store::put_bytes(head, process_);
  store::put_u64(head, static_cast<std::uint64_t>(earliest));
  store::put_varint(head, static_cast<std::uint64_t>(latest - earliest));
  store::put_varint(head, static_cast<std::uint64_t>(longest));
  store::put_u64(head, raw(lowest));
  store::put_varint(head, highest - lowest);
  store::put_u8(head, outcomes);
  store::put_bytes(head, filter_of(words));
  std::string out(frame_bytes + head.size() + ZSTD_compressBound(raw_.size()), '\0');
  auto body = out.data() + frame_bytes + head.size();
  auto size = ZSTD_compressCCtx(zstd_, body, ZSTD_compressBound(raw_.size()), raw_.data(),
                                raw_.size(), level);
  invariant(ZSTD_isError(size) == 0, "what has room is compressed");
  out.resize(frame_bytes + head.size() + size);
  std::string frame;
  store::put_u32(frame, magic);
  store::put_u32(frame, static_cast<std::uint32_t>(head.size()));
  store::put_u32(frame, static_cast<std::uint32_t>(size));
  store::put_u32(frame, wal::crc32c(std::string_view{out}.substr(frame_bytes + head.size())));
  store::put_u32(frame, wal::crc32c(head, wal::crc32c(frame)));
  out.replace(0, frame_bytes, frame);
  out.replace(frame_bytes, head.size(), head);
  return out;
}

} // namespace troupe::traces
