// broker/replica/partition/partition_directory.h
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/ids.h"

namespace quorate {

// The topic and number of the partition whose log is in a directory of this name, "<topic>-<n>";
// nullopt if it is not of that form. Pure.
std::optional<std::pair<std::string, PartitionIndex>> ParsePartitionDirectory(
    std::string_view name);

}  // namespace quorate
