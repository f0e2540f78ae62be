// A line for each namespace, and who is served next: namespaces take turns, and what is marked as
// `first` goes before the rest three times out of four.
#pragma once

#include <array>
#include <list>
#include <map>
#include <optional>
#include <string>

namespace troupe::control {

template <class Item> class turns {
public:
  void push(const std::string& lane, Item item, bool first = false) {
    auto at = lanes_.try_emplace(lane).first;
    at->second.lines[first ? 1 : 0].push_back(std::move(item));
    ++size_;
    list(at);
  }

  /// The next item of a lane for which `has_room(name)` holds. A lane without room is passed over
  /// until it is named to `resume` or `push`.
  template <class Room> std::optional<Item> pop(const Room& has_room) {
    while (!order_[0].empty() || !order_[1].empty()) {
      const std::size_t rank = !order_[1].empty() && (order_[0].empty() || passed_ < 3) ? 1 : 0;
      auto at = order_[rank].front();
      order_[rank].pop_front();
      auto& of = at->second;
      of.listed[rank] = false;
      if (!has_room(at->first))
        continue;
      passed_ = rank == 1 && !order_[0].empty() ? passed_ + 1 : 0;
      std::optional<Item> out{std::move(of.lines[rank].front())};
      of.lines[rank].pop_front();
      --size_;
      if (of.lines[0].empty() && of.lines[1].empty())
        lanes_.erase(at);
      else
        list(at);
      return out;
    }
    return std::nullopt;
  }

  void resume(const std::string& lane) {
    if (auto at = lanes_.find(lane); at != lanes_.end())
      list(at);
  }

  [[nodiscard]] std::size_t size() const { return size_; }

private:
  struct lane_state {
    std::array<std::list<Item>, 2> lines; // the second goes first
    std::array<bool, 2> listed{};         // in order_
  };
  using lane_at = typename std::map<std::string, lane_state>::iterator;

  void list(lane_at at) {
    for (std::size_t rank = 0; rank < 2; ++rank)
      if (!at->second.lines[rank].empty() && !at->second.listed[rank]) {
        at->second.listed[rank] = true;
        order_[rank].push_back(at);
      }
  }

  std::map<std::string, lane_state> lanes_;
  std::array<std::list<lane_at>, 2> order_;
  std::size_t size_ = 0;
  int passed_ = 0; // how often in a row the rest had to wait
};

} // namespace troupe::control
