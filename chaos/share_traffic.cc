#include "chaos/share_traffic.h"

#include <algorithm>

#include "base/status_macros.h"
#include "chaos/message_reading.h"
#include "chaos/record_hash.h"
#include "proto/kafka/messages/share_acknowledge.h"
#include "proto/kafka/messages/share_fetch.h"

namespace quorate::chaos {
namespace {

// A batch has one type for all of its offsets, or one for each. The broker rejects any other.
template <typename Batch>
void AddFinished(const Batch& batch, std::vector<std::pair<int64_t, int64_t>>* ranges) {
  constexpr int8_t kAccept = 1;
  constexpr int8_t kReject = 3;
  const std::vector<int8_t>& types = batch.acknowledge_types;
  if (batch.first_offset < 0 || batch.last_offset < batch.first_offset) return;
  if (types.size() != 1 && std::ssize(types) - 1 != batch.last_offset - batch.first_offset) return;
  for (size_t i = 0; i < types.size(); ++i) {
    if (types[i] != kAccept && types[i] != kReject) continue;
    const int64_t offset = batch.first_offset + static_cast<int64_t>(i);
    ranges->emplace_back(offset, types.size() == 1 ? batch.last_offset : offset);
  }
}

template <typename Request>
std::optional<ShareTraffic> ReadShareTraffic(const SharedBytes& body, int16_t version,
                                             const TopicNames& names) {
  const auto request = ReadBody<Request>(body, version);
  if (!request || !request->group_id) return std::nullopt;
  ShareTraffic traffic{*request->group_id, {}};
  for (const auto& topic : request->topics) {
    const std::string name = NameOfTopic(names, "", topic.topic_id);
    if (name.empty()) continue;
    for (const auto& partition : topic.partitions) {
      auto& ranges = traffic.finished[{name, partition.partition_index}];
      for (const auto& batch : partition.acknowledgement_batches) AddFinished(batch, &ranges);
    }
  }
  return traffic;
}

}  // namespace

std::optional<ShareTraffic> ShareTrafficIn(const kafka::RequestHeader& header,
                                           const SharedBytes& body, const TopicNames& names) {
  if (header.key() == kafka::ApiKey::kShareFetch)
    return ReadShareTraffic<kafka::ShareFetchRequest>(body, header.api_version, names);
  if (header.key() == kafka::ApiKey::kShareAcknowledge)
    return ReadShareTraffic<kafka::ShareAcknowledgeRequest>(body, header.api_version, names);
  return std::nullopt;
}

std::vector<PartitionKey> ForEachAcquired(
    const SharedBytes& frame, int16_t version, const TopicNames& names,
    const std::function<void(const PartitionKey&, const Record&)>& take) {
  std::vector<PartitionKey> served;
  const auto response = ReadAnswer<kafka::ShareFetchResponse>(frame, version);
  if (!response) return served;
  for (const auto& topic : response->responses) {
    const std::string name = NameOfTopic(names, "", topic.topic_id);
    for (const auto& partition : topic.partitions) {
      if (name.empty() || partition.error_code != 0) continue;
      const PartitionKey& key = served.emplace_back(name, partition.partition_index);
      const auto take_if_acquired = [&](const RecordBatchView&, const Record& record) {
        const auto has_it = [offset = record.offset.value()](const auto& range) {
          return range.first_offset <= offset && offset <= range.last_offset;
        };
        if (std::ranges::any_of(partition.acquired_records, has_it)) take(key, record);
      };
      IgnoreError(ForEachRecord(partition.records.bytes().view(), take_if_acquired),
                  "the client reports it");
    }
  }
  return served;
}

}  // namespace quorate::chaos
