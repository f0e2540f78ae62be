#include "actors/kubelet/node/limits.hpp"

#include "config/api/quantity.hpp"

#include <algorithm>
#include <array>
#include <charconv>

namespace troupe::kubelet {

namespace {

constexpr std::array<std::string_view, 3> not_served = {"pid", "imagefs.available",
                                                        "imagefs.inodesFree"};

failure unknown(const std::string& what, const std::string& name, const char* known) {
  return {.reason = reason::invalid,
          .message = what + " names \"" + name + "\", which is none of " + known};
}

result<api::quantity> amount_of(const std::string& what, const std::string& name,
                                const std::string& text) {
  auto read = api::quantity::parse(text);
  if (!read || read->negative())
    return failure{.reason = reason::invalid,
                   .message = what + ": " + name + "=" + text + " is no amount"};
  return read;
}

result<threshold> threshold_of(const std::string& name, const std::string& text) {
  if (!text.ends_with('%')) {
    OR_RETURN(auto amount, amount_of("evictionHard", name, text));
    return threshold{.amount = static_cast<std::uint64_t>(amount.units())};
  }
  double percent = 0;
  const auto* last = text.data() + text.size() - 1;
  auto [end, bad] = std::from_chars(text.data(), last, percent);
  if (bad != std::errc() || end != last || !(percent >= 0 && percent <= 100))
    return failure{.reason = reason::invalid,
                   .message = "evictionHard: " + name + "=" + text + " is no share of 0% to 100%"};
  return threshold{.percent = percent};
}

} // namespace

result<amounts> reserved_of(const std::string& what, const std::map<std::string, std::string>& in) {
  amounts out;
  for (const auto& [name, text] : in) {
    OR_RETURN(auto amount, amount_of(what, name, text));
    if (name == "cpu")
      out.cpu_milli = amount.milli();
    else if (name == "memory")
      out.memory_bytes = amount.units();
    else if (name == "ephemeral-storage")
      out.ephemeral_bytes = amount.units();
    else if (name != "pid")
      return unknown(what, name, "cpu, memory, ephemeral-storage, pid");
  }
  return out;
}

result<thresholds> thresholds_of(const std::map<std::string, std::string>& in) {
  thresholds out{{}, {}, {}};
  for (const auto& [name, text] : in) {
    OR_RETURN(auto read, threshold_of(name, text));
    if (name == "memory.available")
      out.memory = read;
    else if (name == "nodefs.available")
      out.disk = read;
    else if (name == "nodefs.inodesFree")
      out.inodes = read;
    else if (name == "pid.available")
      out.pids = read;
    else if (name != "imagefs.available" && name != "imagefs.inodesFree")
      return unknown("evictionHard", name,
                     "memory.available, nodefs.available, nodefs.inodesFree, imagefs.available, "
                     "imagefs.inodesFree, pid.available");
  }
  return out;
}

std::vector<std::string> without_effect(const std::string& what,
                                        const std::map<std::string, std::string>& in,
                                        const std::map<std::string, std::string>& standard) {
  std::vector<std::string> out;
  for (const auto& [name, text] : in) {
    auto usual = standard.find(name);
    if (std::ranges::find(not_served, name) != not_served.end()
        && (usual == standard.end() || usual->second != text))
      out.push_back("the setting " + what + " has no effect yet for " + name
                    + (name.starts_with("imagefs")
                         ? ": images are taken to lie on the disk of nodefs.available"
                         : ": no process ids are kept back"));
  }
  return out;
}

} // namespace troupe::kubelet
