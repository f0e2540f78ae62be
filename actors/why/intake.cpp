#include "actors/why/intake.hpp"

#include <utility>

namespace troupe::why {
namespace {

// What nlohmann's tree takes, with the allocator's overhead and the spare room of arrays.
constexpr std::size_t bytes_of_value = 32;
constexpr std::size_t bytes_of_box = 48;    // a text, an object or an array is kept apart
constexpr std::size_t bytes_of_member = 64; // beside its value and its name's letters
constexpr std::size_t in_item_metadata = 4; // open: the list, its items, an item, its metadata

class bounded_tree final : public nlohmann::json_sax<json> {
public:
  explicit bounded_tree(std::size_t most) : most_(most) {}

  bool null() override { return add(nullptr, 0); }
  bool boolean(bool v) override { return add(v, 0); }
  bool number_integer(number_integer_t v) override { return add(v, 0); }
  bool number_unsigned(number_unsigned_t v) override { return add(v, 0); }
  bool number_float(number_float_t v, const string_t& /*as*/) override { return add(v, 0); }
  bool string(string_t& v) override { return skipped_ > 0 || add(v, bytes_of_box + v.size()); }
  bool binary(binary_t& /*v*/) override { return false; }
  bool start_object(std::size_t /*size*/) override { return begin(json::value_t::object); }
  bool start_array(std::size_t /*size*/) override { return begin(json::value_t::array); }
  bool end_object() override { return end(); }
  bool end_array() override { return end(); }
  bool key(string_t& name) override {
    if (skipped_ == 0)
      key_ = name;
    return true;
  }
  bool parse_error(std::size_t /*at*/, const std::string& /*token*/,
                   const json::exception& /*why*/) override {
    return false;
  }

  bool is_full() const { return out_.bytes > most_; }
  parsed take() { return std::move(out_); }

private:
  bool add(json value, std::size_t bytes) {
    if (skipped_ > 0)
      return true;
    out_.bytes += bytes_of_value + bytes;
    if (open_.empty()) {
      last_ = &out_.tree;
    } else if (open_.back()->is_array()) {
      last_ = &open_.back()->emplace_back();
    } else {
      out_.bytes += bytes_of_member + key_.size();
      last_ = &(*open_.back())[key_];
    }
    *last_ = std::move(value);
    return !is_full();
  }

  bool begin(json::value_t type) {
    if (skipped_ > 0
        || (open_.size() == in_item_metadata && key_ == "managedFields" && open_[1]->is_array()
            && open_[0]->contains("items") && open_.back()->is_object())) {
      ++skipped_;
      return true;
    }
    auto fits = add(json(type), bytes_of_box);
    open_.push_back(last_);
    return fits;
  }

  bool end() {
    if (skipped_ > 0)
      --skipped_;
    else
      open_.pop_back();
    return true;
  }

  std::size_t most_;
  parsed out_;
  std::vector<json*> open_; // outermost first
  json* last_ = nullptr;    // what was added last
  std::string key_;         // of the next member
  std::size_t skipped_ = 0; // how deep within what is left out
};

} // namespace

result<parsed> parse_within(std::string_view body, std::size_t most_bytes) {
  bounded_tree into{most_bytes};
  if (json::sax_parse(body, &into))
    return into.take();
  if (into.is_full())
    return failure{.reason = reason::too_large, .message = "the answer takes too much memory"};
  return failure{.reason = reason::internal, .message = "the answer is no JSON"};
}

} // namespace troupe::why
