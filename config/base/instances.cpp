#define TROUPE_INSTANCE template
#include "config/base/instances.hpp"
