#include "runtime/containerd/damage.hpp"

#include <doctest/doctest.h>

#include <array>

TEST_CASE("containerd's output: what is wrong, and whether the store must go") {
  struct row {
    std::string_view output;
    std::string_view complaint;
    bool blames;
  };
  const auto rows = std::to_array<row>({
    {"", "", false},
    {"time=1 level=warning msg=\"failed to load plugin io.containerd.snapshotter.v1.zfs\"\n", "",
     false},
    {"time=1 level=warning msg=\"failed to load plugin io.containerd.grpc.v1.cri\" error=x\n",
     "msg=\"failed to load plugin io.containerd.grpc.v1.cri\" error=x", false},
    {"panic: page\n\ngoroutine 1 [running]:\ngo.etcd.io/bbolt.(*Cursor).search()\n", "panic: page",
     true},
    {"panic: nil\n\ngoroutine 1 [running]:\nmain.f()\n\ngoroutine 2 "
     "[idle]:\ngo.etcd.io/bbolt.g()\n",
     "panic: nil", false},
    {"time=1 level=fatal msg=failed to recover state: failed to get metadata\n",
     "msg=failed to recover state: failed to get metadata", true},
    {"time=1 level=fatal msg=failed to recover state: no space left on device",
     "msg=failed to recover state: no space left on device", false},
    {"time=1 level=error msg=\"failed to reserve container name\"\n"
     "time=1 level=fatal msg=failed to recover state: no space left on device",
     "msg=failed to recover state: no space left on device", false},
  });
  for (const auto& one : rows) {
    CAPTURE(one.output);
    CHECK(troupe::containerd::complaint_in(one.output) == one.complaint);
    CHECK(troupe::containerd::blames_databases(one.output) == one.blames);
  }
}
