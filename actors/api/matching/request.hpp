// A request as webhooks and policies are shown it.
#pragma once

#include "actors/api/pipeline/admission.hpp"

namespace troupe::matching {

/// CREATE, UPDATE, DELETE or CONNECT.
std::string_view name_of(pipeline::admission::operation what);
/// Of the path, or else of the object.
std::string object_name(const pipeline::admission& a);
/// metadata.labels of an object or a template.
api::string_map labels_of(const nlohmann::json& object);

/// The AdmissionRequest without uid, object and oldObject, for one who wants version `as`.
nlohmann::json request_of(const pipeline::admission& a, const schema::resource& as);
/// `a.object` or `a.old` in version `as`, with the resourceVersion that it has; null for none.
nlohmann::json shown(const pipeline::admission& a, const nlohmann::json* object,
                     const schema::resource& as);
/// pipeline::adopt() for what was shown in version `as`.
result<void> adopt_shown(pipeline::admission& a, nlohmann::json changed,
                         const schema::resource& as);

} // namespace troupe::matching
