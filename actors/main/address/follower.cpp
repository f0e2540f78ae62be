#include "actors/main/address/follower.hpp"

#include "actors/main/address/masters_file.hpp"
#include "actors/main/address/rounds.hpp"
#include "config/pki/files.hpp"
#include "config/settings/families.hpp"
#include "config/settings/settings.hpp"

#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <filesystem>
#include <iostream>
#include <netdb.h>
#include <unistd.h>
#include <utility>

namespace troupe::address {
namespace {

using verdict = choice::verdict;

/// Asks the routing table; nothing is sent.
std::string default_source(bool ipv6) {
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST;
  addrinfo* nowhere = nullptr;
  if (getaddrinfo(ipv6 ? "2001:db8::1" : "192.0.2.1", "9", &hints, &nowhere) != 0)
    return {};
  int fd = socket(nowhere->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  sockaddr_storage own{};
  socklen_t size = sizeof own;
  std::array<char, NI_MAXHOST> text{};
  auto* as_any = reinterpret_cast<sockaddr*>(&own);
  if (connect(fd, nowhere->ai_addr, nowhere->ai_addrlen) == 0
      && getsockname(fd, as_any, &size) == 0)
    getnameinfo(as_any, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
  close(fd);
  freeaddrinfo(nowhere);
  return text.data();
}

result<machine> survey(const std::string& like) {
  OR_RETURN(auto all, host::assigned_addresses());
  return machine{std::move(all), default_source(like.find(':') != std::string::npos)};
}

bool is_within(const std::string& address,
               std::initializer_list<std::pair<const char*, int>> ranges) {
  return std::ranges::any_of(ranges, [&](const auto& r) {
    return host::in_subnet(address, {r.first, r.second, {}});
  });
}

/// Names, wildcards and loopback addresses do not change with the network.
bool can_change(const std::string& address) {
  return is_within(address, {{"0.0.0.0", 0}, {"::", 0}})
         && !is_within(address, {{"0.0.0.0", 32}, {"127.0.0.0", 8}, {"::", 127}});
}

bool is_private(const std::string& address) {
  return is_within(address,
                   {{"10.0.0.0", 8}, {"172.16.0.0", 12}, {"192.168.0.0", 16}, {"fc00::", 7}});
}

std::string address_in(const settings::master& with) { return with.reached_at(); }
std::string address_in(const settings::node& with) { return with.address; }

void rehost(std::string& host_and_port, const std::string& before, const std::string& after) {
  if (auto at = place_of(host_and_port); at && at->host == before)
    host_and_port = text_of(place{after, at->port});
}

void rebind(auto& with, const std::string& before, const std::string& after,
            const address_test& is_here) {
  if (with.bind_address == before && can_change(before) && is_here(after))
    with.bind_address = after;
}

/// A founder's own entry follows its other settings, also when the user has edited those.
void recall_masters(settings::master& with, settings::master& stored) {
  for (auto* one : {&with, &stored})
    for (auto& m : one->masters)
      if (m.name == one->name)
        m.address = text_of(place{one->reached_at(), one->link_port});
}
/// A node's list of masters is newer than its stored setting, unless the user gives another.
void recall_masters(settings::node& with, settings::node& stored) {
  if (auto kept = read_masters(with.data_dir); !kept.empty() && with.masters == stored.masters)
    with.masters = stored.masters = kept;
}

result<void> save(const settings::master& stored, const std::string& dir) {
  return pki::write_file(dir + "/config.yaml", settings::dump(stored), pki::secrecy::secret);
}
result<void> save(const settings::node& stored, const std::string& dir) {
  CHECK_RETURN(write_masters(dir, stored.masters));
  return pki::write_file(dir + "/config.yaml", settings::dump(stored), pki::secrecy::secret);
}

template <class T> result<T> load_stored(const std::string& dir) {
  OR_RETURN(auto text, pki::read_file(dir + "/config.yaml"));
  return settings::parse<T>(text);
}

} // namespace

void readdress(settings::master& with, const std::string& before, const std::string& after,
               const address_test& is_here) {
  rebind(with, before, after, is_here);
  with.advertise_address = after;
  for (auto& m : with.masters)
    if (m.name == with.name)
      rehost(m.address, before, after);
}

void readdress(settings::node& with, const std::string& before, const std::string& after,
               const address_test& is_here) {
  rebind(with, before, after, is_here);
  with.address = after;
  if (is_here(before) || !is_here(after) || !can_change(before))
    return; // a master of this machine stays where it is
  rehost(with.api_endpoint, before, after);
  for (auto& m : with.masters)
    rehost(m.address, before, after);
}

follower::follower(settings::master& with, bool stored) : setting_("advertiseAddress") {
  settle(with, stored);
}

follower::follower(settings::node& with, bool stored) : of_node_(true), setting_("nodeIP") {
  settle(with, stored);
  const auto other = family_of(with.address) == ip_family::v4 ? ip_family::v6 : ip_family::v4;
  // Never in an IPv4 cluster: a released master would call the kubelet at the last address.
  if (with.second_address.empty() && !address_.empty() && settings::has_family(with.net, other)
      && settings::has_family(with.net, ip_family::v6))
    second_ = with.second_address = second_address(address_, {}, survey(address_).value_or({}));
}

/// A router's advertisement may bring it long after the start, and a new prefix another.
bool follower::second_has_changed() {
  if (!second_ || !follows_)
    return false;
  const auto seen = survey(address_);
  if (!seen || !sight(address_, *seen) || second_address(address_, *second_, *seen) == *second_)
    second_differs_since_.reset();
  else if (!second_differs_since_)
    second_differs_since_ = uptime();
  return second_differs_since_ && uptime() - *second_differs_since_ >= short_absence;
}

template <class T> void follower::settle(T& with, bool stored) {
  follows_ = with.follow_address;
  file_ = with.data_dir + "/addresses";
  past_ = read_history(pki::read_file(file_).value_or({}));
  const auto asked = address_in(with);
  auto chosen = asked;
  if (can_change(asked)) {
    address_ = asked;
    auto now = decide();
    for (; now.is == verdict::wait; now = decide())
      pause_for(100ms);
    if (now.is == verdict::take)
      chosen = address_ = now.next.address;
    here_at_start_ = now.is == verdict::take || now.is == verdict::here;
  }
  auto seen = survey(chosen).value_or({});
  auto is_here = [&](const std::string& a) { return sight(a, seen).has_value(); };
  auto kept = stored ? load_stored<T>(with.data_dir) : result<T>{with};
  auto before = kept ? address_in(*kept) : asked;
  if (kept && stored)
    recall_masters(with, *kept);
  if (asked != chosen)
    readdress(with, asked, chosen, is_here);
  if (before == chosen || chosen.empty() || chosen == "0.0.0.0")
    return;
  readdress(with, before, chosen, is_here);
  std::cerr << "troupe: " << setting_ << " changes from " << before << " to " << chosen
            << std::endl;
  at_start_.push_back({checkup::severity::repaired, "AddressChanged",
                       "the address " + before + " is no longer in use",
                       setting_ + " is " + chosen + " now"});
  if (!stored)
    return;
  if (kept)
    readdress(*kept, before, chosen, is_here);
  if (auto saved = kept ? save(*kept, with.data_dir) : result<void>{kept.error()}; !saved)
    at_start_.push_back({checkup::severity::degraded, "AddressNotSaved",
                         "the new address is not in config.yaml: " + saved.error().message,
                         "correct that and restart this process"});
}

void follower::complain(std::string reason, std::string found, std::string fix, bool unfit) {
  fresh_.push_back({unfit ? checkup::severity::unfit : checkup::severity::degraded,
                    std::move(reason), std::move(found), std::move(fix)});
}

void follower::note(const sighting& now) {
  auto next = with_newest(past_, now);
  if (next == past_ && noted_)
    return;
  past_ = std::move(next);
  auto written = pki::write_file(file_, text_of(past_), pki::secrecy::open);
  noted_ = written.has_value();
  if (!written)
    complain("AddressNotSaved",
             "a change of address could not be followed: " + written.error().message,
             "make the data directory writable, or free space there");
}

choice follower::decide() {
  fresh_.clear();
  auto seen = survey(address_);
  if (!seen) {
    complain("AddressUnknown", seen.error().message, "let this process use netlink sockets");
    return {verdict::foreign};
  }
  auto out = choose(address_, past_, *seen, uptime() - missing_since_.value_or(uptime()));
  if (out.is == verdict::here)
    missing_since_.reset();
  else if (!missing_since_)
    missing_since_ = uptime();
  if (out.is == verdict::take && !follows_)
    out.is = verdict::lost;
  auto give = "set " + setting_ + " to an address that it has and restart this process";
  if (out.is == verdict::here || out.is == verdict::take)
    note(out.next);
  else if (out.is == verdict::lost)
    complain(
      "AddressLost",
      "this machine no longer has " + address_ + " (" + setting_ + "), and "
        + (follows_ ? past_.front().interface + " has no other address" : "followAddress is false"),
      (follows_ ? "give it an address there, or " : "give it that address again, or ") + give,
      of_node_);
  else if (out.is == verdict::foreign && follows_ && is_private(address_))
    complain("AddressNotHere", "this machine does not have " + address_ + " (" + setting_ + ")",
             give + "; if a NAT forwards it to this machine, set followAddress to false");
  return out;
}

bool follower::look() {
  if (address_.empty() || restart_)
    return restart_;
  auto now = decide();
  // A node's DNS server could not listen at an address that was missing.
  bool back = now.is == verdict::here && of_node_ && !here_at_start_;
  if (now.is == verdict::take || back) {
    std::cerr << "troupe: this machine has the address " << now.next.address
              << " now; this process starts again" << std::endl;
    restart_ = true;
  } else if (second_has_changed()) {
    std::cerr << "troupe: this machine's address of the other IP family has changed; this process "
                 "starts again"
              << std::endl;
    restart_ = true;
  }
  std::lock_guard guard{lock_};
  now_ = fresh_;
  return restart_;
}

checkup::findings follower::findings() {
  std::lock_guard guard{lock_};
  auto out = now_;
  out.insert(out.end(), at_start_.begin(), at_start_.end());
  std::erase_if(at_start_, [](const auto& f) { return f.is == checkup::severity::repaired; });
  return out;
}

failure start_again(std::vector<std::string> arguments) {
  std::error_code ignored;
  // By its path the process keeps its name; the link also leads to a program that was replaced.
  std::string program = std::filesystem::read_symlink("/proc/self/exe", ignored);
  arguments.insert(arguments.begin(), program_invocation_name);
  std::vector<char*> words;
  words.reserve(arguments.size() + 1);
  for (auto& word : arguments)
    words.push_back(word.data());
  words.push_back(nullptr);
  close_range(3, ~0U, CLOSE_RANGE_CLOEXEC);
  execv(program.c_str(), words.data());
  execv("/proc/self/exe", words.data());
  return system_failure("start " + program + " again", errno);
}

} // namespace troupe::address
