// The driver of iptables mode: runs iptables-restore and iptables-save in this network namespace.
#pragma once

#include "netd/host/rule_generation.hpp"
#include "netd/proxy/iptables/back_end.hpp"
#include "netd/proxy/iptables/rules.hpp"

namespace troupe::netd::iptables {

/// That of the program `iptables`, which portmap and Docker use too. `invalid` if there is none.
result<back_end> machine_back_end();

/// Tries every kind of rule in a network namespace of its own, where it may make one. `invalid`,
/// with the reason and the fix, if the programs or the kernel lack something.
result<void> check_machine(const proxy_options& o, back_end by);

/// Changes only its own chains, and the six rules that lead to them. The first `commit` reads what
/// the kernel has and writes the difference.
class driver final : public applier {
public:
  driver(proxy_options options, back_end by)
      : options_(std::move(options)), by_(by), wanted_(options_) {}

  void put(const std::string& service, const std::vector<service_route>& routes) override {
    wanted_.put(service, routes);
  }
  result<void> commit() override;
  result<void> verify() override;
  void spare(std::vector<std::string> spared, std::vector<std::string> ceded) override;
  bool exists() override;
  result<void> remove() override;

private:
  std::string program(const char* verb) const;
  result<std::string> save() const;
  result<void> restore(const std::vector<std::string>& scripts) const;
  std::optional<std::uint32_t> generation();

  proxy_options options_;
  back_end by_;
  rules wanted_;
  bool stands_ = false;  // the kernel's chains are as we believe
  bool written_ = false; // by this process, and not removed
  host::rule_generation generations_;
  std::optional<std::uint32_t> right_at_; // the generation at which they were surely right
};

} // namespace troupe::netd::iptables
