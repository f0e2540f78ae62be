// What this machine has of disks, process ids and huge pages.
#pragma once

#include "runtime/host/machine.hpp"

namespace troupe::runtime {

/// `images`: a directory, or empty. Blocks; what cannot be read stays unknown.
void take_stock(const std::string& data_dir, const std::string& images, machine_facts& to);

} // namespace troupe::runtime
