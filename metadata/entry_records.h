// metadata/entry_records.h
//
// Turns one entry of an image into the records that rebuild it, for snapshots and the state store
// (image_records.h reads them back). Records in strings are serialised pb::MetadataRecords.
//
// Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "base/uuid.h"
#include "metadata/metadata_image.h"
#include "proto/quorate/metadata.pb.h"

namespace quorate {

// Makes `to` hold the ids of `from`, in their order.
void FillReplicas(const ReplicaList& from, google::protobuf::RepeatedField<int32_t>* to);

void FillMove(const PartitionMove& move, pb::Move* to);

// One record or two, in this order.
std::vector<std::string> RecordsOf(const BrokerImage& broker);
// The topic without its partitions, which follow it in the order of their numbers.
pb::MetadataRecord RecordOf(const TopicImage& topic);
pb::MetadataRecord RecordOf(const Uuid& topic, PartitionIndex index, const PartitionState& state);
pb::MetadataRecord RecordOf(const ConfigResource& resource, std::string_view key,
                            std::string_view value);
std::string RecordOfProducerIds(ProducerId next);

}  // namespace quorate
