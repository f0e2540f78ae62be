// Where a master has found others that it has no link to. Its replica calls them there, instead of
// at the address in Raft's configuration, which only a majority can change.
#pragma once

#include "config/base/board.hpp"

#include <map>
#include <memory>
#include <string>

namespace troupe::address {

using found_board = board<std::map<std::string, std::string>>; // HOST:PORT by name
using found_ptr = std::shared_ptr<found_board>;

} // namespace troupe::address
