#include "store/mvcc/opened.hpp"

#include "store/base/resident.hpp"

#include <optional>
#include <stdexcept>

namespace troupe::mvcc {
namespace {

record_ptr opened_or_thrown(const record_ptr& r, const seal::keyring_ptr& keys) {
  auto out = opened(r, keys);
  if (!out)
    throw std::runtime_error(out.error().message); // the asker's actor fails, not the data
  return std::move(*out);
}

class opened_view final : public store::resident_view {
public:
  opened_view(view_ptr of, seal::keyring_ptr keys) : of_(std::move(of)), keys_(std::move(keys)) {
    if (const auto* sealed = store::resident_of(*of_))
      memory_ = store::resident{sealed->records, sealed->derived, [keys = keys_](const auto& r) {
                                  return opened_or_thrown(r, keys);
                                }};
  }

  revision at() const override { return of_->at(); }
  record_ptr get(std::string_view key) const override {
    return opened_or_thrown(of_->get(key), keys_);
  }
  void scan(const range& r, const std::function<bool(const record_ptr&)>& visit) const override {
    of_->scan(r, [&](const record_ptr& each) { return visit(opened_or_thrown(each, keys_)); });
  }
  std::uint64_t count(std::string_view prefix) const override { return of_->count(prefix); }
  const store::resident* in_memory() const override { return memory_ ? &*memory_ : nullptr; }

private:
  view_ptr of_;
  seal::keyring_ptr keys_;
  std::optional<store::resident> memory_;
};

} // namespace

result<record_ptr> opened(record_ptr of, const seal::keyring_ptr& keys) {
  if (!of || !seal::is_sealed(of->value))
    return of;
  OR_RETURN(auto plain, seal::open(keys, of->key, of->value));
  record_fields out = *of;
  out.value = plain;
  return make_record(out);
}

result<change_ptr> opened(change_ptr of, const seal::keyring_ptr& keys) {
  OR_RETURN(auto now, opened(of->now, keys));
  OR_RETURN(auto before, opened(of->before, keys));
  if (now == of->now && before == of->before)
    return of;
  auto out = std::make_shared<change>(*of);
  out->now = std::move(now);
  out->before = std::move(before);
  return change_ptr{std::move(out)};
}

view_ptr opened(view_ptr of, seal::keyring_ptr keys) {
  return std::make_shared<const opened_view>(std::move(of), std::move(keys));
}

} // namespace troupe::mvcc
