#include "store/watch/history_budget.hpp"

#include <array>

namespace troupe::store {
namespace {

std::size_t bytes_of(const record_ptr& r) {
  constexpr std::size_t overhead = 512; // the change, its counting, the parsed metadata
  return r ? overhead + r->key.size() + r->value.size() : 0;
}

class counted_record {
public:
  using counters = std::array<std::shared_ptr<std::atomic<std::size_t>>, 2>;

  counted_record(record_ptr of, counters in) : of_(std::move(of)), in_(std::move(in)) {
    for (const auto& sum : in_)
      *sum += bytes_of(of_);
  }
  counted_record(const counted_record&) = delete;
  counted_record& operator=(const counted_record&) = delete;
  ~counted_record() {
    for (const auto& sum : in_)
      *sum -= bytes_of(of_);
  }

private:
  record_ptr of_;
  counters in_;
};

} // namespace

std::string history_budget::account_of(std::string_view prefix) {
  constexpr std::string_view objects = "/registry/";
  auto behind_slash = [&](std::size_t from) {
    auto at = from == std::string_view::npos ? from : prefix.find('/', from);
    return at == std::string_view::npos ? at : at + 1;
  };
  if (!prefix.starts_with(objects))
    return std::string{prefix};
  auto kind_end = behind_slash(behind_slash(objects.size()));
  auto ns_end = behind_slash(kind_end);
  return std::string{ns_end == std::string_view::npos ? prefix.substr(0, kind_end)
                                                      : prefix.substr(kind_end, ns_end - kind_end)};
}

bool history_budget::charge(const std::string& account, std::vector<change_ptr>& changes) {
  if (changes.empty())
    return true;
  auto& own = accounts_[account];
  if (!own)
    own = std::make_shared<std::atomic<std::size_t>>(0);
  std::size_t more = 0;
  for (const auto& c : changes)
    more += bytes_of(c->now) + bytes_of(c->before);
  if (*own + more > (*all_ + more > limits_.of_all ? limits_.assured : limits_.of_one))
    return false;
  for (auto& c : changes) {
    auto copy = std::make_shared<change>(*c);
    for (auto* side : {&copy->now, &copy->before})
      if (*side)
        *side =
          record_ptr{std::make_shared<counted_record>(*side, counted_record::counters{own, all_}),
                     side->get()};
    c = std::move(copy);
  }
  return true;
}

void history_budget::tidy() {
  std::erase_if(accounts_, [](const auto& one) { return *one.second == 0; });
}

} // namespace troupe::store
