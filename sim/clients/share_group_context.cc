#include "sim/clients/share_group_context.h"

#include <string_view>

#include "absl/strings/str_format.h"
#include "proto/kafka/error.h"

namespace quorate::sim {

bool ShareGroupContext::Failed(const std::string& member, const char* call, int16_t code) {
  using enum kafka::KafkaError;
  const kafka::KafkaError error = kafka::ErrorFromCode(code);
  if (error == kNone) return false;
  last_error = absl::StrFormat("%s gets %s for %s", member, kafka::Name(error), call);
  switch (error) {
    case kUnsupportedVersion:
    case kUnknownMemberId:
    case kFencedMemberEpoch:
    case kGroupIdNotFound:
    case kShareSessionNotFound:
    case kInvalidShareSessionEpoch:
    case kInvalidRecordState:
    case kFencedStateEpoch:
      break;
    default:
      if (!kafka::IsRetriable(error)) history.OnOutrage("share-group", last_error, {});
  }
  return true;
}

ConsumedRecord IdentityOf(const ConsumedPartition& partition, const RecordBatchView& batch,
                          const Record& record) {
  return {partition, record.offset.value(), batch.leader_epoch().value(),
          std::hash<std::string_view>()(record.value.value_or(""))};
}

void ForEachWholeBatch(std::string_view bytes,
                       const std::function<void(const RecordBatchView&)>& take) {
  while (!bytes.empty()) {
    const auto batch = RecordBatchView::Parse(bytes);
    if (!batch.ok()) return;
    bytes.remove_prefix(static_cast<size_t>(batch->size_bytes()));
    take(*batch);
  }
}

}  // namespace quorate::sim
