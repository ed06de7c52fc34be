// broker/share/share_requests.h
//
// ShareFetch and ShareAcknowledge between their handlers and ShareFetchService.
//
// Values.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/network.h"
#include "broker/share/share_partition.h"

namespace quorate {

// The session epochs with a special meaning.
inline constexpr int32_t kOpenShareSession = 0;
inline constexpr int32_t kCloseShareSession = -1;

// A request of either API.
struct ShareRequest {
  // One partition that the request names.
  struct Partition {
    std::vector<AckRange> acknowledgements;              // sorted and disjoint
    kafka::KafkaError error = kafka::KafkaError::kNone;  // they were malformed
  };
  std::string group;
  ShareHolder member;
  uint64_t connection = 0;
  int32_t session_epoch = kOpenShareSession;
  std::map<TopicPartition, Partition> partitions;
  // Only for ShareFetch, which adds its partitions to the session.
  bool is_fetch = false;
  std::vector<TopicPartition> forgotten;
  Micros max_wait{0};
  int32_t min_bytes = 0;
  int32_t max_bytes = 0;
  int32_t max_records = 0;
  bool is_exact = false;  // see Acquisition
};

// The response to a ShareRequest.
struct ShareResult {
  // A partition with records, an error or acknowledgements, or one of a new session.
  struct Partition {
    kafka::KafkaError error = kafka::KafkaError::kNone;
    kafka::KafkaError acknowledge_error = kafka::KafkaError::kNone;
    std::vector<FileSlice> records;
    std::vector<ShareBatch> acquired;
  };
  kafka::KafkaError error = kafka::KafkaError::kNone;
  Micros lock_duration{0};
  std::map<TopicPartition, Partition> partitions;
};

// The client of a ShareRequest.
class ShareClient {
 public:
  virtual ~ShareClient() = default;
  // Whether its ACLs allow it to read the topic in this group now.
  virtual bool MayRead(const std::string& topic) = 0;
  // As QuotaMeter::AdmitFetch.
  virtual bool Admit(int64_t bytes) = 0;
  // The last call.
  virtual void Respond(ShareResult result) = 0;
};

}  // namespace quorate
