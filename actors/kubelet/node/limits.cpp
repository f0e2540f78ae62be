#include "actors/kubelet/node/limits.hpp"

#include "config/api/quantity.hpp"

#include <array>
#include <charconv>

namespace troupe::kubelet {

namespace {

/// In the order of `scarce`.
constexpr std::array signals{std::pair{"memory.available", &thresholds::memory},
                             std::pair{"nodefs.available", &thresholds::disk},
                             std::pair{"nodefs.inodesFree", &thresholds::inodes},
                             std::pair{"imagefs.available", &thresholds::image_disk},
                             std::pair{"imagefs.inodesFree", &thresholds::image_inodes},
                             std::pair{"pid.available", &thresholds::pids}};

failure unknown(const std::string& what, const std::string& name, const std::string& known) {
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

result<threshold> threshold_of(const std::string& what, const std::string& name,
                               const std::string& text) {
  if (!text.ends_with('%')) {
    OR_RETURN(auto amount, amount_of(what, name, text));
    return threshold{.amount = static_cast<std::uint64_t>(amount.units())};
  }
  double percent = 0;
  const auto* last = text.data() + text.size() - 1;
  auto [end, bad] = std::from_chars(text.data(), last, percent);
  if (bad != std::errc() || end != last || !(percent >= 0 && percent <= 100))
    return failure{.reason = reason::invalid,
                   .message = what + ": " + name + "=" + text + " is no share of 0% to 100%"};
  return threshold{.percent = percent};
}

result<std::size_t> signal_named(const std::string& what, const std::string& name) {
  std::string known;
  for (std::size_t i = 0; i < signals.size(); ++i) {
    if (name == signals.at(i).first)
      return i;
    known.append(i == 0 ? "" : ", ").append(signals.at(i).first);
  }
  return unknown(what, name, known);
}

} // namespace

const threshold& thresholds::of(scarce what) const {
  return this->*signals.at(static_cast<std::size_t>(what)).second;
}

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
    else if (name == "pid")
      out.others[name] = amount.units();
    else
      return unknown(what, name, "cpu, memory, ephemeral-storage, pid");
  }
  return out;
}

result<thresholds> thresholds_of(const std::map<std::string, std::string>& in) {
  thresholds out{{}, {}, {}, {}};
  for (const auto& [name, text] : in) {
    OR_RETURN(auto index, signal_named("evictionHard", name));
    OR_RETURN(out.*signals.at(index).second, threshold_of("evictionHard", name, text));
  }
  return out;
}

result<std::map<scarce, soft_threshold>>
soft_thresholds_of(const std::map<std::string, std::string>& in,
                   const std::map<std::string, duration>& grace) {
  std::map<scarce, soft_threshold> out;
  for (const auto& [name, text] : in) {
    OR_RETURN(auto index, signal_named("evictionSoft", name));
    OR_RETURN(auto least, threshold_of("evictionSoft", name, text));
    if (!grace.contains(name))
      return failure{.reason = reason::invalid,
                     .message = "evictionSoft names " + name + " without a grace period: add "
                                + name + "=DURATION to evictionSoftGracePeriod"};
    out[static_cast<scarce>(index)] = {least, grace.at(name)};
  }
  return out;
}

} // namespace troupe::kubelet
