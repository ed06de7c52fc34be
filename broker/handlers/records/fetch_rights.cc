#include "broker/handlers/records/fetch_rights.h"

#include <optional>

#include "broker/handlers/topic_rights.h"
#include "proto/kafka/status_to_error.h"

namespace quorate {
namespace {

using kafka::KafkaError;

// Asks once for the partitions of a topic that follow each other.
class Judge {
 public:
  Judge(const MetadataImage& image, Access& access) : image_(image), access_(access) {}

  KafkaError RefusalOf(const Uuid& topic) {
    if (last_ != topic) {
      refusal_ = CheckById(access_, AclOperation::kRead, image_.FindTopic(topic));
      last_ = topic;
    }
    return refusal_;
  }

 private:
  const MetadataImage& image_;
  Access& access_;
  std::optional<Uuid> last_;
  KafkaError refusal_ = KafkaError::kNone;  // of last_
};

FetchPartitionResult Refused(const TopicPartition& partition, KafkaError error) {
  FetchPartitionResult result;
  result.partition = partition;
  result.status = kafka::KafkaStatus(error);
  return result;
}

}  // namespace

std::vector<FetchPartitionResult> TakeForbidden(const MetadataImage& image, Access& access,
                                                std::vector<FetchPartition>* partitions) {
  access.AsksForEach(*partitions);
  Judge judge(image, access);
  std::vector<FetchPartitionResult> refused;
  std::erase_if(*partitions, [&](const FetchPartition& asked) {
    const KafkaError error = judge.RefusalOf(asked.partition.topic_id);
    if (error != KafkaError::kNone) refused.push_back(Refused(asked.partition, error));
    return error != KafkaError::kNone;
  });
  return refused;
}

void HideForbidden(const MetadataImage& image, Access& access,
                   std::vector<FetchPartitionResult>* results) {
  Judge judge(image, access);
  for (FetchPartitionResult& result : *results) {
    const KafkaError error = judge.RefusalOf(result.partition.topic_id);
    if (error != KafkaError::kNone) result = Refused(result.partition, error);
  }
}

}  // namespace quorate
