// Makes visible what the API cannot read of the objects that configure it. The leader reads each as
// the API does; one on which that throws is set aside as by any controller, with its Event.
#pragma once

#include "actors/controllers/shell/registration.hpp"

namespace troupe::policy {

/// For the generic reconciler. It writes nothing but Events.
control::registration inspection();

} // namespace troupe::policy
