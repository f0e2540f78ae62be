// An ordered set whose copies are free and never change: they share their nodes, and a change copies
// the O(log n) nodes on its way that another copy holds too. Different copies may be used by
// different threads.
//
// `Key` is a function object that gives a value's key as a std::string_view. Values should be cheap
// to copy. It is a treap whose priorities are the keys' hashes, so its shape depends on its keys
// alone.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>
#include <utility>

namespace troupe {

template <class Value, class Key> class persistent_set {
public:
  [[nodiscard]] std::size_t size() const { return size_of(root_); }
  [[nodiscard]] bool empty() const { return !root_; }

  /// Null when there is none. Valid until this copy changes.
  [[nodiscard]] const Value* find(std::string_view key) const {
    for (const node* at = root_.get(); at != nullptr;) {
      auto order = key.compare(Key{}(at->value));
      if (order == 0)
        return &at->value;
      at = (order < 0 ? at->left : at->right).get();
    }
    return nullptr;
  }

  /// Adds a value, or replaces the one with its key.
  void put(Value value) { put(root_, value); }
  /// Does nothing when the key is not there.
  void erase(std::string_view key) {
    if (find(key) != nullptr)
      erase(root_, key);
  }

  /// Visits the values whose keys are at least `from`, in order, until `visit` returns false.
  template <class Visit> void each(std::string_view from, const Visit& visit) const {
    each(root_.get(), from, visit);
  }

private:
  struct node;
  using link = std::shared_ptr<node>;
  struct node {
    Value value;
    link left{};
    link right{};
    std::uint32_t priority = 0;
    std::uint32_t size = 1;
  };

  static std::uint32_t size_of(const link& n) { return n ? n->size : 0; }
  static void recount(node& n) { n.size = 1 + size_of(n.left) + size_of(n.right); }
  /// The node, copied first unless this set is its only holder.
  static node& own(link& n) {
    if (n.use_count() > 1)
      n = std::make_shared<node>(*n);
    else // the last other holder has finished reading it
      std::atomic_thread_fence(std::memory_order_acquire);
    return *n;
  }

  // The recursion is as deep as the tree: about 2 log n.
  // NOLINTBEGIN(misc-no-recursion)
  static void put(link& at, Value& value) {
    const std::string_view key = Key{}(value);
    if (!at) {
      auto priority = static_cast<std::uint32_t>(std::hash<std::string_view>{}(key));
      at = std::make_shared<node>(node{.value = std::move(value), .priority = priority});
      return;
    }
    auto& n = own(at);
    auto order = key.compare(Key{}(n.value));
    if (order == 0) {
      n.value = std::move(value);
      return;
    }
    auto near = order < 0 ? &node::left : &node::right;
    auto far = order < 0 ? &node::right : &node::left;
    put(n.*near, value);
    if ((n.*near)->priority <= n.priority)
      return recount(n);
    auto risen = std::move(n.*near); // put() has made it ours
    n.*near = std::move((*risen).*far);
    recount(n);
    (*risen).*far = std::move(at);
    recount(*risen);
    at = std::move(risen);
  }

  /// All keys of `low` are below those of `high`.
  static link joined(link low, link high) {
    if (!low || !high)
      return low ? std::move(low) : std::move(high);
    if (low->priority >= high->priority) {
      auto& n = own(low);
      n.right = joined(std::move(n.right), std::move(high));
      recount(n);
      return low;
    }
    auto& n = own(high);
    n.left = joined(std::move(low), std::move(n.left));
    recount(n);
    return high;
  }

  static void erase(link& at, std::string_view key) {
    auto& n = own(at);
    auto order = key.compare(Key{}(n.value));
    if (order == 0) {
      at = joined(std::move(n.left), std::move(n.right));
      return;
    }
    erase(order < 0 ? n.left : n.right, key);
    recount(n);
  }

  template <class Visit> static bool each(const node* n, std::string_view from, const Visit& visit) {
    for (; n != nullptr; n = n->right.get()) {
      if (!from.empty() && Key{}(n->value) < from)
        continue;
      if (!each(n->left.get(), from, visit) || !visit(n->value))
        return false;
      from = {};
    }
    return true;
  }
  // NOLINTEND(misc-no-recursion)

  link root_;
};

} // namespace troupe
