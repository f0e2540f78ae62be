// The systemd units troupe-master and troupe-node: the package's, or the same written for a program
// that lies elsewhere.
#pragma once

#include "actors/main/install/parts.hpp"

namespace troupe::install {

/// It is this machine's first process.
bool has_systemd();
std::string unit_name(role r);

/// The package's template for `program` (absolute). Pure. Fails with invalid on a path that a unit
/// cannot name or see.
result<std::string> unit_text(role r, const std::string& program);

/// Whether a package or `cmake --install` has brought the units.
bool has_packaged_unit(role r);
/// The file that `enable_unit` wrote; empty: there is none.
std::string written_unit(role r);
/// 0: it does not run, or there is no such unit.
pid_t pid_of_unit(role r);

/// Makes the unit start `program` at boot. One that the administrator wrote stays as it is.
result<void> enable_unit(role r, const std::string& program);
/// `verb`: start, stop or restart. Waits until systemd has done it.
result<void> order_unit(const std::string& verb, role r);
/// Stops it, keeps it from starting at boot, and removes the written file. None is no failure.
result<void> withdraw_unit(role r);

/// systemd lists a withdrawn unit while its control group has processes. Call this once they are gone.
void forget_withdrawn_units();

} // namespace troupe::install
