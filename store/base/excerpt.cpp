#include "store/base/excerpt.hpp"

#include "config/base/effort.hpp"
#include "store/base/index_node.hpp"

namespace troupe::store {

/// What is left of an excerpt. A subtree is opened only when it has to be.
class excerpt::cursor {
public:
  explicit cursor(const excerpt& of) {
    for (auto i = of.pieces_.size(); i-- > 0;)
      left_.push_back({of.pieces_[i].tree.get(), &of.pieces_[i].one});
  }

  bool done() const { return left_.empty(); }
  /// The subtree or the record that comes next; null at the end.
  const void* identity() const {
    if (done())
      return nullptr;
    return left_.back().tree != nullptr ? static_cast<const void*>(left_.back().tree) : one().get();
  }
  /// Of what comes next; 0 for a record, and at the end.
  std::size_t height() const {
    std::size_t out = 0;
    for (const auto* n = done() ? nullptr : left_.back().tree; n != nullptr; ++out)
      n = n->is_leaf ? nullptr : static_cast<const branch*>(n)->kids[0].get();
    return out;
  }
  const record_ptr& one() const { return *left_.back().one; }
  void skip() { left_.pop_back(); }
  void open() {
    const auto* n = left_.back().tree;
    skip();
    effort::visited(n->is_leaf ? 1 : 0);
    for (std::size_t i = n->size; i-- > 0;)
      left_.push_back(n->is_leaf ? ahead{nullptr, &static_cast<const leaf*>(n)->records[i]}
                                 : ahead{static_cast<const branch*>(n)->kids[i].get(), nullptr});
  }

private:
  struct ahead {
    const record_index::node* tree;
    const record_ptr* one;
  };
  std::vector<ahead> left_; // the next one last
};

excerpt::excerpt(const record_index& of, std::string_view prefix) {
  if (const auto& root = record_index::node::root_of(of))
    cover(root, prefix, false, false);
}

void excerpt::cover(const record_index::link& at, std::string_view prefix, bool from_inside,
                    bool to_inside) {
  if (from_inside && to_inside)
    return pieces_.push_back({at, nullptr});
  if (at.get()->is_leaf) {
    const auto& l = as_leaf(at.get());
    for (std::size_t i = 0; i < l.size; ++i)
      if (l.records[i]->key.starts_with(prefix))
        pieces_.push_back({{}, l.records[i]});
    return;
  }
  const auto& b = as_branch(at.get());
  for (std::size_t i = 0; i < b.size; ++i) {
    auto is_last = i + 1 == b.size;
    if (!is_last && *b.low[i + 1] <= prefix)
      continue;
    auto from = i == 0 ? from_inside : b.low[i]->starts_with(prefix);
    if (i > 0 && !from && *b.low[i] > prefix)
      return;
    cover(b.kids[i], prefix, from, is_last ? to_inside : b.low[i + 1]->starts_with(prefix));
  }
}

void excerpt::compare(const excerpt& now, const difference_visitor& visit) const {
  cursor was{*this};
  cursor is{now};
  while (!was.done() || !is.done()) {
    if (was.identity() == is.identity()) {
      was.skip();
      is.skip();
    } else if (auto old = was.height(), young = is.height(); old > 0 || young > 0) {
      (old >= young ? was : is).open();
    } else {
      auto order = was.done() ? 1 : is.done() ? -1 : was.one()->key.compare(is.one()->key);
      effort::visited();
      visit(order <= 0 ? was.one() : nullptr, order >= 0 ? is.one() : nullptr);
      if (order <= 0)
        was.skip();
      if (order >= 0)
        is.skip();
    }
  }
}

} // namespace troupe::store
