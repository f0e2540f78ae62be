#include "actors/controllers/stateful_set/observed.hpp"

#include "config/api/views/read_share.hpp"

#include <charconv>

namespace troupe::stateful_set {

result<view> view::from(const api::object& o) {
  OR_RETURN(auto common, revised_set::from(o));
  OR_RETURN(auto root, views::reader::of(o));
  auto spec = root["spec"];
  auto rolling = spec["updateStrategy"]["rollingUpdate"];
  auto retention = spec["persistentVolumeClaimRetentionPolicy"];
  view out{std::move(common)};
  out.replicas = spec["replicas"].number(1);
  out.start = spec["ordinals"]["start"].number();
  out.partition = out.rolls ? rolling["partition"].number() : 0;
  out.max_unavailable = views::read_share(rolling["maxUnavailable"], out.max_unavailable);
  out.ordered = spec["podManagementPolicy"].view() != "Parallel";
  out.service = spec["serviceName"].text();
  out.match_labels = spec["selector"]["matchLabels"].strings();
  spec["volumeClaimTemplates"].each([&](views::reader claim) {
    out.claims.push_back({.name = claim["metadata"]["name"].text(), .body = claim.raw()});
    out.claim_names.insert(out.claims.back().name);
  });
  out.claims_go_with_set = retention["whenDeleted"].view() == "Delete";
  out.claims_go_with_scale = retention["whenScaled"].view() == "Delete";
  out.current_revision = root["status"]["currentRevision"].text();
  return out;
}

std::optional<std::int64_t> view::ordinal_of_pod(std::string_view name) const {
  auto digits = name.substr(name.rfind('-') + 1);
  std::int64_t ordinal = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), ordinal);
  return name == pod_name(ordinal) ? std::optional{ordinal} : std::nullopt;
}

std::optional<std::int64_t> view::ordinal_of_claim(std::string_view name) const {
  auto last = name.rfind('-'); // TEMPLATE-SET-ORDINAL
  if (last == std::string_view::npos || last <= meta.name.size())
    return std::nullopt;
  auto dash = last - meta.name.size() - 1;
  if (name[dash] != '-' || !claim_names.contains(name.substr(0, dash)))
    return std::nullopt;
  return ordinal_of_pod(name.substr(dash + 1));
}

} // namespace troupe::stateful_set
