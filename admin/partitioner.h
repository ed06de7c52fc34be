// admin/partitioner.h
//
// Pure. Source: MurmurHash2, with the seed of Apache Kafka's default partitioner.
#pragma once

#include <cstdint>
#include <string_view>

namespace quorate {

// The partition that Java producers and `quorate produce` choose. REQUIRES: partitions > 0.
int32_t PartitionForKey(std::string_view key, int32_t partitions);

}  // namespace quorate
