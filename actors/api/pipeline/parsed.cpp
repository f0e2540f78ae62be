#include "actors/api/pipeline/parsed.hpp"

#include "actors/api/pipeline/keys.hpp"
#include "config/api/peek.hpp"

#include <array>
#include <mutex>
#include <unordered_map>

namespace troupe::pipeline {

/// By the address of the record. Its object keeps it alive, so no other record has that address.
struct parsed_objects::table {
  struct shard {
    std::mutex lock;
    std::unordered_map<const store::record*, std::weak_ptr<const parsed_object>> known;
  };
  shard& shard_of(const store::record* r) {
    return shards[reinterpret_cast<std::uintptr_t>(r) % shards.size()];
  }
  std::array<shard, 17> shards; // a prime: addresses are aligned
};

struct parsed_objects::holder : parsed_object {
  holder(parsed_object what, std::shared_ptr<table> in, const store::record* of)
      : parsed_object(std::move(what)), in_(std::move(in)), of_(of) {}
  holder(const holder&) = delete;
  holder& operator=(const holder&) = delete;
  ~holder() {
    auto& home = in_->shard_of(of_);
    const std::lock_guard guard{home.lock};
    if (auto at = home.known.find(of_); at != home.known.end() && at->second.expired())
      home.known.erase(at); // else another thread has parsed the record again
  }

private:
  std::shared_ptr<table> in_;
  const store::record* of_;
};

parsed_objects::parsed_objects() : table_(std::make_shared<table>()) {}

result<std::shared_ptr<const parsed_object>>
parsed_objects::of(const store::record_ptr& record) const {
  static const auto pods = prefix_of("", "pods");
  auto& home = table_->shard_of(record.get());
  std::shared_ptr<const parsed_object>
    out;                                  // its destructor takes the lock, so it outlives the guard
  const std::lock_guard guard{home.lock}; // workers hear of a change at the same moment
  if (auto at = home.known.find(record.get()); at != home.known.end())
    out = at->second.lock();
  if (out)
    return out;
  OR_RETURN(auto object, api::parse_object(store::shared_value(record), record->modified));
  object.cause = record->cause;
  parsed_object made{.object = std::move(object), .under = veil_of(record->value), .node = {}};
  if (record->key.starts_with(pods))
    made.node = api::peek_text(record->value, {"spec", "nodeName"});
  out = std::make_shared<const holder>(std::move(made), table_, record.get());
  home.known[record.get()] = out;
  return out;
}

} // namespace troupe::pipeline
