// Requests as the server of an APIService gets them: the master is its front proxy.
#pragma once

#include "actors/api/aggregation/directory.hpp"
#include "actors/api/http/credentials.hpp"

namespace troupe::aggregation {

/// As `accept` of a request to an API worker: it is judged, and answered 204 if it is allowed. No
/// header can hold these bytes.
inline constexpr std::string_view only_judged = "\njudged";

/// Adds the fields that say for whom the master speaks. Fails with bad_request for a user whose
/// name, groups or extras no header can carry unchanged.
result<void> speak_for(http::fields& to, const api::user& who, const http::proxy_headers& by);
/// A GET in JSON for `who`. Fails as speak_for().
result<http::request> read_for(const api::user& who, std::string target,
                               const http::proxy_headers& by);
/// What a part of the cluster asks, as HTTP: a document, a read, a merge patch or a deletion. A
/// watch goes on from the version in `options.next` and lasts 5 s. Fails as speak_for(), and with
/// method_not_allowed for anything else.
result<http::request> request_for(const api::request& what, const http::proxy_headers& by);
/// What that part is told. A redirect is a failure, and so is metadata without a uid: it would be
/// taken for that of another object.
api::response answer_from(const http::response& said, const api::request& asked);

/// What a client is told when the server cannot be asked.
failure not_available(const group_version& of, const std::string& why);

} // namespace troupe::aggregation
