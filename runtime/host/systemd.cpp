#include "runtime/host/systemd.hpp"

#include <fcntl.h>
#include <filesystem>
#include <systemd/sd-bus.h>

namespace troupe::runtime {

namespace {

constexpr std::uint64_t bus_call_microseconds = 10'000'000;

struct bus_object {
  const char* name;
  const char* path;
  const char* interface;
};
constexpr bus_object units{"org.freedesktop.systemd1", "/org/freedesktop/systemd1",
                           "org.freedesktop.systemd1.Manager"};
constexpr bus_object logins{"org.freedesktop.login1", "/org/freedesktop/login1",
                            "org.freedesktop.login1.Manager"};

using bus_message = std::unique_ptr<sd_bus_message, decltype(&sd_bus_message_unref)>;

/// The library answers a negative errno.
result<void> went(int code, const std::string& tried) {
  if (code < 0)
    return system_failure(tried, -code);
  return {};
}

/// `fill` appends the arguments.
result<bus_message> call_on(sd_bus* bus, const bus_object& who, const char* method,
                            const std::function<int(sd_bus_message*)>& fill) {
  auto tried = std::string{"call "} + method + " of " + who.name;
  sd_bus_message* raw = nullptr;
  CHECK_RETURN(went(
    sd_bus_message_new_method_call(bus, &raw, who.name, who.path, who.interface, method), tried));
  bus_message question{raw, sd_bus_message_unref};
  CHECK_RETURN(went(fill(raw), tried));
  CHECK_RETURN(went(sd_bus_call(bus, question.get(), bus_call_microseconds, nullptr, &raw), tried));
  return bus_message{raw, sd_bus_message_unref};
}

/// By systemd's socket for root, which is there without a bus too.
result<void> call_systemd(const char* method, const std::function<int(sd_bus_message*)>& fill) {
  constexpr auto tried = "connect to systemd";
  sd_bus* raw = nullptr;
  CHECK_RETURN(went(sd_bus_new(&raw), tried));
  std::shared_ptr<sd_bus> bus{raw, sd_bus_close_unref};
  CHECK_RETURN(went(sd_bus_set_address(raw, "unix:path=/run/systemd/private"), tried));
  CHECK_RETURN(went(sd_bus_start(raw), tried));
  CHECK_RETURN(call_on(raw, units, method, fill));
  return {};
}

/// Of what came while an answer was waited for.
bool has_queue(sd_bus* bus) {
  std::uint64_t count = 0;
  return sd_bus_get_n_queued_read(bus, &count) < 0 || count > 0;
}

} // namespace

result<void> set_slice(const std::string& unit, const std::map<std::string, std::int64_t>& values) {
  return call_systemd("SetUnitProperties", [&](sd_bus_message* m) {
    auto worst = sd_bus_message_append(m, "sb", unit.c_str(), 1);
    worst = std::min(worst, sd_bus_message_open_container(m, 'a', "(sv)"));
    for (const auto& [name, value] : values)
      worst = std::min(worst, sd_bus_message_append(m, "(sv)", name.c_str(), "t",
                                                    static_cast<std::uint64_t>(value)));
    return std::min(worst, sd_bus_message_close_container(m));
  });
}

result<void> remove_slice(const std::string& unit) {
  // RevertUnitFiles would do this too, and then have systemctl ask everybody for a reload.
  std::error_code none;
  std::filesystem::remove_all("/run/systemd/system.control/" + unit + ".d", none);
  return call_systemd("StopUnit", [&](sd_bus_message* m) {
    return sd_bus_message_append(m, "ss", unit.c_str(), "replace");
  });
}

result<void> shutdown_lock::connect() {
  sd_bus* raw = nullptr;
  CHECK_RETURN(went(sd_bus_open_system(&raw), "connect to the system bus"));
  bus_.reset(raw, sd_bus_close_unref);
  sd_bus_set_method_call_timeout(raw, bus_call_microseconds);
  auto wakes = [](sd_bus_message*, void*, sd_bus_error*) { return 0; };
  return went(sd_bus_match_signal(raw, nullptr, logins.name, logins.path, logins.interface,
                                  "PrepareForShutdown", wakes, nullptr),
              "listen to logind");
}

result<void> shutdown_lock::take() {
  OR_RETURN(auto answer, call_on(bus_.get(), logins, "Inhibit", [](sd_bus_message* m) {
              return sd_bus_message_append(m, "ssss", "shutdown", "troupe", "Pods are being ended",
                                           "delay");
            }));
  int fd = -1;
  CHECK_RETURN(went(sd_bus_message_read_basic(answer.get(), 'h', &fd), "read logind's lock"));
  lock_ = descriptor{fcntl(fd, F_DUPFD_CLOEXEC, 0)};
  return {};
}

/// Anybody on the bus may send a signal: what counts is what logind says when it is asked.
result<void> shutdown_lock::hear(duration limit) {
  if (!bus_) {
    CHECK_RETURN(connect());
  } else {
    if (sd_bus_wait(bus_.get(), static_cast<std::uint64_t>(limit / 1us)) == 0
        && !has_queue(bus_.get()))
      return {};
    for (int code = 1; code > 0;) {
      code = sd_bus_process(bus_.get(), nullptr);
      CHECK_RETURN(went(code, "listen to logind"));
    }
  }
  auto ask = [&](const char* property, char type, void* into) {
    return went(sd_bus_get_property_trivial(bus_.get(), logins.name, logins.path, logins.interface,
                                            property, nullptr, type, into),
                std::string{"ask logind for "} + property);
  };
  int prepares = 0;
  std::uint64_t delay = 0;
  CHECK_RETURN(ask("PreparingForShutdown", 'b', &prepares));
  CHECK_RETURN(ask("InhibitDelayMaxUSec", 't', &delay));
  last_ = {prepares != 0, std::chrono::microseconds{std::min<std::uint64_t>(delay, 24h / 1us)}};
  return lock_ || last_.shuts_down ? result<void>{} : take();
}

result<shutdown_lock::news> shutdown_lock::listen(duration limit) {
  if (auto heard = hear(limit); !heard) {
    bus_.reset();
    return heard.error();
  }
  return last_;
}

} // namespace troupe::runtime
