// Opens a master's store on its disk, with a layer of the caller's under the log.
#pragma once

#include "actors/storage/open.hpp"

namespace troupe::storage {

/// As open_store(o). `files` stands before the operating system's: RocksDB does not go through it.
result<opened_store> open_disk(const store_options& o, std::shared_ptr<wal::file_layer> files);

} // namespace troupe::storage
