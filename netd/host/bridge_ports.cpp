#include "netd/host/bridge_ports.hpp"

#include "netd/host/netlink.hpp"

namespace troupe::host {

result<std::vector<std::string>> ports_of_bridge(const std::string& bridge) {
  OR_RETURN(auto socket, open_netlink());
  OR_RETURN(auto index, index_of(socket.get(), bridge));
  std::vector<std::string> out;
  if (index == 0)
    return out;
  nl_cache* listed = nullptr;
  if (int rc = rtnl_link_alloc_cache(socket.get(), AF_UNSPEC, &listed); rc < 0)
    return netlink_failure("list the ports of bridge " + bridge, rc);
  const nl_cache_ptr all{listed};
  for (auto* one = nl_cache_get_first(listed); one != nullptr; one = nl_cache_get_next(one))
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-reinterpret-cast): libnl's objects
    if (auto* link = reinterpret_cast<rtnl_link*>(one); rtnl_link_get_master(link) == index)
      out.emplace_back(rtnl_link_get_name(link));
  return out;
}

} // namespace troupe::host
