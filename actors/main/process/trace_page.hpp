// GET /troupe/trace: the messages of one process, those in memory and those on disk.
//
//   ?object=deployment/web&actor=&type=&user=&since=NS&until=NS&longer=NS&outcome=&ids=1,2&caused-by=3
//   &limit=   at most so many, the newest
//   &chain=causes|effects   also what led to them, or what they led to, in this process
//   &back-to=NS             of that chain nothing that had ended before
//   ?after=POSITION         instead: what the process has in memory from there on, to follow it
#pragma once

#include "actors/api/http/mapping.hpp"
#include "actors/kernel/process.hpp"
#include "actors/trace/archive.hpp"

#include <nlohmann/json_fwd.hpp>

namespace troupe::program {

result<traces::query> read_query(const http::target& asked);

/// A search. Reads files: not for an actor's thread.
result<nlohmann::json> trace_page(traces::archive& archive, const http::target& asked);
/// What the process has in memory from ?after= on.
result<nlohmann::json> followed_page(kernel::process& of, const http::target& asked);

nlohmann::json message_json(const traces::message& e);

} // namespace troupe::program
