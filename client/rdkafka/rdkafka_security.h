// client/rdkafka/rdkafka_security.h
#pragma once

#include <map>
#include <string>

#include "client/blocking/cluster_access.h"

namespace quorate {

// Whom a client asks first, and how it logs in there, in librdkafka's keys and values.
std::map<std::string, std::string> PropertiesOf(const ClusterAccess& access);

}  // namespace quorate
