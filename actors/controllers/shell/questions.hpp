// What a controller asks the API for because its cache cannot tell, and how the answers are read.
#pragma once

#include "actors/controllers/shell/registration.hpp"
#include "config/api/request.hpp"

namespace troupe::control {

api::request request_for(const registration::question& q);
/// An answer that cannot be read is a no.
registration::reply reply_of(const registration::question& q, const api::response& answer);

/// Lists the metadata of the objects that are to be counted.
api::request request_for(const registration::count_again& which);

} // namespace troupe::control
