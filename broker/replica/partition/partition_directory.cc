#include "broker/replica/partition/partition_directory.h"

#include <charconv>

namespace quorate {

std::optional<std::pair<std::string, PartitionIndex>> ParsePartitionDirectory(
    std::string_view name) {
  const size_t dash = name.rfind('-');
  if (dash == std::string_view::npos || dash == 0 || dash + 1 == name.size()) return std::nullopt;
  const std::string_view number = name.substr(dash + 1);
  int32_t partition = 0;
  const auto [end, error] =
      std::from_chars(number.data(), number.data() + number.size(), partition);
  if (error != std::errc() || end != number.data() + number.size() || partition < 0) {
    return std::nullopt;
  }
  return std::pair(std::string(name.substr(0, dash)), PartitionIndex(partition));
}

}  // namespace quorate
