// node/config/stock_assignors.h
//
// The values of group.consumer.assignors.
//
// Pure.
#pragma once

#include <string_view>

namespace quorate {

// "uniform" or "range" for that name or Kafka's class; otherwise empty.
inline std::string_view StockAssignorNamed(std::string_view name) {
  constexpr std::string_view kPackage = "org.apache.kafka.coordinator.group.assignor.";
  if (name.starts_with(kPackage)) name.remove_prefix(kPackage.size());
  if (name == "uniform" || name == "UniformAssignor") return "uniform";
  return name == "range" || name == "RangeAssignor" ? "range" : "";
}

}  // namespace quorate
