// admin/deleted_topics.h
//
// Deletes topics, and restores deleted ones.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "admin/partial.h"
#include "base/clock.h"
#include "base/uuid.h"
#include "client/broker_channel.h"
#include "history/metadata_past.h"

namespace quorate {

// What a topic takes on all brokers that answer.
struct TopicSize {
  int partitions = 0;
  int64_t bytes = 0;
};
Partial<absl::StatusOr<TopicSize>> SizeOfTopic(BrokerClients& clients, const std::string& topic);
// Returns until when they can be restored; 0 or less if they cannot, as with `permanently`.
absl::StatusOr<WallMillis> DeleteTopics(BrokerChannel& broker,
                                        const std::vector<std::string>& topics,
                                        bool permanently = false);

struct DeletedTopicView {
  std::string name;
  Uuid id;
  int partitions = 0;
  WallMillis deleted_ms = 0;
  WallMillis kept_until_ms = 0;
};
// Those that can be restored, the last one deleted first. BLOCKS.
absl::StatusOr<std::vector<DeletedTopicView>> DeletedTopicsIn(MetadataPast* past);

struct TopicToRestore {
  std::string name;  // the last one deleted of that name, or
  Uuid id = {};      // this
};
// A newer topic that made way for one that came back.
struct DisplacedTopic {
  std::string name;  // what it had
  std::string name_now;
  Uuid id;
};
// ERRORS: that of the first topic that is rejected.
absl::StatusOr<std::vector<DisplacedTopic>> RestoreTopics(BrokerChannel& client,
                                                          const std::vector<TopicToRestore>& topics,
                                                          bool dry_run);
// Restores it under its new name, once the older topic's replicas are in place.
absl::Status RestoreDisplaced(BrokerChannel& broker, const DisplacedTopic& topic);

// By a dry run, which needs no ACL on the cluster. Empty if the topic cannot be restored.
std::string NameOfDeletedTopic(BrokerChannel& broker, const Uuid& id);

}  // namespace quorate
