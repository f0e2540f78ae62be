#include "netd/proxy/ipvs/kernel.hpp"

#include "netd/host/command.hpp"
#include "netd/host/plain_netlink.hpp"
#include "netd/host/sysctl.hpp"
#include "netd/proxy/ipvs/messages.hpp"

#include <linux/genetlink.h>
#include <linux/ip_vs.h>

namespace troupe::netd::ipvs {
namespace {

struct tuning {
  const char* setting;
  const char* standard; // Troupe needs "1"
};
constexpr std::array<tuning, 3> tunings{{
  {"net/ipv4/vs/conntrack", "0"},          // masquerading and the connections' labels need it
  {"net/ipv4/vs/expire_nodest_conn", "0"}, // with the next: a SYN never goes to one that has left
  {"net/ipv4/vs/conn_reuse_mode", "1"},
}};
/// How long an idle TCP connection lives.
constexpr std::uint32_t standard_tcp_seconds = 900;
constexpr std::uint32_t own_tcp_seconds = 86'400;

bool is_loaded() { return host::read_sysctl(tunings.back().setting).has_value(); }

failure cannot_run(const std::string& why, const std::string& fix) {
  return {.reason = reason::invalid,
          .message = "proxyMode ipvs: " + why + "; " + fix + ", or use proxyMode nftables"};
}

class netlink_kernel final : public kernel {
public:
  netlink_kernel(ip_family family, std::string scheduler)
      : family_(family), scheduler_(std::move(scheduler)) {}

  result<void> check() override {
    if (!is_loaded())
      std::ignore = host::output_of({"modprobe", "--quiet", "ip_vs"});
    if (!is_loaded())
      return cannot_run("this kernel has no IPVS, or the module ip_vs cannot be loaded",
                        "install a kernel with CONFIG_IP_VS");
    if (!host::read_sysctl(tunings.front().setting))
      return cannot_run("this kernel's IPVS cannot use connection tracking",
                        "install a kernel with CONFIG_IP_VS_NFCT");
    // No packet is scheduled by a mark with `udp_bit` alone. The kernel loads the scheduler.
    const step trial{step::add_server, own_mark | udp_bit};
    const int error = ask(0, message_for(trial, family_, scheduler_));
    if (error == EAFNOSUPPORT)
      return cannot_run("this kernel's IPVS has no IPv6", "install one with CONFIG_IP_VS_IPV6");
    if (error == ENOENT)
      return cannot_run("this kernel has no module ip_vs_" + scheduler_,
                        "choose another ipvsScheduler");
    if (error != 0 && error != EEXIST)
      return system_failure("add an IPVS virtual server", error);
    return perform({step::delete_server, trial.mark});
  }

  result<bool> tune() override {
    OR_RETURN(bool changed, replace_tcp_seconds(standard_tcp_seconds, own_tcp_seconds));
    for (const auto& one : tunings)
      if (host::read_sysctl(one.setting).value_or({}) != "1") {
        CHECK_RETURN(host::write_sysctl(one.setting, "1"));
        changed = true;
      }
    return changed;
  }

  result<void> untune() override {
    if (!is_loaded())
      return {};
    bool used = false;
    CHECK_RETURN(each_server([&](const listed_server&) { used = true; }));
    if (used)
      return {};
    for (const auto& one : tunings)
      CHECK_RETURN(host::write_sysctl(one.setting, one.standard));
    CHECK_RETURN(replace_tcp_seconds(own_tcp_seconds, standard_tcp_seconds));
    return {};
  }

  result<std::map<std::uint32_t, virtual_server>> list() override {
    std::map<std::uint32_t, virtual_server> out;
    if (is_loaded()) {
      CHECK_RETURN(each_server([&](listed_server one) {
        if (one.family == family_ && (one.mark & own_mask) == own_mark)
          out[one.mark] = std::move(one.is);
      }));
    }
    return out;
  }

  result<std::vector<real_server>> reals_of(std::uint32_t mark) override {
    std::vector<real_server> out;
    const int error = ask(NLM_F_DUMP, reals_question(mark, family_),
                          [&](std::string_view one) { out.push_back(read_real(one, family_)); });
    if (error != 0)
      return system_failure("list the IPVS real servers of mark " + std::to_string(mark), error);
    return out;
  }

  result<void> perform(const step& one) override {
    const int error = ask(0, message_for(one, family_, scheduler_));
    if (error == 0)
      return {};
    constexpr std::array verbs{"add", "change", "delete"};
    auto out = system_failure(std::string{verbs.at(one.does % verbs.size())} + " the IPVS "
                                + (one.real.ip.empty()
                                     ? "virtual server"
                                     : "real server " + with_port(one.real.ip, one.real.port))
                                + " of mark " + std::to_string(one.mark),
                              error);
    out.reason = error == EINVAL && one.does == step::add_real ? reason::invalid : reason::internal;
    return out;
  }

private:
  int ask(std::uint16_t flags, const std::string& payload,
          const host::plain_netlink::reader& each = {}) {
    if (id_ == 0) {
      const auto question = command(
        CTRL_CMD_GETFAMILY, host::attribute(CTRL_ATTR_FAMILY_NAME, host::bytes_of(IPVS_GENL_NAME)));
      const int error = socket_.ask(GENL_ID_CTRL, 0, question, [&](std::string_view answer) {
        id_ = host::value_of<std::uint16_t>(
          host::attribute_in(answer.substr(sizeof(genlmsghdr)), CTRL_ATTR_FAMILY_ID));
      });
      if (error != 0)
        return error == ENOENT ? ENOPROTOOPT : error;
    }
    const int error = socket_.ask(id_, flags, payload, each);
    if (error != 0) // a module that was loaded again has another number
      id_ = 0;
    return error;
  }

  result<void> each_server(const std::function<void(listed_server)>& take) {
    const int error = ask(NLM_F_DUMP, command(IPVS_CMD_GET_SERVICE),
                          [&](std::string_view one) { take(read_server(one)); });
    return error == 0 ? result<void>{} : system_failure("list the IPVS virtual servers", error);
  }

  /// Any other value is the administrator's, and stays.
  result<bool> replace_tcp_seconds(std::uint32_t from, std::uint32_t to) {
    std::uint32_t now = 0;
    int error = ask(0, command(IPVS_CMD_GET_CONFIG),
                    [&](std::string_view answer) { now = read_tcp_seconds(answer); });
    if (error == 0 && now == from)
      error = ask(0, command(IPVS_CMD_SET_CONFIG,
                             host::attribute(IPVS_CMD_ATTR_TIMEOUT_TCP, host::bytes_of(to))));
    if (error != 0)
      return system_failure("set IPVS' timeout for TCP", error);
    return now == from;
  }

  ip_family family_;
  std::string scheduler_;
  host::plain_netlink socket_{NETLINK_GENERIC};
  std::uint16_t id_ = 0; // of the family of messages; 0: not known
};

} // namespace

std::unique_ptr<kernel> open_kernel(ip_family family, std::string scheduler) {
  return std::make_unique<netlink_kernel>(family, std::move(scheduler));
}

} // namespace troupe::netd::ipvs
