// metadata/config/config_type.h
//
// The types of settings, as Apache Kafka names them for its tools.
//
// Pure.
#pragma once

#include <cstdint>

namespace quorate {

// Values as in Kafka's DescribeConfigs response.
enum class ConfigType : int8_t {
  kBoolean = 1,
  kString = 2,
  kInt = 3,
  kShort = 4,
  kLong = 5,
  kDouble = 6,
  kList = 7,
  kClass = 8,
  kPassword = 9,
};

}  // namespace quorate
