#include "actors/kubelet/pod/huge_pages.hpp"

#include "actors/kubelet/node/status.hpp"
#include "config/api/quantity.hpp"

namespace troupe::kubelet {

namespace {

/// Bytes of "hugepages-2Mi" or "HugePages-2Mi"; 0: it names no size.
std::int64_t page_size_in(std::string_view name) {
  auto size = api::quantity::parse(name.substr(name.find('-') + 1));
  return size ? size->units() : 0;
}

/// Bytes, by the bytes of one page.
std::map<std::int64_t, std::int64_t> pages_in(const amounts& all) {
  std::map<std::int64_t, std::int64_t> out;
  for (const auto& [name, bytes] : all.others)
    if (name.starts_with("hugepages-"))
      out[page_size_in(name)] = bytes;
  return out;
}

std::string kernel_name_of(std::int64_t page_bytes) {
  if (page_bytes >= 1 << 30)
    return std::to_string(page_bytes >> 30) + "GB";
  return page_bytes >= 1 << 20 ? std::to_string(page_bytes >> 20) + "MB"
                               : std::to_string(page_bytes >> 10) + "KB";
}

} // namespace

std::map<std::string, std::int64_t> page_limits(const amounts& own, const amounts& otherwise,
                                                const node_facts& node) {
  auto asked = pages_in(own);
  asked.merge(pages_in(otherwise));
  std::map<std::string, std::int64_t> out;
  for (auto size : node.page_sizes)
    out[kernel_name_of(size)] = asked[size];
  return out;
}

result<void> back_with_pages(const pod& p, const volume& v, runtime::directory_to_make& to) {
  auto asked = pages_in(requests_of(p));
  std::erase_if(asked, [&](const auto& one) {
    return one.second == 0 || (v.medium != "HugePages" && one.first != page_size_in(v.medium));
  });
  if (asked.size() != 1)
    return failure{reason::invalid,
                   "medium " + v.medium
                     + (asked.empty() ? " needs a limit of such pages, as hugepages-2Mi"
                                      : " must name one of the pod's sizes, as HugePages-2Mi")};
  auto [size, bytes] = *asked.begin();
  to.page_bytes = size;
  to.size_limit = v.size_limit == 0 ? bytes : std::min(bytes, v.size_limit);
  return {};
}

} // namespace troupe::kubelet
