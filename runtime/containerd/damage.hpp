// containerd does not start on a damaged database, and has no means to repair one.
#pragma once

#include "config/base/result.hpp"
#include "runtime/containerd/config.hpp"

#include <string_view>

namespace troupe::containerd {

/// What a look at the beginnings of its two databases shows; empty: nothing is wrong.
/// Only while no containerd runs.
[[nodiscard]] std::string visible_damage(const options& with);

/// Whether the output of a containerd that has ended blames its databases. Pure.
[[nodiscard]] bool blames_databases(std::string_view output);

/// The line of its output that says why it has ended, or why it runs without CRI, without the time.
/// Empty: none does. Pure.
[[nodiscard]] std::string complaint_in(std::string_view output);

/// Leaves containerd without images and containers. The main database and the images' blobs move to
/// ROOT/damaged, replacing what is there; unpacked layers are deleted. Only while no containerd and
/// no container runs. It may be interrupted: the databases go last.
result<void> set_store_aside(const options& with);

} // namespace troupe::containerd
