#include "netd/model/endpoint_set.hpp"

#include "config/base/effort.hpp"

#include <algorithm>
#include <atomic>
#include <iterator>
#include <utility>

namespace troupe::netd {

struct endpoint_set::node {
  using link = std::shared_ptr<node>;
  static constexpr unsigned bits = 4; // of the hash, for each level
  static constexpr unsigned deepest = 64 / bits;
  static constexpr std::size_t most_in_leaf = 16;

  std::size_t size = 0;          // never 0
  std::vector<link> children;    // empty: it is a leaf
  std::vector<endpoint> members; // of a leaf, sorted

  static std::size_t branch(const endpoint& e, unsigned depth) {
    const std::uint64_t hash = (std::hash<std::string>{}(e.ip) ^ e.port) * 0x9e3779b97f4a7c15U;
    return hash << (depth * bits) >> (64 - bits);
  }

  /// The node, copied first unless this set is its only holder.
  static node& own(link& at) {
    if (at.use_count() == 1) // the last other holder has finished reading it
      std::atomic_thread_fence(std::memory_order_acquire);
    else
      at = at ? std::make_shared<node>(*at) : std::make_shared<node>();
    return *at;
  }

  static void add(link& at, const endpoint& e, unsigned depth) {
    auto& n = own(at);
    ++n.size;
    if (n.members.size() == most_in_leaf && depth < deepest) {
      n.children.resize(1U << bits);
      for (const auto& one : std::exchange(n.members, {}))
        add(n.children[branch(one, depth)], one, depth + 1);
    }
    if (n.children.empty())
      n.members.insert(std::ranges::lower_bound(n.members, e), e);
    else
      add(n.children[branch(e, depth)], e, depth + 1);
  }

  static void remove(link& at, const endpoint& e, unsigned depth) {
    if (at->size == 1)
      return at.reset();
    auto& n = own(at);
    --n.size;
    if (n.children.empty())
      n.members.erase(std::ranges::lower_bound(n.members, e));
    else
      remove(n.children[branch(e, depth)], e, depth + 1);
  }

  static void collect(const link& at, std::vector<endpoint>& to) {
    if (!at)
      return;
    to.insert(to.end(), at->members.begin(), at->members.end());
    for (const auto& child : at->children)
      collect(child, to);
  }

  /// The members of all parts that the two do not share.
  static void collect_own(const link& before, const link& after, difference& to) {
    if (before == after)
      return;
    if (!before || !after || before->children.empty() || after->children.empty()) {
      collect(before, to.gone);
      collect(after, to.added);
      return;
    }
    for (std::size_t i = 0; i < before->children.size(); ++i)
      collect_own(before->children[i], after->children[i], to);
  }
};

endpoint_set::endpoint_set(std::initializer_list<endpoint> all) {
  for (const auto& e : all)
    insert(e);
}

endpoint_set::endpoint_set(const std::vector<endpoint>& all) {
  for (const auto& e : all)
    insert(e);
}

std::size_t endpoint_set::size() const { return root_ ? root_->size : 0; }

bool endpoint_set::contains(const endpoint& e) const {
  const node* at = root_.get();
  for (unsigned depth = 0; at != nullptr && !at->children.empty(); ++depth)
    at = at->children[node::branch(e, depth)].get();
  return at != nullptr && std::ranges::binary_search(at->members, e);
}

std::vector<endpoint> endpoint_set::sorted() const { return since({}).added; }

void endpoint_set::insert(const endpoint& e) {
  if (!contains(e))
    node::add(root_, e, 0);
}

void endpoint_set::erase(const endpoint& e) {
  if (contains(e))
    node::remove(root_, e, 0);
}

endpoint_set::difference endpoint_set::since(const endpoint_set& before) const {
  difference own;
  node::collect_own(before.root_, root_, own);
  effort::visited(own.gone.size() + own.added.size());
  std::ranges::sort(own.gone);
  std::ranges::sort(own.added);
  difference out;
  std::ranges::set_difference(own.gone, own.added, std::back_inserter(out.gone));
  std::ranges::set_difference(own.added, own.gone, std::back_inserter(out.added));
  return out;
}

bool endpoint_set::operator==(const endpoint_set& other) const {
  return size() == other.size() && since(other).gone.empty();
}

} // namespace troupe::netd
