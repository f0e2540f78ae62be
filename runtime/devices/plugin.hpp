// One device plugin, over its socket. Thread-safe; calls block for at most half a minute and fail
// with the plugin's own words.
#pragma once

#include "config/base/board.hpp"
#include "device_plugin.grpc.pb.h"
#include "runtime/base/types.hpp"
#include "runtime/devices/holdings.hpp"

#include <thread>

namespace troupe::devices {

class plugin {
public:
  struct listing {
    ids all;
    ids healthy; // none when the plugin has gone
  };

  /// Connects and follows its devices on a thread of its own, which calls `changed`.
  plugin(const std::string& socket, std::function<void()> changed);
  plugin(const plugin&) = delete;
  plugin& operator=(const plugin&) = delete;
  ~plugin() { stop(); }
  /// `changed` is not called after it.
  void stop();

  listing devices() const { return devices_.get(); }
  /// Empty: it has no opinion.
  result<ids> preferred(std::size_t count, const offer& from);
  result<v1beta1::Grant> allocate(const ids& chosen);
  /// Before each start of a container, if it asked for that.
  result<void> prepare(const ids& chosen);

private:
  void follow(const std::function<void()>& changed);

  v1beta1::DevicePlugin::Stub stub_;
  board<v1beta1::Options> options_;
  board<listing> devices_;
  grpc::ClientContext greeting_;
  grpc::ClientContext following_;
  std::thread follower_;
};

/// What the container has already, of variables and mounts, stays.
void add_grant(const v1beta1::Grant& given, runtime::container_config& to);

} // namespace troupe::devices
