// metadata/testing/records.h
//
// Short ways to write metadata records in tests.
#pragma once

#include <initializer_list>
#include <string>
#include <vector>

#include "base/uuid.h"
#include "metadata/metadata_image.h"

namespace quorate::testing {

// An id that differs for each `n`.
Uuid TestUuid(int n);

// Each is a serialised pb::MetadataRecord.
std::string RegisterRecord(int broker, int64_t epoch, bool fenced = false, std::string rack = "");
std::string UnregisterRecord(int broker, int64_t epoch);
std::string FenceRecord(int broker, int64_t epoch, bool fenced);
std::string TopicRecord(const std::string& name, const Uuid& id);
std::string RemoveTopicRecord(const Uuid& id);
// All replicas in the ISR, the first leads.
std::string PartitionRecord(const Uuid& topic, int partition, std::initializer_list<int> replicas);
// Only the ISR and, unless -2, the leader.
std::string IsrRecord(const Uuid& topic, int partition, std::initializer_list<int> isr,
                      int leader = -2);
// The partition has `replicas` from now on, some of them on the move.
std::string MoveRecord(const Uuid& topic, int partition, std::initializer_list<int> replicas,
                       std::initializer_list<int> adding, std::initializer_list<int> removing,
                       int64_t bytes_per_second = 0);
// The replica of `broker` is in `directory`; a leader that changes its disk gets a new epoch.
std::string PlaceRecord(const TopicPartition& id, const PartitionState& state, NodeId broker,
                        const Uuid& directory);
std::string FailedDirectoryRecord(int broker, int64_t epoch, const Uuid& directory);
std::string TopicConfigRecord(const std::string& topic, const std::string& name,
                              const std::string& value);
// Of the cluster's default broker config.
// Of all brokers, or of `broker`.
std::string BrokerConfigRecord(const std::string& name, const std::string& value,
                               const std::string& broker = "");
std::string RemoveTopicConfigRecord(const std::string& topic, const std::string& name);
std::string ProducerIdsRecord(int64_t next);
// Without partitions.
std::string DeletedTopicRecord(const std::string& name, const Uuid& id, bool gone = false);
std::string FeatureRecord(const std::string& name, int level);

// The image these records make, from index 0 on. Aborts if one cannot be replayed.
MetadataImage ImageOf(const std::vector<std::string>& records);

ReplicaList Replicas(std::initializer_list<int> ids);

}  // namespace quorate::testing
