// GET /troupe/trace?everywhere=true on a master: the same search, over all masters and nodes that
// it is linked with, for whoever the API lets in: who may not `get` an object does not see its
// messages.
#pragma once

#include "actors/api/http/message.hpp"
#include "actors/client/protocol.hpp"
#include "actors/main/process/trace_reader.hpp"
#include "actors/main/process/trace_search.hpp"
#include "config/schema/schema.hpp"

#include <nlohmann/json_fwd.hpp>

#include <functional>

namespace troupe::program {

struct trace_of_all_dependencies {
  kernel::process_ptr process;
  std::function<std::vector<std::string>()> linked;             // processes that can be asked now
  std::function<trace_reader_actor(const std::string&)> reader; // of one of them, or of this one
  client::api_actor api;
  std::function<schema::catalog_ptr()> kinds; // custom ones too
};

/// Everything, whoever asks. Processes that were not asked within 25 s are missing.
/// Waits for others: not for an actor's thread.
trace_answer search_linked(const trace_of_all_dependencies& with, const trace_question& what);

/// `who` is authenticated. Waits for others: not for an actor's thread.
result<nlohmann::json> trace_of_all(const trace_of_all_dependencies& with,
                                    const http::request& what, const api::user& who);

} // namespace troupe::program
