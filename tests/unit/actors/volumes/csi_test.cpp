// Which calls a CSI driver is spared, and where its volumes are mounted.
#include "runtime/csi/refusals.hpp"
#include "runtime/disks/layout.hpp"

#include <doctest/doctest.h>

namespace troupe::disks {
namespace {

using csi::call;

TEST_CASE("csi: a refused call is repeated only as the specification allows") {
  struct row {
    call what;
    int code;
    bool same, changed; // whether it may be asked with such arguments
  };
  for (auto r : {row{call::stage, 3, false, true}, row{call::unstage, 3, false, true},
                 row{call::publish, 6, false, true}, row{call::expand, 11, false, true},
                 row{call::expand, 9, false, false}, row{call::unpublish, 12, false, false},
                 row{call::publish, 9, true, true}, row{call::stage, 5, true, true},
                 row{call::stage, 10, true, true}, row{call::publish, 16, true, true},
                 row{call::expand, 14, true, true}}) {
    CAPTURE(r.code);
    csi::refusals book;
    auto said = book.note({"h", "t", r.what, "a"}, r.code, {reason::internal, "no"});
    CHECK((said.reason == reason::invalid) == !r.same);
    CHECK(book.allow({"h", "t", r.what, "a"}).has_value() == r.same);
    CHECK(book.allow({"h", "t", r.what, "b"}).has_value() == r.changed);
    CHECK(book.allow({"other", "t", r.what, "a"}).has_value());
    book.forget("h", "t");
    CHECK(book.allow({"h", "t", r.what, "a"}).has_value());
  }
}

TEST_CASE("csi: volumes are mounted where Kubernetes has them, and no two at one place") {
  disk d{.name = "d", .from = source::csi, .what = {.handle = "h"}, .volume = "pv"};
  d.driver_name = "x";
  auto h = holding_of("p", d);
  h.at = places_for("/k", h, d, true, {});
  CHECK(h.at.target == "/k/pods/p/volumes/kubernetes.io~csi/pv/mount");
  CHECK(places_for("/k", h, d, true, {h}).target != h.at.target);
  d.what.block = true;
  auto device = places_for("/k", h, d, true, {});
  CHECK(device.target == "/k/plugins/kubernetes.io/csi/volumeDevices/publish/pv/p");
  CHECK(device.staging == "/k/plugins/kubernetes.io/csi/volumeDevices/staging/pv");
  CHECK(places_for("/k", h, d, true, {h}).staging == h.at.staging);
  d = {.name = "d", .from = source::nfs};
  CHECK(places_for("/k", h, d, false, {}).target == "/k/pods/p/volumes/kubernetes.io~nfs/d");
}

} // namespace
} // namespace troupe::disks
