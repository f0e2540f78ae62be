// When Events end, and which go early when there are too many. Of each Event the newest version is
// noted; one that was written again since is not deleted, because its deletion asks for the version
// that was noted.
#pragma once

#include "actors/controllers/action.hpp"

#include <array>
#include <map>
#include <set>
#include <vector>

namespace troupe::event_ttl {

inline const control::resource events{"", "v1", "events"};

/// When an Event was written last, as it says itself.
instant written(const api::object& event);

/// In the order in which Events go early.
enum class worth : std::uint8_t {
  normal,
  warning,
  held, // by finalizers: deleting it frees nothing, so it neither counts nor goes early
};
worth worth_of(const api::object& event);

struct noted {
  std::string ns;
  std::string name;
  revision version{};
  instant ends{};
  event_ttl::worth worth = worth::normal;
};

class due_events {
public:
  due_events() = default;
  due_events(const due_events&) = delete;
  due_events& operator=(const due_events&) = delete;

  /// Does nothing when a later version is noted.
  void note(const noted& event);
  void forget(std::string_view ns, std::string_view name);
  void clear();

  /// Takes out at most `most` that have ended by `now`, the soonest first.
  std::vector<noted> take(instant now, std::size_t most);
  /// Takes out at most `most` of those beyond `limit`. Each is from the namespace that has the most
  /// then: its oldest Normal one, or without any its oldest Warning.
  std::vector<noted> take_excess(std::size_t limit, std::size_t most);
  /// Without the held ones.
  [[nodiscard]] std::size_t size() const { return size_; }

private:
  struct facts {
    instant ends{};
    revision version{};
    event_ttl::worth worth = worth::normal;
  };
  using by_name = std::map<std::string, facts, std::less<>>;
  struct sooner {
    bool operator()(by_name::const_iterator a, by_name::const_iterator b) const;
  };
  struct space {
    by_name all;
    std::array<std::set<by_name::const_iterator, sooner>, 3> in_order; // by worth

    [[nodiscard]] std::size_t counted() const { return in_order[0].size() + in_order[1].size(); }
    /// It is not empty.
    [[nodiscard]] by_name::const_iterator soonest() const;
  };
  using spaces = std::map<std::string, space, std::less<>>;

  /// Around each change of a namespace. An empty one is removed.
  void unrank(spaces::iterator in);
  void rank(spaces::iterator in);
  noted take_out(spaces::iterator in, by_name::const_iterator one);

  spaces spaces_;
  std::set<std::pair<instant, std::string_view>> by_end_; // of the namespaces, as the next
  std::set<std::pair<std::size_t, std::string_view>> by_size_;
  std::size_t size_ = 0;
};

} // namespace troupe::event_ttl
