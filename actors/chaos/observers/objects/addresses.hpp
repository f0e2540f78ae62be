// "unique-addresses": no pod IP, cluster IP, node port, host port or pod subnet has two holders.
// Pure. Each is held by objects of one kind, so any list or event shows a true state.
#pragma once

#include "actors/chaos/observers/objects/breach.hpp"
#include "actors/chaos/observers/objects/rest.hpp"

namespace troupe::chaos::objects {

class address_judge {
public:
  void take(const step& s, remarks& to);
  /// What came to be held twice during the run and still is, also where a fault explained it.
  std::vector<trouble> doubled() const;
  std::int64_t given() const { return given_; }

private:
  struct holder {
    seen_ptr object;
    instant since{};
  };

  void judge(const step& s, const std::string& claim, const seen& newcomer, remarks& to);

  std::map<std::string, std::map<std::string, holder>> holders_; // by claim, then by uid
  std::set<std::string> doubled_;
  std::int64_t given_ = 0;
};

} // namespace troupe::chaos::objects
