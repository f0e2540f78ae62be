#include "actors/kernel/trace/trace_ring.hpp"

#include <caf/exit_reason.hpp>
#include <caf/system_messages.hpp>
#include <caf/type_nr.hpp>

#include <bit>
#include <charconv>
#include <cstdlib>
#include <cxxabi.h>
#include <sys/mman.h>
#if defined(__x86_64__)
#include <x86intrin.h>
#endif

namespace troupe::kernel::trace {
namespace {

std::uint64_t pack(path_id high, path_id low) {
  return (static_cast<std::uint64_t>(high) << 32) | low;
}

/// Where the words of a piece stand: around the id and the word that says what the record is.
std::size_t text_word(std::size_t i) { return i < 6 ? 1 + i : 2 + i; }

/// The ring is larger than the caches: a slot that is fetched only when its turn comes is waited
/// for.
[[gnu::always_inline]] inline void fetch_ahead(const recorder::ring& of, std::uint64_t position) {
  const auto& soon = of.ring_slots[(position + 8) & (of.slots - 1)];
  __builtin_prefetch(&soon.sequence);
  __builtin_prefetch(&soon.body.back());
}

/// Work on a driver's thread has the type of a function object; it is called by who ordered it:
/// "kernel::run<storage::(anonymous namespace)::write_next(...)::{lambda()#1}>..." is
/// "storage::write_next".
void name_work(std::string& name) {
  constexpr std::string_view ordered = "kernel::run<";
  constexpr std::string_view nowhere = "(anonymous namespace)::";
  auto begins = name.find(ordered); // behind what that function returns
  if (begins == std::string::npos)
    return;
  name.erase(0, begins + ordered.size());
  for (std::string_view ours = "troupe::"; name.starts_with(ours);)
    name.erase(0, ours.size());
  for (auto at = name.find(nowhere); at != std::string::npos; at = name.find(nowhere))
    name.erase(at, nowhere.size());
  name.resize(std::min(name.find_first_of("(<{"), name.size()));
}

/// The same of a name that cannot be read otherwise: some lambdas' are too much for the runtime of
/// g++. "...6kernel3runIZNS_7storage12_GLOBAL__N_110write_nextE..." is "storage::write_next".
std::string name_coded_work(std::string_view code) {
  constexpr std::string_view ordered = "6kernel3runIZ";
  auto begins = code.find(ordered);
  if (begins == std::string_view::npos)
    return std::string{code};
  code.remove_prefix(begins + ordered.size());
  std::string out;
  while (!code.empty()) {
    std::size_t length = 0;
    auto [end, wrong] = std::from_chars(code.data(), code.data() + code.size(), length);
    if (wrong == std::errc{}) {
      code.remove_prefix(static_cast<std::size_t>(end - code.data()));
      auto part = code.substr(0, length);
      code.remove_prefix(part.size());
      if (part != "troupe" && part != "_GLOBAL__N_1")
        out.append(out.empty() ? "" : "::").append(part);
    } else if (code[0] == 'S') { // a namespace that was named before
      code.remove_prefix(std::min(code.find('_'), code.size() - 1) + 1);
    } else if (out.empty() && (code[0] == 'N' || code[0] == 'K' || code[0] == 'L')) {
      code.remove_prefix(1);
    } else {
      break;
    }
  }
  return out;
}

/// Scripts look for messages by type: a type keeps its name in traces when its namespace changes.
void keep_name(std::string& name) {
  constexpr std::pair<std::string_view, std::string_view> renamed[] = {
    {"front::", "edge::"}, {"api_worker::", "api_server::"}, {"node_health::", "lease::"}};
  for (auto [now, kept] : renamed)
    if (name.starts_with(now))
      name.replace(0, now.size(), kept);
}

} // namespace

thread_state& this_thread() {
  thread_local thread_state state;
  return state;
}

void* recorder::ring::slot::operator new[](std::size_t bytes) {
  constexpr std::size_t huge_page = 2U << 20;
  auto huge = bytes % huge_page == 0;
  auto* all = std::aligned_alloc(huge ? huge_page : alignof(slot), bytes);
  if (!all)
    throw std::bad_alloc{};
  if (huge)
    madvise(all, bytes, MADV_HUGEPAGE);
  return all;
}

void recorder::ring::slot::operator delete[](void* all) { std::free(all); }

recorder::ring::ring(std::string name, std::uint32_t process_tag, std::size_t bytes)
    : process(std::move(name))
    , tag(static_cast<std::uint64_t>(process_tag & 0xff'ffff) << 40)
    , slots(bytes / sizeof(slot) == 0 ? 0 : std::bit_floor(bytes / sizeof(slot)))
    , ring_slots(slots == 0 ? nullptr : std::make_unique<slot[]>(slots)) {
  static_assert(sizeof(slot) == 128);
}

/// The slot of a new record, claimed; null: its writer or this one was too slow.
recorder::ring::slot* recorder::ring::claim(std::uint64_t position) {
  auto& to = ring_slots[position & (slots - 1)];
  auto seen = to.sequence.load(std::memory_order_relaxed);
  if ((seen & 1) != 0 || seen > 2 * position
      || !to.sequence.compare_exchange_strong(seen, 2 * position + 1, std::memory_order_acq_rel)) {
    missed.fetch_add(1, std::memory_order_relaxed);
    return nullptr;
  }
  std::atomic_thread_fence(std::memory_order_release);
  fetch_ahead(*this, position);
  return &to;
}

void recorder::ring::write(const record& r) {
  if (slots == 0)
    return;
  auto position = head.fetch_add(1, std::memory_order_acq_rel);
  auto* to = claim(position);
  if (!to)
    return;
  auto put = [&](std::size_t i, std::uint64_t word) {
    to->body[i].store(word, std::memory_order_relaxed);
  };
  put(0, raw(r.id));
  put(1, raw(r.cause));
  put(2, pack(r.sender, r.receiver));
  put(3, reinterpret_cast<std::uintptr_t>(r.type.rtti)); // NOLINT: type_info objects live for ever
  put(4, static_cast<std::uint64_t>(r.enqueued));
  put(5, static_cast<std::uint64_t>(r.started));
  put(6, static_cast<std::uint64_t>(r.ended));
  put(7, static_cast<std::uint64_t>(r.type.number) | (static_cast<std::uint64_t>(r.what) << 16)
           | (static_cast<std::uint64_t>(r.outcome) << 24)
           | (static_cast<std::uint64_t>(r.object_length) << 32));
  for (std::size_t i = 0; i * 8 < r.object_length; ++i) {
    std::uint64_t word = 0;
    std::memcpy(&word, r.object.data() + i * 8, 8);
    put(8 + i, word);
  }
  to->sequence.store(2 * position + 2, std::memory_order_release);
}

void recorder::ring::write_pieces(cause_id of, record::kind what, std::span<const std::byte> all) {
  while (slots != 0 && !all.empty()) {
    piece one{};
    auto bytes = std::min(all.size(), sizeof one);
    std::memcpy(one.data(), all.data(), bytes);
    all = all.subspan(bytes);
    auto position = head.fetch_add(1, std::memory_order_acq_rel);
    auto* to = claim(position);
    if (!to)
      continue;
    to->body[0].store(raw(of), std::memory_order_relaxed);
    to->body[7].store((static_cast<std::uint64_t>(what) << 16) | (std::uint64_t{bytes} << 32),
                      std::memory_order_relaxed);
    for (std::size_t i = 0; i * 8 < bytes; ++i)
      to->body[text_word(i)].store(one[i], std::memory_order_relaxed);
    to->sequence.store(2 * position + 2, std::memory_order_release);
  }
}

void recorder::ring::write_text(cause_id of, std::string_view text) {
  write_pieces(of, record::kind::text, std::as_bytes(std::span{text}));
}

void recorder::ring::write_causes(cause_id of, std::span<const cause_id> further) {
  write_pieces(of, record::kind::also, std::as_bytes(further));
}

std::size_t recorder::ring::read_piece(std::uint64_t position, piece& to) const {
  const auto& from = ring_slots[position & (slots - 1)];
  if (from.sequence.load(std::memory_order_acquire) != 2 * position + 2)
    return 0;
  auto bytes =
    std::min<std::size_t>((from.body[7].load(std::memory_order_relaxed) >> 32) & 0xff, sizeof to);
  for (std::size_t i = 0; i * 8 < bytes; ++i)
    to[i] = from.body[text_word(i)].load(std::memory_order_relaxed);
  std::atomic_thread_fence(std::memory_order_acquire);
  return from.sequence.load(std::memory_order_relaxed) == 2 * position + 2 ? bytes : 0;
}

bool recorder::ring::read(std::uint64_t position, record& to) const {
  fetch_ahead(*this, position);
  const auto& from = ring_slots[position & (slots - 1)];
  if (from.sequence.load(std::memory_order_acquire) != 2 * position + 2)
    return false;
  auto get = [&](std::size_t i) { return from.body[i].load(std::memory_order_relaxed); };
  to.id = static_cast<cause_id>(get(0));
  to.cause = static_cast<cause_id>(get(1));
  to.sender = static_cast<path_id>(get(2) >> 32);
  to.receiver = static_cast<path_id>(get(2));
  to.type.rtti = reinterpret_cast<const std::type_info*>(get(3)); // NOLINT: as written
  to.enqueued = static_cast<std::int64_t>(get(4));
  to.started = static_cast<std::int64_t>(get(5));
  to.ended = static_cast<std::int64_t>(get(6));
  auto rest = get(7);
  to.type.number = static_cast<std::uint16_t>(rest);
  to.what = static_cast<record::kind>((rest >> 16) & 0xff);
  to.outcome = static_cast<trace::outcome>((rest >> 24) & 0xff);
  to.object_length = static_cast<std::uint8_t>(rest >> 32);
  for (std::size_t i = 0; i * 8 < to.object_length && i < object_bytes / 8; ++i) {
    auto word = get(8 + i);
    std::memcpy(to.object.data() + i * 8, &word, 8);
  }
  std::atomic_thread_fence(std::memory_order_acquire);
  return from.sequence.load(std::memory_order_relaxed) == 2 * position + 2;
}

path_id recorder::ring::enter(const std::string& path) {
  std::lock_guard lock{mutex};
  if (auto found = by_text.find(path); found != by_text.end()) {
    ++paths[found->second].users;
    return found->second;
  }
  while (!unused.empty() && paths[unused.front()].users != 0)
    unused.pop_front();
  path_id id = 0;
  if (!unused.empty() && paths[unused.front()].free_from <= end()) {
    id = unused.front();
    unused.pop_front();
    by_text.erase(paths[id].text);
  } else {
    id = static_cast<path_id>(paths.size());
    paths.emplace_back();
  }
  paths[id] = {.text = path, .users = 1};
  by_text.emplace(path, id);
  return id;
}

void recorder::ring::leave(path_id id) {
  std::lock_guard lock{mutex};
  auto& left = paths[id];
  if (--left.users == 0) {
    left.free_from = end() + slots;
    unused.push_back(id);
  }
}

std::string recorder::ring::path(path_id id) const {
  std::lock_guard lock{mutex};
  return id < paths.size() ? paths[id].text : std::string{};
}

void fore_parts::keep(const recorder::ring& ring, std::uint64_t position, const record& r,
                      std::size_t mark) {
  auto found =
    std::find_if(parts_.begin(), parts_.end(), [&](const part& p) { return p.of == r.id; });
  if (found == parts_.end())
    found = parts_.insert(found, {.of = r.id, .from = position, .mark = mark});
  recorder::ring::piece one;
  auto bytes = ring.read_piece(position, one);
  if (r.what == record::kind::text) {
    found->asker.append(reinterpret_cast<const char*>(one.data()), bytes); // NOLINT: as written
    return;
  }
  auto before = found->causes.size();
  found->causes.resize(before + bytes / sizeof(cause_id));
  for (auto i = before; i < found->causes.size(); ++i)
    found->causes[i] = cause_id{one[i - before]};
}

std::optional<fore_parts::part> fore_parts::take(cause_id of) {
  if (parts_.empty())
    return std::nullopt;
  auto found =
    std::find_if(parts_.begin(), parts_.end(), [&](const part& p) { return p.of == of; });
  if (found == parts_.end())
    return std::nullopt;
  auto out = std::move(*found);
  parts_.erase(found);
  return out;
}

const fore_parts::part* fore_parts::waiting(std::uint64_t position) {
  constexpr std::uint64_t patience = 4096; // records
  std::erase_if(parts_, [&](const part& p) { return p.from + patience < position; });
  return parts_.empty() ? nullptr : &parts_.front();
}

std::string name_of(const type_mark& type) {
  if (!type.rtti) {
    if (type.number == caf::type_nr<caf::exit_msg>::value)
      return "exit";
    if (type.number == caf::type_nr<caf::down_msg>::value)
      return "down";
    if (type.number == caf::type_nr<caf::timeout_msg>::value)
      return "timeout";
    if (type.number == caf::type_nr<caf::error>::value)
      return "failure";
    return type.number == 0 ? "done" : "builtin-" + std::to_string(type.number);
  }
  int status = 0;
  std::unique_ptr<char, void (*)(void*)> text{
    abi::__cxa_demangle(type.rtti->name(), nullptr, nullptr, &status), std::free};
  std::string name = status == 0 ? text.get() : name_coded_work(type.rtti->name());
  for (std::string_view prefix : {"troupe::", "kernel::detail::"})
    if (name.starts_with(prefix))
      name.erase(0, prefix.size());
  name_work(name);
  keep_name(name);
  for (auto at = name.find("::"); at != std::string::npos; at = name.find("::", at))
    name.replace(at, 2, ".");
  return name;
}

#if defined(__x86_64__)
std::int64_t fast_now() {
  struct anchor {
    std::uint64_t ticks = 0;
    std::int64_t time = 0;
    double ns_per_tick = 0;
  };
  thread_local anchor last;
  constexpr std::uint64_t fresh = 1 << 26;   // ticks: about 20 ms
  constexpr std::uint64_t at_once = 1 << 15; // about 10 us
  auto ticks = __rdtsc();
  auto passed = ticks - last.ticks;
  if (last.ticks != 0 && passed < fresh) {
    if (last.ns_per_tick > 0)
      return last.time + static_cast<std::int64_t>(static_cast<double>(passed) * last.ns_per_tick);
    return std::chrono::system_clock::now().time_since_epoch().count();
  }
  auto time = std::chrono::system_clock::now().time_since_epoch().count();
  if (__rdtsc() - ticks > at_once) // the thread was put aside between the two
    return time;
  auto span = time - last.time;
  // Not from an interval in which the clock was set: then the old rate stays.
  if (last.ticks != 0 && span > 0 && span < 10'000'000'000)
    last.ns_per_tick = static_cast<double>(span) / static_cast<double>(passed);
  last.ticks = ticks;
  last.time = time;
  return time;
}
#else
std::int64_t fast_now() { return std::chrono::system_clock::now().time_since_epoch().count(); }
#endif

} // namespace troupe::kernel::trace
