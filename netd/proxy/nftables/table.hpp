// The driver of nftables mode: applies scripts by libnftables in this network namespace.
#pragma once

#include "netd/host/rule_generation.hpp"
#include "netd/proxy/nftables/elements.hpp"
#include "netd/proxy/nftables/frame_reader.hpp"

#include <memory>

struct nft_ctx;

namespace troupe::netd {

/// Owns the table. Making it anew, with all that is wanted, is one transaction too.
class nft_table final : public applier {
public:
  /// `by`, unless null, must outlive it. Then `exists` and `remove` leave another mode's table alone.
  static result<std::unique_ptr<nft_table>> open(proxy_options options, detour* by = nullptr);

  void put(const std::string& service, const std::vector<service_route>& routes) override;
  result<void> commit() override;
  result<void> verify() override;
  void spare(std::vector<std::string> spared, std::vector<std::string> ceded) override;
  bool exists() override;
  result<void> remove() override;

  /// The detour's script has changed: the next `commit` makes the table again.
  void outdate() { stands_ = false; }
  /// Of one map of the kernel's table: key -> value. Empty if there is none.
  std::map<std::string, std::string> elements_of(const std::string& map);

private:
  struct release {
    void operator()(nft_ctx* context) const;
  };
  using context = std::unique_ptr<nft_ctx, release>;
  nft_table(context c, proxy_options options, detour* by);
  result<std::string> run(const std::string& script);
  result<void> change(const std::string& script);
  std::string listed_chains();
  result<std::string> read_frame();
  result<void> compare();

  context context_;
  proxy_options options_;
  detour* detour_;
  nft_elements wanted_;
  bool stands_ = false; // the kernel's table is as we believe
  frame_reader frames_;
  std::string frame_; // as read when it was made; empty: somebody had changed it by then
  host::rule_generation rules_;
  std::optional<std::uint32_t> generation_; // of the kernel's rules when the table was surely right
};

} // namespace troupe::netd
