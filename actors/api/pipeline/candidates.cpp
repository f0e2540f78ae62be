#include "actors/api/pipeline/candidates.hpp"

#include "actors/api/pipeline/keys.hpp"
#include "config/api/indexes.hpp"
#include "store/base/filing.hpp"

namespace troupe::pipeline {
namespace {

constexpr std::size_t most_indexes_tried = 4;
constexpr std::uint64_t few_candidates = 128; // no further index is built to find fewer

} // namespace

api::label_selector required_of(const schema::resource& of, std::string_view prefix,
                                const api::label_selector& labels,
                                const api::field_selector& fields) {
  // Other fields are selected after defaults or a conversion, which the stored bytes do not show.
  auto as_stored = of.custom == nullptr && prefix.starts_with(prefix_of(of.group, of.plural));
  auto usable = fields;
  std::erase_if(usable.all, [&](const api::field_requirement& r) {
    return !as_stored && r.field != "metadata.name" && r.field != "metadata.namespace";
  });
  return api::required_values(labels, usable);
}

void scan_candidates(const store::view& view, const schema::resource& of,
                     const api::label_selector& required, const store::range& r,
                     const std::function<bool(const store::record_ptr&)>& visit) {
  std::optional<store::filing> best;
  std::span<const std::string> terms;
  std::uint64_t fewest = 0;
  for (std::size_t i = 0; i < std::min(required.all.size(), most_indexes_tried); ++i) {
    const auto& wanted = required.all[i];
    store::filing by{r.prefix, wanted.key, api::values_under(wanted.key, of.group, of.plural)};
    auto count = store::count_filed(view, by, wanted.values);
    if (!count)
      break;
    if (!best || *count < fewest) {
      best = std::move(by);
      terms = wanted.values;
      fewest = *count;
    }
    if (fewest <= few_candidates)
      break;
  }
  if (best && fewest < view.count(r.prefix) / 2)
    return store::scan_filed(view, *best, terms, r, visit);
  view.scan(r, visit);
}

} // namespace troupe::pipeline
