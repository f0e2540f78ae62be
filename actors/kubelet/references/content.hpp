// A ConfigMap or Secret as pods use it, and what a node last learned of one. Pure.
#pragma once

#include "actors/kubelet/pod/environment.hpp"
#include "config/base/ids.hpp"

#include <memory>

namespace troupe::kubelet::referenced {

/// Decoded once for each version, and shared by all pods of the node.
struct content {
  revision version{};
  bool immutable = false;
  references::mapped_type data;
  references::mapped_type binary; // a ConfigMap's binaryData
  bool operator==(const content&) const = default;
};
/// Null: there is no such object.
using content_ptr = std::shared_ptr<const content>;

/// `version` counts when the body names none. Values that are not text are left out.
content_ptr read_content(bool secret, std::string_view body, revision version = {});

/// Merges the answers of reads with the events of a watch. Either may overtake the other.
class last_known {
public:
  enum class verdict : std::uint8_t {
    same, // pods would see no difference
    changed,
    unsure, // nothing was taken: read again
  };

  /// False before the first read.
  [[nodiscard]] bool known() const { return known_; }
  [[nodiscard]] const content_ptr& value() const { return value_; }
  /// Of the value, or of the last change before the object was gone.
  [[nodiscard]] revision version() const { return version_; }

  /// A linearizable read is sent; only one is under way at a time.
  void begin_read() { overtaken_ = false; }
  /// Afterwards the value is no older than that read's, unless the verdict is `unsure`.
  verdict end_read(content_ptr found);
  /// `now` is null for a deletion. An event that is not newer than the value is ignored.
  verdict take_event(content_ptr now, revision at);

private:
  verdict take(content_ptr now, revision at);

  content_ptr value_;
  revision version_{};
  bool known_ = false;
  bool overtaken_ = false; // an event was taken since begin_read
};

} // namespace troupe::kubelet::referenced
