// security/login/java_options.h
#pragma once

#include <string>

namespace quorate {

// The file that -D`property`= names in $KAFKA_OPTS, or "".
std::string FileInKafkaOpts(const std::string& property);

}  // namespace quorate
