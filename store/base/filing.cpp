#include "store/base/filing.hpp"

#include "store/base/derived.hpp"
#include "store/base/index.hpp"

#include <algorithm>
#include <set>

namespace troupe::store {
namespace {

/// `rest` is a record's key behind the filing's prefix.
std::string filed_key(std::string_view term, std::string_view rest) {
  return (std::to_string(term.size()) + ':').append(term).append(rest);
}

/// Entries name their records and do not hold them: most changes of a record change no entry.
struct filed_entries {
  std::shared_ptr<const filing> by;
  record_index all;

  void take(const record_ptr& before, const record_ptr& now) {
    auto had = before ? by->terms(before->value) : std::vector<std::string>{};
    auto has = now ? by->terms(now->value) : std::vector<std::string>{};
    if (had == has)
      return;
    auto rest = (now ? now : before)->key.substr(by->prefix.size());
    for (const auto& term : had)
      all.erase(filed_key(term, rest));
    for (const auto& term : has)
      all.put(make_record({.key = filed_key(term, rest), .value = {}}));
  }
};

std::shared_ptr<const filed_entries> entries_in(const view& in, const filing& by) {
  return derive(in, by.prefix, by.name, [&] {
    return filed_entries{std::make_shared<const filing>(by), {}};
  });
}

} // namespace

std::optional<std::uint64_t> count_filed(const view& in, const filing& by,
                                         std::span<const std::string> terms) {
  auto entries = entries_in(in, by);
  if (!entries)
    return std::nullopt;
  std::uint64_t out = 0;
  for (const auto& term : terms)
    out += entries->all.count(filed_key(term, {}));
  return out;
}

void scan_filed(const view& in, const filing& by, std::span<const std::string> terms,
                const range& r, const std::function<bool(const record_ptr&)>& visit) {
  auto start = std::max(r.prefix, r.from);
  if (!start.starts_with(r.prefix))
    return;
  auto entries = entries_in(in, by);
  if (!entries)
    return in.scan(r, visit);
  auto within = r.prefix.substr(by.prefix.size());
  std::set<std::pair<std::string_view, std::size_t>> heads; // each term's next key, and the term
  auto seek = [&](std::size_t i, std::string_view from) {
    auto first = filed_key(terms[i], from);
    auto skipped = first.size() - from.size();
    entries->all.scan({.prefix = filed_key(terms[i], within), .from = first, .limit = 1},
                      [&](const record_ptr& entry) {
                        heads.emplace(entry->key.substr(skipped), i);
                        return false;
                      });
  };
  for (std::size_t i = 0; i < terms.size(); ++i)
    seek(i, start.substr(by.prefix.size()));
  for (std::uint64_t visited = 0; !heads.empty() && (r.limit == 0 || visited < r.limit);
       ++visited) {
    const std::string rest{heads.begin()->first};
    if (!visit(in.get(by.prefix + rest)))
      return;
    while (!heads.empty() && heads.begin()->first == rest)
      seek(heads.extract(heads.begin()).value().second, rest + '\0');
  }
}

} // namespace troupe::store
