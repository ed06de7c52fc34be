// chaos/verify/topic_deletions.h
//
// TopicDeletions notices from Metadata responses that a topic has been deleted, even if it was
// created again between two of them. The records of a deleted topic say nothing about the cluster.
//
// A new topic has a new ID. Brokers before Kafka 2.8 send none, so there a topic is new if it
// returns after two brokers, or the only one, have called it unknown.
//
// Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "base/clock.h"
#include "base/uuid.h"
#include "proto/kafka/messages/metadata.h"

namespace quorate::verify {

// See the top of this file.
class TopicDeletions {
 public:
  // That a topic is gone. It can still turn out to be a mistake, unless `is_recreated`.
  struct Deletion {
    MonoTime since;
    bool is_recreated = false;
  };

  // `source` is the broker that has sent the response.
  void OnMetadata(int32_t source, const kafka::MetadataResponse& response, MonoTime now);
  // Empty while the topic that was seen first exists.
  std::optional<Deletion> Of(const std::string& topic) const;

 private:
  // A topic that some response has had.
  struct Topic {
    Uuid id;  // the first one; zero if the brokers send none
    std::optional<Deletion> deletion;
    std::set<int32_t> unknown_to;  // the sources whose last response called it unknown
    bool was_confirmed_unknown = false;
  };

  std::map<std::string, Topic> topics_;
};

}  // namespace quorate::verify
