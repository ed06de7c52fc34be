#include "sim/slow/acks_one_writer.h"

#include <optional>

#include "absl/strings/str_format.h"
#include "base/event_loop.h"
#include "proto/kafka/messages/produce.h"
#include "sim/cluster/scenario.h"
#include "storage/records/record_batch_builder.h"

namespace quorate::sim {

void AcksOneWriter::Start() {
  client_.loop().RunAfter(Millis(client_.random().Between(100, 400)), [this] { Start(); });
  if (!paused_) MaybeSend();
}

void AcksOneWriter::MaybeSend() {
  constexpr int16_t kVersion = 9;
  constexpr Millis kPatience{3000};
  const PartitionName partition{AcksOneTopic().name, 0};
  const LeaderView* const leader = client_.LeaderOf(partition);
  KafkaPeer* const peer = leader == nullptr ? nullptr : client_.PeerOf(leader->leader);
  if (peer == nullptr) return client_.RefreshMetadata();
  Acknowledged record{absl::StrFormat("<record %d>", ++sent_), kNoOffset, client_.loop().Now()};
  RecordBatchBuilder builder;
  builder.Add(client_.loop().clock().WallNow(), std::nullopt, record.value);
  kafka::ProduceRequest request;
  request.acks = 1;
  request.timeout_ms = client_.Stretched(kPatience.count());
  auto& topic = request.topic_data.emplace_back();
  topic.name = partition.topic;
  topic.partition_data.emplace_back().records =
      kafka::Records(SharedBytes::FromString(builder.Build()));
  ++outstanding_;
  peer->Call(kVersion, request, kPatience,
             [this, record](const absl::StatusOr<kafka::ProduceResponse>& response) mutable {
               --outstanding_;
               if (!response.ok()) return client_.RefreshMetadata();
               const auto& result = response->responses.at(0).partition_responses.at(0);
               if (result.error_code != 0) return client_.RefreshMetadata();
               record.offset = Offset(result.base_offset);
               acknowledged_.push_back(std::move(record));
             });
}

}  // namespace quorate::sim
