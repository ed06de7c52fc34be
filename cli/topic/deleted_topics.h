// cli/topic/deleted_topics.h
//
// Topics that go, and come back: what the commands that do so have in common.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "base/clock.h"
#include "base/uuid.h"
#include "cli/terminal/terminal.h"
#include "client/blocking/admin_client.h"
#include "history/metadata_past.h"

namespace quorate {

// What a topic takes on all brokers that answer.
struct TopicSize {
  int partitions = 0;
  int64_t bytes = 0;
};
// ERRORS: as AdminClient; UNKNOWN_TOPIC_OR_PARTITION.
absl::StatusOr<TopicSize> SizeOfTopic(AdminClient& client, const std::string& topic,
                                      int timeout_ms);
// "6 partitions, 3.1 GB on all replicas".
std::string ToString(const TopicSize& size);

struct DeletedTopicView {
  std::string name;
  Uuid id;
  int partitions = 0;
  WallMillis deleted_ms = 0;
  WallMillis kept_until_ms = 0;
};
// Those that can come back, the last one deleted first. ERRORS: as OpenMetadataSource.
absl::StatusOr<std::vector<DeletedTopicView>> ReadDeletedTopics(const ClientOptions& client);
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
// All or, with `dry_run`, none. ERRORS: as AdminClient; the first refusal.
absl::StatusOr<std::vector<DisplacedTopic>> RestoreTopics(AdminClient& client,
                                                          const std::vector<TopicToRestore>& topics,
                                                          bool dry_run, int timeout_ms);
// Brings those that made way back, under their new names, and says where the records are. ERRORS:
// as RestoreTopics; the text says how to do it later.
absl::Status RestoreDisplaced(AdminClient& client, const std::vector<DisplacedTopic>& topics,
                              const ClientOptions& options);

}  // namespace quorate
