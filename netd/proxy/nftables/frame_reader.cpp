#include "netd/proxy/nftables/frame_reader.hpp"

#include "netd/proxy/nftables/rules.hpp"

#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <sys/socket.h>

namespace troupe::netd {
namespace {

/// One list of the kernel's. Of its entries, handles and counts of users or elements are not kept.
struct frame_part {
  std::uint16_t question;
  std::vector<std::uint16_t> kept;
  std::string narrowed{}; // attributes of the question beside the table's name
};

/// In all these messages, the table's name is the first attribute.
constexpr std::uint16_t table_attribute = NFTA_TABLE_NAME;

std::vector<frame_part> frame_parts() {
  return {
    {NFT_MSG_GETTABLE, {NFTA_TABLE_FLAGS}},
    {NFT_MSG_GETCHAIN, {NFTA_CHAIN_NAME, NFTA_CHAIN_HOOK, NFTA_CHAIN_POLICY, NFTA_CHAIN_TYPE}},
    {NFT_MSG_GETRULE, {NFTA_RULE_CHAIN, NFTA_RULE_EXPRESSIONS}},
    {NFT_MSG_GETSET,
     {NFTA_SET_NAME, NFTA_SET_FLAGS, NFTA_SET_KEY_TYPE, NFTA_SET_DATA_TYPE, NFTA_SET_TIMEOUT,
      NFTA_SET_DESC}},
    {NFT_MSG_GETSETELEM,
     {NFTA_SET_ELEM_LIST_ELEMENTS},
     host::attribute(NFTA_SET_ELEM_LIST_SET, host::bytes_of("exempt"))}};
}

} // namespace

frame_reader::frame_reader() : socket_(NETLINK_NETFILTER) {}

result<std::string> frame_reader::read(const proxy_options& o) {
  const auto name = o.table + '\0';
  const std::uint8_t family = o.family == ip_family::v4 ? AF_INET : AF_INET6; // NFPROTO_* alike
  const auto of_table = host::bytes_of(nfgenmsg{family, NFNETLINK_V0, 0})     //
                        + host::attribute(table_attribute, name);
  std::string out;
  for (const auto& part : frame_parts()) {
    const auto keep = [&](std::string_view entry) {
      entry.remove_prefix(std::min(sizeof(nfgenmsg), entry.size()));
      if (host::attribute_in(entry, table_attribute) != name) // not all lists are narrowed
        return;
      for (const auto type : part.kept)
        out += host::attribute(type, host::attribute_in(entry, type));
    };
    const auto type = static_cast<std::uint16_t>(NFNL_SUBSYS_NFTABLES << 8U | part.question);
    if (const int error = socket_.ask(type, NLM_F_DUMP, of_table + part.narrowed, keep); error != 0)
      return system_failure("read the nftables table " + table_of(o), error);
  }
  return out;
}

} // namespace troupe::netd
