#include "actors/kernel/envelope.hpp"

#include "config/base/invariant.hpp"

#include <caf/detail/message_data.hpp>
#include <caf/sec.hpp>

namespace troupe::kernel::detail {

/// CAF's view of one message, which lies behind the whole object in the same allocation.
template <class Tuple> class alignas(std::max_align_t) holding : public Tuple {
public:
  static void* operator new(std::size_t size, const message_shape& shape) {
    return ::operator new(size + shape.size);
  }
  static void operator delete(void* memory, const message_shape&) { ::operator delete(memory); }
  static void operator delete(void* memory) { ::operator delete(memory); }

  holding(void* behind, enclosure content) : shape_(*content.shape), value_(behind) {
    if (content.movable)
      shape_.move(value_, content.message);
    else
      shape_.copy(value_, content.message);
  }
  holding(const holding&) = delete;
  holding& operator=(const holding&) = delete;
  ~holding() override { shape_.destroy(value_); }

  std::size_t size() const noexcept override { return 1; }
  std::uint32_t type_token() const noexcept override { return caf::make_type_token<enclosure>(); }
  caf::rtti_pair type(std::size_t) const noexcept override { return {0, shape_.type}; }
  const void* get(std::size_t) const noexcept override { return value_; }
  void* get_mutable(std::size_t) override { return value_; }
  std::string stringify(std::size_t) const override {
    std::string text;
    shape_.print(text, value_);
    return text;
  }

  // Only CAF's network layer and its message builders use these. Links go by types.hpp.
  caf::error save(std::size_t, caf::serializer&) const override { return caf::sec::unknown_type; }
  caf::error load(std::size_t, caf::deserializer&) override { return caf::sec::unknown_type; }
  using Tuple::copy;
  caf::type_erased_value_ptr copy(std::size_t) const override {
    throw broken_invariant("a message is copied whole, not by element");
  }

protected:
  enclosure enclosed(bool movable) const { return {&shape_, value_, movable}; }

private:
  const message_shape& shape_;
  void* value_;
};

class held_message final : public holding<caf::detail::message_data> {
public:
  explicit held_message(enclosure content) : holding(this + 1, content) {}

  using holding::copy;
  held_message* copy() const override {
    auto content = enclosed(false);
    return new (*content.shape) held_message{content};
  }
};

class held_element final : public caf::mailbox_element, public holding<caf::type_erased_tuple> {
public:
  held_element(caf::strong_actor_ptr from, caf::message_id id, enclosure content)
      : caf::mailbox_element(std::move(from), id, {}), holding(this + 1, content) {}

  caf::type_erased_tuple& content() override { return *this; }
  const caf::type_erased_tuple& content() const override { return *this; }
  caf::message move_content_to_message() override { return message_of(enclosed(true)); }
  caf::message copy_content_to_message() const override { return message_of(enclosed(false)); }
};

caf::message message_of(enclosure content) {
  caf::intrusive_ptr<caf::detail::message_data> held{new (*content.shape) held_message{content},
                                                     false};
  return caf::message{caf::detail::message_data::cow_ptr{std::move(held)}};
}

caf::mailbox_element_ptr element_of(caf::strong_actor_ptr sender, caf::message_id id,
                                    enclosure content) {
  return caf::mailbox_element_ptr{new (*content.shape)
                                    held_element{std::move(sender), id, content}};
}

} // namespace troupe::kernel::detail
