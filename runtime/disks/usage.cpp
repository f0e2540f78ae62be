#include "runtime/disks/usage.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <tuple>

namespace troupe::disks {
namespace {

constexpr std::size_t most_named = 5; // claims in one finding

std::string name_of(const claim_use& u) { return u.of.ns + '/' + u.of.name; }

} // namespace

std::int64_t claim_use::available() const {
  return std::min(std::max<std::int64_t>(of.size - bytes, 0), free_bytes);
}

fill claim_use::fill() const {
  if (limited)
    return bytes >= of.size - of.size / 100 ? fill::full : fill::within;
  return bytes > of.size ? fill::over : fill::within;
}

std::string size_text(std::int64_t bytes) {
  constexpr std::array units{"", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"};
  std::size_t unit = 0;
  auto amount = static_cast<double>(bytes);
  for (; amount >= 1024; ++unit)
    amount /= 1024;
  auto tenths = static_cast<int>(std::ceil(amount * 10));
  return std::to_string(tenths / 10) + (tenths % 10 == 0 ? "" : '.' + std::to_string(tenths % 10))
         + units.at(unit);
}

std::string use_text(const claim_use& u) {
  return (u.of.bound ? "The claim " : "The volume " + u.of.directory + " of the deleted claim ")
         + name_of(u) + " uses " + size_text(u.bytes) + "; its size is " + size_text(u.of.size)
         + '.';
}

checkup::findings findings_of(const claim_uses& all) {
  checkup::findings out;
  std::string names;
  std::size_t over = 0;
  for (const auto& u : all) {
    if (u.of.bound && u.fill() == fill::over && ++over <= most_named)
      names += (names.empty() ? "" : ", ") + name_of(u) + " (" + size_text(u.of.size) + ')';
    if (!u.trouble.empty() && out.empty())
      out.push_back(
        {.reason = "ClaimQuotaFailed",
         .found = "the claim " + name_of(u) + " is not held to its size: " + u.trouble,
         .fix = "check the file system's project quotas, or set enforceClaimSize=false"});
  }
  if (over > most_named)
    names += " and " + std::to_string(over - most_named) + " more";
  if (over > 0)
    out.push_back({.reason = "ClaimOverSize",
                   .found = "claims use more than their size and can fill the disk: " + names,
                   .fix = "delete data in them, or raise their spec.resources.requests.storage"});
  return out;
}

const claim_use* filler_of(const claim_uses& all, bool inodes, std::uint64_t in_all) {
  auto used = [&](const claim_use& u) { return inodes ? u.inodes : u.bytes; };
  auto rank = [&](const claim_use& u) {
    return std::tuple{inodes ? 0 : std::max<std::int64_t>(u.bytes - u.of.size, 0), used(u)};
  };
  const claim_use* out = nullptr;
  for (const auto& u : all)
    if (u.on_node_disk && static_cast<std::uint64_t>(used(u)) >= in_all / 20
        && (out == nullptr || rank(u) > rank(*out)))
      out = &u;
  return out;
}

double root_of(duration walk) { return std::sqrt(std::chrono::duration<double>(walk).count()); }

duration pause_after_walk(duration own, double sum_of_roots) {
  return std::chrono::duration_cast<duration>(
    std::chrono::duration<double>(100 * root_of(own) * sum_of_roots));
}

} // namespace troupe::disks
